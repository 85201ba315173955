package io.holdfast.protocols.kafka;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.consumer.GroupOffsets;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.TransactionRef;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The committed offsets of Kafka's consumer groups. Only the coordinator of a group changes them, so that a change cannot take effect after a
 * later one. A change completes when a majority has it. Any thread.
 */
public final class GatewayOffsets {
    private final ClusterState state;
    private final AccessControl access;
    private final ConsumerGroupServices services;

    GatewayOffsets(NodeContext node, ConsumerGroupServices services) {
        this.state = node.state();
        this.access = node.access();
        this.services = services;
    }

    /**
     * The offsets of a group at one moment, by topic and partition.
     *
     * @param staged partitions whose offset changes if an open transaction commits. They need not have a committed offset yet
     */
    public record Offsets(Map<String, Map<Integer, GroupOffset>> committed, SetMultimap<String, Integer> staged) {}

    /** All offsets of a group; none if it does not exist. As in the API, they belong to the description of the group. */
    public CompletableFuture<Offsets> read(RequestContext context, String group) {
        return services.offsets().read(context, group).thenApply(all -> {
            Offsets named = new Offsets(new HashMap<>(), HashMultimap.create());
            all.committed().forEach((place, one) -> {
                TopicRow topic = state.image().topic(place.topicId());
                if (topic != null) {
                    named.committed
                            .computeIfAbsent(topic.getName(), name -> new HashMap<>())
                            .put(place.partition(), new GroupOffset(one.offset(), one.metadata(), one.leaderEpoch()));
                }
            });
            for (GroupOffsets.Place place : all.staged()) {
                TopicRow topic = state.image().topic(place.topicId());
                if (topic != null) {
                    named.staged.put(topic.getName(), place.partition());
                }
            }
            return named;
        });
    }

    /**
     * A topic of a commit, for protocols that refuse single items; null if there is none.
     *
     * @throws Refusal PERMISSION_DENIED if the caller may not commit in a topic with this name
     */
    public @Nullable TopicView topicOfCommit(RequestContext context, String topic) {
        return readable(context, "CommitOffsets", topic);
    }

    private @Nullable TopicView readable(RequestContext context, String call, String topic) {
        TopicReaders.check(access, context, call, topic);
        TopicRow row = state.image().topic(topic);
        return row == null ? null : new TopicView(row, state);
    }

    /**
     * An offset of a commit, for protocols that refuse single items.
     *
     * @throws Refusal if the text is too long
     */
    public static GroupOffset offsetOfCommit(long offset, String metadata, int leaderEpoch) {
        GroupNames.checkMetadata(metadata);
        return new GroupOffset(offset, metadata, leaderEpoch);
    }

    /** Commits for a group without stored members, and creates the group if it does not exist. */
    public CompletableFuture<Void> commit(
            RequestContext context, String group, Map<PartitionRef, GroupOffset> offsets) {
        return services.offsets().commit(context, group, stored(offsets));
    }

    /**
     * Commits for a stored member. Its commits must come one after the other: the last one counts, even if it is lower.
     *
     * @param seenVersion of the last heartbeat that was answered
     * @return the partitions that were left out, because the member does not own them, or owns them since a later version
     */
    public CompletableFuture<Set<PartitionRef>> commitOfMember(
            RequestContext context,
            String group,
            String member,
            long seenVersion,
            Map<PartitionRef, GroupOffset> offsets) {
        return services.coordinated()
                .commit(context, group, member, seenVersion, stored(offsets))
                .thenApply(isWritten -> leftOut(offsets, isWritten));
    }

    /**
     * Like {@link #commit}, but the offsets count only if the transaction commits. The group may have members. A gateway that checks its own
     * member must do so again afterwards: the next owner of a partition may have read the offsets before these were staged.
     */
    public CompletableFuture<Void> stage(
            RequestContext context, TransactionRef transaction, String group, Map<PartitionRef, GroupOffset> offsets) {
        return services.offsets().stage(context, transaction, group, stored(offsets));
    }

    /** Like {@link #commitOfMember}, but the offsets count only if the transaction commits. */
    public CompletableFuture<Set<PartitionRef>> stageOfMember(
            RequestContext context,
            TransactionRef transaction,
            String group,
            String member,
            long seenVersion,
            Map<PartitionRef, GroupOffset> offsets) {
        return services.coordinated()
                .stage(context, transaction, group, member, seenVersion, stored(offsets))
                .thenApply(isWritten -> leftOut(offsets, isWritten));
    }

    private static Set<PartitionRef> leftOut(
            Map<PartitionRef, GroupOffset> offsets, Map<GroupOffsets.Place, Boolean> isWritten) {
        return offsets.keySet().stream()
                .filter(place -> !isWritten.getOrDefault(stored(place), false))
                .collect(Collectors.toSet());
    }

    private static Map<GroupOffsets.Place, GroupOffsets.Committed> stored(Map<PartitionRef, GroupOffset> offsets) {
        Map<GroupOffsets.Place, GroupOffsets.Committed> stored = new HashMap<>();
        offsets.forEach((place, one) ->
                stored.put(stored(place), new GroupOffsets.Committed(one.offset(), one.metadata(), one.leaderEpoch())));
        return stored;
    }

    private static GroupOffsets.Place stored(PartitionRef place) {
        return new GroupOffsets.Place(place.topicId(), place.partition());
    }

    /** Begins a request to delete offsets. Fails if the caller may not alter the group, or there is none. */
    public CompletableFuture<Deletion> beginDeletion(RequestContext context, String group) {
        try {
            services.coordinated().access().checkDeleteOffsets(context, group);
        } catch (Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
        return services.coordinated().describe(context, group).thenApply(found -> new Deletion(context, group, found));
    }

    /** One request to delete offsets of a group. */
    public final class Deletion {
        private final RequestContext context;
        private final String group;
        private final DescribeConsumerGroupResponse description;

        private Deletion(RequestContext context, String group, DescribeConsumerGroupResponse description) {
            this.context = context;
            this.group = group;
            this.description = description;
        }

        /**
         * A topic of the request; null if there is none.
         *
         * @throws Refusal PERMISSION_DENIED if the caller may not delete offsets in a topic with this name
         */
        public @Nullable TopicView topic(String name) {
            return readable(context, "OffsetDelete", name);
        }

        /** Whether stored members subscribe to a topic. */
        public boolean isRead(String topic) {
            return description.getMembersCount() > 0
                    && description.getGroup().getTopicsList().contains(topic);
        }

        /** Deletes the offsets of partitions that no member owns. */
        public CompletableFuture<Void> delete(List<PartitionRef> places) {
            return services.offsets()
                    .forget(
                            context,
                            group,
                            places.stream().map(GatewayOffsets::stored).toList());
        }
    }
}
