package io.holdfast.node.gateway.kafka.log;

import com.google.common.hash.Hashing;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.log.BatchWriter.Outcome;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The batches that idempotent Kafka producers send over one connection without waiting for results. Consecutive batches of a partition are a
 * run.
 *
 * <ul>
 *   <li>After a temporary refusal, the rest of the run gets the same one, and the producer repeats all of it. If a producer heard of a gap
 *       or an unknown producer instead, it would stop, or begin a new epoch, in which a batch that was stored after all is stored again.
 *   <li>Only the first batch of a run may resume a producer that the partition does not know. A later one would overtake a refused one.
 *   <li>If the partition has several replicas, an earlier batch may be on its way to a former leader. So a batch resumes a producer only
 *       when it is sent again: producers repeat their batches in order.
 * </ul>
 *
 * <p>Called by one thread at a time; results come on others.
 */
final class PipelinedBatches {
    /** Runs that were refused and not repeated. Above this number the connection closes, which ends all runs. */
    static final int REFUSED_MAX = 4096;

    private final Map<Key, Run> runs = new ConcurrentHashMap<>();
    private final AtomicInteger refused = new AtomicInteger();

    /** @param nameHash stands for the name, which a client can make long */
    record Topic(long nameHash, boolean hasOneReplica) {
        static Topic of(String name, boolean hasOneReplica) {
            return new Topic(
                    Hashing.farmHashFingerprint64().hashUnencodedChars(name).asLong(), hasOneReplica);
        }
    }

    private record Key(long topic, int partition, long producerId) {}

    /** @param last result of the batch that ends before {@code nextSequence} */
    private record Run(int epoch, long firstSequence, long nextSequence, CompletableFuture<Outcome> last) {}

    /**
     * Passes a batch on, unless its run was refused. The result does not complete before that of {@code store}.
     *
     * @param store appends the batch with the sequence that it gets
     * @throws IllegalStateException if the connection must close
     */
    CompletableFuture<Outcome> send(
            Topic topic,
            int partition,
            Sequence sequence,
            int records,
            Function<Sequence, CompletableFuture<Outcome>> store) {
        if (refused.get() > REFUSED_MAX) {
            throw new IllegalStateException("batches for more than " + REFUSED_MAX + " partitions were refused");
        }
        Key key = new Key(topic.nameHash, partition, sequence.getProducerId());
        long first = sequence.getFirstSequence();
        Run known = runs.get(key);
        Run before = known != null && known.epoch == sequence.getEpoch() ? known : null;
        Run run;
        if (before != null && before.nextSequence == first) {
            run = new Run(before.epoch, before.firstSequence, first + records, follow(before, sequence, store));
        } else {
            boolean isFirst = before == null ? topic.hasOneReplica : first <= before.firstSequence;
            Sequence place = isFirst ? sequence.toBuilder().setMayResume(true).build() : sequence;
            run = new Run(
                    sequence.getEpoch(),
                    first,
                    first + records,
                    store.apply(place).thenApply(this::askAgainIfUnknown));
        }
        remember(key, run);
        return run.last;
    }

    private CompletableFuture<Outcome> follow(
            Run run, Sequence sequence, Function<Sequence, CompletableFuture<Outcome>> store) {
        Outcome known = run.last.getNow(null);
        return known != null && isTemporary(known)
                ? run.last
                : run.last.thenCombine(store.apply(sequence), this::after);
    }

    private Outcome after(Outcome before, Outcome own) {
        ItemError earlier = before.error();
        if (earlier != null && KafkaErrors.isTemporary(earlier)) {
            ItemError error = own.error();
            return error != null && error.getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED
                    ? before
                    : Outcome.refused(earlier.toBuilder()
                            .setOutcome(WriteOutcome.WRITE_OUTCOME_UNKNOWN)
                            .build());
        }
        if (earlier != null && !isUnknownProducer(before) && isUnknownProducer(own)) {
            return refusal(
                    ErrorReason.ERROR_REASON_SEQUENCE_GAP, "send the batch before this one first: it was refused");
        }
        return askAgainIfUnknown(own);
    }

    private Outcome askAgainIfUnknown(Outcome result) {
        return isUnknownProducer(result)
                ? refusal(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "send the batch again, after any earlier ones: the partition does not know the producer")
                : result;
    }

    private static boolean isTemporary(Outcome result) {
        ItemError error = result.error();
        return error != null && KafkaErrors.isTemporary(error);
    }

    /** Also true if a recovered partition has lost the producer's last batches. */
    private static boolean isUnknownProducer(Outcome result) {
        ItemError error = result.error();
        return error != null
                && (error.getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER
                        || error.containsMetadata("may_resume"));
    }

    private static Outcome refusal(ErrorReason reason, String message) {
        return Outcome.refused(ItemError.newBuilder()
                .setReason(reason)
                .setOutcome(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                .setMessage(message)
                .build());
    }

    /** Keeps a run until its last batch is stored, or another batch follows. */
    private void remember(Key key, Run run) {
        Run replaced = runs.put(key, run);
        if (replaced != null) {
            replaced.last.thenAccept(result -> refused.addAndGet(result.error() != null ? -1 : 0));
        }
        run.last.thenAccept(result -> {
            if (result.error() != null) {
                refused.incrementAndGet();
            } else {
                runs.remove(key, run);
            }
        });
    }
}
