package io.holdfast.node.subject.live;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.node.peer.PeerTransport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The other nodes of a {@link LiveBus}, and the subscriptions that wait for their confirmation. Any thread. A peer's lock comes before this
 * object's.
 */
final class LivePeers {
    private final InterestAnnouncements announcements;
    private final LiveSettings settings;
    private final MemoryShare memory;
    private final Counter dropped;
    private final LongSupplier nanos;
    private final List<LivePeer> all = new CopyOnWriteArrayList<>();
    /** Ordered by their changes. Guarded by this object. */
    private final Deque<Waiter> waiters = new ArrayDeque<>();

    private volatile List<LivePeer> wantingEverything = List.of();

    private record Waiter(long change, CompletableFuture<Void> future) {}

    LivePeers(InterestAnnouncements announcements, MemoryShare memory, LiveSettings settings, Counter dropped) {
        this.announcements = announcements;
        this.settings = settings;
        this.memory = memory;
        this.dropped = dropped;
        this.nanos = settings.nanos();
    }

    LivePeer add(int node, LiveDispatcher dispatcher) {
        LivePeer peer = new LivePeer(node, this, dispatcher);
        all.add(peer);
        return peer;
    }

    void remove(LivePeer peer) {
        peer.remove();
        all.remove(peer);
    }

    LiveLink newLink(PeerTransport<LinkBatch> transport, Executor executor, long messageBytesMax) {
        return new LiveLink(transport, executor, messageBytesMax, announcements, memory, dropped, nanos);
    }

    long linked() {
        return all.stream().filter(peer -> peer.link() != null).count();
    }

    /** The linked nodes whose interests are not complete yet. */
    List<LivePeer> wantingEverything() {
        return wantingEverything;
    }

    /** Called once a second. */
    void tick() {
        all.forEach(LivePeer::tick);
        confirmed();
    }

    CompletableFuture<Void> announced() {
        if (isConfirmed(announcements.lastChange())) {
            return CompletableFuture.completedFuture(null);
        }
        Waiter waiter;
        synchronized (this) {
            long change = announcements.lastChange();
            waiter = waiters.peekLast();
            if (waiter == null || waiter.change != change || waiter.future.isDone()) {
                waiter = new Waiter(change, new CompletableFuture<>());
                waiter.future.completeOnTimeout(null, settings.confirmTimeout().toNanos(), TimeUnit.NANOSECONDS);
                waiters.add(waiter);
            }
            if (isConfirmed(change)) {
                return CompletableFuture.completedFuture(null);
            }
        }
        return waiter.future.copy();
    }

    CompletableFuture<Void> delivered() {
        CompletableFuture<?>[] links = all.stream()
                .filter(LivePeer::keepsUp)
                .map(LivePeer::link)
                .filter(Objects::nonNull)
                .map(LiveLink::delivered)
                .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(links)
                .completeOnTimeout(null, settings.confirmTimeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    private boolean isConfirmed(long change) {
        for (LivePeer peer : all) {
            if (peer.isAwaited(change)) {
                return false;
            }
        }
        return true;
    }

    /** A link has begun, ended, or brought all interests. */
    void changed() {
        synchronized (this) {
            wantingEverything = all.stream().filter(LivePeer::wantsEverything).toList();
        }
        confirmed();
    }

    /** A node may have confirmed further changes. */
    void confirmed() {
        List<Waiter> done = new ArrayList<>();
        synchronized (this) {
            while (!waiters.isEmpty() && (waiters.element().future.isDone() || isConfirmed(waiters.element().change))) {
                done.add(waiters.remove());
            }
        }
        done.forEach(waiter -> waiter.future.complete(null));
    }
}
