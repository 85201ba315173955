package io.holdfast.protocols.nats.jetstream;

import com.google.common.primitives.Ints;
import com.google.protobuf.util.FieldMaskUtil;
import io.holdfast.node.gateway.PartitionView;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.DescribeStreamRequest;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.StreamServiceGrpc;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/** Answers the requests about whole streams, for one client. Any thread. */
final class StreamRequests {
    static final int NAMES_PER_PAGE = 1_024;
    static final int DETAILS_PER_PAGE = 256;

    /** What a record has besides the largest message: its subject, its conditions, and the header of its batch. */
    private static final int RECORD_EXTRA_BYTES = 4 << 10;

    private static final int USUAL_REPLICAS = 3;

    private final JetStream jetStream;

    StreamRequests(JetStream jetStream) {
        this.jetStream = jetStream;
    }

    CompletableFuture<ObjectNode> account(RequestContext context) {
        return jetStream
                .refreshed(context)
                .thenApplyAsync(
                        ok -> {
                            List<TopicView> streams = jetStream.streams(context).toList();
                            ObjectNode json = ApiJson.object()
                                    .put("memory", 0)
                                    .put(
                                            "storage",
                                            streams.stream()
                                                    .mapToLong(topic -> topic.bytesHere(0))
                                                    .sum())
                                    .put("streams", streams.size())
                                    .put(
                                            "consumers",
                                            streams.stream()
                                                    .mapToInt(topic -> consumerCount(context, topic.name()))
                                                    .sum());
                            ObjectNode limits = json.putObject("limits").put("max_bytes_required", false);
                            List.of(
                                            "max_memory",
                                            "max_storage",
                                            "max_streams",
                                            "max_consumers",
                                            "max_ack_pending",
                                            "memory_max_stream_bytes",
                                            "storage_max_stream_bytes")
                                    .forEach(name -> limits.put(name, -1));
                            json.putObject("api")
                                    .put("total", jetStream.requests.get())
                                    .put("errors", jetStream.errors.get());
                            return json;
                        },
                        jetStream.gateway.executor());
    }

    private int consumerCount(RequestContext context, String topic) {
        return jetStream.consumers(context, topic).size();
    }

    private static StreamDeclaration parse(String name, JsonNode request, String created) {
        ApiError.badIf(
                !name.equals(ApiJson.text(request, "name")), 10056, "stream name in subject does not match request");
        return StreamDeclaration.parse(request, created);
    }

    CompletableFuture<ObjectNode> create(RequestContext context, String name, JsonNode request) {
        StreamDeclaration stream = parse(name, request, ApiJson.now());
        if (stream.flag("sealed")) {
            throw ApiError.invalidConfig("stream configuration for create can not be sealed");
        }
        int bytesMax = Math.min(
                jetStream.gateway.subjects().messageBytesMax() + RECORD_EXTRA_BYTES,
                jetStream.gateway.config().limits().topicBatchBytesMax());
        CreateTopicRequest create = CreateTopicRequest.newBuilder()
                .setName(stream.topic())
                .setConfig(settings(stream, 0).setMaxMessageBytes(bytesMax))
                .build();
        return jetStream
                .call(context, TopicServiceGrpc.getCreateTopicMethod(), create)
                .thenApply(created -> {
                    jetStream.advisories.stream(name, Advisories.Change.CREATED);
                    return true;
                })
                .exceptionallyCompose(failure -> ApiError.is(failure, ErrorReason.ERROR_REASON_TOPIC_EXISTS)
                        ? jetStream.catalog.refreshed().thenApply(ok -> {
                            TopicView topic = jetStream.catalog.topic(context, stream.topic());
                            ApiError.badIf(
                                    topic == null
                                            || !topic.config().hasStream()
                                            || !stream.isFulfilledBy(jetStream.withReplicas(topic)),
                                    10058,
                                    "stream name already in use with a different configuration");
                            return false;
                        })
                        : CompletableFuture.failedFuture(failure))
                .thenCompose(isNew -> describe(context, stream.topic(), ApiJson.object())
                        .thenApply(info -> info.put("did_create", isNew)));
    }

    /**
     * A stream never gets fewer replicas than other topics, or than it has.
     *
     * @param present 0 for a new stream
     */
    private TopicConfig.Builder settings(StreamDeclaration stream, long present) {
        int needed = stream.replicasNeeded();
        int nodes = jetStream.catalog.nodes().size();
        if (needed > nodes) {
            throw nodes == 1
                    ? new ApiError(500, 10074, "replicas > 1 not supported in non-clustered mode")
                    : new ApiError(
                            400, 10005, "no suitable peers for placement: the stream needs " + needed + " nodes");
        }
        return stream.toTopic().setReplicas(needed > (present == 0 ? USUAL_REPLICAS : present) ? needed : 0);
    }

    CompletableFuture<ObjectNode> update(RequestContext context, String name, JsonNode request) {
        return jetStream
                .currentStream(context, name)
                .thenCompose(before -> {
                    StreamDeclaration after = parse(name, request, before.created());
                    before.checkChangeTo(after);
                    return jetStream.call(
                            context,
                            TopicServiceGrpc.getUpdateTopicMethod(),
                            UpdateTopicRequest.newBuilder()
                                    .setName(after.topic())
                                    .setConfig(settings(after, before.number("num_replicas")))
                                    .setUpdateMask(FieldMaskUtil.fromString("stream,subjects,dedup_window,replicas"))
                                    .build());
                })
                .thenCompose(updated -> {
                    jetStream.advisories.stream(name, Advisories.Change.UPDATED);
                    return describe(context, updated.getTopic().getName(), ApiJson.object());
                });
    }

