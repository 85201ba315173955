package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.metadata.SubjectClaims;
import io.holdfast.consensus.metadata.TierRules;
import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.internal.v1.AddPartitionsCommand;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataReply;
import io.holdfast.internal.v1.MetadataResult;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.UpdateTopicCommand;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.MetadataClient;
import io.holdfast.node.placement.TopicPlan;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Partitioner;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Changes the settings of a topic that a request names, with one command: all or none. Writes them only if the topic has not changed since it
 * was read; otherwise starts again. Two updates of different settings therefore do not revert each other.
 */
final class TopicUpdates {
    private final ClusterState state;
    private final MetadataClient metadata;
    private final AccessControl access;
    private final Executor executor;
    private final Limits limits;
    private final StateMemory memory;
    private final KeyMoves keys;

    TopicUpdates(NodeContext node, KeyMoves keys) {
        this.state = node.state();
        this.metadata = node.metadata();
        this.access = node.access();
        this.executor = node.executor();
        this.limits = node.config().limits();
        this.memory = node.memory().state();
        this.keys = keys;
    }

    /** A request that has passed the checks, for the topic as it was read. */
    private record Change(MetadataImage image, TopicRow topic, TopicConfig wanted, MetadataCommand command) {
        int addedPartitions() {
            return wanted.getPartitions() - topic.getAssignmentsCount();
        }
    }

    /** Completes with the topic after the update. */
    CompletableFuture<MetadataReply> run(RequestContext context, UpdateTopicRequest request) {
        return prepare(context, request).thenComposeAsync(change -> write(context, change, request), executor);
    }

    /** Completes with the topic as it would be after the update. */
    CompletableFuture<Topic> plan(RequestContext context, UpdateTopicRequest request) {
        return prepare(context, request)
                .thenApply(change -> TopicOperations.toApi(change.topic).toBuilder()
                        .setConfig(change.wanted)
                        .build());
    }

    private CompletableFuture<Change> prepare(RequestContext context, UpdateTopicRequest request) {
        checkMask(request);
        return metadata.current(context.left())
                .thenComposeAsync(
                        image -> {
                            TopicRow topic = checked(context, image, request);
                            Change change =
                                    new Change(image, topic, wanted(topic, request), command(image, topic, request));
                            return change.addedPartitions() == 0 || TopicKeys.hasRanges(topic) || request.getMoveKeys()
                                    ? CompletableFuture.completedFuture(change)
                                    : keys.checkIsUnused(context, topic).thenApply(ok -> change);
                        },
                        executor);
    }

    private static void checkMask(UpdateTopicRequest request) {
        if (!request.hasEntry() || request.getUpdateMask().getPathsCount() > 0) {
            UpdateMask.check(request.getUpdateMask(), TopicConfig.class);
        }
    }

