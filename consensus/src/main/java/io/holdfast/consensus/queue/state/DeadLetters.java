package io.holdfast.consensus.queue.state;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.internal.v1.DeadNumbers;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueDeadRouted;
import io.holdfast.internal.v1.QueueRow;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The dead records of one group in one partition: records that reached the failure limit or were rejected. Each gets the next number of a
 * sequence that belongs to the group, and stays here until it is in the dead-letter topic. Its number minus a base is its producer sequence
 * in that topic. All replicas compute the same sequence, and the topic refuses duplicates, so each record is moved exactly once. Replicated
 * state, stored with checkpoints. Not thread-safe.
 *
 * <p>A record that goes to an exchange raises the base instead of using a sequence. If the exchange has no queue for it, it can come back
 * with a new number, for the topic. So the target of a number never changes, and no two records get the same sequence.
 */
public final class DeadLetters {
    private static final int SKIPPED_EPOCHS = 1 << 16;

    private final NavigableMap<Long, DeadRecord> pending = new TreeMap<>();
    private final RangeSet<Long> redriven = TreeRangeSet.create();
    private long firstNumber;
    private long nextNumber;
    private long topicId;
    private int epoch;
    private long base;
    /** How many numbers were used for an exchange, or skipped by a recovery. */
    private long routed;

    DeadLetters(long firstNumber) {
        this.firstNumber = firstNumber;
        nextNumber = firstNumber;
        base = firstNumber;
    }

    /** First number for a group that begins in a partition. It is random, so that no two groups share numbers. */
    public static long randomFirstNumber() {
        return ThreadLocalRandom.current().nextLong(1, 1L << 62);
    }

    /** Continues the numbers of another group, unless a record has already died here. */
    void takePlaceOf(DeadNumbers other) {
        if (nextNumber == firstNumber) {
            firstNumber = other.getFirst();
            nextNumber = other.getNext();
            base = nextNumber;
            routed = other.getRouted();
            addRedriven(other.getRedrivenList());
        }
    }

    /** Forgets all letters and numbers. Sequences begin again, so a topic that has seen some needs a new epoch. */
    void reset() {
        epoch += nextNumber == base ? 0 : 1;
        pending.clear();
        redriven.clear();
        firstNumber = nextNumber;
        base = nextNumber;
        routed = 0;
    }

    public DeadNumbers numbers() {
        return DeadNumbers.newBuilder()
                .setFirst(firstNumber)
                .setNext(nextNumber)
                .setRouted(routed)
                .addAllRedriven(redrivenRanges())
                .build();
    }

    private List<OffsetRange> redrivenRanges() {
        return redriven.asRanges().stream()
                .map(range -> OffsetRange.newBuilder()
                        .setFrom(range.lowerEndpoint())
                        .setTo(range.upperEndpoint())
                        .build())
                .toList();
    }

    private void addRedriven(List<OffsetRange> ranges) {
        ranges.forEach(range -> redriven.add(Range.closedOpen(range.getFrom(), range.getTo())));
    }

    /** @param record a dead record without a number */
    void add(DeadRecord.Builder record) {
        long number = nextNumber++;
        pending.put(number, record.setNumber(number).build());
    }

    /** Removes the dead records below this number, because they have been moved. Returns them. */
    List<DeadRecord> moved(long belowNumber) {
        NavigableMap<Long, DeadRecord> moved = pending.headMap(belowNumber, false);
        List<DeadRecord> records = List.copyOf(moved.values());
        moved.clear();
        return records;
    }

    /** Whether the record goes to an exchange. */
    public static boolean isRouted(DeadRecord record) {
        return record.getRoutedAs() != DeathCause.DEATH_CAUSE_UNSPECIFIED;
    }

