package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.consensus.ratis.RatisMachine;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the requests of a peer on one accepted connection. Appends from the current leader run on the event loop, in order of arrival;
 * another thread flushes them. Requests that may wait for a flush or for the end of an election run on the
 * executor. Appends of one group always stay in order.
 *
 * <p>Two kinds of requests are refused before Raft sees them. The first is a request for another incarnation of this node: its votes and
 * log are lost, and this incarnation must not answer for it. The second is a request for a group that is not open or is just being opened,
 * because Ratis fails if it receives requests while a group starts. All requests of a removed node, or of a node of another
 * cluster, are refused too.
 */
final class InboundCalls extends FrameReader {
    private static final Logger LOG = LoggerFactory.getLogger(InboundCalls.class);

    private final Channel channel;
    private final RaftPeerId self;
    private final String clusterId;
    private final GroupServers servers;
    private final Function<RaftServer.Division, CompletableFuture<Void>> confirmLeader;
    private final Predicate<RaftGroupId> openGroups;
    private final Predicate<String> removedPeers;
    private final UnflushedAppends unflushed;
    private final Executor blocking;
    private final Outbox outbox;
    private final GroupLanes lanes;
    /** Empty unless the caller has named it. */
    private String callersCluster = "";

    InboundCalls(
            Channel channel,
            RaftPeerId self,
            String clusterId,
            GroupServers servers,
            Function<RaftServer.Division, CompletableFuture<Void>> confirmLeader,
            Predicate<RaftGroupId> openGroups,
            Predicate<String> removedPeers,
            UnflushedAppends unflushed,
            Executor blocking,
            int bodyBytesMax) {
        super(bodyBytesMax, true);
        this.channel = channel;
        this.self = self;
        this.clusterId = clusterId;
        this.servers = servers;
        this.confirmLeader = confirmLeader;
        this.openGroups = openGroups;
        this.removedPeers = removedPeers;
        this.unflushed = unflushed;
        this.blocking = blocking;
        this.outbox = new Outbox(channel);
        this.lanes = new GroupLanes(blocking);
    }

    @Override
    void onFrame(Frame frame) throws IOException {
        if (frame.isGreeting()) {
            callersCluster = frame.clusterId();
            return;
        }
        switch (frame.kind()) {
            case APPEND -> append(frame.call(), frame.parse(AppendEntriesRequestProto.parser()));
            case READ_INDEX -> readIndex(frame.call(), frame.parse(ReadIndexRequestProto.parser()));
            case VOTE -> {
                RequestVoteRequestProto request = frame.parse(RequestVoteRequestProto.parser());
                later(frame.call(), request.getServerRequest(), blocking, () -> vote(request));
            }
            case ELECT -> {
                StartLeaderElectionRequestProto request = frame.parse(StartLeaderElectionRequestProto.parser());
                later(
                        frame.call(),
                        request.getServerRequest(),
                        blocking,
                        () -> servers.of(groupOf(request.getServerRequest())).startLeaderElection(request));
            }
            case INSTALL -> {
                InstallSnapshotRequestProto request = frame.parse(InstallSnapshotRequestProto.parser());
                // One at a time: Ratis 3.3 writes the same temporary file for each, without a lock.
                Executor lane = task -> lanes.run(groupOf(request.getServerRequest()), task);
                later(frame.call(), request.getServerRequest(), lane, () -> install(request));
            }
            case ANSWER, FAILURE -> throw new IOException("received an answer without a request");
        }
    }

    private void append(long call, AppendEntriesRequestProto request) {
        try {
            RaftGroupId group = check(request.getServerRequest());
            RaftServer.Division division = servers.division(group);
            if (isFollowing(division.getInfo(), request)
                    && DurableVotes.isDurable(division, request.getLeaderTerm())
                    && !lanes.isBusy(group)) {
                appendNow(call, division, request);
            } else {
                lanes.run(group, () -> appendInDurableTerm(call, division, request));
            }
        } catch (IOException | RuntimeException e) {
            fail(call, e);
        }
    }

    private void appendInDurableTerm(long call, RaftServer.Division division, AppendEntriesRequestProto request) {
        try {
            DurableVotes.learn(division, request.getServerRequest(), request.getLeaderTerm());
            appendNow(call, division, request);
        } catch (IOException | RuntimeException e) {
            fail(call, e);
        }
    }

    /** Whether the append changes no role. Otherwise Ratis waits for the end of an election, which can take a second. */
    private static boolean isFollowing(DivisionInfo info, AppendEntriesRequestProto request) {
        RaftPeerId leader = info.getLeaderId();
        return info.isFollower()
                && info.getCurrentTerm() == request.getLeaderTerm()
                && leader != null
                && leader.toByteString().equals(request.getServerRequest().getRequestorId());
    }

    private void appendNow(long call, RaftServer.Division division, AppendEntriesRequestProto request) {
        try {
            RatisMachine running = RatisMachine.of(division);
            if (running.machine().groupId().isPartition()
                    && !running.unapplied().admits(request)) {
                throw new IOException(self + " must first apply the entries that it has");
            }
            FullFollower.check(running.machine(), request);
            whenDone(
                    call,
                    unflushed
                            .run(servers.of(division.getMemberId().getGroupId()), request)
                            .thenApply(answer ->
                                    running.machine().awaitsCommits() ? answer : CommitNotices.canWait(answer)));
        } catch (IOException | RuntimeException e) {
            fail(call, e);
        }
    }

