package io.holdfast.consensus.consumer;

import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.PartitionLock;
import io.holdfast.internal.v1.StagedOffset;
import io.holdfast.internal.v1.SubscribedTopic;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Estimates the heap that the consumer groups of a shard take, and what an operation adds to it. Not thread-safe. */
final class GroupSizes {
    private static final int GROUP_BYTES = 700;
    private static final int MEMBER_BYTES = 400;
    private static final int PARTITION_BYTES = 280;
    private static final int TEXT_BYTES = 50;

    /** Metadata of an offset can have this length even if the memory is full, so that running consumers can commit. */
    private static final int FREE_METADATA_CHARACTERS = 64;

    private final Map<String, Long> sizes = new HashMap<>();
    private Set<String> changed = new HashSet<>();
    private long total;

    void changed(String group) {
        changed.add(group);
    }

    long total(Map<String, ConsumerGroupState> groups) {
        for (String name : changed) {
            ConsumerGroupState group = groups.get(name);
            long bytes = group == null ? 0 : of(group);
            Long before = group == null ? sizes.remove(name) : sizes.put(group.name(), bytes);
            total += bytes - (before == null ? 0 : before);
        }
        changed = new HashSet<>();
        return total;
    }

    private static long of(ConsumerGroupState group) {
        long bytes = GROUP_BYTES + of(group.name()) + of(group.generation());
        for (GroupMember member : group.members()) {
            bytes += of(member);
        }
        for (PartitionLock lock : group.locks().all()) {
            bytes += of(lock);
        }
        for (Ownership partition : group.partitions()) {
            bytes += PARTITION_BYTES + of(partition.metadata());
            for (StagedOffset staged : partition.staged()) {
                bytes += PARTITION_BYTES + staged.getSerializedSize();
            }
        }
        return bytes;
    }

    private static long of(@Nullable GenerationRow generation) {
        return generation == null
                ? 0
                : generation.getSerializedSize()
                        + generation.getMembersList().stream()
                                .mapToLong(member -> MEMBER_BYTES
                                        + (long) TEXT_BYTES
                                                * (member.getReadTopicsCount() + member.getProtocolsCount()))
                                .sum();
    }

    private static long of(PartitionLock lock) {
        return PARTITION_BYTES + of(lock.getTopic()) + of(lock.getHolder());
    }

    private static long of(GroupMember member) {
        return ofMember(member.id() + member.instance() + member.rack(), member.topics());
    }

    private static long ofMember(String names, List<String> topics) {
        return MEMBER_BYTES
                + of(names)
                + topics.stream().mapToLong(GroupSizes::of).sum();
    }

    /** A character takes up to two bytes. */
    private static long of(String text) {
        return text.isEmpty() ? 0 : TEXT_BYTES + 2L * text.length();
    }

    /** @param group null if it does not exist */
    static long growth(@Nullable ConsumerGroupState group, ConsumerGroupOperation operation) {
        if (group == null) {
            return operation.hasCreate() || operation.hasGeneration()
                    ? GROUP_BYTES
                            + of(operation.getGroup())
                            + of(operation.getGeneration().getRow())
                    : 0;
        }
        return switch (operation.getOperationCase()) {
            case JOIN -> growth(group, operation.getJoin());
            case TOPICS -> growthByTopics(group, operation.getTopics().getTopicsList());
            case COMMIT -> growth(group, operation.getCommit());
            case SEEK -> growth(group, operation.getSeek().getOffsetsList());
            case STAGE -> growth(group, operation.getStage().getOffsetsList());
            case GENERATION -> of(operation.getGeneration().getRow()) - of(group.generation());
            case LOCKS ->
                operation.getLocks().getTakenList().stream()
                        .filter(group.locks()::isFree)
                        .mapToLong(GroupSizes::of)
                        .sum();
            default -> 0;
        };
    }

    private static long growth(ConsumerGroupState group, ConsumerGroupJoin join) {
        GroupMember known = group.member(join.getMember());
        return ofMember(join.getMember() + join.getInstance() + join.getRack(), join.getTopicsList())
                - (known == null ? 0 : of(known));
    }

    private static long growthByTopics(ConsumerGroupState group, List<SubscribedTopic> topics) {
        long bytes = 0;
        for (SubscribedTopic topic : topics) {
            for (int partition = 0; partition < topic.getPartitions(); partition++) {
                bytes += growth(group, new PartitionName(topic.getTopicId(), partition), "");
            }
        }
        return bytes;
    }

    private static long growth(ConsumerGroupState group, ConsumerGroupCommit commit) {
        long bytes = 0;
        for (int i = 0; i < Math.min(commit.getMetadataCount(), commit.getOwnershipsCount()); i++) {
            OwnedPartition owned = commit.getOwnerships(i);
            bytes += growth(group, new PartitionName(owned.getTopicId(), owned.getPartition()), commit.getMetadata(i));
        }
        return bytes;
    }

    private static long growth(ConsumerGroupState group, List<OffsetRow> offsets) {
        return offsets.stream()
                .filter(row -> !row.getForget())
                .mapToLong(row ->
                        growth(group, new PartitionName(row.getTopicId(), row.getPartition()), row.getMetadata()))
                .sum();
    }

    private static long growth(ConsumerGroupState group, PartitionName name, String metadata) {
        Ownership known = group.partition(name);
        if (known == null) {
            return PARTITION_BYTES + of(metadata);
        }
        return metadata.length() <= FREE_METADATA_CHARACTERS ? 0 : of(metadata) - of(known.metadata());
    }
}
