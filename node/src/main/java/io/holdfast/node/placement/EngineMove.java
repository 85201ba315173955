package io.holdfast.node.placement;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.replica.GroupHosts;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs this node's part in a change of the cluster's engine: after each change of its knowledge, and regularly. It does nothing in a cluster
 * that has never changed its engine. One thread runs all steps.
 */
public final class EngineMove implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(EngineMove.class);
    private static final long TICK_MS = 250;

    private final EngineMover mover;
    private final HandOvers handOvers;
    private final GroupHosts hosts;
    private final NodeIdentity identity;
    private final ClusterState state;
    private final ScheduledExecutorService thread;
    private final Runnable stepSoon;
    private final Runnable watcher = this::trigger;
    private volatile @Nullable ScheduledFuture<?> ticks;
    private volatile boolean isClosed;
    private boolean isChangeStored;
    private String lastFailure = "";

    public EngineMove(
            EngineMover mover,
            HandOvers handOvers,
            GroupHosts hosts,
            NodeIdentity identity,
            ClusterState state,
            ScheduledExecutorService thread) {
        this.mover = mover;
        this.handOvers = handOvers;
        this.hosts = hosts;
        this.identity = identity;
        this.state = state;
        this.thread = thread;
        this.stepSoon = ThreadPools.coalescing(ThreadPools.untilStopped(thread), this::step);
    }

    public HandOvers handOvers() {
        return handOvers;
    }

    public void start() {
        state.watch(watcher);
        ticks = thread.scheduleWithFixedDelay(this::step, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void trigger() {
        if (state.image().engines().hasChanged()) {
            stepSoon.run();
        }
    }

    private void step() {
        if (isClosed || !state.image().engines().hasChanged()) {
            return;
        }
        try {
            mover.step();
            handOvers.step();
            if (!isChangeStored) {
                identity.storeChangeOfEngine();
                isChangeStored = true;
            }
            if (!state.isLoading()) {
                hosts.prepareFor(state.targetEngine());
            }
        } catch (IOException | RuntimeException e) {
            if (!isClosed && !e.toString().equals(lastFailure)) {
                lastFailure = e.toString();
                LOG.error("a step of the change of the engine failed and will be repeated", e);
            }
        }
    }

    @Override
    public void close() {
        isClosed = true;
        state.unwatch(watcher);
        ScheduledFuture<?> running = ticks;
        if (running != null) {
            running.cancel(false);
        }
    }
}
