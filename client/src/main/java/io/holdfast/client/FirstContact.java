package io.holdfast.client;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;

/**
 * Whether a node was ever reached at an address, and otherwise how long attempts have failed. A node that was reached before may only be
 * down for a while. One that was never reached may not be at this address. Thread-safe.
 */
final class FirstContact {
    private boolean made;
    private boolean failed;
    private long triedNanos;

    void watch(ManagedChannel channel) {
        heard(channel, channel.getState(false));
    }

    private void heard(ManagedChannel channel, ConnectivityState state) {
        note(state, System.nanoTime());
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> heard(channel, channel.getState(false)));
        }
    }

    synchronized void note(ConnectivityState state, long nowNanos) {
        made |= state == ConnectivityState.READY;
        if (state == ConnectivityState.TRANSIENT_FAILURE && !failed) {
            failed = true;
            triedNanos = nowNanos;
        }
    }

    /** Something listens at the address, so the node may only be paused or slow. */
    synchronized void noteSilence() {
        made = true;
    }

    /** How long attempts have failed, if none ever succeeded; else 0. */
    synchronized long inVainNanos(long nowNanos) {
        return made || !failed ? 0 : nowNanos - triedNanos;
    }
}