    /** Returns the topic, if it can get the settings of the request. */
    private TopicRow checked(RequestContext context, MetadataImage image, UpdateTopicRequest request) {
        TopicRow topic = image.topic(request.getName());
        if (topic == null) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND,
                    "check the name: topic '" + request.getName() + "' does not exist");
        }
        if (request.getExpectedVersion() != 0 && request.getExpectedVersion() != topic.getVersion()) {
            throw mismatch(request, topic);
        }
        TopicConfig wanted = wanted(topic, request);
        if (request.hasEntry()
                || !wanted.toBuilder()
                        .setReplicas(topic.getReplicas())
                        .build()
                        .equals(TopicOperations.toApi(topic).getConfig())) {
            TopicRole.check(topic, TopicUse.UPDATE);
            // A user's topic with the registry's name must not get its mark.
            TopicRole.check(topic.toBuilder().setConfig(wanted).build(), TopicUse.UPDATE);
        }
        if (wanted.getReplicas() != topic.getReplicas()) {
            TopicPlan.checkReplicas(wanted.getReplicas(), image);
        }
        TopicSettings.checked(image, wanted);
        TopicSettings.checkLocalLimits(topic.getConfig(), wanted);
        if (request.hasEntry()) {
            ProjectEntries.checked(topic.getName(), request.getEntry());
        }
        if (wanted.getMaxMessageBytes() != topic.getConfig().getMaxMessageBytes()) {
            TopicSettings.checkMessageBytes(wanted, limits);
        }
        if (wanted.getPartitioner() != topic.getConfig().getPartitioner()) {
            throw Refusal.invalid("create a new topic for another partitioner: the keys of '" + topic.getName()
                    + "' would be in two partitions");
        }
        List<String> subjects = wanted.getSubjectsList();
        StreamSettings.checkChange(topic.getConfig(), wanted);
        TopicSubjects.checkFilters(wanted, topic.getDeadLettersOf() != 0);
        TopicSubjects.checkAccess(
                access, context, "UpdateTopic", topic.getConfig().getSubjectsList(), subjects);
        SubjectClaims.check(image, topic.getName(), subjects);
        SubjectClaims.checkRemembered(image, topic, subjects);
        TierRules.check(TierRules.ofTopic(image, topic, wanted));
        return topic;
    }

    private MetadataCommand command(MetadataImage image, TopicRow topic, UpdateTopicRequest request) {
        TopicConfig wanted = wanted(topic, request);
        UpdateTopicCommand.Builder update = UpdateTopicCommand.newBuilder()
                .setName(request.getName())
                .setConfig(TopicSettings.checked(image, wanted))
                .setReplicas(wanted.getReplicas())
                .setExpectedVersion(topic.getVersion())
                .setRecordsClaims(true);
        if (request.hasEntry()) {
            update.setEntry(request.getEntry());
        }
        if (wanted.getPartitions() != topic.getAssignmentsCount()) {
            AddPartitionsCommand growth =
                    TopicPlan.grow(image, state, topic, wanted.getPartitions(), limits.partitionsPerTopicMax());
            if (image.supports(FeatureLevel.SIXTH)) {
                update.setAddPartitions(growth);
            } else if (update.hasEntry()
                    || update.getReplicas() != topic.getReplicas()
                    || !update.getConfig().equals(topic.getConfig())) {
                throw Refusal.invalid("add the partitions first, and then change the other settings:"
                        + " both at once need feature level " + FeatureLevel.SIXTH);
            } else {
                return MetadataCommand.newBuilder().setAddPartitions(growth).build();
            }
        }
        return MetadataCommand.newBuilder().setUpdateTopic(update).build();
    }

    private CompletableFuture<MetadataReply> write(RequestContext context, Change change, UpdateTopicRequest request) {
        if (change.addedPartitions() > 0) {
            memory.grow(
                    StateKind.METADATA,
                    MetadataSizes.ofPartitions(change.image, change.addedPartitions(), change.topic.getReplicas()));
        }
        return metadata.submit(change.command, context.left()).thenCompose(reply -> {
            if (reply.getResult() == MetadataResult.METADATA_RESULT_VERSION_MISMATCH) {
                return request.getExpectedVersion() == 0
                        ? run(context, request)
                        : CompletableFuture.failedFuture(mismatch(request, reply.getTopic()));
            }
            TopicOperations.check(reply, request.getName());
            return CompletableFuture.completedFuture(reply);
        });
    }

    /** The settings of a topic after the update. The partitions, replicas and partitioner stay if they are 0 in the request. */
    static TopicConfig wanted(TopicRow topic, UpdateTopicRequest request) {
        TopicConfig before = TopicOperations.toApi(topic).getConfig();
        TopicConfig.Builder after = before.toBuilder();
        UpdateMask.apply(request.getUpdateMask(), request.getConfig(), after);
        if (after.getEphemeral() != before.getEphemeral()) {
            throw Refusal.invalid("create another topic: only then is it decided whether it is ephemeral");
        }
        if (after.getPartitions() == 0) {
            after.setPartitions(before.getPartitions());
        }
        if (after.getReplicas() == 0) {
            after.setReplicas(before.getReplicas());
        }
        if (after.getPartitioner() == Partitioner.PARTITIONER_UNSPECIFIED) {
            after.setPartitioner(before.getPartitioner());
        } else if (after.getPartitioner() != Partitioner.UNRECOGNIZED) {
            after.setPartitioner(TopicSettings.stored(after.getPartitioner()));
        }
        return after.build();
    }

    private static Refusal mismatch(UpdateTopicRequest request, TopicRow topic) {
        return UpdateMask.versionMismatch(
                "topic", "'" + request.getName() + "'", topic.getVersion(), request.getExpectedVersion());
    }
}
