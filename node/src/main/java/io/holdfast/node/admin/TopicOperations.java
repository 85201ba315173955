package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.metadata.SubjectClaims;
import io.holdfast.consensus.metadata.TierRules;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicSplits;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.DeleteTopicCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.log.Trims;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.DisplayNames;
import io.holdfast.node.request.Forwarder;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.CreateTopicResponse;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.DeleteTopicResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.GetTopicResponse;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.ListTopicsResponse;
import io.holdfast.v1.MirrorProgress;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.TrimTopicRequest;
import io.holdfast.v1.TrimTopicResponse;
import io.holdfast.v1.UpdateTopicRequest;
import io.holdfast.v1.UpdateTopicResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The operations of TopicService. The metadata group changes topics; this node answers questions from its copy. */
public final class TopicOperations {
    private static final long REPLICA_POLL_MS = 10;

    private final ClusterState state;
    private final MetadataClient metadata;
    private final AccessControl access;
    private final Headers headers;
    private final Forwarder forwarder;
    private final Trims trims;
    private final Executor executor;
    private final ScheduledExecutorService timer;
    private final Limits limits;
    private final StateMemory memory;
    private final TopicUpdates updates;

    /** Removes what other services keep for a topic. */
    private final Function<String, CompletableFuture<?>> afterDeletion;

    TopicOperations(
            NodeContext node, LogServices log, ApiCalls api, Function<String, CompletableFuture<?>> afterDeletion) {
        this.afterDeletion = afterDeletion;
        this.state = node.state();
        this.metadata = node.metadata();
        this.access = node.access();
        this.headers = node.headers();
        this.forwarder = node.forwarder();
        this.trims = log.trims();
        this.executor = node.executor();
        this.timer = node.timer();
        this.limits = node.config().limits();
        this.memory = node.memory().state();
        this.updates = new TopicUpdates(node, new KeyMoves(node, log, api));
    }

    /** The operations, by method. */
    public ApiService service() {
        return ApiService.of(TopicServiceGrpc.getServiceDescriptor())
                .unary(TopicServiceGrpc.getCreateTopicMethod(), this::createTopic)
                .unary(TopicServiceGrpc.getGetTopicMethod(), this::getTopic)
                .unary(TopicServiceGrpc.getListTopicsMethod(), this::listTopics)
                .unary(TopicServiceGrpc.getUpdateTopicMethod(), this::updateTopic)
                .unary(TopicServiceGrpc.getDeleteTopicMethod(), this::deleteTopic)
                .unary(TopicServiceGrpc.getTrimTopicMethod(), this::trimTopic)
                .build();
    }

    private CompletableFuture<CreateTopicResponse> createTopic(RequestContext context, CreateTopicRequest request) {
        Duration left = context.left();
        return metadata.current(left).thenComposeAsync(image -> create(context, image, request, left), executor);
    }

