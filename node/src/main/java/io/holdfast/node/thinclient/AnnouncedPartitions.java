package io.holdfast.node.thinclient;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.Assignment;
import io.holdfast.v1.TopicPartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the client of a Consume call knows about its partitions. One assignment at a time is without an answer, so a client that does not
 * read cannot make them pile up. The partitions have no topic ids. One thread at a time.
 */
final class AnnouncedPartitions {
    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::getTopic).thenComparingInt(TopicPartition::getPartition);

    private final boolean isWanted;
    private Set<TopicPartition> assigned = Set.of();
    private Set<TopicPartition> announced = Set.of();
    private Set<TopicPartition> handled = Set.of();
    private long announcements;
    private boolean awaitsAnswer;

    /** @param isWanted whether the client has asked for assignments */
    AnnouncedPartitions(boolean isWanted) {
        this.isWanted = isWanted;
    }

    static TopicPartition withoutId(TopicPartition partition) {
        return partition.toBuilder().clearTopicId().build();
    }

    static Set<TopicPartition> withoutIds(Collection<TopicPartition> partitions) {
        return partitions.stream().map(AnnouncedPartitions::withoutId).collect(Collectors.toSet());
    }

    void assign(Collection<TopicPartition> partitions) {
        assigned = withoutIds(partitions);
    }

    /** The assignment that the caller must send; null if none is due. */
    @Nullable
    Assignment announce() {
        if (!isWanted || awaitsAnswer || (announcements > 0 && assigned.equals(announced))) {
            return null;
        }
        announced = assigned;
        announcements++;
        awaitsAnswer = true;
        return Assignment.newBuilder()
                .addAllPartitions(announced.stream().sorted(ORDER).toList())
                .build();
    }

    /** The client has handled the first so many assignments. */
    void handled(long count) {
        if (Long.compareUnsigned(count, announcements) > 0) {
            throw Refusal.invalid(
                    "answer at most " + announcements + " assignments: the count begins at 0 in each stream");
        }
        if (count == announcements) {
            handled = announced;
            awaitsAnswer = false;
        }
    }

    boolean isReadyFor(TopicPartition partition) {
        return !isWanted || (handled.contains(partition) && announced.contains(partition));
    }

    /** The member's partitions whose records wait for an answer of the client. */
    Stream<TopicPartition> withheld() {
        return assigned.stream().filter(partition -> !isReadyFor(partition));
    }

    /** Whether the partition is gone, and the client has not confirmed that yet. */
    boolean isGivingUp(TopicPartition partition) {
        return !assigned.contains(partition) && (handled.contains(partition) || announced.contains(partition));
    }
}