    CompletableFuture<ObjectNode> info(RequestContext context, String name, JsonNode request) {
        return jetStream.stream(context, name).thenCompose(stream -> describe(context, stream.topic(), request));
    }

    private CompletableFuture<ObjectNode> describe(RequestContext context, String topic, JsonNode request) {
        DescribeStreamRequest asked = DescribeStreamRequest.newBuilder()
                .setTopic(topic)
                .setCountSubjects(ApiJson.text(request, "subjects_filter"))
                .setSubjectsSkipped(Ints.saturatedCast(ApiJson.unsigned(request, "offset")))
                .setListDeleted(ApiJson.flag(request, "deleted_details"))
                .build();
        return jetStream
                .call(context, StreamServiceGrpc.getDescribeStreamMethod(), asked)
                .thenApply(found -> {
                    TopicView view = jetStream.catalog.find(context, topic);
                    TopicConfig config = found.getTopic().getConfig();
                    StreamDeclaration stream = StreamDeclaration.of(topic, config)
                            .withReplicas(
                                    view == null
                                            ? config.getReplicas()
                                            : view.partition(0).replicas().size());
                    ObjectNode info = ApiJson.object()
                            .put("created", stream.created())
                            .put("ts", ApiJson.now())
                            .put("total", found.getMatchingSubjects())
                            .put("offset", asked.getSubjectsSkipped())
                            .put("limit", found.getSubjectRecordsCount());
                    info.set("config", stream.json());
                    info.set("state", state(found).put("consumer_count", consumerCount(context, topic)));
                    addCluster(view, info);
                    return info;
                });
    }

    private static ObjectNode state(DescribeStreamResponse found) {
        ObjectNode state = ApiJson.object()
                .put("messages", found.getRecords())
                .put("bytes", found.getBytes())
                .put("first_seq", found.getEndOffset() == 0 ? 0 : found.getFirstOffset() + 1)
                .put("first_ts", ApiJson.time(found.getFirstAppendTime()))
                .put("last_seq", found.getEndOffset())
                .put("last_ts", ApiJson.time(found.getLastAppendTime()))
                .put("num_subjects", found.getSubjects())
                .put("num_deleted", found.getEndOffset() - found.getFirstOffset() - found.getRecords());
        found.getSubjectRecordsMap()
                .forEach((subject, records) ->
                        state.withObjectProperty("subjects").put(subject, records));
        found.getDeletedList()
                .forEach(offset -> state.withArrayProperty("deleted").add(offset + 1));
        return state;
    }

    private void addCluster(@Nullable TopicView topic, ObjectNode info) {
        if (topic == null || jetStream.catalog.nodes().size() == 1) {
            return;
        }
        PartitionView partition = topic.partitions().get(0);
        ArrayNode replicas = info.putObject("cluster")
                .put("name", jetStream.catalog.clusterId())
                .put("leader", JetStream.serverName(partition.leader()))
                .putArray("replicas");
        partition.replicas().stream()
                .filter(node -> node != partition.leader())
                .forEach(node -> replicas.addObject()
                        .put("name", JetStream.serverName(node))
                        .put("current", topic.inSync(0).contains(node)));
    }

    CompletableFuture<ObjectNode> list(RequestContext context, JsonNode request, boolean withDetails) {
        String subject = ApiJson.text(request, "subject");
        List<String> wanted = subject.isEmpty()
                ? List.of()
                : List.of(SubjectNames.filter(subject).toString());
        return jetStream
                .refreshed(context)
                .thenComposeAsync(
                        ok -> {
                            List<TopicView> streams = jetStream
                                    .streams(context)
                                    .filter(topic -> SubjectFilter.anyOverlap(
                                            wanted,
                                            topic.config().getSubjectsCount() == 0
                                                    ? List.of(topic.name())
                                                    : topic.config().getSubjectsList()))
                                    .sorted(Comparator.comparing(TopicView::name))
                                    .toList();
                            return withDetails
                                    ? ApiJson.page(
                                            request,
                                            "streams",
                                            streams,
                                            DETAILS_PER_PAGE,
                                            topic -> describe(context, topic.name(), ApiJson.object()))
                                    : ApiJson.page(
                                            request,
                                            "streams",
                                            streams,
                                            NAMES_PER_PAGE,
                                            topic -> CompletableFuture.completedFuture(StringNode.valueOf(jetStream
                                                    .declaration(topic.name(), topic.config())
                                                    .name())));
                        },
                        jetStream.gateway.executor());
    }

    CompletableFuture<ObjectNode> delete(RequestContext context, String name) {
        return jetStream
                .currentStream(context, name)
                .thenCompose(stream -> {
                    List<QueueGroup> consumers = jetStream.consumers(context, stream.topic());
                    return jetStream
                            .call(
                                    context,
                                    TopicServiceGrpc.getDeleteTopicMethod(),
                                    DeleteTopicRequest.newBuilder()
                                            .setName(stream.topic())
                                            .build())
                            .thenRun(() -> {
                                consumers.forEach(one -> jetStream.advisories.consumer(
                                        new ConsumerName(
                                                name, jetStream.declaration(one).name()),
                                        Advisories.Change.DELETED));
                                jetStream.advisories.stream(name, Advisories.Change.DELETED);
                            });
                })
                .thenApply(ok -> ApiJson.object().put("success", true));
    }
}
