package io.holdfast.protocols.nats.jetstream;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import tools.jackson.databind.node.ObjectNode;

/** An error of JetStream. Clients act on its {@code err_code}, and some compare its description with that of nats-server. */
final class ApiError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final int code;

    ApiError(int status, int code, String description) {
        super(description, null, false, false);
        this.status = status;
        this.code = code;
    }

    static void badIf(boolean isBad, int code, String description) {
        if (isBad) {
            throw new ApiError(400, code, description);
        }
    }

    static ApiError badRequest() {
        return new ApiError(400, 10003, "bad request");
    }

    static ApiError invalidJson() {
        return new ApiError(400, 10025, "invalid JSON");
    }

    static ApiError invalidConfig(String description) {
        return new ApiError(500, 10052, description);
    }

    static ApiError streamNotFound() {
        return new ApiError(404, 10059, "stream not found");
    }

    static ApiError consumerNotFound() {
        return new ApiError(404, 10014, "consumer not found");
    }

    static ApiError sealed() {
        return new ApiError(400, 10109, "invalid operation on sealed stream");
    }

    static ApiError unsupported(String feature) {
        return new ApiError(400, 10003, "Holdfast does not support " + feature);
    }

    static boolean is(Throwable failure, ErrorReason reason) {
        return !(FutureFailures.of(failure) instanceof ApiError)
                && Errors.refusal(failure).reason() == reason;
    }

    /** @param otherwise the code of the operation for failures that have none of their own */
    static ApiError of(Throwable failure, int otherwise) {
        if (FutureFailures.of(failure) instanceof ApiError error) {
            return error;
        }
        Refusal why = Errors.refusal(failure);
        // An earlier attempt may have stored the message, whatever has refused the last one.
        if (why.cure() != Cure.NOBODY || why.outcome() == WriteOutcome.WRITE_OUTCOME_UNKNOWN) {
            return new ApiError(503, 10008, "JetStream system temporarily unavailable: " + why.message());
        }
        String actual = why.facts().getOrDefault(Refusal.ACTUAL, "");
        return switch (why.facts().getOrDefault(Refusal.STREAM_RULE, "")) {
            case "subject_offset", "last_offset" ->
                new ApiError(400, 10071, "wrong last sequence: " + (Long.parseLong(actual) + 1));
            case "last_id" -> new ApiError(400, 10070, "wrong last msg ID: " + actual);
            case "records" -> new ApiError(503, 10077, "maximum messages exceeded");
            case "bytes" -> new ApiError(503, 10077, "maximum bytes exceeded");
            case "subject_records" -> new ApiError(503, 10077, "maximum messages per subject exceeded");
            case "sealed" -> sealed();
            case "erase" -> new ApiError(500, 10057, why.message() + " (no_erase deletes without erasing)");
            case "rollup" -> new ApiError(500, 10111, "rollup not permitted");
            default -> byReason(why, otherwise);
        };
    }

    private static ApiError byReason(Refusal why, int otherwise) {
        return switch (why.reason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_TOPIC_DELETED -> streamNotFound();
            case ERROR_REASON_GROUP_NOT_FOUND -> consumerNotFound();
            case ERROR_REASON_RECORD_NOT_FOUND -> new ApiError(500, 10057, "no message found");
            case ERROR_REASON_SUBJECT_CLAIMED -> new ApiError(400, 10065, "subjects overlap with an existing stream");
            case ERROR_REASON_RECORD_TOO_LARGE -> new ApiError(400, 10054, "message size exceeds maximum allowed");
            case ERROR_REASON_DISK_FULL, ERROR_REASON_TOPIC_FULL, ERROR_REASON_QUOTA_EXCEEDED ->
                new ApiError(503, 10023, "insufficient resources: " + why.message());
            case ERROR_REASON_PERMISSION_DENIED, ERROR_REASON_UNAUTHENTICATED ->
                new ApiError(403, otherwise, "permissions violation: " + why.message());
            default -> new ApiError(500, otherwise, why.message());
        };
    }

    int status() {
        return status;
    }

    ObjectNode toJson() {
        ObjectNode json = ApiJson.object();
        json.putObject("error").put("code", status).put("err_code", code).put("description", getMessage());
        return json;
    }
}
