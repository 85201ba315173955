package io.holdfast.node.health;

import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.HealthReport;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.metadata.ClusterHealth;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.ReplicaState;
import java.io.Closeable;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps {@link ClusterHealth} and the readiness of this node current. Each round asks the other nodes for their reports, and writes the
 * report of this node. The rounds run on a thread of their own, because they wait for other nodes.
 */
public final class HealthWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthWatch.class);
    private static final String STOPPING = "the node is stopping";
    private static final long PAUSE_MS_MIN = 100;
    private static final long PAUSE_MS_MAX = 1_000;
    private static final long ANSWER_MS = 3_000;

    private final ClusterState state;
    private final ClusterHealth health;
    private final MetadataReplica metadata;
    private final NodeChannels channels;
    private final ScheduledExecutorService thread;
    private final Consumer<String> onReadiness;
    private final ReplicaChecks checks;
    private final Set<Integer> asking = ConcurrentHashMap.newKeySet();
    /** The result of the last examination. */
    private String notReady = ClusterHealth.NOT_EXAMINED.getNotReady();

    private boolean hasOpened;
    /** Whether the node has not been ready since its start, or since it was paused or cut off. */
    private boolean isReturning = true;

    private long contactNanos = System.nanoTime();
    private boolean closed;

    /** @param onReadiness gets the reason why the node is not ready, or an empty one; not after {@link #close} */
    public HealthWatch(
            ClusterState state,
            MetadataReplica metadata,
            NodeChannels channels,
            ScheduledExecutorService thread,
            Consumer<String> onReadiness) {
        this.state = state;
        this.health = state.health();
        this.metadata = metadata;
        this.channels = channels;
        this.thread = thread;
        this.onReadiness = onReadiness;
        this.checks = new ReplicaChecks(state, metadata, new PeerLogs(state, channels));
    }

    /** Begins to collect the reports of the other nodes. */
    public void start() {
        health.useMetadataVoters(metadata::voters);
        schedule(0);
    }

    /** Begins to examine the replicas of this node. Blocks for the first examination. */
    public void replicasOpened() {
        CompletableFuture.runAsync(
                        () -> {
                            hasOpened = true;
                            round();
                        },
                        thread)
                .join();
    }

    private synchronized void schedule(long pauseMs) {
        if (!closed) {
            thread.schedule(
                    () -> {
                        round();
                        schedule(pauseMs());
                    },
                    pauseMs,
                    TimeUnit.MILLISECONDS);
        }
    }

    /** Short while a node or a few replicas are about to change their state. Long reports are sent less often. */
    private long pauseMs() {
        long pending = 0;
        for (int node : state.image().nodes().keySet()) {
            if (health.ofNode(node) != ReplicaState.REPLICA_STATE_DOWN) {
                HealthReport report = health.report(node);
                pending += report.getReplicasCount() + (report.getNotReady().isEmpty() ? 0 : 1);
            }
        }
        return pending == 0
                ? PAUSE_MS_MAX
                : Math.min(
                        PAUSE_MS_MAX, PAUSE_MS_MIN + pending + state.replicas().size());
    }

    private void round() {
        try {
            state.image().nodes().values().forEach(this::ask);
            if (hasOpened) {
                examine();
            }
        } catch (RuntimeException e) {
            LOG.warn("the examination of the replicas failed and will be repeated", e);
        }
    }

    private void ask(NodeRow node) {
        if (node.getNodeId() != state.nodeId() && asking.add(node.getNodeId())) {
            health.refresh(node, channels, ANSWER_MS).thenRun(() -> asking.remove(node.getNodeId()));
        }
    }

    private void examine() {
        noticeReturn();
        boolean wasLoading = state.isLoading(); // before the round, which must have seen the confirmed metadata
        HealthReport.Builder report = checks.round(isReturning).setLacksStore(health.lacksStore(state.nodeId()));
        String before = notReady;
        report(report.setNotReady(before)); // readiness depends on it
        String why = Readiness.whyNot(
                state, wasLoading || isCutOff(), checks.awaited(), MissingCopies.of(state, isReturning));
        isReturning &= !why.isEmpty() || checks.missesTopics();
        notReady = why;
        publish(why);
        report(report.setNotReady(why));
        if (why.isEmpty() != before.isEmpty()) {
            LOG.info("node {} is {}", state.nodeId(), why.isEmpty() ? "ready" : "not ready: " + why);
        }
    }

    /** A node that was paused or cut off, or whose disk hung, has missed as much as one that was down. */
    private void noticeReturn() {
        if (state.disks().of(state.nodeId()).getIsHung()) {
            isReturning = true;
            checks.awaitAll();
        }
        if (health.of(GroupId.METADATA).isAvailable()) {
            long now = System.nanoTime();
            if (now - contactNanos > ReplicaProgress.LAG_NANOS_MAX) {
                isReturning = true;
                checks.awaitAll();
            }
            contactNanos = now;
        }
    }

    /** One of two nodes is not cut off: the loss of a single node must leave the others ready. */
    private boolean isCutOff() {
        return state.isCutOff()
                && state.image().nodes().size() > 2
                && System.nanoTime() - contactNanos > ReplicaProgress.LAG_NANOS_MAX;
    }

    private synchronized void publish(String why) {
        if (!closed) {
            onReadiness.accept(why);
        }
    }

    /** A round that runs after the close would take the stopped replicas for lost ones. */
    private synchronized void report(HealthReport.Builder report) {
        if (!closed) {
            health.reported(state.nodeId(), metadata.self().incarnation(), report.build());
        }
    }

    /** The last report says that the node stops, so that other nodes pass it no leadership. */
    @Override
    public synchronized void close() {
        publish(STOPPING);
        report(health.report(state.nodeId()).toBuilder().setNotReady(STOPPING));
        closed = true;
    }
}
