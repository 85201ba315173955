package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.MetadataSizes;
import io.holdfast.consensus.metadata.SubjectClaims;
import io.holdfast.consensus.metadata.TierRules;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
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
import io.holdfast.node.request.ProjectEntries;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.UpdateMask;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.UpdateTopicRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Changes the settings of a topic that a request names. Writes them only if the topic has not changed since it was read; otherwise starts
 * again. Two updates of different settings therefore do not revert each other.
 */
final class TopicUpdates {
    private final ClusterState state;
    private final MetadataClient metadata;
    private final AccessControl access;
    private final Executor executor;
    private final Limits limits;
    private final StateMemory memory;

    TopicUpdates(
            ClusterState state,
            MetadataClient metadata,
            AccessControl access,
            Executor executor,
            Limits limits,
            StateMemory memory) {
        this.state = state;
        this.metadata = metadata;
        this.access = access;
        this.executor = executor;
        this.limits = limits;
        this.memory = memory;
    }

    /** Completes with the topic after the update. */
    CompletableFuture<MetadataReply> run(RequestContext context, UpdateTopicRequest request) {
        checkMask(request);
        return metadata.current(context.left())
                .thenComposeAsync(
                        image -> grow(context, image, request)
                                .thenComposeAsync(topic -> write(context, image, topic, request), executor),
                        executor);
    }

    /** Completes with the topic as it would be after the update. */
    CompletableFuture<Topic> plan(RequestContext context, UpdateTopicRequest request) {
        checkMask(request);
        return metadata.current(context.left())
                .thenApplyAsync(
                        image -> {
                            TopicRow topic = checked(context, image, request);
                            TopicConfig wanted = wanted(topic, request);
                            if (wanted.getPartitions() != topic.getAssignmentsCount()) {
                                TopicPlan.grow(
                                        image, state, topic, wanted.getPartitions(), limits.partitionsPerTopicMax());
                            }
                            return TopicOperations.toApi(topic).toBuilder()
                                    .setConfig(wanted)
                                    .build();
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

    /** Adds partitions if the request has a higher number, which needs a separate command. */
    private CompletableFuture<TopicRow> grow(RequestContext context, MetadataImage image, UpdateTopicRequest request) {
        TopicRow topic = checked(context, image, request);
        TopicConfig wanted = wanted(topic, request);
        if (wanted.getPartitions() == topic.getAssignmentsCount()) {
            return CompletableFuture.completedFuture(topic);
        }
        MetadataCommand command = MetadataCommand.newBuilder()
                .setAddPartitions(
                        TopicPlan.grow(image, state, topic, wanted.getPartitions(), limits.partitionsPerTopicMax()))
                .build();
        memory.grow(
                StateKind.METADATA,
                MetadataSizes.ofPartitions(
                        image, wanted.getPartitions() - topic.getAssignmentsCount(), topic.getReplicas()));
        return metadata.submit(command, context.left()).thenApply(reply -> {
            TopicOperations.check(reply, request.getName());
            return reply.getTopic();
        });
    }

    private CompletableFuture<MetadataReply> write(
            RequestContext context, MetadataImage image, TopicRow topic, UpdateTopicRequest request) {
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
        MetadataCommand command =
                MetadataCommand.newBuilder().setUpdateTopic(update).build();
        return metadata.submit(command, context.left()).thenCompose(reply -> {
            if (reply.getResult() == MetadataResult.METADATA_RESULT_VERSION_MISMATCH) {
                return request.getExpectedVersion() == 0
                        ? run(context, request)
                        : CompletableFuture.failedFuture(mismatch(request, reply.getTopic()));
            }
            TopicOperations.check(reply, request.getName());
            return CompletableFuture.completedFuture(reply);
        });
    }

    /** The settings of a topic after the update. Numbers that are 0 in the request stay unchanged. */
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
        return after.build();
    }

    private static Refusal mismatch(UpdateTopicRequest request, TopicRow topic) {
        return UpdateMask.versionMismatch(
                "topic", "'" + request.getName() + "'", topic.getVersion(), request.getExpectedVersion());
    }
}
