package io.holdfast.protocols.pulsar;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.primitives.Ints;
import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;

/**
 * One request to the admin API. Any thread.
 *
 * @param names of its path: the tenant, the namespace and the topic, as far as it has them
 */
record AdminCall(GatewayContext gateway, JsonGateway.Request request, List<String> names) {
    static final Response DONE = new Response(204, ByteString.EMPTY, Map.of());

    RequestContext context() {
        return request.context();
    }

    String namespace() {
        return names.get(0) + "/" + names.get(1);
    }

    PulsarName name() {
        return PulsarName.parse(String.join("/", names));
    }

    /** For a change, which always concerns all partitions. */
    String storedName() {
        if (name().index() != PulsarName.WHOLE) {
            throw Refusal.invalid("name the whole topic, without -partition-" + name().index());
        }
        return name().stored();
    }

    CompletableFuture<Optional<TopicView>> find() {
        return new PulsarTopics(gateway).find(context(), name());
    }

    CompletableFuture<TopicView> topic() {
        return find().thenApply(found -> found.orElseThrow(() -> PulsarTopics.notFound(name())));
    }

    boolean flag(String parameter) {
        return Boolean.parseBoolean(request.query().get(parameter));
    }

    String text() {
        return new String(request.body(), UTF_8).replace("\uFEFF", "").strip();
    }

    JsonNode json() {
        return JsonBodies.parse(request.body());
    }

    static int integer(String text, String name, int least) {
        Integer number = Ints.tryParse(text);
        if (number == null || number < least) {
            throw Refusal.invalid("set " + name + " to an integer from " + least + " to " + Integer.MAX_VALUE);
        }
        return number;
    }

    <Q> CompletableFuture<Response> change(MethodDescriptor<Q, ?> method, Q message) {
        return gateway.operations().call(context(), method, message).thenApply(response -> DONE);
    }

    CompletableFuture<Response> update(TopicConfig.Builder config, String... fields) {
        return change(
                TopicServiceGrpc.getUpdateTopicMethod(),
                UpdateTopicRequest.newBuilder()
                        .setName(storedName())
                        .setConfig(config)
                        .setUpdateMask(FieldMask.newBuilder().addAllPaths(List.of(fields)))
                        .setMoveKeys(true) // new partitions do so in Pulsar
                        .build());
    }
}
