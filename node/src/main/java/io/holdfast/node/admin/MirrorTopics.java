package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.internal.v1.CreateTopicCommand;
import io.holdfast.internal.v1.FollowSourceCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.ReportMirrorsCommand;
import io.holdfast.internal.v1.SetMirrorRoleCommand;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.Bounds;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.Truncation;
import io.holdfast.record.WallClock;
import io.holdfast.v1.FollowSourceRequest;
import io.holdfast.v1.MirrorRole;
import io.holdfast.v1.ReportMirrorsRequest;
import io.holdfast.v1.SetMirrorRoleRequest;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicDefinition;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Checks the requests that change the metadata of mirrors, and submits their commands. The node's metadata must be current. Any thread. */
public final class MirrorTopics {
    private static final Pattern SOURCE = Pattern.compile("\\p{Graph}{1,200}");
    private static final int QUEUE_GROUP_BYTES_MAX = 256 << 10;
    private static final long SKIP_MAX = 1L << 50;
    private static final int REPORTS_MAX = 200;
    private static final int PROBLEM_CHARACTERS_MAX = 500;

    private final NodeContext node;

    public MirrorTopics(NodeContext node) {
        this.node = node;
    }

    public CompletableFuture<TopicRow> follow(RequestContext context, FollowSourceRequest request) {
        if (!SOURCE.matcher(request.getSource()).matches()) {
            throw Refusal.invalid("name the source with 1 to 200 characters of ASCII, without spaces");
        }
        if (request.getQueueGroupsList().stream()
                        .mapToLong(name -> name.length() + 1)
                        .sum()
                > QUEUE_GROUP_BYTES_MAX) {
            throw Refusal.invalid(
                    "delete queue groups of the source: their names exceed " + QUEUE_GROUP_BYTES_MAX + " bytes");
        }
        MetadataImage image = node.state().image();
        TopicRow present = request.getEpoch() == 0 ? null : image.topic(request.getTopic());
        FollowSourceCommand.Builder follow = FollowSourceCommand.newBuilder()
                .setEpoch(request.getEpoch())
                .setSource(request.getSource())
                .addAllQueueGroups(request.getQueueGroupsList())
                .setTopic(plan(image, present, request))
                .setTopicId(present == null ? 0 : present.getTopicId());
        return submit(context, request.getTopic(), MetadataCommand.newBuilder().setFollowSource(follow));
    }

    private CreateTopicCommand plan(MetadataImage image, @Nullable TopicRow present, FollowSourceRequest request) {
        TopicDefinition definition = request.getDefinition();
        TopicConfig config = definition.getConfig();
        Limits limits = node.config().limits();
        TopicSubjects.checkFilters(config, definition.getDeadLetters());
        if (present != null && present.getConfig().getPartitioner() != config.getPartitioner()) {
            throw Refusal.invalid(
                    "delete topic '" + request.getTopic() + "': it has another partitioner than its source");
        }
        if (present != null && present.getConfig().hasStream() != config.hasStream()) {
            throw Refusal.invalid("delete topic '" + request.getTopic() + "': either it or its source is a stream");
        }
        if (present != null && present.getConfig().getEphemeral() != config.getEphemeral()) {
            throw Refusal.invalid("delete topic '" + request.getTopic() + "': either it or its source is ephemeral");
        }
        if (config.hasStream()) {
            StreamSettings.checkNew(request.getTopic(), definition.getDeadLetters() || definition.hasEntry());
        }
        CreateTopicCommand placed = present == null
                ? TopicPlan.planOwn(
                        image,
                        node.metadata().voters(),
                        node.state(),
                        request.getTopic(),
                        config.getPartitions(),
                        request.getReplicas(),
                        limits.partitionsPerTopicMax())
                : TopicPlan.forMirror(
                        image, node.state(), present, config.getPartitions(), limits.partitionsPerTopicMax());
        int added = placed.getAssignmentsCount() - (present == null ? 0 : present.getAssignmentsCount());
        if (added > 0) {
            node.memory()
                    .state()
                    .grow(
                            StateKind.METADATA,
                            MetadataSizes.ofPartitions(
                                    image, added, present == null ? placed.getReplicas() : present.getReplicas()));
        }
        CreateTopicCommand.Builder command = placed.toBuilder().setConfig(TopicSettings.checked(image, config));
        if (definition.hasEntry()) {
            command.setEntry(ProjectEntries.checked(request.getTopic(), definition.getEntry()).toBuilder()
                    .setDeleted(definition.getEntry().getDeleted()));
        }
        if (definition.getDeadLetters()) {
            return TopicPlan.forDeadLetters(command.build());
        }
        return definition.getKeysCount() == 0
                ? command.build()
                : TopicPlan.withKeys(command.build(), definition.getKeysList());
    }

    public CompletableFuture<TopicRow> setRole(RequestContext context, TopicRow topic, SetMirrorRoleRequest request) {
        if (request.getRole() == MirrorRole.MIRROR_ROLE_UNSPECIFIED || request.getRole() == MirrorRole.UNRECOGNIZED) {
            throw Refusal.invalid("name a role that this version knows");
        }
        if (request.getSkip() < 0 || request.getSkip() > SKIP_MAX) {
            throw Refusal.invalid("skip at most 2^50 offsets");
        }
        return submit(
                context,
                topic.getName(),
                MetadataCommand.newBuilder()
                        .setSetMirrorRole(SetMirrorRoleCommand.newBuilder()
                                .setTopicId(topic.getTopicId())
                                .setEpoch(request.getEpoch())
                                .setRole(request.getRole())
                                .setSkip(request.getSkip())));
    }

    public CompletableFuture<?> report(RequestContext context, ReportMirrorsRequest request) {
        if (request.getTopicsCount() > REPORTS_MAX) {
            throw Refusal.invalid("report at most " + REPORTS_MAX + " topics at a time");
        }
        long nowMs = WallClock.millis();
        ReportMirrorsCommand.Builder command = ReportMirrorsCommand.newBuilder();
        request.getTopicsMap()
                .forEach((id, progress) -> command.addReportsBuilder()
                        .setTopicId(id)
                        .setReportedMs(nowMs)
                        .setCompleteMs(nowMs - Bounds.millis("lag", progress.getLag(), 0, nowMs))
                        .setProgress(progress.toBuilder()
                                .clearLag()
                                .clearSilence()
                                .setProblem(Truncation.abbreviate(progress.getProblem(), PROBLEM_CHARACTERS_MAX))));
        return node.metadata()
                .submit(MetadataCommand.newBuilder().setReportMirrors(command).build(), context.left());
    }

    private CompletableFuture<TopicRow> submit(RequestContext context, String topic, MetadataCommand.Builder command) {
        return node.metadata().submit(command.build(), context.left()).thenCompose(reply -> {
            if (reply.getResult() == MetadataResult.METADATA_RESULT_VERSION_MISMATCH) {
                throw Mirrors.roleChanged();
            }
            TopicOperations.check(reply, topic);
            return node.metadata().appliedEverywhere(reply.getIndex()).thenApply(ok -> reply.getTopic());
        });
    }
}
