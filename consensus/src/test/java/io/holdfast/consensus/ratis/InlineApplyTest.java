package io.holdfast.consensus.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.LoopThread;
import io.holdfast.consensus.raft.ClosedState;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.raft.Peer;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.consensus.ratis.host.RatisHost;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which thread applies the entries of a log in the journal. Ratis' thread may take any entry, so the tests repeat until a loop has one. */
class InlineApplyTest {
    private final Queue<Applied> applied = new ConcurrentLinkedQueue<>();
    private final Machine machine = new Machine();
    private RatisHost host;
    private ReplicatedGroup group;
    private volatile CompletableFuture<?> checkpoint;

    @TempDir
    Path folder;

    private record Applied(long index, String command, boolean isOnLoop) {}

    @BeforeEach
    void start() throws Exception {
        int port = RaftTrio.freePort();
        List<Peer> peers = List.of(new Peer(1, "i", "127.0.0.1:" + port));
        host = new RatisHost(
                peers.get(0), "127.0.0.1", port, folder, RaftTrio.settings(Duration.ofSeconds(1), 1 << 20, 1_000));
        host.start();
        group = host.closed(GroupId.ofPartition(1, 0), ClosedState.neverOpened(peers));
        group.open(peers, machine);
        group.elect();
        RaftTrio.await(group::isReadyLeader);
    }

    @AfterEach
    void stop() throws IOException {
        host.close();
    }

    @Test
    void shouldApplyEachEntryOnceAndOnlyQuickOnesOnALoop() throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        List<Long> answers = new ArrayList<>();

        for (int round = 0; round < 100; round++) {
            List<CompletableFuture<ByteBuffer>> results = random.ints(1 + random.nextInt(6), 0, 3)
                    .mapToObj(choice -> group.propose(Forgetful.entry(choice == 0 ? "slow" : "quick")))
                    .toList();
            for (CompletableFuture<ByteBuffer> result : results) {
                answers.add(RaftTrio.get(result).getLong());
            }
        }
        RaftTrio.await(() -> {
            answers.add(group.propose(Forgetful.entry("quick")).join().getLong());
            return applied.stream().anyMatch(Applied::isOnLoop);
        });

        assertThat(applied)
                .map(Applied::index)
                .doesNotHaveDuplicates()
                .isSorted()
                .isEqualTo(answers);
        assertThat(applied).filteredOn(Applied::isOnLoop).map(Applied::command).containsOnly("quick");
    }

    @Test
    void shouldCloseTheGroupAndNotRepeatAnEntryThatFailsOnALoop() throws Exception {
        RaftTrio.await(() -> group.propose(Forgetful.entry("failing"))
                .handle((result, failure) -> failure != null)
                .join());

        RaftTrio.await(() -> !group.isAlive());
        assertThat(machine.damage()).isEqualTo("half done");
        assertThat(applied).map(Applied::index).doesNotHaveDuplicates();
        assertThat(applied).last().matches(last -> last.isOnLoop && last.index > group.appliedIndex());
    }

    @Test
    void shouldTakeACheckpointThatIsRequestedWhileALoopApplies() throws Exception {
        RaftTrio.get(group.propose(Forgetful.entry("quick")));
        RaftTrio.await(() -> {
            group.propose(Forgetful.entry("checkpoint")).join();
            return checkpoint != null;
        });

        RaftTrio.get(checkpoint);
        assertThat(machine.checkpointed()).isNotNull();
    }

    private final class Machine extends Forgetful {
        Machine() {
            super(null);
        }

        @Override
        protected ByteBuffer execute(EntryId id, ByteBuffer command) {
            applied.add(new Applied(id.index(), text(command), LoopThread.workers() != null));
            return super.execute(id, command);
        }

        @Override
        protected @Nullable ByteBuffer tryExecute(EntryId id, ByteBuffer command) {
            ByteBuffer result = text(command).equals("slow") ? null : execute(id, command);
            if (text(command).equals("failing")) {
                throw new IllegalStateException("half done");
            }
            if (text(command).equals("checkpoint")) {
                checkpoint = group.checkpoint();
                LockSupport.parkNanos(200_000_000); // a thread of Ratis registers the request
            }
            return result;
        }

        private String text(ByteBuffer command) {
            return UTF_8.decode(command.duplicate()).toString();
        }
    }
}
