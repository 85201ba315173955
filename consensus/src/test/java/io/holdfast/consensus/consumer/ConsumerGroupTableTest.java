package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupDelete;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupLeave;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsumerGroupTableTest {
    private static void apply(ConsumerGroupTable table, ConsumerGroupOperation.Builder operation) {
        table.apply(
                ConsumerGroupCommand.newBuilder()
                        .addOperations(operation.setGroup("g"))
                        .build(),
                FakeShard.entry());
    }

    private static void createWithMember(ConsumerGroupTable table) {
        apply(table, ConsumerGroupOperation.newBuilder().setCreate(ConsumerGroupCreate.getDefaultInstance()));
        apply(
                table,
                ConsumerGroupOperation.newBuilder()
                        .setJoin(ConsumerGroupJoin.newBuilder().setMember("m")));
    }

    @Test
    void shouldRemoveMembersAndSkipVersionsInARecovery() {
        ConsumerGroupTable table = ConsumerGroupTable.of(List.of());
        createWithMember(table);

        table.recovered(new Recovery(1), 0);

        assertThat(table.state("g").members()).isEmpty();
        assertThat(table.state("g").version()).isBetween(1_000_000L, (long) Integer.MAX_VALUE);
    }

    /** A member of the earlier group may still work, and other systems compare ownership epochs, which are versions. */
    @Test
    void shouldNotRepeatTheVersionsOfADeletedGroup(@TempDir Path folder) throws Exception {
        StateTables tables = StateTables.open(folder.resolve("db"), folder.resolve("native"));
        try {
            ComponentRows rows = new ComponentRows(tables, GroupId.ofPartition(1, 0), 0, ConsumerGroupTable.TYPE);
            ConsumerGroupTable table = ConsumerGroupTable.TYPE.loader().load(rows);
            createWithMember(table);
            apply(
                    table,
                    ConsumerGroupOperation.newBuilder()
                            .setLeave(ConsumerGroupLeave.newBuilder().setMember("m")));
            ConsumerGroupState first = table.state("g");
            assertThat(first).isNotNull();
            apply(table, ConsumerGroupOperation.newBuilder().setDelete(ConsumerGroupDelete.getDefaultInstance()));
            Update checkpoint = new Update();
            table.store(rows, checkpoint);
            tables.write(checkpoint);

            ConsumerGroupTable restarted = ConsumerGroupTable.TYPE.loader().load(rows);
            createWithMember(restarted);

            ConsumerGroupState second = restarted.state("g");
            assertThat(second).isNotNull();
            assertThat(second.version()).isGreaterThan(first.version());
        } finally {
            tables.close();
        }
    }
}
