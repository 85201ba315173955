package io.holdfast.consensus.partition;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.internal.v1.StoredRow;
import io.holdfast.storage.state.StateTables;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointRowsTest {
    @TempDir
    Path folder;

    private StateTables tables;

    @BeforeEach
    void open() throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
    }

    @AfterEach
    void close() {
        tables.close();
    }

    private CheckpointRows replica(int partition) {
        return new CheckpointRows(tables, GroupId.ofPartition(5, partition));
    }

    private static void fill(CheckpointRows rows, long generation) throws IOException {
        Update update = new Update();
        for (long i = 0; i < 3; i++) {
            var queues = rows.of(QueueTable.TYPE, generation);
            queues.put(update, queues.keyOf(i), bytes("queue " + i));
            var groups = rows.of(ConsumerGroupTable.TYPE, generation);
            groups.put(update, groups.key("group " + i), bytes("consumers " + i));
        }
        rows.store(PartitionCheckpoint.getDefaultInstance(), update);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static List<String> values(CheckpointRows rows, long generation) throws IOException {
        List<String> values = new ArrayList<>();
        rows.of(QueueTable.TYPE, generation)
                .readAll((key, value) -> values.add(new String(value, StandardCharsets.UTF_8)));
        rows.of(ConsumerGroupTable.TYPE, generation)
                .readAll((key, value) -> values.add(new String(value, StandardCharsets.UTF_8)));
        return values;
    }

    @Test
    void shouldDeleteOtherGenerationsOfThisReplicaOnly() throws IOException {
        for (long generation : List.of(0L, 40L, 41L, 90L)) {
            fill(replica(0), generation);
            fill(replica(1), generation);
            fill(replica(2), generation);
        }

        replica(1).deleteAllBut(41);

        for (long generation : List.of(0L, 40L, 41L, 90L)) {
            assertThat(values(replica(1), generation))
                    .as("generation %d", generation)
                    .hasSize(generation == 41 ? 6 : 0);
            assertThat(values(replica(0), generation)).hasSize(6);
            assertThat(values(replica(2), generation)).hasSize(6);
        }
        replica(1).deleteAllBut(90);
        assertThat(values(replica(1), 41)).isEmpty();

        CheckpointRows.delete(tables, GroupId.ofPartition(5, 0));
        assertThat(values(replica(0), 40)).isEmpty();
        assertThat(values(replica(2), 40)).hasSize(6);
    }

    @Test
    void shouldCopyTheRowsOfAllComponentsAsTheyWere() throws IOException {
        fill(replica(0), 7);
        List<StoredRow> sent = new ArrayList<>();
        try (StateTables.View view = replica(0).view()) {
            replica(0).deleteAllBut(0);
            replica(0)
                    .readAll(
                            view,
                            7,
                            (key, value) -> sent.add(StoredRow.newBuilder()
                                    .setKey(ByteString.copyFrom(key))
                                    .setValue(ByteString.copyFrom(value))
                                    .build()));
        }

        replica(1).copy(90, sent);

        assertThat(values(replica(1), 90))
                .containsExactly("queue 0", "queue 1", "queue 2", "consumers 0", "consumers 1", "consumers 2");
        assertThat(values(replica(0), 7)).isEmpty();
    }
}
