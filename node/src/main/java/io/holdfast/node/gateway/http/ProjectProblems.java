package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Any;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.grpc.Status;
import io.grpc.protobuf.StatusProto;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.node.request.GrpcDialect;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Formats refusals as the REST API of Pub/Sub does: an object {@code error} with the name of a gRPC code, and the HTTP status of that code. */
final class ProjectProblems {
    private ProjectProblems() {}

    static Answer answer(Throwable failure, GrpcDialect dialect) {
        if (FutureFailures.of(failure) instanceof Problems.HttpRefusal http) {
            Status.Code code = switch (http.status()) {
                case 404 -> Status.Code.NOT_FOUND;
                case 501 -> Status.Code.UNIMPLEMENTED;
                default -> Status.Code.INVALID_ARGUMENT;
            };
            return answer(code, String.valueOf(http.getMessage()), List.of());
        }
        com.google.rpc.Status status = Objects.requireNonNull(
                StatusProto.fromThrowable(dialect.errors().apply(failure)));
        return answer(Status.fromCodeValue(status.getCode()).getCode(), status.getMessage(), status.getDetailsList());
    }

    /** @param details each an ErrorInfo */
    private static Answer answer(Status.Code code, String message, List<Any> details) {
        ObjectNode body = JsonNodeFactory.instance.objectNode();
        ObjectNode error = body.putObject("error")
                .put("code", httpStatus(code))
                .put("message", message)
                .put("status", code.name());
        for (Any detail : details) {
            ErrorInfo info = unpack(detail);
            ObjectNode metadata = error.withArray("details")
                    .addObject()
                    .put("@type", detail.getTypeUrl())
                    .put("reason", info.getReason())
                    .put("domain", info.getDomain())
                    .putObject("metadata");
            info.getMetadataMap().forEach(metadata::put);
        }
        Answer answer = Answer.of(httpStatus(code), Answer.JSON, (body + "\n").getBytes(UTF_8));
        return code == Status.Code.UNAUTHENTICATED ? answer.with("WWW-Authenticate", "Bearer") : answer;
    }

    private static ErrorInfo unpack(Any detail) {
        try {
            return detail.unpack(ErrorInfo.class);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("an error has a detail of the type " + detail.getTypeUrl(), e);
        }
    }

    private static int httpStatus(Status.Code code) {
        return switch (code) {
            case INVALID_ARGUMENT, FAILED_PRECONDITION, OUT_OF_RANGE -> 400;
            case UNAUTHENTICATED -> 401;
            case PERMISSION_DENIED -> 403;
            case NOT_FOUND -> 404;
            case ALREADY_EXISTS, ABORTED -> 409;
            case RESOURCE_EXHAUSTED -> 429;
            case CANCELLED -> 499;
            case UNIMPLEMENTED -> 501;
            case UNAVAILABLE -> 503;
            case DEADLINE_EXCEEDED -> 504;
            default -> 500;
        };
    }
}
