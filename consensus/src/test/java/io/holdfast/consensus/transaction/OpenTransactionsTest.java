package io.holdfast.consensus.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.partition.TableReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OpenTransactionsTest {
    private static final long DEADLINE_MS = 60_000;

    private StateTables tables;
    private TableReplica<OpenTransactions> replica;
    private long index;

    @BeforeEach
    void open(@TempDir Path folder) throws IOException {
        tables = StateTables.open(folder.resolve("state"), folder.resolve("native"));
        replica = new TableReplica<>(tables, GroupId.ofPartition(1, 0), OpenTransactions.TYPE);
    }

    @AfterEach
    void close() throws IOException {
        tables.close();
    }

    @Test
    void shouldHoldTheStableOffsetAtTheOldestOpenTransaction() {
        table().join(stamp(3, 1));
        assertThat(table().stableOffset(5)).as("it has no records").isEqualTo(5);
        table().appended(stamp(1, 1), 5, 2);
        table().appended(stamp(2, 1), 7, 1);
        table().appended(stamp(1, 1), 8, 2);
        table().appended(stamp(1, 1), 10, 1);
        assertThat(table().stableOffset(11)).isEqualTo(5);
        assertThat(table().list()).extracting(OpenTransaction::firstOffset).containsExactly(5L, 7L, null);

        assertThat(table().end(end(stamp(1, 1), false), 0))
                .containsExactly(new OffsetRange(5, 7), new OffsetRange(8, 11));
        assertThat(table().stableOffset(11)).isEqualTo(7);
        assertThat(table().end(end(stamp(2, 1), true), 0)).isEmpty();
        assertThat(table().stableOffset(11)).isEqualTo(11);
        assertThat(table().count()).isEqualTo(1);
    }

    @Test
    void shouldKeepLateMessagesFromALaterTransaction() {
        table().end(end(stamp(1, 4), false), 0);
        table().appended(stamp(1, 5), 0, 1);

        assertThat(table().join(stamp(1, 4))).as("its end came first").isFalse();
        assertThat(table().end(end(stamp(1, 3), false), 0)).isEmpty();
        assertThat(table().join(stamp(1, 4))).isFalse();
        assertThat(table().list()).containsExactly(new OpenTransaction(stamp(1, 5), 0L));

        table().end(end(stamp(1, 5), true), 0);
        assertThat(table().end(end(stamp(1, 5), false), 0))
                .as("it is committed")
                .isEmpty();
    }

    @Test
    void shouldContinueAfterARestartAndInACopy() throws IOException {
        table().appended(stamp(1, 2), 3, 2);
        table().appended(stamp(2, 7), 5, 1);
        restart();
        table().appended(stamp(1, 2), 9, 1);
        table().end(end(stamp(2, 7), true), 0);
        restart();

        replica = copy();

        assertThat(table().list()).containsExactly(new OpenTransaction(stamp(1, 2), 3L));
        assertThat(table().accepts(stamp(2, 7))).isFalse();
        assertThat(table().accepts(stamp(2, 8))).isTrue();
        assertThat(table().end(end(stamp(1, 2), false), 0))
                .containsExactly(new OffsetRange(3, 5), new OffsetRange(9, 10));
        restart();
        assertThat(table().list()).isEmpty();
    }

    @Test
    void shouldRefuseTheLateWritesOfForgottenProducers() throws IOException {
        TransactionStamp stillOpen = stamp(0, 1);
        table().join(stillOpen);
        int producers = 3 * EndedTransactions.ROWS_MIN;
        long apartMs = EndedTransactions.KEEP_MS / 100;
        for (int producer = 1; producer <= producers; producer++) {
            table().end(end(stamp(producer, 9, producer * apartMs + DEADLINE_MS), false), producer * apartMs);
        }
        restart();
        replica = copy();

        int[] rows = {0};
        replica.rows().readAll((key, value) -> rows[0]++);
        assertThat(rows[0]).isEqualTo(EndedTransactions.ROWS_MIN + 1);
        table().end(end(stamp(1, 3), false), producers * apartMs); // an older end must not make 9 look new
        for (int producer = 1; producer <= producers; producer++) {
            assertThat(table().accepts(stamp(producer, 9, producer * apartMs + DEADLINE_MS)))
                    .isFalse();
        }
        assertThat(table().accepts(stamp(1, 10, producers * apartMs + 1))).isTrue();
        assertThat(table().accepts(stillOpen)).isTrue();
    }

    @Test
    void shouldLimitTheRowsOfTransactionsThatEndAtOnce() {
        EndedTransactions ended = new EndedTransactions();

        for (int producer = 0; producer <= EndedTransactions.ROWS_MAX; producer++) {
            ended.add(producer, 1, DEADLINE_MS + producer, 0);
        }

        assertThat(ended.size()).isEqualTo(EndedTransactions.ROWS_MAX);
        assertThat(ended.includes(stamp(0, 1))).isTrue();
    }

    private OpenTransactions table() {
        return replica.table();
    }

    private void restart() throws IOException {
        replica.checkpoint(++index, 0);
        replica.restart();
    }

    private TableReplica<OpenTransactions> copy() throws IOException {
        TableReplica<OpenTransactions> other =
                new TableReplica<>(tables, GroupId.ofPartition(1, 1), OpenTransactions.TYPE);
        TableReplica<OpenTransactions>.Copy copy = replica.copyTo(other);
        copy.read();
        copy.send(Integer.MAX_VALUE);
        copy.adopt();
        return other;
    }

    static TransactionStamp stamp(long producerId, long number) {
        return stamp(producerId, number, DEADLINE_MS);
    }

    private static TransactionStamp stamp(long producerId, long number, long deadlineMs) {
        return TransactionStamp.newBuilder()
                .setId("id-" + producerId)
                .setProducerId(producerId)
                .setNumber(number)
                .setDeadlineMs(deadlineMs)
                .build();
    }

    static TransactionEnd end(TransactionStamp stamp, boolean commit) {
        return TransactionEnd.newBuilder()
                .setProducerId(stamp.getProducerId())
                .setNumber(stamp.getNumber())
                .setDeadlineMs(stamp.getDeadlineMs())
                .setCommit(commit)
                .build();
    }
}
