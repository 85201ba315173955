package io.holdfast.client;

import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractBlockingStub;
import io.grpc.stub.AbstractStub;
import io.holdfast.client.grpc.GrpcErrors;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;

/** Makes calls that any node can answer. Tries one node after the other until one answers or the timeout is over. Blocks. Thread-safe. */
final class UnaryCalls {
    /** Limit of a single attempt. */
    private static final long ATTEMPT_SECONDS = 8;

    private static final long RETRY_MS = 50;

    private final Connections connections;
    /** Limit of a call with all retries. */
    private final Duration timeout;
    /** Index of the node to ask first. */
    private final AtomicInteger preferred = new AtomicInteger();

    private final WaitingCalls waiting = new WaitingCalls();

    UnaryCalls(Connections connections, Duration timeout) {
        this.connections = connections;
        this.timeout = timeout;
    }

    /** Makes a call that has no further effect if it is carried out twice. */
    <S extends AbstractBlockingStub<S>, T> T repeat(Function<Channel, S> service, Function<S, T> request) {
        return call(true, null, channel -> request.apply(attempt(service.apply(channel))));
    }

    /**
     * Reads all pages of a list.
     *
     * @param page asks for the page with a token, which is empty for the first one
     */
    <S extends AbstractBlockingStub<S>, P> Stream<P> pages(
            Function<Channel, S> service, BiFunction<S, String, P> page, Function<P, String> nextToken) {
        Stream.Builder<P> pages = Stream.builder();
        String next = "";
        do {
            String token = next;
            P found = repeat(service, stub -> page.apply(stub, token));
            pages.add(found);
            next = nextToken.apply(found);
        } while (!next.isEmpty());
        return pages.build();
    }

    /** Makes a call that is retried only if earlier attempts were certainly not carried out. */
    <S extends AbstractBlockingStub<S>, T> T once(Function<Channel, S> service, Function<S, T> request) {
        return call(false, null, channel -> request.apply(attempt(service.apply(channel))));
    }

    /** Asks only this node, and waits at most 2 s for the answer. */
    <S extends AbstractBlockingStub<S>, T> T ask(String address, Function<Channel, S> service, Function<S, T> request) {
        try {
            return request.apply(service.apply(connections.afresh(address)).withDeadlineAfter(2, TimeUnit.SECONDS));
        } catch (StatusRuntimeException e) {
            throw GrpcErrors.of(e);
        }
    }

    private <S extends AbstractStub<S>> S attempt(S stub) {
        return stub.withDeadlineAfter(
                Math.min(TimeUnit.SECONDS.toNanos(ATTEMPT_SECONDS), timeout.toNanos()), TimeUnit.NANOSECONDS);
    }

    static <S extends AbstractStub<S>> S timed(S stub) {
        return stub.withDeadlineAfter(ATTEMPT_SECONDS, TimeUnit.SECONDS);
    }

    /**
     * Makes a call that sets the timeout of each attempt itself.
     *
     * @param repeatable whether to retry it if an earlier attempt may have been carried out
     * @param first address to ask first; null if the order does not matter
     */
    <T> T call(boolean repeatable, @Nullable String first, Function<Channel, T> request) {
        long deadline = System.nanoTime() + Timeouts.min(timeout, timeLeft()).toNanos();
        String better = first;
        boolean maybeDone = false;
        HoldfastException refusal = null;
        while (true) {
            List<String> addresses = connections.known();
            String address = better != null ? better : preferredOf(addresses);
            try {
                return request.apply(connections.to(address));
            } catch (RejectedExecutionException e) { // the threads of a closed client have ended
                HoldfastException end = OpenParts.closed();
                throw maybeDone ? end.afterUnknown() : end;
            } catch (HoldfastException e) {
                throw maybeDone ? e.afterUnknown() : e;
            } catch (StatusRuntimeException e) {
                if (e.getStatus().getCode() == io.grpc.Status.Code.UNIMPLEMENTED) {
                    throw maybeDone ? tooOld(address, e).afterUnknown() : tooOld(address, e);
                }
                HoldfastException failure = GrpcErrors.of(e);
                if (failure.isRetryable() && (better == null || better.equals(preferredOf(addresses)))) {
                    // Also if this call ends here, so that the next one does not wait for a paused node again.
                    preferAnother();
                }
                boolean certain = failure.outcome() == WriteOutcome.NOT_APPLIED;
                boolean again = failure.isRetryable() && (repeatable || certain);
                if (!again || System.nanoTime() > deadline || connections.isClosed()) {
                    HoldfastException end =
                            certain && isUnreachable(e) ? noneAnswers(addresses) : explained(e, failure, address);
                    end = connections.isClosed() ? OpenParts.closed() : end.afterRefusal(isRefusal(e) ? null : refusal);
                    throw maybeDone || !certain ? end.afterUnknown() : end;
                }
                maybeDone |= !certain;
                refusal = isRefusal(e) ? failure : refusal;
                better = null;
                connections.retryNow(preferredOf(addresses));
                pause(maybeDone);
            }
        }
    }

