package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestMemory;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Reserves memory for requests before they are read. Most protocols cannot refuse a request that was not read, and their clients repeat the
 * same burst on a new connection. So a request waits for memory, in the order of arrival. Large requests have memory of their own: a single
 * one could take all that the node has for the others. Any thread.
 */
final class ArrivalMemory {
    /** A request is large if it needs more than this part of the shared memory. */
    private static final int LARGE_PART = 16;
    /** Size of the memory for large requests, in multiples of the shared one. */
    private static final int LARGE_FACTOR = 2;
    /** gRPC and HTTP release memory without notice. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Timer timer;
    private final long sharedBytesMax;
    private final Line shared;
    private final Line large;

    private record Waiting(Principal from, int bytes, CompletableFuture<RequestMemory.Request> reserved) {}

    /** @param memory for the requests of all protocols */
    ArrivalMemory(RequestMemory memory, Timer timer) {
        this.timer = timer;
        this.sharedBytesMax = memory.bytesMax() / LARGE_PART;
        this.shared = new Line(memory);
        this.large = new Line(new RequestMemory(memory.bytesMax() * LARGE_FACTOR));
    }

    /** Completes with the memory, which the caller must end. A caller that does not wait any longer cancels the result. */
    CompletableFuture<RequestMemory.Request> reserve(Principal from, int bytes) {
        Waiting request = new Waiting(from, bytes, new CompletableFuture<>());
        (bytes > sharedBytesMax ? large : shared).enter(request);
        return request.reserved;
    }

    /** The requests that wait for one memory. */
    private final class Line {
        private final RequestMemory memory;
        private final Deque<Waiting> waiting = new ArrayDeque<>();

        Line(RequestMemory memory) {
            this.memory = memory;
        }

        synchronized void enter(Waiting request) {
            if (!waiting.isEmpty()) {
                waiting.add(request);
            } else if (!tryReserve(request)) {
                waiting.add(request);
                timer.schedule(this::retry, RETRY_NANOS);
            }
        }

        /** A user that has memory already waits for its own requests, and does not hold up other users. */
        private synchronized void retry() {
            waiting.removeIf(request -> request.reserved.isCancelled());
            Set<Principal> passed = new HashSet<>();
            for (Iterator<Waiting> line = waiting.iterator(); line.hasNext(); ) {
                Waiting next = line.next();
                if (!passed.contains(next.from) && tryReserve(next)) {
                    line.remove();
                } else if (memory.usedBy(next.from) > 0) {
                    passed.add(next.from);
                } else {
                    break;
                }
            }
            if (!waiting.isEmpty()) {
                timer.schedule(this::retry, RETRY_NANOS);
            }
        }

        private boolean tryReserve(Waiting request) {
            RequestMemory.Request held = memory.request(request.from);
            try {
                held.take(request.bytes);
            } catch (Refusal e) {
                return false;
            }
            if (!request.reserved.complete(held)) {
                held.end();
            }
            return true;
        }
    }
}
