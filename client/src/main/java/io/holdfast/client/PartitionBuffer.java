package io.holdfast.client;

import io.holdfast.client.RoutingCache.PartitionKey;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The batches of a producer for one partition: one that is being filled, and a queue of sealed ones, the first of which are in flight. When
 * one of these fails, the producer waits for the answers to all of them, and then sends them again in order. Guarded by the producer's
 * lock.
 */
final class PartitionBuffer {
    private static final long BACKOFF_MIN_NANOS = 10_000_000L;
    private static final long BACKOFF_MAX_NANOS = 200_000_000L;
    private static final int REDIRECTS_AT_ONCE_MAX = 3;

    private final PartitionKey key;
    private final Deque<PendingBatch> queue = new ArrayDeque<>();
    private @Nullable PendingBatch open;
    private boolean recovering;
    private boolean wakeScheduled;
    private long notBeforeNanos = System.nanoTime();
    private long backoffNanos = BACKOFF_MIN_NANOS;
    private int attempts;
    /** The leader that got the last batch; null if it has answered that it does not lead. */
    private @Nullable String leader;

    /** Size of the last sealed batch, before compression. */
    private int lastBytes;

    private final EagerBatches eager = new EagerBatches();
    private int inFlight;
    private long bytesInFlight;
    private int epoch;
    private long nextSequence;
    /** Whether the partition has stored a batch of this epoch. */
    private boolean known;
    /** Key ranges by which the records of this buffer were placed. */
    private KeyRanges placement;

    PartitionBuffer(PartitionKey key, int epoch, KeyRanges placement) {
        this.key = key;
        this.placement = placement;
        this.epoch = epoch;
    }

    PartitionKey key() {
        return key;
    }

    @Nullable
    PendingBatch open() {
        return open;
    }

    void open(PendingBatch batch) {
        open = batch;
    }

    /** Version of the partition's keys by which the records of this buffer were placed. */
    long keysVersion() {
        return placement.version(key.partition());
    }

    /** Whether the partition has lost keys since the records of this buffer were placed. */
    boolean isStale(KeyRanges now) {
        return !isEmpty() && keysVersion() < now.version(key.partition());
    }

    /** Whether the partition had a key when the records of this buffer were placed. */
    boolean hadKey(byte[] recordKey) {
        return placement.partition(recordKey) == key.partition();
    }

    /** Whether ranges of hashes place the keys of the topic. */
    boolean isByRange() {
        return placement.isByRange();
    }

    /** Sets the key ranges for later records, if the buffer is empty. */
    void placeAsOf(KeyRanges now) {
        if (isEmpty()) {
            placement = now;
        }
    }

    /**
     * Removes and returns all batches that are not in flight, in order. The partition has refused the first one, and with sequences also
     * those after it.
     *
     * @param now key ranges for later records
     */
    List<PendingBatch> takeIdle(KeyRanges now) {
        List<PendingBatch> taken = new ArrayList<>();
        for (PendingBatch batch : queue) {
            if (!batch.isInFlight()) {
                taken.add(batch);
            }
        }
        queue.removeAll(taken);
        if (!taken.isEmpty() && taken.get(0).firstSequence() >= 0) {
            nextSequence = taken.get(0).firstSequence();
        }
        PendingBatch filling = open;
        if (filling != null) {
            taken.add(filling);
            open = null;
        }
        placement = now;
        return taken;
    }

    /** Seals the batch that is being filled and adds it to the queue. It gets a sequence unless {@code producerId} is 0. */
    void seal(long producerId) {
        PendingBatch batch = open;
        if (batch != null) {
            open = null;
            lastBytes = batch.sizeInBytes();
            if (producerId == 0) {
                batch.seal();
            } else {
                batch.seal(producerId, epoch, nextSequence);
                nextSequence += batch.recordCount();
            }
            queue.add(batch);
        }
    }

    /** Expected size of the next batch: that of the last one, and a little more. */
    int bytesExpected() {
        return lastBytes + lastBytes / 16;
    }

    Deque<PendingBatch> queue() {
        return queue;
    }

    boolean isEmpty() {
        return queue.isEmpty() && open == null;
    }

    boolean isHead(PendingBatch batch) {
        return queue.peek() == batch;
    }

    /** A batch of this buffer was sent, or is no longer in flight. */
    void inFlight(int batches, long bytes) {
        inFlight += batches;
        bytesInFlight += bytes;
    }

    /** Whether another batch may be sent before one of those in flight is answered. */
    boolean hasRoomForMore(int batchesMax, long bytesMax) {
        return inFlight < batchesMax && bytesInFlight < bytesMax;
    }

    /** The next batch to send, or null while recovering or if there is none. */
    @Nullable
    PendingBatch next() {
        if (recovering) {
            if (inFlight > 0) {
                return null;
            }
            recovering = false;
        }
        if (!isStalled()) {
            return null;
        }
        for (PendingBatch batch : queue) {
            if (!batch.isInFlight()) {
                return batch;
            }
        }
        return null;
    }

    /** Whether the queue has batches that are not in flight. */
    boolean isStalled() {
        return inFlight < queue.size();
    }

    /** True at most once until {@link #woken}. */
    boolean mayScheduleWake() {
        boolean may = !wakeScheduled;
        wakeScheduled = true;
        return may;
    }

    void woken() {
        wakeScheduled = false;
    }

    void recover() {
        recovering = true;
    }

    /** Waits before the next attempt. The time doubles until a batch is stored. */
    void backOff(long atLeastNanos) {
        notBeforeNanos = System.nanoTime() + Math.max(atLeastNanos, backoffNanos);
        backoffNanos = Math.min(2 * backoffNanos, BACKOFF_MAX_NANOS);
        attempts++;
    }

    /**
     * Sends to another node that is said to lead. The first few attempts are made at once. Later ones wait, because two nodes may name each
     * other.
     */
    void redirect() {
        if (attempts < REDIRECTS_AT_ONCE_MAX) {
            attempts++;
        } else {
            backOff(0);
        }
    }

    /** Sends at once, because the leader has changed. */
    void stopBackingOff() {
        notBeforeNanos = System.nanoTime();
    }

    @Nullable
    String leader() {
        return leader;
    }

    void leader(@Nullable String address) {
        leader = address;
    }

    /** How many batches may be in flight when a batch is sent that has room left. */
    int eagerBatches() {
        return eager.most();
    }

    /** @param answerNanos time that the answer took */
    void succeeded(long answerNanos) {
        known = true;
        eager.answered(answerNanos);
        backoffNanos = BACKOFF_MIN_NANOS;
        attempts = 0;
    }

    long waitNanos(long nowNanos) {
        return Math.max(0, notBeforeNanos - nowNanos);
    }

    int attempts() {
        return attempts;
    }

    /** Whether the partition has stored a batch of the current order, so that it must know the producer. */
    boolean isKnown() {
        return known;
    }

    /**
     * Starts a new order under a higher epoch. A batch before the first one of the queue has failed, so the partition would wait for its
     * sequences forever. It refuses late batches of the old epoch.
     */
    void renumber(long producerId) {
        startOrder(epoch + 1);
        for (PendingBatch batch : queue) {
            batch.assign(producerId, epoch, nextSequence);
            nextSequence += batch.recordCount();
        }
    }

    /** The next batch that is sealed is the first of this epoch. */
    void startOrder(int newEpoch) {
        epoch = newEpoch;
        nextSequence = 0;
        known = false;
    }

    List<PendingBatch> takeAll() {
        List<PendingBatch> all = new ArrayList<>(queue);
        queue.clear();
        if (open != null) {
            all.add(open);
            open = null;
        }
        return all;
    }
}
