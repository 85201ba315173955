package io.holdfast.consensus.ratis.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.consensus.ratis.RatisIds;
import io.holdfast.consensus.ratis.RawCall;
import io.holdfast.consensus.ratis.SavedLog;
import io.holdfast.consensus.ratis.host.RaftSettings;
import io.holdfast.consensus.ratis.host.RatisHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Node 1 of three, which votes for node 2, is closed, and finds its files changed. */
class KnownVoteTest {
    private static final GroupId GROUP = GroupId.METADATA;
    private static final long TERM = 5;

    @TempDir
    private Path folder;

    private final List<Peer> peers = new ArrayList<>();

    private interface Step {
        void with(RatisHost host) throws IOException;
    }

    @BeforeEach
    void choosePorts() throws IOException {
        for (int node = 1; node <= 3; node++) {
            peers.add(new Peer(node, "i", "127.0.0.1:" + RaftTrio.freePort()));
        }
    }

    /** A later term does no harm, because the replica has reported no vote in it. */
    @Test
    void shouldNotBelieveInAnotherVoteAfterABitHasFlipped() throws Exception {
        run(host -> assertThat(votesFor(2, TERM)).isTrue());
        Path meta = current().resolve("raft-meta");
        byte[] bytes = Files.readAllBytes(meta);
        String text = new String(bytes, ISO_8859_1);
        for (String key : List.of("term=", "votedFor=")) {
            int from = text.indexOf(key);
            for (int bit = from * Byte.SIZE; bit < text.indexOf('\n', from) * Byte.SIZE; bit++) {
                byte[] flipped = bytes.clone();
                flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
                Files.write(meta, flipped);
                try (RaftStorage storage =
                        SavedLog.storage(folder.resolve(GROUP.uuid().toString()))) {
                    KnownVote.check(folder.resolve(GROUP.uuid().toString()));
                    assertThat(storage.getMetadataFile().getMetadata().getTerm())
                            .as(new String(flipped, ISO_8859_1))
                            .isGreaterThan(TERM);
                } catch (IOException damaged) {
                    assertThat(damaged).hasMessageContaining("raft-meta");
                }
            }
        }
        Files.write(meta, text.replace("votedFor=2", "votedFor=3").getBytes(ISO_8859_1));
        assertThatThrownBy(() -> run(host -> {})).hasMessageContaining("raft-meta");
        Files.write(meta, bytes);
        run(host -> assertThat(votesFor(3, TERM)).isFalse()); // nothing has kept the folder locked
    }

    /** Ratis writes its file, then the copy is renamed, then the directory is flushed. */
    @Test
    void shouldOpenWhereverItStoppedBetweenTwoVotes() throws Exception {
        run(host -> assertThat(votesFor(2, TERM)).isTrue());
        byte[] metaBefore = Files.readAllBytes(current().resolve("raft-meta"));
        Path copyBefore = copy();
        run(host -> assertThat(votesFor(3, TERM + 1)).isTrue());
        Path copy = copy();
        assertThat(copy).isNotEqualTo(copyBefore);

        Files.move(copy, copyBefore);
        run(host -> assertThat(votesFor(2, TERM + 1)).isFalse());
        assertThat(copy()).isEqualTo(copy);

        Files.delete(copy); // a version before this one knows of none
        run(host -> assertThat(votesFor(2, TERM + 1)).isFalse());
        assertThat(copy()).isEqualTo(copy);

        Files.write(current().resolve("raft-meta"), metaBefore);
        assertThatThrownBy(() -> run(host -> {})).hasMessageContaining("raft-meta");
    }

    /** The copy is written only together with a flush of the folder. */
    @Test
    void shouldFlushATermThatItLearnsWithoutVoting() throws Exception {
        run(host -> {
            AppendEntriesRequestProto heartbeat = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(from(2))
                    .setLeaderTerm(TERM)
                    .build();
            RawCall.call(peers.get(0).address(), RawCall.APPEND, heartbeat.toByteArray());
            assertThat(copy().toString()).endsWith("_" + TERM + "_");

            InstallSnapshotRequestProto.Builder install = InstallSnapshotRequestProto.newBuilder()
                    .setServerRequest(from(3))
                    .setLeaderTerm(TERM + 1);
            install.getNotificationBuilder()
                    .getFirstAvailableTermIndexBuilder()
                    .setTerm(TERM)
                    .setIndex(9);
            RawCall.call(
                    peers.get(0).address(), RawCall.INSTALL, install.build().toByteArray());
            assertThat(copy().toString()).endsWith("_" + (TERM + 1) + "_");
        });
    }

    private Path current() {
        return folder.resolve(GROUP.uuid().toString()).resolve("current");
    }

    private Path copy() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            List<Path> copies = files.filter(
                            file -> file.getFileName().toString().startsWith("vote_"))
                    .toList();
            assertThat(copies).hasSize(1);
            return copies.get(0);
        }
    }

    private void run(Step step) throws IOException {
        String address = peers.get(0).address();
        int port = Integer.parseInt(address.substring(address.indexOf(':') + 1));
        RaftSettings settings = RaftTrio.settings(Duration.ofMinutes(1), 1 << 20, 1_000_000);
        try (RatisHost host = new RatisHost(peers.get(0), "127.0.0.1", port, folder, settings)) {
            host.closed(GROUP, ClosedState.neverOpened(peers)).open(peers, new Forgetful(null));
            host.start();
            step.with(host);
        }
    }

    private RaftRpcRequestProto.Builder from(int node) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RatisIds.of(peers.get(node - 1)).toByteString())
                .setReplyId(RatisIds.of(peers.get(0)).toByteString())
                .setRaftGroupId(
                        RaftGroupIdProto.newBuilder().setId(RatisIds.of(GROUP).toByteString()));
    }

    private boolean votesFor(int node, long term) throws IOException {
        RequestVoteRequestProto request = RequestVoteRequestProto.newBuilder()
                .setServerRequest(from(node))
                .setCandidateTerm(term)
                .setCandidateLastEntry(TermIndexProto.newBuilder().setTerm(0).setIndex(-1))
                .build();
        return RequestVoteReplyProto.parseFrom(
                        RawCall.call(peers.get(0).address(), RawCall.VOTE, request.toByteArray()))
                .getServerReply()
                .getSuccess();
    }
}
