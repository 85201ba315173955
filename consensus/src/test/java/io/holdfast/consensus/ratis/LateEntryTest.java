package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.PayloadReaders;
import io.holdfast.consensus.partition.SinglePartition;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.internal.v1.TrimCommand;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower that acknowledges one more entry, of a leader that is played here, while it is being closed. */
class LateEntryTest {
    private static final GroupId GROUP = GroupId.ofPartition(7, 0);
    private static final ClientId CLIENT = ClientId.randomId();
    private static final int TERM = 1;

    @TempDir
    private Path folder;

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final PayloadReaders readers = new PayloadReaders(1);
    private final List<Peer> peers = new ArrayList<>();
    private final AtomicReference<Runnable> whileClosing = new AtomicReference<>(() -> {});
    private StateTables tables;
    private RatisHost raft;
    private PartitionHost partitions;
    private PartitionReplica replica;

    @BeforeEach
    void open() throws IOException {
        for (int node = 1; node <= 3; node++) {
            peers.add(new Peer(node, "i", "127.0.0.1:" + RaftTrio.freePort()));
        }
        String address = peers.get(2).address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        RaftSettings settings = RaftTrio.settings(Duration.ofMinutes(1), 4 << 20, 1_000_000);
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        raft = new RatisHost(peers.get(2), "127.0.0.1", port, folder.resolve("raft"), settings);
        partitions = SinglePartition.host(
                folder,
                tables,
                readers,
                timer,
                node -> { // a replica that closes says who leads
                    whileClosing.getAndSet(() -> {}).run();
                    return "";
                });
        replica = partitions.hibernated(raft, GROUP, ClosedState.neverOpened(peers), SinglePartition.STAYS_CLOSED);
        partitions.open(replica, peers);
        raft.start();
    }

    @AfterEach
    void close() throws IOException {
        raft.close();
        tables.close();
        readers.close();
        timer.shutdownNow();
    }

    @Test
    void shouldHibernateWhereItsLogEnds() throws Exception {
        append(0, -1);
        append(1, 0);
        append(2, 2);
        RaftTrio.await(() -> replica.group().appliedIndex() == 2);

        ClosedState closedState = partitions.hibernate(replica);

        assertThat(closedState.end()).isEqualTo(new EntryId(TERM, 2));
        assertThat(replica.hibernatesAt(closedState.end())).isTrue();
    }

    /** The others may have applied it, and a reader who asked this one would miss its record. */
    @Test
    void shouldNotHibernateWithAnEntryThatItHasNotApplied() throws Exception {
        append(0, -1);
        append(1, 1);
        RaftTrio.await(() -> replica.group().appliedIndex() == 1);
        whileClosing.set(() -> append(2, 1));

        assertThatThrownBy(() -> partitions.hibernate(replica)).hasMessageContaining("received an entry");

        assertThat(replica.isOpen()).isFalse();
        assertThat(replica.group().logEnd()).isEqualTo(new EntryId(TERM, 2));
        assertThat(replica.isHibernated()).isFalse();
        for (int index = 1; index <= 2; index++) {
            assertThat(replica.hibernatesAt(new EntryId(TERM, index))).isFalse();
        }
    }

    /** Returns when the replica has acknowledged it. */
    private void append(long index, long committed) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisIds.of(peers.get(0)).toByteString())
                        .setReplyId(RatisIds.of(peers.get(2)).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(GROUP).toByteString())))
                .setLeaderTerm(TERM)
                .setLeaderCommit(committed)
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(TERM)
                        .setIndex(index)
                        .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                                .setClientId(CLIENT.toByteString())
                                .setCallId(index)
                                .setLogData(ByteString.copyFrom(PartitionCommand.newBuilder()
                                        .setTrim(TrimCommand.getDefaultInstance())
                                        .build()
                                        .toByteArray()))));
        if (index > 0) {
            request.setPreviousLog(TermIndexProto.newBuilder().setTerm(TERM).setIndex(index - 1));
        }
        try {
            AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(RawCall.call(
                    peers.get(2).address(), RawCall.APPEND, request.build().toByteArray()));
            assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
