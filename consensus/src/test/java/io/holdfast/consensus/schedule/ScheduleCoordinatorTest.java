package io.holdfast.consensus.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.TableQuestion;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Appends of what is due, to a partition that takes some of it now and some later. */
class ScheduleCoordinatorTest {
    private static final int RECORDS = 2_000;

    @TempDir
    Path folder;

    private StateTables tables;
    private ScheduleTable table;
    private final List<SchedulePosition> appended = new ArrayList<>();

    @BeforeEach
    void open() throws Exception {
        tables = StateTables.open(folder.resolve("db"), folder.resolve("native"));
        table = new ScheduleTable(new ComponentRows(tables, GroupId.ofPartition(1, 0), 0, ScheduleTable.TYPE));
    }

    @AfterEach
    void close() throws Exception {
        tables.close();
    }

    @Test
    void shouldKeepTheOrderWhenThePartitionRefusesSome() throws Exception {
        long seed = Seeds.first();
        Random random = new Random(seed);
        for (int i = 0; i < RECORDS; i++) {
            table.add(1000 + random.nextInt(5), ByteString.copyFrom(new byte[100]));
        }
        table.flush();
        ScheduleCoordinator coordinator = new ScheduleCoordinator(
                new Partition(random), new ScheduleResources(Runnable::run, () -> 2000, late -> {}));

        for (int round = 0; appended.size() < RECORDS && round < 100 * RECORDS; round++) {
            coordinator.tick();
        }

        assertThat(appended).as("seed %s", seed).hasSize(RECORDS).isSorted();
    }

    /** Refuses one append of five. */
    private final class Partition implements SchedulePartition {
        private final Random random;

        Partition(Random random) {
            this.random = random;
        }

        @Override
        public long earliestMs() {
            return table.earliestMs();
        }

        @Override
        public <T> T ask(TableQuestion<ScheduleTable, T> question) {
            try {
                return question.of(table);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<Long> append(ScheduledRecord record) {
            if (random.nextInt(5) == 0) {
                return CompletableFuture.failedFuture(
                        Refusal.later(ErrorReason.ERROR_REASON_OVERLOADED, "slow down", Duration.ofMillis(1)));
            }
            appended.add(record.position());
            return CompletableFuture.completedFuture(ask(table -> {
                table.remove(record.position());
                return 1000L;
            }));
        }

        @Override
        public boolean leads() {
            return true;
        }

        @Override
        public long term() {
            return 1;
        }

        @Override
        public Refusal notLeader() {
            return Refusal.notLeader(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED, 0, "");
        }
    }
}
