package io.holdfast.consensus.ratis.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.RaftTrio;
import io.holdfast.consensus.ratis.RatisIds;
import io.holdfast.consensus.ratis.RawCall;
import io.holdfast.consensus.ratis.files.RaftFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RatisHostTest {
    private static final int GROUPS = 16;
    private static final long SECONDS_MAX = 30;

    @TempDir
    private Path folder;

    /** Opening one mostly waits for the disk. */
    @Test
    void shouldOpenSeveralGroupsAtATime() throws Exception {
        int port = RaftTrio.freePort();
        List<Peer> peers = List.of(new Peer(1, "i", "127.0.0.1:" + port));
        CountDownLatch opening = new CountDownLatch(2);
        try (RatisHost host = host(peers.get(0), port)) {
            host.start();
            List<CompletableFuture<Void>> open = new ArrayList<>();
            for (int partition = 0; partition < GROUPS; partition++) {
                GroupId group = GroupId.ofPartition(1, partition);
                open.add(CompletableFuture.runAsync(
                        () -> {
                            try {
                                host.closed(group, ClosedState.neverOpened(peers))
                                        .open(peers, new Waiting(opening));
                            } catch (IOException e) {
                                throw new UncheckedIOException(e);
                            }
                        },
                        task -> new Thread(task).start()));
            }
            for (CompletableFuture<Void> one : open) {
                RaftTrio.get(one);
            }
        }
    }

    @Test
    void shouldCloseWhileAGroupOpens() throws Exception {
        int port = RaftTrio.freePort();
        List<Peer> peers = List.of(new Peer(1, "i", "127.0.0.1:" + port));
        CountDownLatch opening = new CountDownLatch(2);
        RatisHost host = host(peers.get(0), port);
        host.start();
        FutureTask<Void> open = new FutureTask<>(() -> {
            host.closed(GroupId.ofPartition(1, 0), ClosedState.neverOpened(peers))
                    .open(peers, new Waiting(opening));
            return null;
        });
        new Thread(open).start();
        RaftTrio.await(() -> opening.getCount() == 1);

        FutureTask<Void> close = new FutureTask<>(() -> {
            host.close();
            return null;
        });
        Thread closer = new Thread(close);
        closer.start();
        RaftTrio.await(() -> closer.getState() != Thread.State.RUNNABLE);
        opening.countDown();

        close.get(SECONDS_MAX, TimeUnit.SECONDS);
        RaftTrio.await(open::isDone);
        assertThatThrownBy(() -> host.closed(GroupId.ofPartition(1, 1), ClosedState.neverOpened(peers))
                        .open(peers, new Forgetful(null)))
                .isInstanceOf(IOException.class);
    }

    /** It waits to be added, so no change of members is applied. */
    @Test
    void shouldOpenAJoiningReplicaWithOtherMembers() throws Exception {
        int port = RaftTrio.freePort();
        Peer self = new Peer(1, "i", "127.0.0.1:" + port);
        Peer other = new Peer(2, "i", "127.0.0.1:" + RaftTrio.freePort());
        Peer moved = new Peer(2, "i", "127.0.0.2:" + port);
        Peer replaced = new Peer(2, "j", other.address());
        try (RatisHost host = host(self, port)) {
            host.start();
            ReplicatedGroup replica = host.closed(GroupId.ofPartition(1, 0), ClosedState.neverOpened(List.of(other)));

            for (Peer member : List.of(other, moved, replaced)) {
                replica.open(List.of(member), new Forgetful(null));

                assertThat(replica.members()).containsExactly(member);
                replica.close();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"raft-meta.bootstrap", "raft-meta.bootstrap.tmp"})
    void shouldNotNeedRatisCopyOfTheFirstMembers(String name) throws Exception {
        int port = RaftTrio.freePort();
        List<Peer> others = List.of(new Peer(2, "i", "127.0.0.1:" + RaftTrio.freePort()));
        try (RatisHost host = host(new Peer(1, "i", "127.0.0.1:" + port), port)) {
            host.start();
            ReplicatedGroup replica = host.closed(GroupId.METADATA, ClosedState.neverOpened(others));
            replica.open(others, new Forgetful(null));
            replica.close();
            Path current = RaftFolder.of(folder, GroupId.METADATA).resolve("current");
            assertThat(current.resolve("raft-meta.bootstrap")).exists();
            Files.writeString(current.resolve(name), "torn");

            replica.open(others, new Forgetful(null));

            assertThat(replica.members()).isEqualTo(others);
        }
    }

    /** Ratis would log an error for each heartbeat of a leader. */
    @Test
    void shouldKeepRequestsFromRatisWhileItCloses() throws Exception {
        int port = RaftTrio.freePort();
        Peer self = new Peer(1, "i", "127.0.0.1:" + port);
        byte[] vote = RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(RatisIds.of(self).toByteString())
                        .setReplyId(RatisIds.of(self).toByteString())
                        .setRaftGroupId(RaftGroupIdProto.newBuilder()
                                .setId(RatisIds.of(GroupId.METADATA).toByteString())))
                .build()
                .toByteArray();
        CompletableFuture<Throwable> refusal = new CompletableFuture<>();

        try (RatisHost host = host(self, port)) {
            host.start();
            host.closed(GroupId.METADATA, ClosedState.neverOpened(List.of(self)))
                    .open(List.of(self), new Forgetful(null) {
                        @Override
                        protected void release() {
                            while (!refusal.isDone()) {
                                Throwable failure =
                                        catchThrowable(() -> RawCall.call(self.address(), RawCall.VOTE, vote));
                                if (!(failure instanceof SocketTimeoutException)) {
                                    refusal.complete(failure);
                                }
                            }
                        }
                    });
        }

        assertThat(RaftTrio.get(refusal)).hasMessageContaining("is not open here");
    }

    private RatisHost host(Peer self, int port) throws IOException {
        return new RatisHost(
                self, "127.0.0.1", port, folder, RaftTrio.settings(Duration.ofMinutes(1), 1 << 20, 1_000_000));
    }

    /** Is open only when another one is being opened. */
    private static final class Waiting extends Forgetful {
        private final CountDownLatch opening;

        Waiting(CountDownLatch opening) {
            super(null);
            this.opening = opening;
        }

        @Override
        protected @Nullable EntryId load(EntryLog log) {
            opening.countDown();
            try {
                if (!opening.await(SECONDS_MAX, TimeUnit.SECONDS)) {
                    throw new IllegalStateException("the groups are opened one after the other");
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return null;
        }
    }
}
