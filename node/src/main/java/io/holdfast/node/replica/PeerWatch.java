package io.holdfast.node.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.holdfast.consensus.HostLookups;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.metadata.MetadataReplica;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.internal.v1.HelloRequest;
import io.holdfast.internal.v1.LastEntriesRequest;
import io.holdfast.internal.v1.LastEntriesResponse;
import io.holdfast.internal.v1.LastEntry;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.node.metadata.ClusterFormation;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeRegistration;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.peer.PortWatch;
import java.io.Closeable;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects at once when the process of another node has ended, and starts elections in the groups that this node led without waiting for
 * their timeouts.
 *
 * <p>When a process ends, its kernel closes the connections and refuses new ones. Both together are proof: a connection broke, and no
 * process listens on the port. A paused or disconnected node gives no such proof. In this case the election timeouts decide, which can
 * therefore be long enough not to expire under load.
 *
 * <p>A leader whose disk is sick is replaced in the same way, as soon as it says so in its answer to a ping. It need not help.
 *
 * <p>Only one surviving member should start an election; otherwise votes are split. It must have the most complete log, or the others
 * refuse to vote for it. The survivors therefore ask each other how far their logs reach, and the member with the most complete log starts
 * at once. Among equals, the order differs between partitions, which also distributes the leaders. The other members start later, one after
 * the other, if there is still no leader.
 */