    /** Removes the oldest dead records, for which the exchange has answered. Returns those that need no more work. */
    List<DeadRecord> routed(QueueDeadRouted answer) {
        Set<Long> kept = Set.copyOf(answer.getKeptNumbersList());
        Set<Long> deferred = Set.copyOf(answer.getDeferredNumbersList());
        List<DeadRecord> finished = new ArrayList<>();
        while (!pending.isEmpty()) {
            DeadRecord record = pending.firstEntry().getValue();
            if (record.getNumber() >= answer.getBelowNumber() || !isRouted(record)) {
                break;
            }
            pending.pollFirstEntry();
            base++;
            routed++;
            if (kept.contains(record.getNumber())) {
                add(record.toBuilder().clearRoutedAs());
            } else if (deferred.contains(record.getNumber())) {
                add(record.toBuilder());
            } else {
                finished.add(record);
            }
        }
        return finished;
    }

    /**
     * Sets the topic that dead records are moved to, if the epoch is higher, or the topic newer. So no topic is the target twice in one
     * epoch, and its sequences can begin at 0.
     */
    void target(long newTopicId, int newEpoch) {
        if (newEpoch > epoch || (newEpoch == epoch && newTopicId > topicId)) {
            epoch = newEpoch;
            topicId = newTopicId;
            base = pending.isEmpty() ? nextNumber : pending.firstKey();
        }
    }

    /** In an epoch of lost entries, the topic would take new letters for duplicates. */
    void skipEpochs(Recovery recovery) {
        epoch = (int) recovery.ahead(epoch, SKIPPED_EPOCHS);
    }

    /** Continues after the numbers that lost entries may have used, with sequence 0. Call it with {@link #skipEpochs}. */
    void renumber(Recovery recovery) {
        List<DeadRecord> waiting = List.copyOf(pending.values());
        pending.clear();
        base = firstNumber + recovery.ahead(nextNumber - firstNumber);
        routed += base - nextNumber + waiting.size();
        nextNumber = base;
        waiting.forEach(record -> add(record.toBuilder()));
    }

    boolean wasRedriven(long number) {
        return redriven.contains(number);
    }

    void redriven(long number) {
        redriven.add(Range.closedOpen(number, number + 1));
    }

    /** Whether a record has had this number and has been moved. */
    boolean wasMoved(long number) {
        return number >= firstNumber && number < nextNumber && !pending.containsKey(number);
    }

    /** The oldest dead records that have not been moved, at most {@code max}. */
    public List<DeadRecord> oldest(int max) {
        List<DeadRecord> oldest = new ArrayList<>();
        for (DeadRecord record : pending.values()) {
            if (oldest.size() == max) {
                break;
            }
            oldest.add(record);
        }
        return oldest;
    }

    /** Lowest offset of the records that have not been moved; {@code Long.MAX_VALUE} if there are none. */
    long firstOffset() {
        return pending.values().stream().mapToLong(DeadRecord::getOffset).min().orElse(Long.MAX_VALUE);
    }

    public boolean hasPendingForTopic() {
        return !pending.values().stream().allMatch(DeadLetters::isRouted);
    }

    public int pendingCount() {
        return pending.size();
    }

    /** Number of dead records, without those that were redriven or sent to an exchange. */
    public long count() {
        return nextNumber
                - firstNumber
                - routed
                - redriven.asRanges().stream()
                        .mapToLong(range -> range.upperEndpoint() - range.lowerEndpoint())
                        .sum();
    }

    public long topicId() {
        return topicId;
    }

    public int epoch() {
        return epoch;
    }

    public long base() {
        return base;
    }

    void addTo(QueueRow.Builder row) {
        row.setFirstDeadNumber(firstNumber)
                .setNextDeadNumber(nextNumber)
                .setDeadTopicId(topicId)
                .setDeadEpoch(epoch)
                .setDeadBase(base)
                .setRouted(routed)
                .addAllDead(pending.values())
                .addAllRedriven(redrivenRanges());
    }

    void load(QueueRow row) {
        firstNumber = row.getFirstDeadNumber();
        nextNumber = row.getNextDeadNumber();
        topicId = row.getDeadTopicId();
        epoch = row.getDeadEpoch();
        base = row.getDeadBase();
        routed = row.getRouted();
        row.getDeadList().forEach(record -> pending.put(record.getNumber(), record));
        addRedriven(row.getRedrivenList());
    }
}