    private CompletableFuture<CreateTopicResponse> create(
            RequestContext context, MetadataImage image, CreateTopicRequest request, Duration left) {
        CreateTopicCommand equal = TopicPlan.plan(
                        image,
                        metadata.voters(),
                        state,
                        request.getName(),
                        request.getConfig().getPartitions(),
                        request.getConfig().getReplicas(),
                        limits.partitionsPerTopicMax())
                .toBuilder()
                .setConfig(TopicSettings.checked(image, TopicSettings.ofNew(request)))
                .build();
        if (request.hasEntry()) {
            equal = equal.toBuilder()
                    .setEntry(ProjectEntries.checked(request.getName(), request.getEntry()))
                    .build();
        }
        TopicSettings.checkMessageBytes(request.getConfig(), limits);
        TopicSettings.checkLocalLimits(TopicConfig.getDefaultInstance(), request.getConfig());
        List<String> subjects = request.getConfig().getSubjectsList();
        if (request.getConfig().hasStream()) {
            StreamSettings.checkNew(request.getName(), request.getDeadLetters() || request.hasEntry());
        }
        TopicSubjects.checkFilters(request.getConfig(), request.getDeadLetters());
        TopicSubjects.checkAccess(access, context, "CreateTopic", List.of(), subjects);
        CreateTopicCommand command = request.getDeadLetters()
                ? TopicPlan.forDeadLetters(equal)
                : request.getKeysCount() == 0 ? equal : TopicPlan.withKeys(equal, request.getKeysList());
        if (request.getPlanOnly()) {
            SubjectClaims.check(image, request.getName(), subjects);
            TopicRow row = TopicRow.newBuilder()
                    .setName(command.getName())
                    .setReplicas(command.getReplicas())
                    .addAllAssignments(command.getAssignmentsList())
                    .setConfig(command.getConfig())
                    .setDeadLettersOf(command.getDeadLettersOf())
                    .build();
            TierRules.check(TierRules.ofTopic(image, row, row.getConfig()));
            return CompletableFuture.completedFuture(created(row));
        }
        if (image.topic(request.getName()) == null) {
            memory.grow(
                    StateKind.METADATA,
                    MetadataSizes.ofPartitions(image, command.getAssignmentsCount(), command.getReplicas()));
        }
        return metadata.submit(
                        MetadataCommand.newBuilder().setCreateTopic(command).build(), left)
                .thenCompose(reply -> {
                    check(reply, request.getName());
                    return metadata.appliedEverywhere(reply.getIndex())
                            .thenCompose(ok ->
                                    replicasHere(reply.getTopic(), System.nanoTime() + TimeUnit.SECONDS.toNanos(5)))
                            .thenApply(ok -> created(reply.getTopic()));
                });
    }

