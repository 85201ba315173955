package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A follower whose disk stands still, and a leader, played here, that has waited for long enough and sends once more: what is
 * not on disk must not count the second time either.
 */
@ParameterizedClass
@EnumSource(RaftTrio.Logs.class)
class RepeatedAppendTest {
    private static final RaftSettings SETTINGS =
            new RaftSettings(Duration.ofMinutes(1), Duration.ofMinutes(2), 1 << 20, 1_000_000, 4 << 20, 1_000_000);
    private static final ClientId CLIENT = ClientId.randomId();
    private static final long SECONDS_MAX = 120;
    private static final long QUIET_MS = 300;

    @Parameter
    private RaftTrio.Logs logs;

    @TempDir
    private Path folder;

    private final CountDownLatch written = new CountDownLatch(1);
    private final CompletableFuture<Void> flushed = new CompletableFuture<>();
    /** Of entries of the second term. */
    private final CompletableFuture<Void> flushedLater = new CompletableFuture<>();
    /** From here on the disk stands still. */
    private volatile long stuckFrom;
    /** The same for entries of the second term, once those before are flushed. */
    private volatile long stuckLaterFrom = Long.MAX_VALUE;

    private final List<Peer> peers = new ArrayList<>();
    private RatisHost host;
    private ReplicatedGroup replica;
    private RaftServer server;

    @BeforeEach
    void start() throws IOException, ReflectiveOperationException {
        for (int node = 1; node <= 3; node++) {
            peers.add(new Peer(node, "i", "127.0.0.1:" + RaftTrio.freePort()));
        }
        String address = peers.get(2).address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        host = new RatisHost(peers.get(2), "127.0.0.1", port, folder, SETTINGS);
        replica = host.closed(logs.group(), ClosedState.neverOpened(peers));
        GroupMachine machine = new Forgetful(null) {
            @Override
            protected @Nullable EntryId load(EntryLog log) {
                server = ((RatisLog) log).server();
                return super.load(log);
            }

            @Override
            public PayloadStore payloadStore() {
                return new DiscardedPayloads(entry -> write(entry).join());
            }
        };
        replica.open(peers, machine);
        if (logs == RaftTrio.Logs.FILES) {
            delayWrites(server.getDivision(RatisIds.of(logs.group())).getRaftLog());
        }
        host.start();
    }

    /** The thread of Ratis' own log flushes an entry only when its state machine has written the payload. */
    private void delayWrites(RaftLog log) throws ReflectiveOperationException {
        Field ofLog = log.getClass().getDeclaredField("fileLogWorker");
        Field ofWorker = ofLog.getType().getDeclaredField("stateMachine");
        ofLog.setAccessible(true);
        ofWorker.setAccessible(true);
        ofWorker.set(ofLog.get(log), new BaseStateMachine() {
            @Override
            public CompletableFuture<?> write(LogEntryProto entry) {
                return RepeatedAppendTest.this.write(new EntryId(entry.getTerm(), entry.getIndex()));
            }
        });
    }

    private CompletableFuture<Void> write(EntryId entry) {
        if (entry.term() == 2 && entry.index() >= stuckLaterFrom) {
            return flushedLater;
        }
        if (entry.index() < stuckFrom) {
            return CompletableFuture.completedFuture(null);
        }
        written.countDown();
        return flushed;
    }

    @AfterEach
    void close() throws IOException {
        flushed.complete(null);
        flushedLater.complete(null);
        host.close();
    }

    @Test
    void shouldNotSayThatItHasWhatIsOnItsWayToTheDisk() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> first = append(1, 0, 1);
        assertThat(written.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<AppendEntriesReplyProto> again = append(1, 0, 1);
        CompletableFuture<AppendEntriesReplyProto> withMore = append(1, 0, 2);
        CompletableFuture<AppendEntriesReplyProto> theNext = append(1, 1, 1);

        assertUnanswered(again, withMore, theNext);
        assertThat(first).isNotDone();

        flushed.complete(null);
        for (CompletableFuture<AppendEntriesReplyProto> one : List.of(first, again, withMore)) {
            assertThat(one.get(SECONDS_MAX, TimeUnit.SECONDS).getResult()).isEqualTo(AppendResult.SUCCESS);
        }
        assertThat(withMore.join().getMatchIndex()).isEqualTo(1);
    }

