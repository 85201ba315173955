package io.holdfast.node.gateway.kafka.log;

import com.google.common.hash.Hashing;
import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.WriteOutcome;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The batches that idempotent producers send over one connection without waiting for results. Consecutive batches of a partition are a run.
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

    private final Partitions partitions;
    private final Map<Key, Run> runs = new ConcurrentHashMap<>();
    private final AtomicInteger refused = new AtomicInteger();

    /** What this node knows about partitions. */
    interface Partitions {
        /** Whether they obey {@link Sequence#getMayResume}. */
        boolean resumeProducers();

        boolean hasOneReplica(TopicPartition partition);
    }

    /** @param topic a hash of its name, which a client can make long */
    private record Key(long topic, int partition, long producerId) {}

    /** @param last result of the batch that ends before {@code nextSequence} */
    private record Run(
            int epoch, long firstSequence, long nextSequence, CompletableFuture<PublishStreamResponse> last) {}

    PipelinedBatches(Partitions partitions) {
        this.partitions = partitions;
    }

    static PipelinedBatches of(Catalog catalog, Predicate<TopicPartition> hasOneReplica) {
        return new PipelinedBatches(new Partitions() {
            @Override
            public boolean resumeProducers() {
                return catalog.supports(FeatureLevel.SECOND);
            }

            @Override
            public boolean hasOneReplica(TopicPartition partition) {
                return hasOneReplica.test(partition);
            }
        });
    }

    /**
     * Passes a batch on, unless its run was refused.
     *
     * @param store appends the batch with the sequence that it gets
     * @throws IllegalStateException if the connection must close
     */
    CompletableFuture<PublishStreamResponse> send(
            TopicPartition partition,
            Sequence sequence,
            int records,
            Function<Sequence, CompletableFuture<PublishStreamResponse>> store) {
        if (refused.get() > REFUSED_MAX) {
            throw new IllegalStateException("batches for more than " + REFUSED_MAX + " partitions were refused");
        }
        Key key = new Key(hash(partition.getTopic()), partition.getPartition(), sequence.getProducerId());
        long first = sequence.getFirstSequence();
        Run known = runs.get(key);
        Run before = known != null && known.epoch == sequence.getEpoch() ? known : null;
        Run run;
        if (before != null && before.nextSequence == first) {
            run = new Run(before.epoch, before.firstSequence, first + records, follow(before, sequence, store));
        } else {
            boolean isFirst = before == null ? partitions.hasOneReplica(partition) : first <= before.firstSequence;
            Sequence place = sequence.toBuilder().setMayResume(isFirst).build();
            run = new Run(
                    sequence.getEpoch(),
                    first,
                    first + records,
                    store.apply(place).thenApply(this::askAgainIfUnknown));
        }
        remember(key, run);
        return run.last;
    }

    private static long hash(String topic) {
        return Hashing.farmHashFingerprint64().hashUnencodedChars(topic).asLong();
    }

    private CompletableFuture<PublishStreamResponse> follow(
            Run run, Sequence sequence, Function<Sequence, CompletableFuture<PublishStreamResponse>> store) {
        PublishStreamResponse known = run.last.getNow(null);
        return known != null && isTemporary(known)
                ? run.last
                : run.last.thenCombine(store.apply(sequence), this::after);
    }

    private PublishStreamResponse after(PublishStreamResponse before, PublishStreamResponse own) {
        if (isTemporary(before)) {
            boolean isNotStored =
                    own.hasError() && own.getError().getOutcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
            return isNotStored
                    ? before
                    : withError(before.getError().toBuilder().setOutcome(WriteOutcome.WRITE_OUTCOME_UNKNOWN));
        }
        if (before.hasError() && !isUnknownProducer(before) && isUnknownProducer(own)) {
            return refusal(
                    ErrorReason.ERROR_REASON_SEQUENCE_GAP, "send the batch before this one first: it was refused");
        }
        return askAgainIfUnknown(own);
    }

    private PublishStreamResponse askAgainIfUnknown(PublishStreamResponse result) {
        return isUnknownProducer(result) && partitions.resumeProducers()
                ? refusal(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "send the batch again, after any earlier ones: the partition does not know the producer")
                : result;
    }

    private static boolean isTemporary(PublishStreamResponse result) {
        return result.hasError() && KafkaErrors.isTemporary(result.getError());
    }

    private static boolean isUnknownProducer(PublishStreamResponse result) {
        return result.getError().getReason() == ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER;
    }

    private static PublishStreamResponse refusal(ErrorReason reason, String message) {
        return withError(ItemError.newBuilder()
                .setReason(reason)
                .setOutcome(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                .setMessage(message));
    }

    private static PublishStreamResponse withError(ItemError.Builder error) {
        return PublishStreamResponse.newBuilder().setError(error).build();
    }

    /** Keeps a run until its last batch is stored, or another batch follows. */
    private void remember(Key key, Run run) {
        Run replaced = runs.put(key, run);
        if (replaced != null) {
            replaced.last.thenAccept(result -> refused.addAndGet(result.hasError() ? -1 : 0));
        }
        run.last.thenAccept(result -> {
            if (result.hasError()) {
                refused.incrementAndGet();
            } else {
                runs.remove(key, run);
            }
        });
    }
}