    /** Waits briefly for this node's replicas of a new topic, but does not fail without them. They are hibernated until the first write. */
    private CompletableFuture<Void> replicasHere(TopicRow topic, long deadline) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        pollReplicas(topic, deadline, result);
        return result;
    }

    private void pollReplicas(TopicRow topic, long deadline, CompletableFuture<Void> result) {
        boolean all = true;
        for (int p = 0; p < topic.getAssignmentsCount() && all; p++) {
            boolean here = topic.getAssignments(p).getReplicaNodesList().contains(state.nodeId());
            all = !here || state.replica(MetadataImage.group(topic, p)) != null;
        }
        if (all || System.nanoTime() > deadline) {
            result.complete(null);
        } else {
            timer.schedule(() -> pollReplicas(topic, deadline, result), REPLICA_POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private CreateTopicResponse created(TopicRow topic) {
        return CreateTopicResponse.newBuilder()
                .setHeader(headers.header())
                .setTopic(toApi(topic))
                .build();
    }

    static void check(MetadataReply reply, String name) {
        if (reply.getResult() == MetadataResult.METADATA_RESULT_TOPIC_EXISTS) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_EXISTS,
                    "choose another name, or use the topic: '" + name + "' exists");
        }
        if (reply.getResult() == MetadataResult.METADATA_RESULT_SUBJECT_CLAIMED) {
            throw Refusal.of(ErrorReason.ERROR_REASON_SUBJECT_CLAIMED, reply.getMessage());
        }
        if (reply.getResult() == MetadataResult.METADATA_RESULT_INVALID) {
            throw Refusal.invalid(reply.getMessage());
        }
        if (reply.getResult() == MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "check the name: topic '" + name + "' does not exist");
        }
    }

    private CompletableFuture<GetTopicResponse> getTopic(RequestContext context, GetTopicRequest request) {
        return CompletableFuture.completedFuture(GetTopicResponse.newBuilder()
                .setHeader(headers.header())
                .setTopic(described(state.image(), state.topic(request.getName())))
                .build());
    }

    private CompletableFuture<ListTopicsResponse> listTopics(RequestContext context, ListTopicsRequest request) {
        List<Topic> topics = state.image().topics().values().stream()
                .filter(topic -> topic.getName().startsWith(request.getPrefix()))
                .filter(topic -> TopicRole.permits(topic, TopicUse.LIST))
                .filter(topic -> access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic.getName()))
                .map(topic -> described(state.image(), topic).build())
                .toList();
        Page<Topic> page = Page.of(topics, Topic::getName, request.getPageSize(), request.getPageToken());
        return CompletableFuture.completedFuture(ListTopicsResponse.newBuilder()
                .setHeader(headers.header())
                .addAllTopics(page.items())
                .setNextPageToken(page.nextToken())
                .build());
    }

    private CompletableFuture<UpdateTopicResponse> updateTopic(RequestContext context, UpdateTopicRequest request) {
        if (request.getPlanOnly()) {
            return updates.plan(context, request).thenApply(this::updated);
        }
        long deadline = context.deadlineNanos();
        return updates.run(context, request)
                .thenCompose(reply -> metadata.appliedEverywhere(reply.getIndex())
                        .thenCompose(ok -> split(reply.getTopic().getTopicId(), deadline))
                        .thenApply(ok -> updated(toApi(reply.getTopic()))));
    }

    private UpdateTopicResponse updated(Topic topic) {
        return UpdateTopicResponse.newBuilder()
                .setHeader(headers.header())
                .setTopic(topic)
                .build();
    }

    /** Completes when all partitions have their keys, or after the deadline, which is not a failure. */
    private CompletableFuture<Void> split(long topicId, long deadline) {
        TopicRow topic = state.image().topic(topicId);
        if (topic == null || !TopicSplits.isUnderWay(topic) || System.nanoTime() > deadline) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> later = new CompletableFuture<>();
        timer.schedule(() -> later.complete(null), REPLICA_POLL_MS, TimeUnit.MILLISECONDS);
        return later.thenCompose(ok -> split(topicId, deadline));
    }

    private CompletableFuture<DeleteTopicResponse> deleteTopic(RequestContext context, DeleteTopicRequest request) {
        if (request.getTopicId() != 0) {
            state.topic(request.getName(), request.getTopicId());
        }
        Duration left = context.left();
        MetadataCommand command = MetadataCommand.newBuilder()
                .setDeleteTopic(DeleteTopicCommand.newBuilder()
                        .setName(request.getName())
                        .setKeepForGroups(request.getKeepForGroups())
                        .setTopicId(request.getTopicId())
                        .setDrains(true))
                .build();
        return metadata.submit(command, left).thenCompose(reply -> {
            if (request.getTopicId() != 0 && reply.getResult() == MetadataResult.METADATA_RESULT_TOPIC_NOT_FOUND) {
                throw ClusterState.deleted(request.getName(), request.getTopicId());
            }
            check(reply, request.getName());
            return metadata.appliedEverywhere(reply.getIndex())
                    .thenComposeAsync(
                            ok -> request.getKeepForGroups() && state.image().topic(request.getName()) != null
                                    ? CompletableFuture.allOf()
                                    : CompletableFuture.allOf(afterDeletion.apply(request.getName())),
                            executor)
                    .thenApply(ok -> DeleteTopicResponse.newBuilder()
                            .setHeader(headers.header())
                            .build());
        });
    }

    private CompletableFuture<TrimTopicResponse> trimTopic(RequestContext context, TrimTopicRequest request) {
        GroupId group = state.group(request.getPartition());
        return forwarder.run(
                context,
                group,
                () -> trims.trim(group, request.getBeforeOffset())
                        .thenApply(start -> TrimTopicResponse.newBuilder()
                                .setHeader(headers.header())
                                .setLogStartOffset(start)
                                .build()),
                node -> TopicServiceGrpc.newFutureStub(node).trimTopic(request));
    }

    public static Topic toApi(TopicRow topic) {
        Topic.Builder shown = Topic.newBuilder();
        if (topic.hasMirror()) {
            shown.setMirror(topic.getMirror());
        }
        if (topic.hasEntry()) {
            shown.setEntry(topic.getEntry());
        }
        return shown.setName(topic.getName())
                .setTopicId(topic.getTopicId())
                .setDeadLetters(topic.getDeadLettersOf() != 0)
                .setVersion(topic.getVersion())
                .setConfig(topic.getConfig().toBuilder()
                        .setPartitions(topic.getAssignmentsCount())
                        .setReplicas(topic.getReplicas()))
                .build();
    }

    /** With its display name, and the progress of its mirror. */
    public static Topic.Builder described(MetadataImage image, TopicRow topic) {
        MirrorProgress progress = image.mirrorReports().progress(topic, WallClock.millis());
        Topic.Builder shown = toApi(topic).toBuilder().setDisplayName(DisplayNames.of(image, topic));
        return progress == null ? shown : shown.setMirrorProgress(progress);
    }
}
