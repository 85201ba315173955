package io.holdfast.node.replica;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CopyEntriesRequest;
import io.holdfast.internal.v1.CopyEntriesResponse;
import io.holdfast.internal.v1.PartitionAssignment;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.journal.LogGap;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies the entries that this node's journals have lost from those of other nodes, and opens the replicas again (docs/design/log.md). It needs
 * neither a leader nor a majority. Methods block. One thread at a time calls {@link #tick}.
 */
public final class GapRepairs {
    /** Several tries fit into the time after which the cluster replaces a damaged replica. */
    public static final long TICK_MS = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(GapRepairs.class);
    private static final long CALL_SECONDS = 3;

    private final Supplier<JournalHealth> journals;
    private final LocalReplicas replicas;
    private final ClusterState state;
    private final NodeChannels channels;

    public GapRepairs(
            Supplier<JournalHealth> journals, LocalReplicas replicas, ClusterState state, NodeChannels channels) {
        this.journals = journals;
        this.replicas = replicas;
        this.state = state;
        this.channels = channels;
    }

    /** Whether a {@link #tick} is due. Does not block. */
    public boolean isNeeded() {
        return !state.damaged().here().isEmpty();
    }

    public void tick() {
        try {
            for (LogGap gap : journals.get().gaps()) {
                repair(gap);
            }
        } catch (IOException e) {
            LOG.debug("the journals cannot be asked: {}", e.toString());
        }
    }

    private void repair(LogGap gap) {
        GroupId group = new GroupId(gap.group());
        PartitionReplica replica = state.replica(group);
        PartitionAssignment partition = state.image().partition(group);
        if (replica == null || partition == null) {
            return;
        }
        for (int node : Recoveries.holders(partition)) {
            try {
                if (node != state.nodeId() && !state.isDown(node) && fill(replica, gap, ask(node, gap))) {
                    LOG.warn("{} has got {} damaged entries again from node {}", group, gap.last() - gap.after(), node);
                    replicas.retryOpen(replica);
                    return;
                }
            } catch (IOException | StatusRuntimeException e) {
                LOG.debug("node {} cannot repair the log of {}: {}", node, group, e.toString());
            }
        }
    }

    /** A recovery relies on what a sealed replica has reported. */
    private boolean fill(PartitionReplica replica, LogGap gap, List<LogGap.Copy> copies) throws IOException {
        synchronized (replica) {
            return !replicas.recoverySeals().containsKey(replica.group().group())
                    && journals.get().fill(gap, copies);
        }
    }

    private List<LogGap.Copy> ask(int node, LogGap gap) {
        GroupId group = new GroupId(gap.group());
        CopyEntriesRequest.Builder request = CopyEntriesRequest.newBuilder()
                .setOnSharedEngine(isShared(group))
                .setAfter(gap.after())
                .setLast(gap.last())
                .setLastTerm(gap.lastTerm());
        request.getPartitionBuilder().setTopicId(group.topicId()).setPartition(group.partition());
        return RecoveryNodeServiceGrpc.newBlockingStub(channels.to(state.nodeAddress(node)))
                .withDeadlineAfter(CALL_SECONDS, TimeUnit.SECONDS)
                .copyEntries(request.build())
                .getEntriesList()
                .stream()
                .map(one -> new LogGap.Copy(
                        one.getPreviousTerm(),
                        one.getTerm(),
                        one.getIsMembers(),
                        one.getData().asReadOnlyByteBuffer()))
                .toList();
    }

    private boolean isShared(GroupId group) {
        PartitionReplica replica = state.replica(group);
        return replica != null && replica.hasSharedLog();
    }

    /** Answers another node. */
    public CopyEntriesResponse copy(CopyEntriesRequest request) {
        GroupId group = GroupId.ofPartition(
                request.getPartition().getTopicId(), request.getPartition().getPartition());
        CopyEntriesResponse.Builder response = CopyEntriesResponse.newBuilder();
        if (state.replica(group) == null || isShared(group) != request.getOnSharedEngine()) {
            return response.build();
        }
        LogGap gap = new LogGap(group.uuid(), request.getAfter(), request.getLast(), request.getLastTerm());
        try {
            for (LogGap.Copy copy : journals.get().copy(gap)) {
                response.addEntriesBuilder()
                        .setPreviousTerm(copy.previousTerm())
                        .setTerm(copy.term())
                        .setIsMembers(copy.isMembers())
                        .setData(ByteString.copyFrom(copy.data()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response.build();
    }
}
