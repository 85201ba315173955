package io.holdfast.protocols.rocketmq;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.DeleteConsumerGroupRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates, describes and deletes topics and groups. A tool sends each change to all brokers, so a repeated one succeeds. */
record AdminCalls(GatewayContext gateway, RocketMqTopics topics) {
    private static final int PUT_TOPIC = 17;
    private static final int PUT_GROUP = 200;
    private static final int TOPIC_OFFSETS = 202;
    private static final int LIST_TOPICS = 206;
    private static final int DELETE_GROUP = 207;
    private static final int DELETE_TOPIC = 215;
    private static final int DELETE_ROUTE = 216;
    private static final int TOPIC_CONFIG = 351;

    /** Each topic takes messages of all types. */
    private static final Pattern ATTRIBUTES = Pattern.compile("(\\+message\\.type=\\w+)?");

    void addTo(RequestTable requests) {
        Map<Integer, BiFunction<RequestContext, RocketMqFrame, CompletableFuture<Response>>> calls = Map.of(
                PUT_TOPIC, this::putTopic,
                PUT_GROUP, (context, request) -> putGroup(request),
                TOPIC_OFFSETS, this::topicOffsets,
                LIST_TOPICS, (context, request) -> listTopics(context),
                DELETE_GROUP, this::deleteGroup,
                DELETE_TOPIC, this::deleteTopic,
                DELETE_ROUTE, this::deleteTopic,
                TOPIC_CONFIG, this::topicConfig);
        calls.forEach((code, call) -> requests.add(code, (session, request) -> {
            RequestContext context = session.context();
            CompletableFuture<Response> response = gateway.operations()
                    .admit(context)
                    .thenComposeAsync(ok -> call.apply(context, request), gateway.executor());
            session.connection().pauseUntil(response); // a list can be large
            return response;
        }));
    }

    private CompletableFuture<Response> putTopic(RequestContext context, RocketMqFrame request) {
        int queues = request.integer("writeQueueNums");
        if (queues < 1 || request.integer("readQueueNums", queues) != queues) {
            throw Refusal.invalid("set readQueueNums and writeQueueNums to the same number, at least 1");
        }
        if ((request.integer("perm", Routes.READ_AND_WRITE) & Routes.READ_AND_WRITE) != Routes.READ_AND_WRITE) {
            throw RocketMqError.unsupported("a perm other than 6: give permissions to users instead");
        }
        if (!ATTRIBUTES.matcher(request.text("attributes", "")).matches()) {
            throw RocketMqError.unsupported("attributes of topics other than message.type");
        }
        String name = request.text("topic");
        return topics.ensure(context, name, queues)
                .thenComposeAsync(
                        topic -> topic.partitionCount() == queues || RocketMqNames.isOfGroup(name)
                                ? Response.OK.now()
                                : gateway.operations()
                                        .call(
                                                context,
                                                TopicServiceGrpc.getUpdateTopicMethod(),
                                                UpdateTopicRequest.newBuilder()
                                                        .setName(topic.name())
                                                        .setConfig(TopicConfig.newBuilder()
                                                                .setPartitions(queues))
                                                        .setUpdateMask(FieldMask.newBuilder()
                                                                .addPaths("partitions"))
                                                        .setMoveKeys(true) // as in RocketMQ
                                                        .build())
                                        .thenApply(grown -> Response.OK),
                        gateway.executor());
    }

    private CompletableFuture<Response> topicConfig(RequestContext context, RocketMqFrame request) {
        String name = request.text("topic");
        return topics.get(context, name)
                .thenApply(topic -> Response.of(JsonNodeFactory.instance
                        .objectNode()
                        .put("topicName", name)
                        .put("perm", Routes.READ_AND_WRITE)
                        .put("readQueueNums", topic.partitionCount())
                        .put("writeQueueNums", topic.partitionCount())));
    }

