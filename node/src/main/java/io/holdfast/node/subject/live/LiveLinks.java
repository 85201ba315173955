package io.holdfast.node.subject.live;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.holdfast.internal.v1.InviteRequest;
import io.holdfast.internal.v1.InviteResponse;
import io.holdfast.internal.v1.LinkRequest;
import io.holdfast.internal.v1.LinkResponse;
import io.holdfast.internal.v1.LiveServiceGrpc;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.node.config.NodeConfig.Limits;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.server.ApiServer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Links a node's bus to those of the other nodes in the metadata. Of each pair, the node with the lower id opens the stream. The other one
 * invites it once, so that a node that has started is linked at once. Any thread.
 */
public final class LiveLinks implements AutoCloseable {
    private static final long TICK_MS = 1_000;
    private static final long INVITE_MS = 3_000;
    private static final int START_SECONDS_MAX = 3;

    private final LiveBus bus;
    private final NodeContext node;
    private final ClusterState state;
    private final NodeChannels channels;
    /** The node port takes 1 MiB more, which leaves room for the rest of a batch. */
    private final long messageBytesMax;

    private final Map<Integer, Member> members = new ConcurrentHashMap<>();
    private final Runnable watcher = this::onChange;
    private final Future<?> ticks;
    private final AtomicBoolean isTickWaiting = new AtomicBoolean();
    /** The nodes that {@link #members} follows. */
    private volatile Map<Integer, NodeRow> followed = Map.of();
    /** Guarded by this object. */
    private boolean isClosed;

    /** @param dialer null if the other node opens the stream */
    private record Member(
            LivePeer peer, String address, @Nullable LinkDialer dialer) {}

    /** Returns when the reachable nodes are linked, and after 3 s at the latest. */
    public LiveLinks(LiveBus bus, NodeContext node, NodeChannels channels, ApiServer server) {
        this.bus = bus;
        this.node = node;
        this.state = node.state();
        this.channels = channels;
        Limits limits = node.config().limits();
        messageBytesMax = Math.max(2L * limits.batchBytesMax(), limits.queuedBytesMax());
        server.addOnEventLoops(new Service());
        state.watch(watcher);
        follow();
        ticks = node.timer().scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        for (int second = 0; second < START_SECONDS_MAX; second++) {
            bus.announced().join();
        }
    }

    /** Ticks that have waited must not run in a row: they would take a pause of this node for the silence of others. */
    private void tick() {
        if (!members.isEmpty() && isTickWaiting.compareAndSet(false, true)) {
            node.executor().execute(() -> {
                isTickWaiting.set(false);
                bus.peers.tick();
            });
        }
    }

    private void onChange() {
        if (!state.image().nodes().equals(followed)) {
            node.executor().execute(this::follow);
        }
    }

    private synchronized void follow() {
        if (isClosed) {
            return;
        }
        Map<Integer, NodeRow> nodes = state.image().nodes();
        for (Member member : List.copyOf(members.values())) {
            NodeRow row = nodes.get(member.peer.node);
            if (row == null || !row.getNodeAddress().equals(member.address)) {
                remove(member);
            }
        }
        nodes.forEach((id, row) -> {
            if (id != state.nodeId() && !members.containsKey(id)) {
                add(id, row.getNodeAddress());
            }
        });
        followed = nodes;
    }

    private void add(int id, String address) {
        LivePeer peer = bus.addPeer(id);
        if (id < state.nodeId()) {
            members.put(id, new Member(peer, address, null));
            invite(peer, address);
            return;
        }
        LinkDialer dialer = new LinkDialer(
                state.nodeId(), peer, () -> channels.open(address), node.executor(), node.timer(), messageBytesMax);
        members.put(id, new Member(peer, address, dialer));
        dialer.dialNow();
    }

    /** If it fails, the other node's regular attempts find this one. */
    private void invite(LivePeer peer, String address) {
        InviteRequest request =
                InviteRequest.newBuilder().setFromNode(state.nodeId()).build();
        ManagedChannel channel = channels.open(address); // the shared one may still wait after a failure
        GrpcFutures.detached(() -> LiveServiceGrpc.newFutureStub(channel)
                        .withDeadlineAfter(INVITE_MS, TimeUnit.MILLISECONDS)
                        .invite(request))
                .whenComplete((answer, failure) -> {
                    channel.shutdownNow();
                    if (failure != null) {
                        peer.unreachable();
                    }
                });
    }

    private void remove(Member member) {
        members.remove(member.peer.node);
        if (member.dialer != null) {
            member.dialer.close();
        }
        bus.peers.remove(member.peer);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        state.unwatch(watcher);
        ticks.cancel(false);
        List.copyOf(members.values()).forEach(this::remove);
    }

    private final class Service extends LiveServiceGrpc.LiveServiceImplBase {
        @Override
        public StreamObserver<LinkRequest> link(StreamObserver<LinkResponse> responses) {
            return new LinkAcceptor(this::caller, node.executor(), messageBytesMax).accept(responses);
        }

        private @Nullable LivePeer caller(LinkRequest first) {
            Member member = members.get(first.getFromNode());
            return member == null || first.getToNode() != state.nodeId() ? null : member.peer;
        }

        @Override
        public void invite(InviteRequest request, StreamObserver<InviteResponse> response) {
            Member member = members.get(request.getFromNode());
            if (member != null && member.dialer != null) {
                member.dialer.dialNow();
            }
            response.onNext(InviteResponse.getDefaultInstance());
            response.onCompleted();
        }
    }
}
