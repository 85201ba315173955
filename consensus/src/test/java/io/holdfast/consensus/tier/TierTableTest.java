package io.holdfast.consensus.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.OffloadCommand;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TierTableTest {
    private static final int OBJECTS = 100_000;
    private static final long BYTES = 64 << 20;

    private static void add(TierTable table, long number) throws IOException {
        String name = "object-" + number;
        TierObject.Builder object = TierObject.newBuilder()
                .setName(name)
                .setFromOffset(10 * number)
                .setUntilOffset(10 * number + 10)
                .setRecords(number % 2 == 0 ? 10 : 4)
                .setBytes(BYTES)
                .setLastAppendMs(number + 1);
        table.apply(TierCommand.newBuilder().setIntent(name).build(), 10 * number, 0, 0);
        TierCommand offload = TierCommand.newBuilder()
                .setOffload(OffloadCommand.newBuilder().setObject(object))
                .build();
        assertThat(table.apply(offload, 10 * number, Long.MAX_VALUE, 0)).isEqualTo(10 * number + 10);
    }

    @Test
    void shouldLoadAndChangeOnlyAFewRowsOfALongList(@TempDir Path folder) throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            TableReplica<TierTable> replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), TierTable.TYPE);
            for (long number = 0; number < OBJECTS; number++) {
                add(replica.table(), number);
            }
            replica.checkpoint(1, 0);
            replica.restart();
            TierTable table = replica.table();
            assertThat(table.heapBytes()).isZero();

            add(table, OBJECTS);
            table.trim(25, 7);

            assertThat(table.changedBytes()).isLessThan(4 << 10);
            assertThat(table.firstOffset(10L * OBJECTS + 10)).isEqualTo(25);
            assertThat(table.garbage(0, 10))
                    .containsExactly(new TierTable.Garbage(0, "object-0", 7), new TierTable.Garbage(1, "object-1", 7));
            ObjectList objects = table.objects();
            assertThat(objects.containing(24)).isNull();
            assertThat(objects.containing(777_777).getName()).isEqualTo("object-77777");
            assertThat(objects.appendedFrom(501).getName()).isEqualTo("object-500");
            assertThat(objects.bytesFrom(0))
                    .isEqualTo((OBJECTS - 1) * BYTES)
                    .isEqualTo(table.head().getBytes());
            assertThat(objects.keeping(BYTES + 1).getFromOffset()).isEqualTo(10L * OBJECTS - 10);
            assertThat(objects.count(0, 60, SkippedOffsets.NONE)).isEqualTo(RecordCount.exactly(5 + 4 + 10 + 4));
            assertThat(objects.count(31, 40, SkippedOffsets.NONE)).isEqualTo(RecordCount.atMost(4));
            assertThat(table.heapBytes()).isLessThan(100 << 10);
        }
    }
}