    private CompletableFuture<Response> topicOffsets(RequestContext context, RocketMqFrame request) {
        String name = request.text("topic");
        return topics.get(context, name)
                .thenComposeAsync(
                        topic -> offsets(context, topic, Start.newBuilder().setEarliest(true))
                                .thenCombine(
                                        offsets(
                                                context,
                                                topic,
                                                Start.newBuilder().setLatest(true)),
                                        (starts, ends) -> offsetTable(name, starts, ends)),
                        gateway.executor());
    }

    private CompletableFuture<List<Long>> offsets(RequestContext context, TopicView topic, Start.Builder at) {
        List<TopicPartition> partitions = IntStream.range(0, topic.partitionCount())
                .mapToObj(partition -> TopicPartition.newBuilder()
                        .setTopic(topic.name())
                        .setPartition(partition)
                        .build())
                .toList();
        return gateway.operations().offsets(context, partitions, at);
    }

    /** The keys of this table are objects, so it is not standard JSON. */
    private static Response offsetTable(String topic, List<Long> starts, List<Long> ends) {
        StringJoiner table = new StringJoiner(",", "{\"offsetTable\":{", "}}");
        for (int queue = 0; queue < starts.size(); queue++) {
            ObjectNode key = JsonNodeFactory.instance
                    .objectNode()
                    .put("brokerName", Routes.READABLE)
                    .put("queueId", queue)
                    .put("topic", topic);
            ObjectNode value = JsonNodeFactory.instance
                    .objectNode()
                    .put("minOffset", starts.get(queue))
                    .put("maxOffset", ends.get(queue));
            table.add(key + ":" + value);
        }
        return new Response(Response.SUCCESS, "", Map.of(), ByteString.copyFromUtf8(table.toString()));
    }

    private CompletableFuture<Response> listTopics(RequestContext context) {
        return gateway.catalog()
                .refreshed()
                .thenApplyAsync(
                        ok -> {
                            ObjectNode list = JsonNodeFactory.instance.objectNode();
                            ArrayNode names = list.putArray("topicList");
                            gateway.catalog()
                                    .topics(context)
                                    .forEach(topic ->
                                            RocketMqNames.shown(topic.name()).ifPresent(names::add));
                            return Response.of(list);
                        },
                        gateway.executor());
    }

    private CompletableFuture<Response> deleteTopic(RequestContext context, RocketMqFrame request) {
        DeleteTopicRequest delete = DeleteTopicRequest.newBuilder()
                .setName(RocketMqNames.topic(request.text("topic")))
                .build();
        return gateway.operations()
                .callUnless(
                        ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                        context,
                        TopicServiceGrpc.getDeleteTopicMethod(),
                        delete)
                .thenApply(ok -> Response.OK);
    }

    /** A group begins with its first consumer, and has the settings of its consumers. */
    private static CompletableFuture<Response> putGroup(RocketMqFrame request) {
        JsonNode config = request.json();
        String group = RocketMqNames.group(config.path("groupName").asString(""));
        if (!config.path("consumeEnable").asBoolean(true)) {
            throw RocketMqError.unsupported(
                    "consumeEnable=false: revoke the permissions on the group " + group + " instead");
        }
        return Response.OK.now();
    }

    private CompletableFuture<Response> deleteGroup(RequestContext context, RocketMqFrame request) {
        DeleteConsumerGroupRequest delete = DeleteConsumerGroupRequest.newBuilder()
                .setName(RocketMqNames.group(request.text("groupName")))
                .build();
        // Version 5 has renamed the field.
        return Boolean.parseBoolean(request.text("cleanOffset", request.text("removeOffset", "")))
                ? gateway.operations()
                        .callUnless(
                                ErrorReason.ERROR_REASON_GROUP_NOT_FOUND,
                                context,
                                ConsumerGroupServiceGrpc.getDeleteConsumerGroupMethod(),
                                delete)
                        .thenApply(ok -> Response.OK)
                : Response.OK.now();
    }
}
