package io.holdfast.node.security;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.RateLimit;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Applies the rate limits of users to the requests of all protocols. A request waits until the earlier usage of its user is within the
 * limits. If its deadline comes first, it is refused at once and costs nothing. Records that were read wait again before they are sent,
 * because many reads can begin together. Any thread.
 */
public final class UserRates {
    /** Leased records wait at most this long, so that their leases do not end on the way. They count in any case. */
    private static final long LEASED_WAIT_NANOS_MAX = Duration.ofSeconds(1).toNanos();

    private final UserThrottles throttles;
    private final LongSupplier clock;
    private final Delay delay;

    /** Runs a task later, on a thread that may do the work of requests. */
    @FunctionalInterface
    interface Delay {
        void run(Runnable task, long afterNanos);
    }

    /** @param clock as {@link System#nanoTime} */
    UserRates(UserThrottles throttles, LongSupplier clock, Delay delay) {
        this.throttles = throttles;
        this.clock = clock;
        this.delay = delay;
    }

    /** Null if the user has no limits, or a gateway has applied them. */
    private @Nullable UserThrottle throttle(RequestContext context) {
        return context.isCounted() ? null : throttles.of(context.principal());
    }

    /** Runs the operation of a call with one response when the limits permit it. */
    <Q, R> CompletableFuture<R> run(
            RequestContext context,
            MethodDescriptor<Q, R> method,
            Q request,
            Supplier<CompletableFuture<R>> operation) {
        UserThrottle throttle = throttle(context);
        if (throttle == null) {
            return operation.get();
        }
        int published = RecordTraffic.publishedBytes(request);
        long patience = patienceNanos(context);
        long wait = throttle.request(published, RecordTraffic.consumes(method), patience, clock.getAsLong());
        if (wait > patience) {
            return exceeded(context, wait);
        }
        return pause(wait)
                .thenCompose(ok -> {
                    if (context.isCancelled()) {
                        throttle.notPublished(published);
                        return gone();
                    }
                    return CompletableFuture.completedFuture(ok)
                            .thenCompose(now -> operation.get())
                            .whenComplete((response, failure) -> {
                                if (failure != null && published > 0 && isNotApplied(failure)) {
                                    throttle.notPublished(published);
                                }
                            });
                })
                .thenCompose(response -> sent(
                                context, throttle, RecordTraffic.consumedBytes(response), RecordTraffic.leases(method))
                        .thenApply(ok -> response));
    }

    private static boolean isNotApplied(Throwable failure) {
        return Errors.refusal(failure).outcome() == WriteOutcome.WRITE_OUTCOME_NOT_APPLIED;
    }

    /** Leaves a tenth of the caller's time for the work and the response. */
    private long patienceNanos(RequestContext context) {
        return Math.max(0, context.callerDeadlineNanos() - clock.getAsLong()) / 10 * 9;
    }

    private CompletableFuture<Void> sent(RequestContext context, UserThrottle throttle, int bytes, boolean areLeased) {
        if (bytes == 0) {
            return pause(0);
        }
        long patience = patienceNanos(context);
        if (areLeased) {
            return leased(throttle, bytes, Math.min(patience, LEASED_WAIT_NANOS_MAX));
        }
        long wait = throttle.response(bytes, patience, clock.getAsLong());
        return wait > patience ? exceeded(context, wait) : pause(wait);
    }

    private CompletableFuture<Void> leased(UserThrottle throttle, int bytes, long waitNanosMax) {
        return pause(Math.min(waitNanosMax, throttle.response(bytes, Long.MAX_VALUE, clock.getAsLong())));
    }

    /** The responses of a stream, with the limits of its user. */
    <Q, R> ThrottledStream<Q, R> stream(
            RequestContext context, MethodDescriptor<Q, R> method, ResponseStream<R> client) {
        return new ThrottledStream<>(client, RecordTraffic.consumes(method), () -> throttle(context), clock, delay);
    }

    /**
     * Completes when the limits permit a request of a gateway that counts whole requests, and whose clients set no deadline.
     *
     * @param publishedBytes 0 for a request that writes no records
     * @param consumes whether the request reads records
     */
    public CompletableFuture<Void> admit(RequestContext context, int publishedBytes, boolean consumes) {
        return turn(context, throttle -> throttle.request(publishedBytes, consumes, 0, clock.getAsLong()));
    }

