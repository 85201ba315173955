package io.holdfast.protocols.pulsar;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.JsonBodies;
import io.holdfast.node.gateway.JsonGateway.Response;
import io.holdfast.node.gateway.JsonRoutes;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** The calls of the admin API about one topic. */
final class AdminTopicCalls {
    private static final String TOPIC = "persistent/*/*/*";
    private static final String PARTITIONS = TOPIC + "/partitions";
    private static final String RETENTION = TOPIC + "/retention";
    private static final String DEDUPLICATION = TOPIC + "/deduplicationEnabled";
    private static final String MINUTES = "retentionTimeInMinutes";
    private static final String MEGABYTES = "retentionSizeInMB";
    private static final int UNLIMITED = -1;

    private AdminTopicCalls() {}

    static void addTo(JsonRoutes<AdminCall> routes) {
        routes.add("PUT", call -> create(call, 0), TOPIC);
        routes.add("DELETE", call -> delete(call, false), TOPIC);
        routes.add("GET", AdminTopicCalls::partitions, PARTITIONS);
        routes.add("PUT", call -> create(call, count(call)), PARTITIONS);
        routes.add("POST", AdminTopicCalls::grow, PARTITIONS);
        routes.add("DELETE", call -> delete(call, true), PARTITIONS);
        routes.add("GET", call -> show(call, AdminTopicCalls::policy), RETENTION);
        routes.add("POST", call -> retain(call, retention(call.json())), RETENTION);
        routes.add("DELETE", call -> retain(call, PulsarTopics.config(0).toBuilder()), RETENTION);
        routes.add("GET", call -> show(call, TopicConfig::getDeduplicate), DEDUPLICATION);
        routes.add("POST", call -> deduplicate(call, call.text()), DEDUPLICATION);
        routes.add("DELETE", call -> deduplicate(call, "false"), DEDUPLICATION);
    }

    private static CompletableFuture<Response> create(AdminCall call, int partitions) {
        if (call.text().startsWith("{")
                && !(partitions == 0 ? call.json() : call.json().path("properties")).isEmpty()) {
            throw PulsarError.unsupported("properties of topics");
        }
        return call.change(
                TopicServiceGrpc.getCreateTopicMethod(),
                CreateTopicRequest.newBuilder()
                        .setName(call.storedName())
                        .setConfig(PulsarTopics.config(call.name(), partitions))
                        .build());
    }

    private static int count(AdminCall call) {
        return AdminCall.integer(
                call.text().startsWith("{") ? call.json().path("partitions").asString("") : call.text(),
                "the number of partitions",
                1);
    }

    private static CompletableFuture<Response> partitions(AdminCall call) {
        return call.find().thenApply(found -> {
            if (found.isEmpty() && !call.flag("checkAllowAutoCreation")) {
                throw PulsarTopics.notFound(call.name());
            }
            int count = call.name().index() == PulsarName.WHOLE
                    ? found.map(PulsarTopics::partitions).orElse(0)
                    : 0;
            return JsonBodies.response(200, Map.of("partitions", count));
        });
    }

    private static CompletableFuture<Response> grow(AdminCall call) {
        int count = count(call);
        return ofKind(
                call,
                true,
                topic -> count < topic.partitionCount()
                        ? refused(
                                422,
                                "ask for at least the " + topic.partitionCount() + " partitions that the topic has")
                        : call.update(TopicConfig.newBuilder().setPartitions(count), "partitions"));
    }

    private static CompletableFuture<Response> delete(AdminCall call, boolean isPartitioned) {
        DeleteTopicRequest.Builder request = DeleteTopicRequest.newBuilder().setName(call.storedName());
        return ofKind(
                call,
                isPartitioned,
                topic -> (call.flag("force")
                                ? CompletableFuture.completedFuture(false)
                                : call.gateway().hasConsumers(topic))
                        .thenCompose(isUsed -> isUsed
                                ? refused(412, "close the consumers of the topic, or add force=true")
                                : call.change(
                                        TopicServiceGrpc.getDeleteTopicMethod(),
                                        request.setTopicId(topic.id()).build())));
    }

    private static CompletableFuture<Response> ofKind(
            AdminCall call, boolean isPartitioned, Function<TopicView, CompletableFuture<Response>> then) {
        return call.topic()
                .thenCompose(topic -> (PulsarTopics.partitions(topic) > 0) == isPartitioned
                        ? then.apply(topic)
                        : refused(409, call.name() + (isPartitioned ? " is not" : " is") + " a partitioned topic"));
    }

    private static CompletableFuture<Response> refused(int status, String reason) {
        return CompletableFuture.completedFuture(PulsarAdminGateway.error(status, reason));
    }

    private static CompletableFuture<Response> show(AdminCall call, Function<TopicConfig, Object> setting) {
        return call.topic().thenApply(topic -> JsonBodies.response(200, setting.apply(topic.config())));
    }

    private static Object policy(TopicConfig config) {
        boolean keeps = config.getSettledValue() <= SettledRetention.SETTLED_RETENTION_KEEP_VALUE;
        long ageMax = config.hasRetainFor() ? Durations.toMinutes(config.getRetainFor()) : UNLIMITED;
        long minutes = keeps ? ageMax : Durations.toMinutes(config.getKeepSettledFor());
        long megabytes = config.getRetainBytes() == 0 ? UNLIMITED : config.getRetainBytes() >> 20;
        return Map.of(MINUTES, minutes, MEGABYTES, minutes == 0 ? 0L : megabytes);
    }

    /** Pulsar's retention never deletes a message that a subscription has not acknowledged. */
    private static TopicConfig.Builder retention(JsonNode policy) {
        long minutes = AdminCall.integer(policy.path(MINUTES).asString(""), MINUTES, UNLIMITED);
        long megabytes = AdminCall.integer(policy.path(MEGABYTES).asString(""), MEGABYTES, UNLIMITED);
        if ((minutes == 0) != (megabytes == 0)) {
            throw Refusal.invalid("set both limits to 0, or neither: -1 means no limit");
        }
        TopicConfig.Builder config = TopicConfig.newBuilder()
                .setRetainBytes(Math.max(0, megabytes) << 20)
                .setProtectUnsettled(megabytes > 0);
        return minutes == UNLIMITED
                ? config
                : config.setSettled(SettledRetention.SETTLED_RETENTION_INTEREST)
                        .setKeepSettledFor(Durations.fromMinutes(minutes));
    }

    private static CompletableFuture<Response> retain(AdminCall call, TopicConfig.Builder config) {
        return call.update(config, "settled", "keep_settled_for", "retain_for", "retain_bytes", "protect_unsettled");
    }

    private static CompletableFuture<Response> deduplicate(AdminCall call, String flag) {
        if (!flag.equals("true") && !flag.equals("false")) {
            throw Refusal.invalid("send true or false as the body");
        }
        return call.update(TopicConfig.newBuilder().setDeduplicate(flag.equals("true")), "deduplicate");
    }
}
