package io.holdfast.node.gateway.http;

import com.google.common.collect.ImmutableSortedSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.v1.ClusterServiceGrpc;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.ListEventsRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Streams of server-sent events: the records of a topic, the messages of subjects, and what the cluster does. */
final class EventPages {
    private static final String AFTER = "after";
    private static final String FROM = "from";
    private static final String PARTITIONS = "partitions";
    private static final String SUBJECTS = "subjects";
    private static final String LAST_VALUES = "lastValues";
    private static final List<String> OF_TOPIC = List.of(AFTER, RecordFormat.PARAMETER, FROM, PARTITIONS, SUBJECTS);
    private static final List<String> OF_SUBJECTS =
            List.of(AFTER, RecordFormat.PARAMETER, FROM, "group", LAST_VALUES, "live", SUBJECTS);

    private final GatewayContext gateway;
    private final GatewayOperations operations;

    EventPages(GatewayContext gateway) {
        this.gateway = gateway;
        this.operations = gateway.operations();
    }

    /** Null if the request asks for something else than a stream. */
    Pages.@Nullable Opened open(RequestHead head, RequestContext context) {
        List<String> path = Route.Parts.of(head.path()).parts();
        if (!head.isGet()) {
            return null;
        }
        if (path.size() == 4 && path.get(1).equals("topics") && path.get(3).equals("records")) {
            String topic = QueryStringDecoder.decodeComponent(path.get(2));
            return new Pages.Opened(0, body -> followTopic(head, context, topic));
        }
        if (head.path().equals("/v1/messages")) {
            return new Pages.Opened(0, body -> subscribe(head, context));
        }
        if (path.equals(List.of("v1", "cluster", "events")) && head.wantsEvents()) {
            return new Pages.Opened(0, body -> followCluster(head, context));
        }
        return null;
    }

    /** What the client has received before; empty if it begins. */
    private static String after(RequestHead head) {
        String last = head.header("Last-Event-ID");
        return last.isEmpty() ? parameter(head, AFTER, "") : last;
    }

    private static String parameter(RequestHead head, String name, String absent) {
        return head.query().getOrDefault(name, List.of(absent)).get(0);
    }

    private static void checkParameters(RequestHead head, List<String> known) {
        for (String parameter : head.query().keySet()) {
            if (!known.contains(parameter)) {
                throw Refusal.invalid("remove the parameter " + parameter + ": only "
                        + String.join(", ", known.subList(0, known.size() - 1)) + " and " + known.get(known.size() - 1)
                        + " have a meaning here");
            }
        }
    }

    private static MessageJson json(RequestHead head) {
        return new MessageJson(RecordFormat.of(head.query().getOrDefault(RecordFormat.PARAMETER, List.of())));
    }

    private CompletableFuture<Answer> subscribe(RequestHead head, RequestContext context) {
        checkParameters(head, OF_SUBJECTS);
        MessageJson json = json(head);
        String after = after(head);
        RequestJson request = RequestJson.empty(SubscribeRequest.getDescriptor());
        head.query().forEach((name, values) -> {
            // A browser that connects again repeats its first address.
            boolean isReplaced = !after.isEmpty() && (name.equals(FROM) || name.equals(LAST_VALUES));
            if (!isReplaced && !name.equals(AFTER) && !name.equals(RecordFormat.PARAMETER)) {
                request.set(name.equals(FROM) ? "start" : name, values);
            }
        });
        if (!after.isEmpty()) {
            request.setText(AFTER, after);
        }
        ReadableValues typed = ReadableValues.of(head);
        SubscribeRequest subscribe = request.build(SubscribeRequest.getDefaultInstance(), typed);
        return SubjectEvents.subscribe(gateway, context, subscribe, json).thenApply(typed::withZone);
    }

    private CompletableFuture<Answer> followTopic(RequestHead head, RequestContext context, String name) {
        checkParameters(head, OF_TOPIC);
        MessageJson json = json(head);
        List<String> subjects = head.query().getOrDefault(SUBJECTS, List.of());
        SubjectNames.filters(subjects); // an invalid one gets a status, and not an event
        Set<Integer> chosen = partitions(head.query().getOrDefault(PARTITIONS, List.of()));
        TopicFollow.Choice choice = new TopicFollow.Choice(name, chosen, subjects);
        String after = after(head);
        ReadableValues typed = ReadableValues.of(head);
        return operations
                .unary(TopicServiceGrpc.getGetTopicMethod())
                .run(context, GetTopicRequest.newBuilder().setName(name).build())
                .thenCompose(found -> after.isEmpty()
                        ? start(context, found.getTopic(), chosen, parameter(head, FROM, "latest"), typed)
                        : CompletableFuture.completedFuture(resume(found.getTopic(), after)))
                .thenApply(positions -> Answer.events(
                        stream -> new TopicFollow(gateway, context, choice, positions, json, stream).start()))
                .thenApply(typed::withZone);
    }

    private static Set<Integer> partitions(List<String> parameter) {
        try {
            return parameter.stream()
                    .map(Integer::valueOf)
                    .collect(ImmutableSortedSet.toImmutableSortedSet(Integer::compare));
        } catch (NumberFormatException e) {
            throw Refusal.invalid("set partitions to the number of a partition, and repeat it for others");
        }
    }

    private static Positions resume(Topic topic, String after) {
        Positions positions = Positions.of(after);
        if (positions.topicId() != topic.getTopicId()) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_DELETED,
                    "start again without after and Last-Event-ID: the topic of the last event was deleted, and another one has its name"
                            + " now");
        }
        return positions;
    }

    private CompletableFuture<Positions> start(
            RequestContext context, Topic topic, Set<Integer> chosen, String from, ReadableValues typed) {
        List<Integer> partitions = chosen.isEmpty()
                ? IntStream.range(0, topic.getConfig().getPartitions()).boxed().toList()
                : List.copyOf(chosen);
        TopicFollow.checkCount(partitions.size());
        RequestJson request = RequestJson.empty(LookupOffsetsRequest.getDescriptor());
        request.set("at", List.of(from));
        LookupOffsetsRequest.Builder lookup =
                request.build(LookupOffsetsRequest.getDefaultInstance(), typed).toBuilder();
        partitions.forEach(partition -> lookup.addPartitions(TopicPartition.newBuilder()
                .setTopic(topic.getName())
                .setTopicId(topic.getTopicId())
                .setPartition(partition)));
        return operations
                .unary(LogServiceGrpc.getLookupOffsetsMethod())
                .run(context, lookup.build())
                .thenApply(found -> positions(topic, found));
    }

    private static Positions positions(Topic topic, LookupOffsetsResponse found) {
        SortedMap<Integer, Long> next = new TreeMap<>();
        for (PartitionOffset one : found.getOffsetsList()) {
            if (one.hasError()) {
                throw Errors.refusal(one.getError());
            }
            next.put(one.getPartition().getPartition(), one.getOffset());
        }
        return new Positions(topic.getTopicId(), next);
    }

    private CompletableFuture<Answer> followCluster(RequestHead head, RequestContext context) {
        ClusterFollow.Position position = ClusterFollow.Position.of(after(head));
        // The first request finds out whether the caller may see the events.
        return operations
                .unary(ClusterServiceGrpc.getListEventsMethod())
                .run(
                        context,
                        ListEventsRequest.newBuilder().setAfter(Long.MAX_VALUE).build())
                .thenApply(allowed ->
                        Answer.events(stream -> new ClusterFollow(gateway, context, position, stream).read()));
    }
}
