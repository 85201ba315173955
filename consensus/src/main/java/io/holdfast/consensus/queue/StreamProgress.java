package io.holdfast.consensus.queue;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.queue.state.DeliveryNumbers;
import io.holdfast.consensus.queue.state.QueueState;
import io.holdfast.consensus.queue.state.Status;
import io.holdfast.consensus.queue.state.StatusMap;
import io.holdfast.consensus.queue.state.StatusRange;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.internal.v1.RunPhase;
import io.holdfast.v1.DescribeStreamConsumerResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Counts how far a queue group is in a stream. Any thread; reads from disk. */
public final class StreamProgress {
    private final QueuePartition partition;
    private final ReplicaStream stream;
    private final long groupId;
    private final QueuePolicy policy;

    StreamProgress(QueuePartition partition, ReplicaStream stream, long groupId, QueuePolicy policy) {
        this.partition = partition;
        this.stream = stream;
        this.groupId = groupId;
        this.policy = policy;
    }

    private <T> T ask(Function<QueueState, T> question) {
        return partition
                .ask(table -> Optional.ofNullable(table.state(groupId)).map(question))
                .orElseGet(() -> question.apply(
                        QueueState.orUnstarted(null, policy.start().in(partition))));
    }

    /** Records that are leased, or have failed and will be delivered again. */
    static long unsettled(QueueState state) {
        StatusMap runs = state.runs();
        return runs.records(RunPhase.RUN_PHASE_LEASED)
                + runs.records(RunPhase.RUN_PHASE_WAITING)
                + runs.records(RunPhase.RUN_PHASE_READY)
                - readyForFirstDelivery(state);
    }

    private static long readyForFirstDelivery(QueueState state) {
        return state.runs().ready().stream()
                .filter(run -> run.status().failed() == 0)
                .mapToLong(StatusRange::length)
                .sum();
    }

    /** How many records await their first delivery. */
    public long pending() {
        record Cursor(long ready, long next, List<Range<Long>> gaps) {}
        Cursor cursor = ask(state -> new Cursor(readyForFirstDelivery(state), state.next(), state.gaps()));
        long pending = cursor.ready + stream.count(groupId, policy.streamFilter(), cursor.next);
        for (Range<Long> gap : cursor.gaps) {
            pending -= between(gap.lowerEndpoint(), gap.upperEndpoint());
        }
        return Math.max(0, pending);
    }

    private long between(long from, long until) {
        return stream.steps(policy.streamFilter(), from, until)
                .mapToLong(offsets -> offsets.length)
                .sum();
    }

    public DescribeStreamConsumerResponse.Builder describe() {
        DescribeStreamConsumerResponse.Builder counts = ask(StreamProgress::describe);
        long later = between(counts.getSettledUntil(), counts.getDeliveredUntil());
        return counts.setSettledDeliveries(Math.max(0, counts.getDeliveries() - later))
                .setPending(pending());
    }

    private static DescribeStreamConsumerResponse.Builder describe(QueueState state) {
        DeliveryNumbers numbers = state.numbers();
        long deliveredUntil = numbers == null ? state.next() : numbers.deliveredUntil();
        long settledUntil = deliveredUntil;
        long redelivered = 0;
        for (StatusRange run : state.runs().all()) {
            Status status = run.status();
            int deliveries = status.failed() + (status.phase() == RunPhase.RUN_PHASE_LEASED ? 1 : 0);
            if (deliveries > 0 && status.phase() != RunPhase.RUN_PHASE_PARKED) {
                settledUntil = Math.min(settledUntil, run.from());
                redelivered += deliveries > 1 ? run.length() : 0;
            }
        }
        return DescribeStreamConsumerResponse.newBuilder()
                .setDeliveries(numbers == null ? 0 : numbers.last())
                .setDeliveredUntil(deliveredUntil)
                .setSettledUntil(settledUntil)
                .setUnsettled(unsettled(state))
                .setRedelivered(redelivered);
    }

    /** The offsets that the group no longer needs, also those that it has never wanted. */
    public RangeSet<Long> finished() {
        return ask(state -> {
            RangeSet<Long> finished = TreeRangeSet.create(state.gaps());
            finished.add(Range.closedOpen(0L, state.needed()));
            state.runs().all().stream()
                    .filter(run -> run.status().phase() == RunPhase.RUN_PHASE_DONE)
                    .forEach(run -> finished.add(Range.closedOpen(run.from(), run.to())));
            // The record of a restored letter is settled already.
            state.dead()
                    .oldest(Integer.MAX_VALUE)
                    .forEach(letter -> finished.remove(Range.closedOpen(letter.getOffset(), letter.getOffset() + 1)));
            return finished;
        });
    }
}
