package io.holdfast.consensus.ratis.host;

import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RatisIds;
import io.holdfast.consensus.ratis.transport.TransportType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests for one group to the Ratis server of this node. They are the same as those of a remote client, and each has its own
 * number. Any thread.
 */
final class RatisRequests {
    private static final Logger LOG = LoggerFactory.getLogger(RatisRequests.class);
    private static final long CHECKPOINT_TIMEOUT_MS = 30_000;
    private static final int ANSWER_THREADS = 4;
    /** They end when they are idle, so nobody has to stop them. */
    private static final Executor ANSWERS = ThreadPools.upTo(ANSWER_THREADS, ThreadPools.daemons("raft-answer-%d"));

    private final RaftServer server;
    private final GroupId group;
    private final RaftPeerId self;
    private final ClientId clientId;
    private final AtomicLong callIds;

    RatisRequests(RaftServer server, GroupId group, Peer self, ClientId clientId, AtomicLong callIds) {
        this.server = server;
        this.group = group;
        this.self = RatisIds.of(self);
        this.clientId = clientId;
        this.callIds = callIds;
    }

    /** Submits an entry or a read. */
    CompletableFuture<RaftClientReply> submit(RaftServer.Division open, Message message, RaftClientRequest.Type type) {
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(self)
                .setGroupId(RatisIds.of(group))
                .setCallId(callIds.incrementAndGet())
                .setMessage(message)
                .setType(type)
                .build();
        try {
            return ((RaftClientAsynchronousProtocol) open).submitClientRequestAsync(request);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Makes Ratis start an election, as if the given peer had asked this one to take over its leadership. Has no effect if no majority can
     * be reached within a second.
     */
    void startElection(RaftServer.Division open, RaftPeerId leader, long term) {
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(leader.toByteString())
                        .setReplyId(self.toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(group).toByteString()))
                        .setCallId(callIds.incrementAndGet()))
                .setLeaderLastEntry(TermIndexProto.newBuilder().setTerm(term).setIndex(0))
                .build();
        try {
            if (TransportType.awaitMajority(open)) {
                server.startLeaderElection(request);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException | RuntimeException e) {
            // An election is already in progress. Ratis reports this with different exceptions.
            LOG.debug("{}: could not start an election: {}", group, e.getMessage());
        }
    }

    CompletableFuture<Void> setMembers(List<Peer> members) {
        List<RaftPeer> voters = new ArrayList<>();
        members.forEach(member -> voters.add(RatisIds.withAddress(member)));
        try {
            return done(server.setConfigurationAsync(new SetConfigurationRequest(
                    clientId,
                    self,
                    RatisIds.of(group),
                    callIds.incrementAndGet(),
                    SetConfigurationRequest.Arguments.newBuilder()
                            .setServersInNewConf(voters)
                            .build())));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** @param to null to step down, so that the members elect a leader */
    CompletableFuture<Void> transferLeadership(@Nullable Peer to, Duration timeout) {
        try {
            return done(server.transferLeadershipAsync(new TransferLeadershipRequest(
                    clientId,
                    self,
                    RatisIds.of(group),
                    callIds.incrementAndGet(),
                    to == null ? null : RatisIds.of(to),
                    timeout.toMillis())));
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    CompletableFuture<Void> checkpoint() {
        return done(server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                clientId, self, RatisIds.of(group), callIds.incrementAndGet(), CHECKPOINT_TIMEOUT_MS, 1)));
    }

    /**
     * Converts a Ratis reply into success or an exception, because callers outside this module do not handle Ratis' replies. Completes on
     * another thread: Ratis replies while it holds the group's lock, and a further request would wait for a thread that needs this lock.
     */
    private static CompletableFuture<Void> done(CompletableFuture<RaftClientReply> reply) {
        return reply.whenCompleteAsync((answer, failure) -> {}, ANSWERS).thenAccept(answer -> {
            if (!answer.isSuccess()) {
                throw new CompletionException(String.valueOf(answer.getException()), answer.getException());
            }
        });
    }
}
