package io.holdfast.client;

import com.google.protobuf.Timestamp;
import io.holdfast.client.RoutingCache.PartitionKey;
import io.holdfast.v1.BatchStored;
import io.holdfast.v1.PublishResult;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The callbacks of a batch's records. Each is called once, with the position or the failure of its record. */
final class BatchResults {
    private static final Logger LOG = LoggerFactory.getLogger(BatchResults.class);

    private final PartitionKey partition;
    private final List<SendCallback> callbacks = new ArrayList<>();
    private final CompletableFuture<Void> answered = new CompletableFuture<>();
    private final CompletableFuture<Void> settled = new CompletableFuture<>();

    BatchResults(PartitionKey partition) {
        this.partition = partition;
    }

    /** Adds the callback of the next record. */
    void add(SendCallback callback) {
        callbacks.add(callback);
    }

    /** Number of records. */
    int count() {
        return callbacks.size();
    }

    SendCallback callback(int record) {
        return callbacks.get(record);
    }

    /** The records are stored. Returns what calls their callbacks; run it without any lock. */
    Runnable stored(BatchStored stored) {
        answered.complete(null);
        return () -> succeed(stored);
    }

    private void succeed(BatchStored stored) {
        long appendMs = millis(stored.getAppendTime());
        for (int i = 0; i < callbacks.size(); i++) {
            boolean early = i < stored.getAlreadyStored();
            boolean unknown = early || stored.getOffsetUnknown();
            RecordPosition position = stored.getResultsCount() > 0
                    ? position(stored.getResults(i))
                    : new RecordPosition(
                            partition.topic(),
                            partition.partition(),
                            unknown ? -1 : stored.getFirstOffset() + i - stored.getAlreadyStored(),
                            appendMs,
                            early || stored.getDuplicate(),
                            "");
            tell(callbacks.get(i), position, null);
        }
        settled.complete(null);
    }

    private static void tell(
            SendCallback callback, @Nullable RecordPosition position, @Nullable HoldfastException failure) {
        try {
            callback.onCompletion(position, failure);
        } catch (RuntimeException | Error e) {
            LOG.warn("a callback failed; later callbacks still run", e);
        }
    }

    /** Position of a record that did not get an offset with the batch. */
    private RecordPosition position(PublishResult result) {
        return new RecordPosition(
                partition.topic(),
                partition.partition(),
                result.hasOffset() ? result.getOffset() : -1,
                millis(result.getAppendTime()),
                result.getDuplicate(),
                result.getScheduleId());
    }

    private static long millis(Timestamp time) {
        return time.getSeconds() * 1000 + time.getNanos() / 1_000_000;
    }

    /** The records have failed. Returns what calls their callbacks; run it without any lock. */
    Runnable failed(HoldfastException failure) {
        for (SendCallback callback : callbacks) {
            if (callback instanceof SendFuture.Completer completer) {
                completer.result().failing(failure);
            }
        }
        answered.complete(null);
        return () -> {
            callbacks.forEach(callback -> tell(callback, null, failure));
            settled.complete(null);
        };
    }

    /** The records were moved to other batches, which have these results. */
    void movedTo(Collection<BatchResults> others) {
        CompletableFuture.allOf(others.stream().map(BatchResults::answered).toArray(CompletableFuture[]::new))
                .thenRun(() -> answered.complete(null));
        CompletableFuture.allOf(others.stream().map(BatchResults::settled).toArray(CompletableFuture[]::new))
                .thenRun(() -> settled.complete(null));
    }

    /** Completes when all records are stored or have failed, before their callbacks run. Never completes with a failure. */
    CompletableFuture<Void> answered() {
        return answered;
    }

    /** Completes when the callbacks of all records have run. Never completes with a failure. */
    CompletableFuture<Void> settled() {
        return settled;
    }
}