    /**
     * Completes when the limits permit the response to a request that {@link #admit} has permitted.
     *
     * @param recordBytes 0 for a response without records
     * @param areLeased whether the records are leased to the client
     */
    public CompletableFuture<Void> deliver(RequestContext context, int recordBytes, boolean areLeased) {
        UserThrottle user = recordBytes == 0 ? null : throttles.of(context.principal());
        if (user == null) {
            return pause(0);
        }
        return areLeased
                ? leased(user, recordBytes, LEASED_WAIT_NANOS_MAX)
                : turn(context, throttle -> throttle.response(recordBytes, 0, clock.getAsLong()));
    }

    /** Whether the methods for messages of subjects have anything to count for this principal. */
    public boolean hasLimits(Principal principal) {
        return throttles.of(principal) != null;
    }

    /**
     * Counts a message that its sender does not await, and that therefore cannot wait. It is one request.
     *
     * @return whether the user has exceeded a limit, so that the next message should wait for {@link #nextMessage}
     */
    public boolean countMessage(Principal principal, int bytes) {
        UserThrottle throttle = throttles.of(principal);
        if (throttle == null) {
            return false;
        }
        long now = clock.getAsLong();
        throttle.request(bytes, false, Long.MAX_VALUE, now);
        return throttle.publishWaitNanos(now) > 0;
    }

    /** Completes when the limits permit the next message. Fails if the client leaves before. */
    public CompletableFuture<Void> nextMessage(RequestContext context) {
        return turn(context, throttle -> throttle.publishWaitNanos(clock.getAsLong()));
    }

    /** Completes when the limits permit a message of a request that has had its own turn. Fails at once if the deadline comes first. */
    public CompletableFuture<Void> admitMessage(RequestContext context, int bytes) {
        UserThrottle throttle = throttles.of(context.principal());
        long patience = patienceNanos(context);
        long wait = throttle == null ? 0 : throttle.records(bytes, patience, clock.getAsLong());
        return wait > patience ? exceeded(context, wait) : pause(wait);
    }

    /** Counts a live message for its subscriber. Returns false, and counts nothing, if the user has exceeded the limit for consuming. */
    public boolean countLive(Principal principal, int bytes) {
        UserThrottle throttle = throttles.of(principal);
        return throttle == null || throttle.response(bytes, 0, clock.getAsLong()) == 0;
    }

    /** Asks until the turn has come, so that a client that leaves meanwhile pays nothing. */
    private CompletableFuture<Void> turn(RequestContext context, ToLongFunction<UserThrottle> take) {
        CompletableFuture<Void> turn = new CompletableFuture<>();
        ask(context, take, turn);
        return turn;
    }

    private void ask(RequestContext context, ToLongFunction<UserThrottle> take, CompletableFuture<Void> turn) {
        UserThrottle throttle = throttles.of(context.principal());
        long wait = throttle == null ? 0 : take.applyAsLong(throttle);
        if (wait == 0) {
            turn.complete(null);
            return;
        }
        delay.run(
                () -> {
                    if (context.isCancelled()) {
                        turn.completeExceptionally(new CancellationException("the client has gone"));
                    } else {
                        ask(context, take, turn);
                    }
                },
                RateLimit.askAgainAfter(wait).toNanos());
    }

    private static <T> CompletableFuture<T> gone() {
        return CompletableFuture.failedFuture(Refusal.of(
                ErrorReason.ERROR_REASON_DEADLINE_EXPIRED,
                "allow more time: the client left while its request waited for the limits of its user"));
    }

    private static <T> CompletableFuture<T> exceeded(RequestContext context, long waitNanos) {
        return CompletableFuture.failedFuture(Refusal.later(
                ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                "try again later, or ask an administrator for higher limits: user '"
                        + context.principal().name() + "' has exceeded a rate limit",
                Duration.ofNanos(waitNanos)));
    }

    private CompletableFuture<Void> pause(long nanos) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        if (nanos == 0) {
            over.complete(null);
        } else {
            delay.run(() -> over.complete(null), nanos);
        }
        return over;
    }
}
