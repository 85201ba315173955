package io.holdfast.protocols.schemas;

import com.google.common.primitives.Ints;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.v1.SchemaError;
import io.holdfast.v1.SchemaView;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/**
 * One request, and the calls of the node's API that it makes. Any thread.
 *
 * @param names the variable segments of its path: an id, or a subject and perhaps a version
 */
record RegistryCall(GatewayContext gateway, JsonGateway.Request request, List<String> names) {
    /** Empty if the route is that of the whole registry. */
    String subject() {
        return names.isEmpty() ? "" : names.get(0);
    }

    int id() {
        Integer id = Ints.tryParse(names.get(0));
        if (id == null || id < 1) {
            throw ErrorCodes.refusal(
                    SchemaError.SCHEMA_ERROR_SCHEMA_NOT_FOUND_VALUE, "name an id from 1 to " + Integer.MAX_VALUE);
        }
        return id;
    }

    boolean hasVersion() {
        return names.size() > 1;
    }

    int version() {
        return SchemaJson.version(names.get(1), ErrorCodes.INVALID_VERSION);
    }

    String parameter(String name) {
        return request.query().getOrDefault(name, "");
    }

    /** Python's client sends {@code True}. */
    boolean flag(String name) {
        return Boolean.parseBoolean(parameter(name));
    }

    /** 0 if it is missing or negative. */
    int count(String name) {
        Integer count = Ints.tryParse(request.query().getOrDefault(name, "0"));
        if (count == null) {
            throw Refusal.invalid("set " + name + " to an integer");
        }
        return Math.max(0, count);
    }

    SchemaView view() {
        return parameter("format").equals("serialized")
                ? SchemaView.SCHEMA_VIEW_SERIALIZED
                : SchemaView.SCHEMA_VIEW_UNSPECIFIED;
    }

    JsonNode body() {
        JsonNode body = JsonBodies.parse(request.body());
        if (body.isMissingNode()) {
            throw ErrorCodes.refusal(ErrorCodes.INVALID_BODY, "send a JSON object as the body");
        }
        return body;
    }

    <Q, R> CompletableFuture<R> api(MethodDescriptor<Q, R> method, Q message) {
        return gateway.operations()
                .call(request.context(), method, message)
                .thenApplyAsync(response -> response, gateway.executor());
    }

    /** Answers with the JSON for the response to one call. */
    <Q, R> CompletableFuture<Response> answer(MethodDescriptor<Q, R> method, Q message, Function<R, Object> json) {
        return api(method, message).thenApply(response -> JsonBodies.response(200, json.apply(response)));
    }
}
