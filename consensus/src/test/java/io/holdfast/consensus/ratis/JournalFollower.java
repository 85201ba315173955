package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.consensus.ratis.host.RatisHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;

/** A replica of a partition on a host with a small journal. The test plays its leader. */
final class JournalFollower {
    private static final ClientId CLIENT = ClientId.randomId();
    private static final AtomicLong CALLS = new AtomicLong();

    final AtomicReference<@Nullable EntryId> checkpoint = new AtomicReference<>();
    /** The term of each entry that it has confirmed. */
    final List<Long> terms = new ArrayList<>();

    final GroupId group;
    ReplicatedGroup replica;
    GroupMachine machine;

    private final List<Peer> peers;
    private RaftServer server;
    private GroupId openAs;

    JournalFollower(GroupId group, List<Peer> peers) {
        this.group = group;
        this.peers = peers;
    }

    void open(RatisHost host) throws IOException {
        open(host, group);
    }

    /** Leaves a log in Ratis' files, as earlier versions did. The metadata group writes it, because no other group has such files. */
    void writeFiles(RatisHost host, Path storage, int entries) throws Exception {
        open(host, GroupId.METADATA);
        append(1, 0, entries, -1);
        replica.close();
        Files.move(RaftFolder.of(storage, GroupId.METADATA), RaftFolder.of(storage, group));
    }

    private void open(RatisHost host, GroupId as) throws IOException {
        openAs = as;
        replica = host.closed(as, ClosedState.neverOpened(peers));
        machine = new Forgetful(checkpoint, () -> null) {
            @Override
            protected @Nullable EntryId load(EntryLog log) {
                server = ((RatisLog) log).server();
                return super.load(log);
            }
        };
        replica.open(peers, machine);
    }

    RaftLog log() throws IOException {
        return server.getDivision(RatisIds.of(openAs)).getRaftLog();
    }

    /** Replaces the entries from this index on, and waits for the confirmation. */
    void append(long term, int from, int count, long commit) throws Exception {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisIds.of(peers.get(1)).toByteString())
                        .setReplyId(RatisIds.of(peers.get(0)).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(openAs).toByteString())))
                .setLeaderTerm(term)
                .setLeaderCommit(commit);
        if (from > 0) {
            request.setPreviousLog(
                    TermIndex.valueOf(terms.get(from - 1), from - 1).toProto());
        }
        for (int index = from; index < from + count; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(CLIENT.toByteString())
                            .setCallId(CALLS.incrementAndGet())
                            .setLogData(command(term, index))));
        }
        assertThat(RaftTrio.get(server.appendEntriesAsync(request.build())).getResult())
                .isEqualTo(AppendResult.SUCCESS);
        terms.subList(from, terms.size()).clear();
        terms.addAll(Collections.nCopies(count, term));
    }

    private ByteString command(long term, long index) {
        return ByteString.copyFromUtf8(group + " " + term + " " + index + "x".repeat(1000));
    }

    void checkpointAt(long index) throws Exception {
        RaftTrio.await(() -> replica.appliedIndex() == index);
        machine.checkpoint();
    }

    /** Each confirmed entry is in the log or in the checkpoint. */
    void assertWhole() throws IOException {
        assertThat(log().getNextIndex()).isEqualTo(terms.size());
        assertThat(log().getFlushIndex()).isEqualTo(terms.size() - 1);
        for (int index = 0; index < terms.size(); index++) {
            TermIndex id = log().getTermIndex(index);
            LogEntryProto entry = log().get(index);
            if (entry == null) {
                assertThat(checkpoint.get().index()).isGreaterThanOrEqualTo(index);
            } else {
                assertThat(id.getTerm()).isEqualTo(terms.get(index));
                assertThat(entry.getStateMachineLogEntry().getLogData()).isEqualTo(command(terms.get(index), index));
            }
        }
    }
}