    WaitingCalls waiting() {
        return waiting;
    }

    boolean areEncrypted() {
        return connections.areEncrypted();
    }

    private static HoldfastException tooOld(String address, StatusRuntimeException failure) {
        return HoldfastException.notApplied(
                ErrorReason.INVALID_REQUEST,
                "upgrade the nodes, or use a client of their version: the node at " + address
                        + " does not have this call (" + failure.getStatus().getDescription() + ")");
    }

    private static HoldfastException noneAnswers(List<String> addresses) {
        return HoldfastException.notApplied(
                ErrorReason.UNAVAILABLE, "check that a node runs at one of " + addresses + ": none answers");
    }

    /** Adds a hint if the client and the node could not agree on encryption. */
    private HoldfastException explained(StatusRuntimeException e, HoldfastException failure, String address) {
        for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
            if (cause instanceof SSLHandshakeException) {
                return HoldfastException.notApplied(
                        ErrorReason.UNAUTHENTICATED,
                        "check the certificates of this client and of the nodes: " + cause.getMessage());
            }
        }
        return !connections.areEncrypted() && connections.inVainNanos(address) > 0
                ? new HoldfastException(
                        failure.reason(),
                        failure.outcome(),
                        "set certificates if the cluster is secured: the node at " + address
                                + " closes the connection (" + failure.getMessage() + ")")
                : failure;
    }

    /** Whether the connection failed, so that no node has answered. */
    private static boolean isUnreachable(StatusRuntimeException failure) {
        return failure.getStatus().getCode() == io.grpc.Status.Code.UNAVAILABLE
                && failure.getStatus().getCause() != null
                && !(failure.getStatus().getCause() instanceof HoldfastException);
    }

    /** Whether a node has answered with a refusal. */
    private static boolean isRefusal(StatusRuntimeException failure) {
        return !isUnreachable(failure) && failure.getStatus().getCode() != io.grpc.Status.Code.DEADLINE_EXCEEDED;
    }

    /** The time that the gRPC context leaves: see {@link #within}. */
    static Duration timeLeft() {
        io.grpc.Deadline deadline = io.grpc.Context.current().getDeadline();
        return deadline == null ? Timeouts.FOR_EVER : Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS));
    }

    /** Runs code whose calls together take at most this time. */
    static void within(Duration timeout, ScheduledExecutorService timer, Runnable calls) {
        io.grpc.Context.CancellableContext context =
                io.grpc.Context.current().withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS, timer);
        try {
            context.run(calls);
        } finally {
            context.cancel(null);
        }
    }

    private String preferredOf(List<String> addresses) {
        return addresses.get(Math.floorMod(preferred.get(), addresses.size()));
    }

    /** Limit of a call with all retries. */
    Duration timeout() {
        return timeout;
    }

    /** The next call starts with another node. */
    void preferAnother() {
        preferred.incrementAndGet();
    }

    /** Waits before the next attempt of a call that has changed nothing. */
    static void pause() {
        pause(false);
    }

    /** @param maybeDone whether an earlier attempt may have been carried out */
    static void pause(boolean maybeDone) {
        try {
            Thread.sleep(RETRY_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw maybeDone
                    ? HoldfastException.interruptedInDoubt()
                    : HoldfastException.notApplied(ErrorReason.UNAVAILABLE, "interrupted");
        }
    }
}
