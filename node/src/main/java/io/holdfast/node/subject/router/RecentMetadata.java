package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.SharedCall;
import io.holdfast.node.metadata.MetadataLeases;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Keeps this node's {@link MetadataLeases lease} while messages need it. With the lease, the node knows each topic, queue and binding whose
 * creation was answered. An idle node lets the lease end. Any thread.
 */
public final class RecentMetadata {
    /** The rest of the lease outlasts a slow renewal, so that busy publishers never wait. */
    static final Duration RENEW_AFTER = Duration.ofMillis(700);

    /** Live messages need no majority, so they must not wait for one again and again. */
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(10);

    /** Together they outlast an election. */
    private static final int ATTEMPTS_TO_PROVE = 3;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final CompletableFuture<Boolean> PROVEN = CompletableFuture.completedFuture(true);
    private static final CompletableFuture<Boolean> UNPROVEN = CompletableFuture.completedFuture(false);

    private final Supplier<CompletableFuture<Boolean>> lease;
    private final LongSupplier nanos;
    private final SharedCall<Void> renewals = new SharedCall<>(this::renew);

    private volatile long provenUntilNanos;
    private volatile long renewAtNanos;
    private volatile long failingUntilNanos;
    private volatile boolean isTooSlow;

    /** The latest renewal. It never fails. */
    private volatile CompletableFuture<Void> renewed = DONE;

    /** @param lease makes the metadata current, and completes with whether the node has got a lease */
    RecentMetadata(Supplier<CompletableFuture<Boolean>> lease, LongSupplier nanos) {
        this.lease = lease;
        this.nanos = nanos;
        provenUntilNanos = nanos.getAsLong();
        renewAtNanos = provenUntilNanos;
        failingUntilNanos = provenUntilNanos;
    }

    /** Completes when the node knows all changes that were answered before the call, mostly at once. Otherwise it fails with UNAVAILABLE. */
    public CompletableFuture<Void> prove() {
        if (isBefore(provenUntilNanos)) {
            return DONE;
        }
        long askedNanos = nanos.getAsLong();
        CompletableFuture<Void> running = renewed;
        CompletableFuture<Void> next = nextRenewal();
        // The running renewal has begun before the call, so only its lease is a proof.
        return running.thenCompose(ok -> askedNanos - provenUntilNanos < 0 ? DONE : next);
    }

    private CompletableFuture<Void> nextRenewal() {
        CompletableFuture<Void> proof = renewals.ask();
        for (int i = 1; i < ATTEMPTS_TO_PROVE; i++) {
            proof = proof.exceptionallyCompose(failure -> renewals.ask());
        }
        return proof;
    }

    /** Like {@link #prove}, for work that goes on without a majority. It completes with false instead of failing. */
    public CompletableFuture<Boolean> ensure() {
        if (isBefore(provenUntilNanos)) {
            return PROVEN;
        }
        return isBefore(failingUntilNanos) ? UNPROVEN : renewals.ask().handle((ok, failure) -> failure == null);
    }

    /** Whether the last successful renewal was too slow for a lease. Each proof then waits for a renewal. */
    public boolean isTooSlow() {
        return isTooSlow;
    }

    /** Renews in the background, because the caller will not wait for a renewal. */
    private boolean isBefore(long untilNanos) {
        long now = nanos.getAsLong();
        boolean isBefore = now - untilNanos < 0;
        if (isBefore && now - renewAtNanos >= 0) {
            renewAtNanos = now + RENEW_AFTER.toNanos();
            renewals.ask();
        }
        return isBefore;
    }

    private CompletableFuture<Void> renew() {
        long began = nanos.getAsLong();
        if (provenUntilNanos - began
                > MetadataLeases.DURATION.minus(RENEW_AFTER).toNanos()) {
            return DONE;
        }
        renewAtNanos = began + RENEW_AFTER.toNanos();
        CompletableFuture<Void> renewal = lease.get().handle((isValid, failure) -> {
            if (failure != null) {
                failingUntilNanos = nanos.getAsLong() + AFTER_FAILURE.toNanos();
                throw Refusal.later(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "use another node, or run `holdfast doctor`: this one reaches no majority, so it may not know all queues and topics",
                        Duration.ofMillis(200));
            }
            failingUntilNanos = began;
            if (isValid) {
                provenUntilNanos = began + MetadataLeases.DURATION.toNanos();
            }
            isTooSlow = nanos.getAsLong() - provenUntilNanos >= 0;
            return null;
        });
        renewed = renewal.exceptionally(failure -> null);
        return renewal;
    }
}
