package io.holdfast.node.subject.live;

import static java.util.Objects.requireNonNull;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.internal.v1.LinkBatch;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.LiveLimits;
import io.holdfast.node.peer.PeerTransport;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/** Buses whose links are queues. Nothing moves until the test says so. Nodes are numbered from 0. */
final class FakeCluster {
    static final LiveLimits LIMITS = new LiveLimits(200_000, 64 << 20, 128 << 20);

    final List<MemoryBudget> budgets = new ArrayList<>();

    private final List<LiveBus> buses = new ArrayList<>();
    private final List<MetricRegistry> registries = new ArrayList<>();
    private final Map<List<Integer>, LivePeer> peers = new HashMap<>();
    private final Map<List<Integer>, End> current = new HashMap<>();
    private final List<End> ends = new ArrayList<>();
    private long nanos;

    FakeCluster(int nodes) {
        this(nodes, 50_000);
    }

    /** All nodes are linked. */
    FakeCluster(int nodes, int exactInterestsMax) {
        for (int node = 0; node < nodes; node++) {
            registries.add(new MetricRegistry());
            budgets.add(TestMemory.ofDefaultNode());
            buses.add(new LiveBus(
                    LIMITS,
                    budgets.get(node),
                    registries.get(node),
                    new LiveSettings(exactInterestsMax, Duration.ofHours(1), () -> nanos)));
            for (int other = 0; other < node; other++) {
                peers.put(List.of(node, other), bus(node).addPeer(other));
                peers.put(List.of(other, node), bus(other).addPeer(node));
                link(node, other);
            }
        }
        settle();
    }

    /** One node's end of a stream. */
    final class End implements PeerTransport<LinkBatch> {
        final Queue<LinkBatch> outgoing = new ArrayDeque<>();
        private final Queue<Runnable> tasks = new ArrayDeque<>();
        private final LivePeer peer;
        private final LiveLink link;
        private End other = this;
        /** What it sends stays on the way. */
        boolean isHeld;

        private boolean isClosed;

        End(LivePeer peer) {
            this.peer = peer;
            link = peer.linked(this, tasks::add, 4 << 20);
        }

        @Override
        public void send(LinkBatch batch) {
            outgoing.add(batch);
        }

        @Override
        public void close() {
            isClosed = true;
        }

        /** Runs one task, or else takes one batch or the end of the stream to the other node. */
        boolean step() {
            if (!tasks.isEmpty()) {
                tasks.remove().run();
            } else if (!isHeld && !outgoing.isEmpty()) {
                other.peer.receive(other.link, outgoing.remove());
            } else if (!isHeld && isClosed && other.link.equals(other.peer.link())) {
                other.peer.unlinked(other.link);
            } else {
                return false;
            }
            return true;
        }

        void flush() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    LiveBus bus(int node) {
        return buses.get(node);
    }

    End end(int from, int to) {
        return requireNonNull(current.get(List.of(from, to)));
    }

    /** A new stream, which replaces the one before. */
    void link(int one, int other) {
        End here = new End(requireNonNull(peers.get(List.of(one, other))));
        End there = new End(requireNonNull(peers.get(List.of(other, one))));
        here.other = there;
        there.other = here;
        current.put(List.of(one, other), here);
        current.put(List.of(other, one), there);
        ends.addAll(List.of(here, there));
    }

    /** The stream breaks, and loses what is on its way. The first node notices it at once. */
    void cut(int one, int other) {
        End end = end(one, other);
        end.outgoing.clear();
        end.other.outgoing.clear();
        end.peer.unlinked(end.link);
    }

    boolean isLinked(int one, int other) {
        return end(one, other).peer.link() != null && end(other, one).peer.link() != null;
    }

    /** The node neither sends nor receives. */
    void freeze(int node) {
        current.forEach((pair, end) -> end.isHeld |= pair.contains(node));
    }

    void step(Random random) {
        ends.get(random.nextInt(ends.size())).step();
    }

    void settle() {
        for (boolean hasMoved = true; hasMoved; ) {
            hasMoved = false;
            for (End end : ends) {
                hasMoved |= end.step();
            }
        }
        ends.removeIf(end -> !current.containsValue(end));
    }

    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nanos += TimeUnit.SECONDS.toNanos(1);
            buses.forEach(bus -> bus.peers.tick());
            settle();
        }
    }

    long count(int node, String metric) {
        return registries.get(node).counter("holdfast.live." + metric).getCount();
    }
}