    /** Ratis still calls what is replaced flushed, as long as its log's thread waits for the disk. */
    @Test
    void shouldNotSayThatItHasWhatOnlyReplacesFlushedEntries() throws Exception {
        stuckFrom = 3;
        assertThat(append(1, 0, 3).get(SECONDS_MAX, TimeUnit.SECONDS).getMatchIndex())
                .isEqualTo(2);
        append(1, 3, 1);
        assertThat(written.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();

        CompletableFuture<AppendEntriesReplyProto> replacing = append(2, 1, 2);
        assertUnanswered(replacing);
        CompletableFuture<AppendEntriesReplyProto> again = append(2, 1, 2);
        CompletableFuture<AppendEntriesReplyProto> aPart = append(2, 1, 1);
        assertUnanswered(again, aPart);

        flushed.complete(null);
        for (CompletableFuture<AppendEntriesReplyProto> one : List.of(replacing, again, aPart)) {
            assertThat(one.get(SECONDS_MAX, TimeUnit.SECONDS).getResult()).isEqualTo(AppendResult.SUCCESS);
        }
    }

    /** After it has cut its log, Ratis answers for entries up to the old end as soon as they are written. */
    @Test
    void shouldNotSayThatItHasWhatIsWrittenInPlaceOfFlushedEntries() throws Exception {
        stuckFrom = 5;
        stuckLaterFrom = 2;
        assertThat(append(1, 0, 5).get(SECONDS_MAX, TimeUnit.SECONDS).getMatchIndex())
                .isEqualTo(4);
        append(1, 5, 1);
        assertThat(written.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<AppendEntriesReplyProto> replacing = append(2, 1, 1);
        RaftTrio.await(() -> replica.logEnd().equals(new EntryId(2, 1)));
        CompletableFuture<AppendEntriesReplyProto> next = append(2, 2, 2, 1);
        RaftTrio.await(() -> replica.logEnd().equals(new EntryId(2, 2)));

        flushed.complete(null);
        assertUnanswered(next);
        if (logs == RaftTrio.Logs.FILES) { // Ratis flushes both together
            assertThat(replacing).isNotDone();
        }

        flushedLater.complete(null);
        for (CompletableFuture<AppendEntriesReplyProto> one : List.of(replacing, next)) {
            assertThat(one.get(SECONDS_MAX, TimeUnit.SECONDS).getResult()).isEqualTo(AppendResult.SUCCESS);
        }
    }

    /** It would count entries as its own copy that it has not flushed. */
    @Test
    void shouldNotAskForVotesWhileFlushedEntriesAreReplaced() throws Exception {
        stuckFrom = 3;
        append(1, 0, 3).get(SECONDS_MAX, TimeUnit.SECONDS);
        append(1, 3, 1);
        assertThat(written.await(SECONDS_MAX, TimeUnit.SECONDS)).isTrue();
        CompletableFuture<AppendEntriesReplyProto> replacing = append(2, 1, 1);
        RaftTrio.await(() -> replica.logEnd().equals(new EntryId(2, 1)));

        assertThatThrownBy(this::askForVote).hasMessageContaining("entries are not on disk");

        flushed.complete(null);
        replacing.get(SECONDS_MAX, TimeUnit.SECONDS);
        assertThatThrownBy(this::askForVote)
                .hasMessageNotContaining("entries are not on disk"); // there is no leader to ask
    }

    private void askForVote() throws Exception {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisIds.of(peers.get(2)).toByteString())
                        .setReplyId(RatisIds.of(peers.get(1)).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(logs.group()).toByteString())))
                .build();
        server.getServerRpc().requestVote(request);
    }

    @SafeVarargs
    private static void assertUnanswered(CompletableFuture<AppendEntriesReplyProto>... all) {
        for (CompletableFuture<AppendEntriesReplyProto> one : all) {
            assertThatThrownBy(() -> one.get(QUIET_MS, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        }
    }

    /** After an entry of the first term. */
    private CompletableFuture<AppendEntriesReplyProto> append(long term, long firstIndex, int entries) {
        return append(term, 1, firstIndex, entries);
    }

    private CompletableFuture<AppendEntriesReplyProto> append(
            long term, long previousTerm, long firstIndex, int entries) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisIds.of(peers.get(0)).toByteString())
                        .setReplyId(RatisIds.of(peers.get(2)).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(logs.group()).toByteString())))
                .setLeaderTerm(term);
        if (firstIndex > 0) {
            request.setPreviousLog(
                    TermIndexProto.newBuilder().setTerm(previousTerm).setIndex(firstIndex - 1));
        }
        for (long index = firstIndex; index < firstIndex + entries; index++) {
            request.addEntries(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                            .setClientId(CLIENT.toByteString())
                            .setCallId(index)
                            .setLogData(ByteString.copyFromUtf8("command"))
                            .setStateMachineEntry(StateMachineEntryProto.newBuilder()
                                    .setStateMachineData(ByteString.copyFromUtf8("payload")))));
        }
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return AppendEntriesReplyProto.parseFrom(RawCall.call(
                                peers.get(2).address(),
                                RawCall.APPEND,
                                request.build().toByteArray()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task).start());
    }
}
