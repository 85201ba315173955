package io.holdfast.consensus.schedule;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.SinglePartition;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.PreparedDecision;
import io.holdfast.record.Compression;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.record.RecordHeader;
import io.holdfast.storage.state.StateTables;
import io.holdfast.v1.ErrorReason;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prepared records in a real partition. The tests give the questions their time. */
class PreparedRecordsTest {
    private static final long WINDOW_MS = 3_600_000;

    @TempDir
    Path folder;

    private SinglePartition partition;
    private PartitionReplica replica;
    private PreparedDecisions decisions;

    @BeforeEach
    void open() throws Exception {
        partition = new SinglePartition(folder);
        replica = partition.replica();
        decisions = replica.schedule().decisions();
    }

    @AfterEach
    void close() throws IOException {
        partition.close();
    }

    private static ByteBuffer batch(String group, String id, long nowMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new PreparedRecord(new LogRecord(
                        0,
                        null,
                        new byte[1],
                        List.of(
                                new RecordHeader(HeaderNames.PREPARED_BY, group.getBytes(UTF_8)),
                                new RecordHeader(HeaderNames.MESSAGE_ID, id.getBytes(UTF_8)))))
                .stamped(nowMs));
        return batch.build();
    }

    private CompletableFuture<Long> prepare(String group, String id, long nowMs) {
        return replica.writes()
                .append(new BatchAppend(
                        batch(group, id, nowMs), null, BatchAppend.Terms.NONE.withDueMs(SchedulePosition.NEVER_MS)))
                .thenApply(AppendResult::firstOffset);
    }

    private long prepare(String id) {
        return prepare("tills", id, 0).join();
    }

    private static void assertRefused(CompletableFuture<?> decision, ErrorReason reason) {
        assertThatThrownBy(decision::join)
                .cause()
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void shouldKeepFirstDecisionsAndAttemptsThroughAReplayAndACheckpoint() throws Exception {
        long paid = prepare("paid");
        long unpaid = prepare("unpaid");
        long open = prepare("open");
        assertThat(decisions.commit(paid, "paid", 0).join().isRepeated()).isFalse();
        assertThat(decisions.rollBack(unpaid, "unpaid").join().isRepeated()).isFalse();

        for (Closeable end : List.<Closeable>of(partition::stop, partition::hibernate)) {
            end.close();
            partition.open();

            assertThat(decisions.commit(paid, "paid", 0).join().isRepeated()).isTrue();
            assertThat(decisions.rollBack(unpaid, "unpaid").join().isRepeated()).isTrue();
            assertRefused(decisions.rollBack(paid, "paid"), ErrorReason.ERROR_REASON_ALREADY_DECIDED);
            assertRefused(decisions.commit(unpaid, "unpaid", 0), ErrorReason.ERROR_REASON_ALREADY_DECIDED);
            assertRefused(decisions.commit(open, "other", 0), ErrorReason.ERROR_REASON_SCHEDULE_NOT_FOUND);
            assertRefused(decisions.commit(paid, "other", 0), ErrorReason.ERROR_REASON_SCHEDULE_NOT_FOUND);
            assertThat(List.of(prepare("paid"), prepare("open"))).containsExactly(paid, open);
            assertThat(replica.schedule().prepared()).isEqualTo(1);
            assertThat(replica.highWatermark()).isEqualTo(1);
        }
        assertThat(ask(new PreparedQuestions(replica.schedule(), 0), 6_000, 9)).containsExactly("open");
        partition.hibernate();
        assertThat(replica.schedule().needsLeaderMs()).isZero();
    }

    @Test
    void shouldLetOneOfTwoRacingDecisionsWin() {
        int committed = 0;
        for (int i = 0; i < 20; i++) {
            String id = "m" + i;
            long number = prepare(id);
            CompletableFuture<?> first = i % 2 == 0 ? decisions.commit(number, id, 0) : decisions.rollBack(number, id);
            CompletableFuture<?> second = i % 2 == 0 ? decisions.rollBack(number, id) : decisions.commit(number, id, 0);

            boolean hasFirstWon = first.handle((ok, failure) -> failure == null).join();
            assertRefused(hasFirstWon ? second : first, ErrorReason.ERROR_REASON_ALREADY_DECIDED);
            (hasFirstWon ? first : second).join();
            committed += hasFirstWon == (i % 2 == 0) ? 1 : 0;
        }
        assertThat(replica.highWatermark()).isEqualTo(committed);
        assertThat(replica.schedule().bytes()).isZero();
        assertThat(replica.schedule().isActive()).isFalse();
    }

    @Test
    void shouldUseAMessageIdOnlyAtTheCommit() {
        decisions.rollBack(prepare("order"), "order").join();
        decisions.commit(prepare("order"), "order", WINDOW_MS).join();

        PreparedDecision duplicate = decisions
                .commit(prepare("others", "order", 0).join(), "order", WINDOW_MS)
                .join()
                .decision();

        assertThat(duplicate.hasOffset()).isTrue();
        assertThat(replica.highWatermark()).isEqualTo(1);
        assertThat(replica.schedule().prepared()).isZero();
    }

    @Test
    void shouldForgetACommitWithTimeAndWhenAnotherDecisionTakesItsRow() throws IOException {
        try (StateTables tables = StateTables.open(folder.resolve("history"), folder.resolve("native"))) {
            PreparedHistory history =
                    new PreparedHistory(new ComponentRows(tables, GroupId.ofPartition(1, 0), 0, ScheduleTable.TYPE));
            PreparedRecord record = PreparedRecord.of(batch("tills", "old", 0));
            history.removed(7, record, PreparedDecision.newBuilder().setCommitted(true), 0);
            assertThat(history.earlier(record, 120_000)).isEqualTo(SchedulePosition.prepared(7));
            assertThat(history.earlier(record, 120_001)).isNull();

            history.removed(7 + 65_536, PreparedRecord.of(batch("tills", "new", 0)), PreparedDecision.newBuilder(), 0);

            assertThat(history.decision(7)).isNull();
            assertThat(history.earlier(record, 0)).isNull();
        }
    }

    /** The message ids that the watchers get in one step, if those of each group have room for so many. */
    private static List<String> ask(PreparedQuestions questions, long nowMs, int room) {
        Map<String, Integer> counts = new HashMap<>();
        List<String> taken = new ArrayList<>();
        for (PreparedQuestions.Question question : questions.step(nowMs)) {
            boolean isTaken = counts.merge(question.record().group(), 1, Integer::sum) <= room;
            questions.offered(question, isTaken);
            if (isTaken) {
                taken.add(question.record().messageId());
            }
        }
        return taken;
    }

    @Test
    void shouldAskAfterSixSecondsAndThenEveryThirtyUntilTheDecision() {
        PreparedQuestions questions = new PreparedQuestions(replica.schedule(), 0);
        long number = prepare("open");

        for (long second = 0; second < 1_000; second++) {
            assertThat(ask(questions, 1_000 * second, 9))
                    .as("second %s", second)
                    .hasSize(second % 30 == 6 ? 1 : 0);
        }
        assertThat(ask(questions, -WINDOW_MS, 9)).as("the clock was set back").hasSize(1);
        decisions.rollBack(number, "open").join();
        assertThat(ask(questions, WINDOW_MS, 9)).isEmpty();
    }

    @Test
    void shouldAskInPagesAndAboutNewRecordsMeanwhile() {
        IntStream.range(0, 600)
                .mapToObj(i -> prepare("gone", "m" + i, 0))
                .toList()
                .forEach(CompletableFuture::join);
        PreparedQuestions questions = new PreparedQuestions(replica.schedule(), 0);
        prepare("new");

        assertThat(ask(questions, 6_000, 999)).hasSize(251).contains("new");
        assertThat(ask(questions, 6_001, 999)).hasSize(250);
        assertThat(ask(questions, 6_002, 999)).hasSize(100).endsWith("m599");
        assertThat(ask(questions, 6_003, 999)).isEmpty();
    }

    @Test
    void shouldBringASlowWatcherEachRecordInTurn() {
        List.of("a", "b", "c").forEach(this::prepare);
        prepare("others", "z", 0).join();
        PreparedQuestions questions = new PreparedQuestions(replica.schedule(), 0);

        assertThat(ask(questions, 6_000, 2)).containsExactly("a", "b", "z");
        assertThat(ask(questions, 36_000, 0)).isEmpty();
        assertThat(ask(questions, 66_000, 2)).containsExactly("c", "z");
        assertThat(ask(questions, 96_000, 2)).containsExactly("a", "b", "z");
    }
}
