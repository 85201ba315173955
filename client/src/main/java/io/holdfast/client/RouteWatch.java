package io.holdfast.client;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.WatchRoutesRequest;
import io.holdfast.v1.WatchRoutesResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Receives the routes of the cluster from one node. When the stream breaks, it asks another node. A node that starts or is paused sends
 * nothing, so after a while it asks the next one too, and keeps the first that answers. Thread-safe.
 */
final class RouteWatch implements AutoCloseable {
    private static final int REFUSALS_MAX = 3;
    private static final long RETRY_MS = 50;
    /** Delay if several nodes in turn end the stream at once. */
    private static final long SLOW_RETRY_MS = 500;

    private static final long SILENCE_MS = 3_000;
    private static final long SHORT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long OUTAGE_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final Connections connections;
    private final ScheduledExecutorService timer;
    private final Consumer<GetRoutesResponse> onRoutes;
    private final Runnable onRefusal;
    private final Warning outage = new Warning("the client has no connection, and keeps trying");
    private int nextSeed;
    /** Number of streams in a row that ended early. */
    private int shortStreams;

    /** When the last streams were refused because of the credentials. */
    private final Deque<Long> refusedNanos = new ArrayDeque<>();

    private @Nullable HoldfastException refusal;
    private boolean closed;
    /** By address. After an answer, there is only the stream that has brought it. */
    private final Map<String, Context.CancellableContext> streams = new HashMap<>();

    private boolean isAnswered;
    private long unansweredSinceNanos = System.nanoTime();
    private @Nullable ScheduledFuture<?> nextStart;

    /**
     * @param onRoutes receives all routes after each change, on a gRPC thread; must not block
     * @param onRefusal called when a node has refused the credentials
     */
    RouteWatch(
            Connections connections,
            ScheduledExecutorService timer,
            Consumer<GetRoutesResponse> onRoutes,
            Runnable onRefusal) {
        this.connections = connections;
        this.timer = timer;
        this.onRoutes = onRoutes;
        this.onRefusal = onRefusal;
    }

    /** Asks the next node. */
    void start() {
        Context.CancellableContext context;
        String address;
        synchronized (this) {
            if (!closed && !isAnswered && System.nanoTime() - unansweredSinceNanos > OUTAGE_NANOS) {
                outage.log(noneAnswers());
            }
            address = closed || isAnswered ? null : nextWithoutStream();
            if (address == null) {
                return;
            }
            context = Context.ROOT.withCancellation();
            streams.put(address, context);
            startIn(SILENCE_MS);
        }
        long begun = System.nanoTime();
        connections.retryNow(address);
        context.run(() -> RouteServiceGrpc.newStub(connections.to(address))
                .watchRoutes(WatchRoutesRequest.getDefaultInstance(), new StreamObserver<>() {
                    @Override
                    public void onNext(WatchRoutesResponse response) {
                        if (keepOnly(address, context)) {
                            onRoutes.accept(response.getRoutes());
                        }
                    }

                    @Override
                    public void onError(Throwable t) {
                        HoldfastException failure = GrpcErrors.of(t);
                        if (failure.reason() == ErrorReason.UNAUTHENTICATED) {
                            noteRefusal(failure);
                            onRefusal.run();
                        }
                        again(address, context, begun);
                    }

                    @Override
                    public void onCompleted() {
                        again(address, context, begun);
                    }
                }));
    }

    private synchronized @Nullable String nextWithoutStream() {
        List<String> candidates = connections.known();
        for (int i = 0; i < candidates.size(); i++) {
            String address = candidates.get(Math.floorMod(nextSeed++, candidates.size()));
            if (!streams.containsKey(address)) {
                return address;
            }
        }
        return null;
    }

    private synchronized void startIn(long delayMs) {
        if (nextStart != null) {
            nextStart.cancel(false);
        }
        nextStart = timer.schedule(this::start, delayMs, TimeUnit.MILLISECONDS);
    }

    /** Cancels the other streams. Returns false if one of them has answered first. */
    private boolean keepOnly(String address, Context.CancellableContext stream) {
        List<Context.CancellableContext> others;
        synchronized (this) {
            if (!streams.remove(address, stream)) {
                return false;
            }
            others = List.copyOf(streams.values());
            streams.clear();
            streams.put(address, stream);
            isAnswered = true;
        }
        others.forEach(other -> other.cancel(null));
        return true;
    }

    private synchronized void noteRefusal(HoldfastException failure) {
        refusal = failure;
        refusedNanos.add(System.nanoTime());
        if (refusedNanos.size() > REFUSALS_MAX) {
            refusedNanos.remove();
        }
    }

    private synchronized void again(String address, Context.CancellableContext ended, long begunNanos) {
        if (streams.remove(address, ended) && !closed) {
            unansweredSinceNanos = isAnswered ? System.nanoTime() : unansweredSinceNanos;
            isAnswered = false;
            shortStreams = System.nanoTime() - begunNanos < SHORT_NANOS ? shortStreams + 1 : 0;
            startIn(shortStreams < connections.known().size() ? RETRY_MS : SLOW_RETRY_MS);
        }
    }

    /** Whether several nodes in turn have refused since this time. A single one may not know yet that a user was created. */
    synchronized boolean isRefused(long sinceNanos) {
        return refusedNanos.size() == REFUSALS_MAX && refusedNanos.element() - sinceNanos > 0;
    }

    /** Why there are no routes. */
    synchronized HoldfastException noneAnswers() {
        return refusal != null
                ? refusal
                : HoldfastException.notApplied(
                        ErrorReason.UNAVAILABLE,
                        "check that a node runs at one of " + connections.known() + ": none answers");
    }

    @Override
    public void close() {
        List<Context.CancellableContext> open;
        synchronized (this) {
            closed = true;
            open = List.copyOf(streams.values());
        }
        open.forEach(stream -> stream.cancel(null));
    }
}
