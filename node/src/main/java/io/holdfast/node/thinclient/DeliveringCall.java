package io.holdfast.node.thinclient;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RackRedirect;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.node.task.SerialExecutor;
import io.holdfast.v1.RackPreference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A stream that delivers the records of a {@link LogFollower}. Any thread may call {@link #tick}, {@link #drain} and {@link #inOrder}. All
 * other work runs in steps, one at a time, until the call is closed.
 *
 * @param <R> messages to the client
 */
abstract class DeliveringCall<R> {
    static final long TICK_MS = 1_000;

    private static final int SILENT_TICKS_MAX = 3;
    private static final int READS_MAX = 16;
    private static final Duration HEAD_START = Duration.ofMillis(50);
    /** While at most this much waits for the socket, the next response is prepared. */
    private static final int READY_BYTES = 256 << 10;

    final RecordServices.Shared shared;
    final RequestContext context;
    final LogFollower follower;

    private final ResponseStream<R> to;
    private final Executor steps;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private RackRedirect rack = RackRedirect.NONE;
    private int silentTicks;

    DeliveringCall(RecordServices.Shared shared, RequestContext context, ResponseStream<R> to) {
        this.shared = shared;
        this.context = context;
        this.to = to;
        this.steps = new SerialExecutor(shared.node().streamReads());
        this.follower = new LogFollower(
                READS_MAX, context.connection(), this::isReady, this::fail, this::inOrder, shared.timer());
        follower.giveReadsHeadStart(HEAD_START);
    }

    abstract boolean takesRecords();

    abstract void onTick();

    /** Sends a response without records, if the first response has been sent. */
    abstract void keepAlive();

    /** Frees what the call holds. Runs once. */
    abstract void onClose();

    /** Completes when the call is closed. */
    final CompletableFuture<Void> start() {
        to.bufferUpTo(READY_BYTES);
        to.onReady(() -> inOrder(follower::resume));
        to.onCancel(() -> inOrder(this::close));
        if (to.isCancelled()) {
            inOrder(this::close);
        }
        return closed;
    }

    /** @throws Refusal if the client should use a node in its rack */
    final void prefer(RackPreference wanted) {
        rack = RackRedirect.of(wanted);
        rack.checkNode(shared.node().state());
    }

    /** Whether the client should read the partition through another node. */
    final boolean isLeftBehind(GroupId group) {
        ClusterState state = shared.node().state();
        return state.health().isLeftBehind(group) || rack.isStranded(state, group);
    }

    final boolean isReady() {
        return to.isReady() && takesRecords();
    }

    final void inOrder(Runnable step) {
        steps.execute(() -> {
            try {
                if (!closed.isDone()) {
                    step.run();
                }
            } catch (RuntimeException e) {
                fail(Errors.ofRead(e));
            }
        });
    }

    /** Runs a step with the result of some work. A failure of the work ends the call. */
    final <T> void after(CompletableFuture<T> work, Consumer<T> step) {
        work.whenComplete((value, failure) -> inOrder(() -> step.accept(work.join())));
    }

    final void tick() {
        inOrder(() -> {
            if (++silentTicks >= SILENT_TICKS_MAX) {
                keepAlive();
            }
            onTick();
            rack.checkNode(shared.node().state());
        });
    }

    final void drain() {
        inOrder(() -> fail(Refusal.stopping()));
    }

    final void send(R response) {
        silentTicks = 0;
        to.send(response);
    }

    /** For a response whose content a later one repeats. A client that does not read must not make them pile up. */
    final void offer(R response) {
        if (to.hasRoom()) {
            send(response);
        }
    }

    final void end() {
        if (close()) {
            to.end();
        }
    }

    final void fail(Refusal refusal) {
        if (close()) {
            to.fail(RetryRule.applyTo(refusal));
        }
    }

    private boolean close() {
        boolean wasOpen = closed.complete(null);
        if (wasOpen) {
            follower.stop();
            onClose();
        }
        return wasOpen;
    }
}
