package io.holdfast.node.gateway.http;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.netty.handler.codec.http.HttpMethod;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A call of the API with JSON for its request and its response. Any thread. */
final class JsonCall<Q, R> {
    private final ApiService.Unary<Q, R> call;
    private final MethodDescriptor descriptor;
    private final Message prototype;

    JsonCall(ApiService.Unary<Q, R> call) {
        this.call = call;
        if (!(call.method().getSchemaDescriptor() instanceof ProtoMethodDescriptorSupplier schema)
                || !(call.method().getRequestMarshaller() instanceof PrototypeMarshaller<Q> requests)
                || !(requests.getMessagePrototype() instanceof Message request)) {
            throw new IllegalStateException(call.method().getFullMethodName() + " is not a call of the API");
        }
        this.descriptor = schema.getMethodDescriptor();
        this.prototype = request;
    }

    MethodDescriptor descriptor() {
        return descriptor;
    }

    /** An empty request. */
    Message prototype() {
        return prototype;
    }

    /**
     * Runs the call.
     *
     * @param variables of the path, by field
     */
    CompletableFuture<Answer> answer(
            Route route, Map<String, String> variables, RequestHead head, RequestContext context, byte[] body) {
        MessageJson json =
                new MessageJson(RecordFormat.of(head.query().getOrDefault(RecordFormat.PARAMETER, List.of())));
        boolean isPlain = PlainRecord.is(descriptor, head, body);
        RequestJson request = isPlain
                ? PlainRecord.request(descriptor.getInputType(), head, body)
                : route.body().isEmpty()
                        ? RequestJson.empty(descriptor.getInputType())
                        : RequestJson.ofBody(descriptor.getInputType(), route.body(), body);
        variables.forEach((field, value) -> request.set(field, List.of(value)));
        head.query().forEach((field, values) -> {
            if (!field.equals(RecordFormat.PARAMETER) && !(isPlain && PlainRecord.hasParameter(field))) {
                request.set(field, values);
            }
        });
        if (route.method().equals(HttpMethod.PATCH)) {
            request.maskFields();
        }
        ReadableValues typed = ReadableValues.of(head);
        return run(context, request.build(prototype, typed)).thenApply(response -> {
            if (isPlain) {
                PlainRecord.checkStored(response);
            }
            ByteString.Output text = ByteString.newOutput();
            json.writeTo(text, response);
            if (call.method().isSafe()) {
                head.socket().jsonResponse().checkFits(text.size());
            }
            return typed.withZone(Answer.json(text.toByteString()));
        });
    }

    @SuppressWarnings("unchecked")
    CompletableFuture<Message> run(RequestContext context, Message request) {
        CompletableFuture<R> response = call.operation().run(context, (Q) request);
        if (call.method().isSafe()) { // writes nothing, so its outcome is never unknown
            response = response.exceptionallyCompose(failure -> CompletableFuture.failedFuture(Errors.ofRead(failure)));
        }
        return response.thenApply(Message.class::cast);
    }
}