    private void readIndex(long call, ReadIndexRequestProto request) {
        try {
            RaftServer.Division division = servers.division(check(request.getServerRequest()));
            // The server would pass the call to another thread, and let this one wait.
            RaftServerAsynchronousProtocol direct = (RaftServerAsynchronousProtocol) division;
            whenDone(
                    call,
                    confirmLeader.apply(division).thenCombine(direct.readIndexAsync(request), (ok, index) -> index));
        } catch (IOException | RuntimeException e) {
            fail(call, e);
        }
    }

    /**
     * Answers a vote request. A candidate with committed entries ignores votes of members with an empty log (Ratis 3.3), because they may
     * have lost their data. In Holdfast, a node that lost its data has a new peer name or does not open the group, so an empty log means
     * only that no entry has arrived yet. The reply of such a member therefore omits the end of its log, as replies of older Ratis versions
     * do, and its vote counts. Otherwise two members, one with all entries and one with none, could not elect a leader without the third.
     */
    private RequestVoteReplyProto vote(RequestVoteRequestProto request) throws IOException {
        RaftGroupId group = groupOf(request.getServerRequest());
        takePart(servers.division(group), request.getServerRequest());
        RequestVoteReplyProto reply = request.getPreVote()
                ? servers.of(group).requestVote(request)
                : unflushed.vote(
                        servers.division(group), () -> servers.of(group).requestVote(request));
        if (!request.getPreVote()
                && (reply.getServerReply().getSuccess()
                        || !DurableVotes.isDurable(servers.division(group), reply.getTerm()))) {
            DurableVotes.flush(servers.division(group));
        }
        boolean isNew = reply.getLastEntry().getTerm() == 0
                && !RatisMachine.of(servers.division(group)).machine().hasPayloads();
        return isNew ? reply.toBuilder().clearLastEntry().build() : reply;
    }

    /**
     * Lets a replica vote that has not been confirmed as a member. Ratis 3.3 refuses to vote if the replica was just added, or was started
     * during a change of members, until a leader sends it an append. If the vote is needed to elect a leader, the group would stay without
     * one. If the replica's own log says that it is a member, this method sends it an empty append, in the name of the last known leader or
     * else of the candidate. An empty append cannot change any entries.
     */
    private void takePart(RaftServer.Division division, RaftRpcRequestProto from) throws IOException {
        DivisionInfo info = division.getInfo();
        if (info.getLifeCycleState() != LifeCycle.State.STARTING
                || division.getRaftConf().getAllPeers().stream()
                        .noneMatch(peer -> peer.getId().equals(self))) {
            return;
        }
        RaftPeerId leader = info.getLeaderId();
        LOG.info("{}: takes part in votes from now on, because a candidate needs its vote", division.getMemberId());
        division.getRaftServer()
                .appendEntries(AppendEntriesRequestProto.newBuilder()
                        .setServerRequest(
                                leader == null
                                        ? from
                                        : from.toBuilder()
                                                .setRequestorId(leader.toByteString())
                                                .build())
                        .setLeaderTerm(info.getCurrentTerm())
                        .build());
    }

    private InstallSnapshotReplyProto install(InstallSnapshotRequestProto request) throws IOException {
        RaftServer.Division division = servers.division(groupOf(request.getServerRequest()));
        DurableVotes.learn(division, request.getServerRequest(), request.getLeaderTerm());
        InstallSnapshotReplyProto reply =
                division.getRaftServer().installSnapshot(InstallRequests.checked(division, request));
        if (reply.getResult() == InstallSnapshotResult.SNAPSHOT_INSTALLED) {
            unflushed.forget(division);
        }
        return reply;
    }

    private interface BlockingCall {
        MessageLite run() throws IOException;
    }

    private void later(long call, RaftRpcRequestProto request, Executor executor, BlockingCall task) {
        try {
            check(request);
            executor.execute(() -> {
                try {
                    answer(call, task.run());
                } catch (IOException | RuntimeException e) {
                    fail(call, e);
                }
            });
        } catch (IOException | RejectedExecutionException e) {
            fail(call, e);
        }
    }

    /** Returns the group of a request that may pass. */
    private RaftGroupId check(RaftRpcRequestProto request) throws IOException {
        if (ClusterIds.differ(clusterId, callersCluster)) { // after a close, the caller would connect again at once
            throw new IOException(ClusterIds.refusal(clusterId, callersCluster));
        }
        String caller = request.getRequestorId().toStringUtf8();
        if (removedPeers.test(caller)) {
            throw new IOException(caller + " was removed from the cluster");
        }
        RaftPeerId addressee = RaftPeerId.valueOf(request.getReplyId());
        if (!addressee.equals(self)) {
            throw new IOException(addressee + " is not at this address: this is " + self);
        }
        RaftGroupId group = groupOf(request);
        if (!openGroups.test(group)) {
            throw new IOException(group + " is not open here");
        }
        return group;
    }

    static RaftGroupId groupOf(RaftRpcRequestProto request) {
        return RaftGroupId.valueOf(request.getRaftGroupId().getId());
    }

    private void whenDone(long call, CompletableFuture<? extends MessageLite> answer) {
        answer.whenComplete((reply, failure) -> {
            if (failure == null) {
                answer(call, reply);
            } else {
                fail(call, failure);
            }
        });
    }

    private void answer(long call, MessageLite reply) {
        outbox.put(Frame.encode(channel.alloc(), Frame.Kind.ANSWER, call, reply));
    }

    private void fail(long call, Throwable cause) {
        outbox.put(Frame.failure(channel.alloc(), call, cause));
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        outbox.discard();
    }
}
