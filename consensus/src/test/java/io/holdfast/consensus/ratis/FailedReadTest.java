package io.holdfast.consensus.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.Forgetful;
import io.holdfast.consensus.raft.NewEntry;
import io.holdfast.consensus.raft.PayloadStore;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.storage.log.PayloadGoneException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FailedReadTest {
    private final AtomicBoolean failsOnce = new AtomicBoolean(true);

    @Test
    void shouldSendEntriesAfterOneCouldNotBeRead(@TempDir Path folder) throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, Duration.ofMillis(1_500), RaftTrio.Logs.JOURNAL)) {
            for (int ordinal = 0; ordinal < 3; ordinal++) {
                trio.hibernate(ordinal);
            }
            trio.replica(0).open(trio.founders(), new WithPayloads());
            trio.replica(1).open(trio.founders(), new WithPayloads());
            trio.awaitLeader();
            List<ReplicatedGroup> all = List.of(trio.replica(0), trio.replica(1), trio.replica(2));
            ReplicatedGroup leader = all.stream()
                    .filter(ReplicatedGroup::isReadyLeader)
                    .findFirst()
                    .orElseThrow();

            long index = RaftTrio.get(leader.propose(new NewEntry(ByteBuffer.allocate(1), ByteBuffer.allocate(8))))
                    .getLong();
            // The leader has applied the entry, so it must read the payload for this follower.
            trio.replica(2).open(trio.founders(), new WithPayloads());

            RaftTrio.await(() -> all.stream().allMatch(replica -> replica.appliedIndex() >= index));
            assertThat(failsOnce).isFalse();
        }
    }

    private final class WithPayloads extends Forgetful {
        WithPayloads() {
            super(null);
        }

        @Override
        public PayloadStore payloadStore() {
            return new DiscardedPayloads(entry -> {});
        }

        @Override
        public CompletableFuture<ByteBuffer> read(EntryId id, ByteBuffer command) {
            return failsOnce.getAndSet(false)
                    ? CompletableFuture.failedFuture(new PayloadGoneException("its segment is being replaced"))
                    : CompletableFuture.completedFuture(ByteBuffer.allocate(8));
        }
    }
}
