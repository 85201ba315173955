package io.holdfast.node.subject.live;

import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that wait for one connection or stream, and decides whether a further message fits. Its owner keeps the messages: it
 * calls {@link #offer} before it queues one, and {@link #release} when bytes have left the process. Any thread.
 */
public final class SubscriberBacklog implements AutoCloseable {
    /** The node's budget is reserved in such steps, so that most messages do not touch it. */
    private static final long STEP_BYTES = 2 << 10;

    /** About the heap with which a backlog and its owner refer to shared content. */
    private static final long REFERENCE_BYTES = 512;

    /** Publishers do not wait for a subscriber that has read nothing for this time. */
    static final long PROGRESS_NANOS = 1_000_000_000;

    static final int PAUSE_MS_MAX = 100;

    /** After pauses of this total time, a subscriber causes no more until it has caught up. */
    private static final long PAUSED_NANOS_MAX = 2_000_000_000;

    private static final long NANOS_PER_MS = 1_000_000;

    private final BacklogBudget budget;
    private final Runnable discard;

    // Guarded by this object.
    private final HeldContents shared;
    /** Without the shared contents, as is {@code reserved}. */
    private long pending;

    private long reserved;
    private long dropped;
    private boolean isClosed;
    /** It is one of the backlogs that divide the budget among them. */
    private boolean hasShare;
    /** The time of its pauses since it last caught up. Pauses that overlap count once. */
    private long pausedNanos;

    private long pauseEndNanos;

    /** It has lost messages, and has not been empty since. */
    private volatile boolean isSlow;

    private volatile int pauseMs;
    private volatile long progressNanos;
    private volatile long lastEmptyNanos;

    SubscriberBacklog(BacklogBudget budget, Runnable discard) {
        this.budget = budget;
        this.discard = discard;
        shared = new HeldContents(budget.memory);
    }

    /** Returns false if the message does not fit. It then counts as dropped. An empty backlog takes a message above its limit too. */
    public boolean offer(long bytes) {
        synchronized (this) {
            if (isClosed) {
                return false;
            }
            if (pending + bytes <= reserved) {
                pending += bytes;
                return true;
            }
        }
        budget.reclaimIfScarce();
        return reserve(bytes, null, 0);
    }

    /**
     * The same for a message whose content other backlogs can hold too. The node counts the content once.
     *
     * @param bytes without the content
     */
    public boolean offer(long bytes, Object content, long contentBytes) {
        if (contentBytes < FanoutMemory.SHARED_BYTES_MIN) {
            return offer(bytes + contentBytes);
        }
        budget.reclaimIfScarce();
        return reserve(bytes + REFERENCE_BYTES, content, contentBytes);
    }

    /** Whether the node has so much room that the owner may copy content of moderate size, instead of sharing it. */
    public boolean hasRoomForCopies() {
        return budget.hasRoomForCopies();
    }

    private synchronized boolean reserve(long bytes, @Nullable Object content, long contentBytes) {
        if (isClosed) {
            return false;
        }
        long needed = Math.max(reserved, roundedUp(pending + bytes));
        long from = reserved + shared.bytes();
        long to = needed + shared.bytes() + contentBytes;
        long added = needed - reserved + (content != null && budget.memory.holders(content) == 0 ? contentBytes : 0);
        if (to > from && !budget.allows(from, to, added, isSlow)) {
            isSlow = pending > 0;
            setReserved(reserved);
            countDropped(1);
            return false;
        }
        if (pending == 0) {
            progressNanos = budget.now();
            lastEmptyNanos = progressNanos;
        }
        budget.memory.take(needed - reserved);
        if (content != null) {
            shared.add(content, contentBytes);
        }
        pending += bytes;
        setReserved(needed);
        return true;
    }

    private static long roundedUp(long bytes) {
        return (bytes + STEP_BYTES - 1) & -STEP_BYTES;
    }

    private void setReserved(long ownBytes) {
        reserved = ownBytes;
        long bytes = ownBytes + shared.bytes();
        boolean hasCaughtUp = bytes <= STEP_BYTES || bytes <= budget.caughtUpBytes();
        if (hasCaughtUp) {
            pausedNanos = 0;
        }
        if (hasShare != (!hasCaughtUp && !isSlow)) {
            hasShare = !hasShare;
            budget.addShares(hasShare ? 1 : -1);
        }
        pauseMs = hasShare ? pauseFor(2.0 * bytes / budget.shareBytes() - 1) : 0; // from half of its share on
    }

    /** @param excess 0 where publishers begin to pause, and 1 where they pause longest */
    static int pauseFor(double excess) {
        return excess <= 0 ? 0 : (int) Math.ceil(PAUSE_MS_MAX * Math.min(1, excess * excess));
    }

    /** Bytes that {@link #offer} has accepted no longer wait. Does nothing after {@link #close}. */
    public synchronized void release(long bytes) {
        pending = Math.max(0, pending - bytes);
        progressNanos = budget.now();
        if (pending == 0) {
            isSlow = false;
        }
        long needed = roundedUp(pending);
        if (needed < reserved) {
            budget.memory.release(reserved - needed);
            setReserved(needed);
        }
    }

    /** Takes the arguments with which the message was offered. */
    public synchronized void release(long bytes, Object content, long contentBytes) {
        if (contentBytes < FanoutMemory.SHARED_BYTES_MIN) {
            release(bytes + contentBytes);
        } else if (!isClosed) {
            shared.remove(content);
            release(bytes + REFERENCE_BYTES);
            setReserved(reserved);
        }
    }

    /** Counts messages that the owner has accepted and then discarded. It releases their bytes as usual. */
    public synchronized void countDropped(long messages) {
        dropped += messages;
        budget.dropped.inc(messages);
    }

    /** The number of dropped messages since the previous call. */
    public synchronized long takeDropped() {
        long count = dropped;
        dropped = 0;
        return count;
    }

    public synchronized long pendingBytes() {
        return pending + shared.bytes();
    }

    /** Its part of the node's memory. */
    synchronized long proportionalBytes() {
        return reserved + shared.proportionalBytes();
    }

    /** Whether it has lost messages, and has not been empty since. */
    boolean isSlow() {
        return isSlow;
    }

    boolean isBehind() {
        return pauseMs > 0 || isSlow;
    }

    /**
     * How long a publisher should wait for this subscriber now. The time counts against the subscriber. One that is stuck, loses messages
     * anyway, or has used up its time delays nobody.
     */
    int takePauseMs() {
        int pause = pauseMs;
        return pause == 0 || isSlow || nanosWithoutProgress() > PROGRESS_NANOS || !countPause(pause) ? 0 : pause;
    }

    /** Returns false if no time is left. */
    private synchronized boolean countPause(int millis) {
        if (pausedNanos >= PAUSED_NANOS_MAX) {
            return false;
        }
        long now = budget.now();
        long running = pausedNanos == 0 ? 0 : Math.max(0, pauseEndNanos - now);
        long nanos = millis * NANOS_PER_MS;
        if (nanos > running) {
            pausedNanos += nanos - running;
            pauseEndNanos = now + nanos;
        }
        return true;
    }

    long nanosWithoutProgress() {
        return budget.now() - progressNanos;
    }

    /** Only if it is not empty. */
    long nanosBehind() {
        return budget.now() - lastEmptyNanos;
    }

    void evict() {
        synchronized (this) {
            isSlow = pending > 0;
            setReserved(reserved);
        }
        discard.run();
    }

    /** Releases all bytes. */
    @Override
    public synchronized void close() {
        isClosed = true;
        shared.clear();
        release(pending);
        budget.closed(this);
    }
}