public final class PeerWatch implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(PeerWatch.class);
    private static final long TURN_MS = 120;
    private static final long ASK_MS = 150;
    private static final long PING_MS = 1_000;

    private final NodeRow self;
    private final ClusterState state;
    private final MetadataReplica metadata;
    private final NodeChannels channels;
    private final Executor blocking;
    private final ScheduledExecutorService timer;
    private final Consumer<String> onRemoved;
    private final Map<Integer, String> watched = new ConcurrentHashMap<>();
    /** The sick nodes whose groups are getting new leaders. */
    private final Set<Integer> deposing = ConcurrentHashMap.newKeySet();

    private final Runnable watcher = this::watchAll;
    private volatile boolean closed;

    /** @param onRemoved gets the reason when this node learns that it is no longer part of the cluster */
    public PeerWatch(
            NodeRow self,
            ClusterState state,
            MetadataReplica metadata,
            NodeChannels channels,
            Executor blocking,
            ScheduledExecutorService timer,
            Consumer<String> onRemoved) {
        this.self = self;
        this.onRemoved = onRemoved;
        this.state = state;
        this.metadata = metadata;
        this.channels = channels;
        this.blocking = blocking;
        this.timer = timer;
        state.watch(watcher);
        watchAll();
        timer.scheduleWithFixedDelay(this::ping, PING_MS, PING_MS, TimeUnit.MILLISECONDS);
    }

    /**
     * Calls all nodes regularly, because a paused process keeps its connections. A node that has lost its data waits only some seconds for
     * such a call, so a connection that has failed is tried again each time.
     */
    private void ping() {
        watched.forEach((node, address) -> {
            channels.retryNow(address);
            greet(node, address).thenAccept(answers -> {
                if (!answers && watched.containsKey(node)) {
                    state.setDown(node, true);
                    state.disks().reported(node, null);
                }
            });
        });
    }

    /** Notes what the node says of itself. Completes with whether it has answered as this member of the cluster. */
    private CompletableFuture<Boolean> greet(int node, String address) {
        return channels.ask(address, PING_MS, stub -> stub.hello(greeting(node)))
                .handle((answer, failure) -> {
                    if (failure != null) {
                        return false;
                    }
                    ClusterFormation.checkNotSuperseded(state.clusterId(), answer, onRemoved);
                    if (answer.getNode().getNodeId() != node
                            || !answer.getFormation().getClusterId().equals(state.clusterId())) {
                        return false;
                    }
                    if (answer.getRemoved()) {
                        onRemoved.accept(NodeRegistration.REMOVED);
                    }
                    if (watched.containsKey(node)) {
                        state.setDown(node, false);
                        state.disks().reported(node, answer.hasDisk() ? answer.getDisk() : null);
                        deposeIfSick(node);
                        state.processes().answered(node, answer.getProcess());
                        state.setGatewayAddresses(node, answer.getGatewayAddressesMap());
                        state.damaged()
                                .reported(
                                        node,
                                        groups(answer.getDamagedGroupIdsList()),
                                        groups(answer.getStoppedGroupIdsList()));
                    }
                    return true;
                });
    }

    private void deposeIfSick(int node) {
        if (state.disks().isSick(node) && deposing.add(node)) {
            run(() -> {
                try {
                    electWithout(node, group -> state.disks().standsAside(node, group));
                } finally {
                    deposing.remove(node);
                }
            });
        }
    }

    private HelloRequest greeting(int node) {
        NodeRow expected = state.image().nodes().get(node);
        return HelloRequest.newBuilder()
                .setNode(self)
                .setClusterId(state.clusterId())
                .setToNodeId(node)
                .setToIncarnation(expected != null && metadata.isLed() ? expected.getIncarnation() : "")
                .build();
    }

    private static Set<GroupId> groups(List<ByteString> ids) {
        Set<GroupId> groups = new HashSet<>();
        ids.forEach(id -> groups.add(GroupId.of(id.toByteArray())));
        return groups;
    }

    private void watchAll() {
        if (state.image().clusterNodes().isRemoved(self)) {
            onRemoved.accept(NodeRegistration.REMOVED);
        }
        watched.keySet().removeIf(node -> {
            boolean gone = !state.image().nodes().containsKey(node);
            if (gone) {
                state.setDown(node, false);
                state.setGatewayAddresses(node, Map.of());
                state.disks().reported(node, null);
                state.damaged().reported(node, Set.of(), Set.of());
            }
            return gone;
        });
        for (NodeRow node : state.image().nodes().values()) {
            if (node.getNodeId() != state.nodeId()
                    && !node.getNodeAddress().equals(watched.put(node.getNodeId(), node.getNodeAddress()))) {
                follow(node.getNodeId(), node.getNodeAddress(), ConnectivityState.IDLE);
            }
        }
    }

    /** Keeps a connection open and checks each change of its state. */
    private void follow(int node, String address, ConnectivityState before) {
        if (closed || !address.equals(watched.get(node))) {
            return;
        }
        ManagedChannel channel = channels.to(address);
        ConnectivityState now = channel.getState(true);
        if (now == ConnectivityState.SHUTDOWN) {
            return;
        }
        if (now == ConnectivityState.READY) {
            state.setDown(node, false);
            greet(node, address); // until it answers, routes lack its gateways, and its end would prove nothing
        }
        if (before == ConnectivityState.READY && now != ConnectivityState.READY) {
            lookUpAndCheck(node, address);
        }
        channel.notifyWhenStateChanged(now, () -> follow(node, address, now));
    }

    private void lookUpAndCheck(int node, String address) {
        int colon = address.lastIndexOf(':');
        int port = Integer.parseInt(address.substring(colon + 1));
        HostLookups.NODES.addresses(address.substring(0, colon)).thenAccept(found -> {
            if (!found.isEmpty()) {
                run(() -> check(node, address, new InetSocketAddress(found.get(0), port)));
            }
        });
    }

    private void check(int node, String address, InetSocketAddress target) {
        long process = state.processes().latest(node);
        if (PortWatch.isDeserted(
                target, () -> closed || channels.to(address).getState(false) == ConnectivityState.READY)) {
            LOG.info("node {} has stopped: no process listens at {}", node, address);
            state.setDown(node, true);
            state.processes().ended(node, process);
            electWithout(node, group -> true);
        }
    }

    private void electWithout(int dead, Predicate<GroupId> isChosen) {
        List<ReplicatedGroup> led = new ArrayList<>();
        if (metadata.group().leaderNode() == dead) {
            led.add(metadata.group());
        }
        state.replicas().values().forEach(replica -> {
            if (replica.group().leaderNode() == dead) {
                led.add(replica.group());
            }
        });
        led.removeIf(group -> !isChosen.test(group.group()));
        if (led.isEmpty()) {
            return;
        }
        Map<Integer, LastEntriesResponse> others = askSurvivors(led, dead);
        for (int i = 0; i < led.size(); i++) {
            ReplicatedGroup group = led.get(i);
            if (isFirst(group, i, dead, others)) {
                group.electWithout(dead);
            } else {
                long turn = 1 + turn(group, state.nodeId(), dead);
                timer.schedule(() -> run(() -> group.electWithout(dead)), turn * TURN_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    /** The answers that arrive in time, by node. Each has one entry per group, in the same order. */
    private Map<Integer, LastEntriesResponse> askSurvivors(List<ReplicatedGroup> groups, int dead) {
        LastEntriesRequest.Builder request = LastEntriesRequest.newBuilder();
        groups.forEach(group -> request.addGroupIds(
                UnsafeByteOperations.unsafeWrap(group.group().bytes())));
        Map<Integer, CompletableFuture<LastEntriesResponse>> calls = new HashMap<>();
        watched.forEach((node, address) -> {
            if (node != dead) {
                calls.put(
                        node,
                        GrpcFutures.future(NodeServiceGrpc.newFutureStub(channels.to(address))
                                .withDeadlineAfter(ASK_MS, TimeUnit.MILLISECONDS)
                                .lastEntries(request.build())));
            }
        });
        Map<Integer, LastEntriesResponse> answers = new HashMap<>();
        calls.forEach((node, call) -> {
            LastEntriesResponse answer = call.exceptionally(e -> LastEntriesResponse.getDefaultInstance())
                    .join();
            if (answer.getEntriesCount() == groups.size()) {
                answers.put(node, answer);
            }
        });
        return answers;
    }

    private boolean isFirst(ReplicatedGroup group, int ordinal, int dead, Map<Integer, LastEntriesResponse> others) {
        EntryId mine = group.logEnd();
        for (Peer member : group.members()) {
            LastEntriesResponse answer = others.get(member.nodeId());
            if (answer == null) {
                continue;
            }
            LastEntry entry = answer.getEntries(ordinal);
            int compared = LocalReplicas.logEnd(entry).compareTo(mine);
            if (compared > 0
                    || (compared == 0 && turn(group, member.nodeId(), dead) < turn(group, state.nodeId(), dead))) {
                return false;
            }
        }
        return true;
    }

    /** The position of a node among the survivors of this group. */
    private static long turn(ReplicatedGroup group, int node, int dead) {
        List<Integer> survivors = new ArrayList<>();
        for (Peer member : group.members()) {
            if (member.nodeId() != dead) {
                survivors.add(member.nodeId());
            }
        }
        survivors.sort(Comparator.naturalOrder());
        GroupId id = group.group();
        int first = id.isPartition() ? Math.floorMod(id.partition(), Math.max(1, survivors.size())) : 0;
        return Math.floorMod(survivors.indexOf(node) - first, Math.max(1, survivors.size()));
    }

    private void run(Runnable task) {
        ThreadPools.tryExecute(blocking, task);
    }

    @Override
    public void close() {
        closed = true;
        state.unwatch(watcher);
    }
}
