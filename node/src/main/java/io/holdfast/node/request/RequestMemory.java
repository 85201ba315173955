package io.holdfast.node.request;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Limits the memory for requests of all protocols, from their last byte until the node has answered them. So no slow client holds any; see
 * {@link UploadMemory} for the time before. Large requests have a limit of their own, because a single one could take all that the node has
 * for the others. Any thread.
 */
public final class RequestMemory {
    /** A connection or call can always have one request of this size, such as a login or a heartbeat. */
    public static final int SMALL_BYTES = 4 << 10;

    /** A request is large if it needs more than this part of the limit. */
    private static final int LARGE_PART = 16;

    private static final Duration CLIENT_RETRY = Duration.ofSeconds(1);
    /** Other shares release memory without notice. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final MemoryShare share;
    private final long bytesMax;
    private final Timer timer;
    private final Pool usual;
    private final Pool large;

    private record Waiting(MemoryOwner owner, long bytes, CompletableFuture<Request> reserved) {}

    /** @param bytesMax for the large requests, and again for the others */
    public RequestMemory(MemoryShare share, long bytesMax, Timer timer) {
        this.share = share;
        this.bytesMax = bytesMax;
        this.timer = timer;
        this.usual = new Pool();
        this.large = new Pool();
    }

    public long used() {
        return share.used();
    }

    /** Whether the owner is so close to its limit that each of its connections should have only one request at a time. */
    public boolean isShortFor(MemoryOwner owner) {
        return share.used() > Math.min(share.guaranteedBytes(), bytesMax) / 4 && usual.isShortFor(owner);
    }

    /** Completes with the memory, in the order of the calls. A caller that does not wait any longer cancels the result. */
    public CompletableFuture<Request> reserve(MemoryOwner owner, long bytes) {
        return poolFor(bytes).reserve(owner, bytes);
    }

    /** Stops waiting for the memory, or ends it if it was granted. */
    public static void giveUp(CompletableFuture<Request> reserved) {
        if (!reserved.cancel(false)) {
            reserved.join().end();
        }
    }

    /**
     * For a protocol that cannot wait.
     *
     * @throws Refusal OVERLOADED if other requests use the memory
     */
    public Request take(MemoryOwner owner, long bytes) {
        Request request = new Request(poolFor(bytes), owner);
        request.grow(bytes);
        return request;
    }

    /** Counts a request that cannot be refused. */
    public Request count(MemoryOwner owner, long bytes) {
        return poolFor(bytes).count(owner, bytes);
    }

    private Pool poolFor(long bytes) {
        return bytes > bytesMax / LARGE_PART ? large : usual;
    }

    /** The refusal of a request for which the node has no memory. */
    public static Refusal overloaded(String why) {
        return Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, "try again in a moment: " + why, CLIENT_RETRY);
    }

    /** The requests that share a limit. Its lock also guards them. */
    private final class Pool {
        private final OwnedBytes held = new OwnedBytes(share);
        private final Deque<Waiting> waiting = new ArrayDeque<>();

        synchronized CompletableFuture<Request> reserve(MemoryOwner owner, long bytes) {
            if (waiting.isEmpty()) {
                if (admits(owner, bytes, 0)) {
                    return CompletableFuture.completedFuture(count(owner, bytes));
                }
                timer.schedule(this::retry, RETRY_NANOS);
            }
            Waiting request = new Waiting(owner, bytes, new CompletableFuture<>());
            waiting.add(request);
            return request.reserved;
        }

        private void retry() {
            admitWaiting().forEach(Runnable::run);
        }

        /** An owner that has memory already waits for its own requests, and does not hold up other owners. */
        private synchronized List<Runnable> admitWaiting() {
            List<Runnable> notices = new ArrayList<>();
            Set<MemoryOwner> passed = new HashSet<>();
            for (Iterator<Waiting> line = waiting.iterator(); line.hasNext(); ) {
                Waiting next = line.next();
                if (next.reserved.isCancelled()) {
                    line.remove();
                } else if (!passed.contains(next.owner) && admits(next.owner, next.bytes, 0)) {
                    line.remove();
                    Request request = count(next.owner, next.bytes);
                    notices.add(() -> {
                        if (!next.reserved.complete(request)) {
                            request.end();
                        }
                    });
                } else if (held.usedBy(next.owner) > 0) {
                    passed.add(next.owner);
                } else {
                    break;
                }
            }
            if (!waiting.isEmpty()) {
                timer.schedule(this::retry, RETRY_NANOS);
            }
            return notices;
        }

        /** The only request may have any size, so that none is refused forever. */
        boolean admits(MemoryOwner owner, long bytes, long takenBytes) {
            if (held.used() == takenBytes || held.fits(owner, bytes, limit())) {
                return true;
            }
            share.askForMore();
            return false;
        }

        synchronized boolean isShortFor(MemoryOwner owner) {
            return !held.fits(owner, 0, limit() / 4 * 3);
        }

        long limit() {
            return Math.min(bytesMax, held.capacity());
        }

        synchronized Request count(MemoryOwner owner, long bytes) {
            Request request = new Request(this, owner);
            request.add(bytes);
            return request;
        }
    }

    /** The memory of one request. */
    public static final class Request {
        private final Pool pool;
        private final MemoryOwner owner;
        private long taken;
        private boolean hasEnded;

        private Request(Pool pool, MemoryOwner owner) {
            this.pool = pool;
            this.owner = owner;
        }

        /**
         * Takes more, as for decompression. It has no effect after the end.
         *
         * @throws Refusal OVERLOADED if other requests use the memory
         */
        public void grow(long bytes) {
            synchronized (pool) {
                if (hasEnded) {
                    return;
                }
                if (taken + bytes > SMALL_BYTES && !pool.admits(owner, bytes, taken)) {
                    throw overloaded(
                            owner.isUser() && pool.held.used() + bytes <= pool.limit()
                                    ? "user '" + owner.user() + "' has too many requests in progress"
                                    : "the node receives too many requests");
                }
                add(bytes);
            }
        }

        private void add(long bytes) {
            taken += bytes;
            pool.held.add(owner, bytes);
        }

        public void end() {
            synchronized (pool) {
                add(-taken);
                hasEnded = true;
            }
        }
    }
}
