package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.record.HeaderNames.TTL_MS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.util.Durations;
import io.holdfast.build.Seeds;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BacklogSweepTest {
    private final TestBacklog group = new TestBacklog();
    private final TestQueues queues = group.queues;

    private void setTtl(long ms) {
        group.config.setTtl(Durations.fromMillis(ms));
    }

    @Test
    void shouldExpireRecordsAtTheShorterTimeWithoutAMember() {
        setTtl(1000);
        group.config.setDeadLetterDropped(true);
        group.append(1);
        group.append(1, TTL_MS, 5000);
        group.append(1, TTL_MS, 100);

        group.pass(99);
        assertThat(group.partition.commands).isEmpty();
        group.pass(1);
        assertThat(group.deaths()).containsExactly("2 expired");
        group.pass(900);

        assertThat(group.deaths()).containsExactly("2 expired", "0 expired", "1 expired");
        assertThat(group.ready()).isZero();
    }

    @Test
    void shouldLeaveAGroupWithoutTheSettingsAlone() {
        group.append(3, TTL_MS, 100);

        group.pass(1000);

        assertThat(group.partition.commands).isEmpty();
        assertThat(group.take(5)).isEmpty();
        assertThat(group.state().floor()).isEqualTo(3);
        assertThat(group.dead()).isEmpty();
    }

    @Test
    void shouldExpireAHeldRecordOnlyWhenItReturns() {
        setTtl(1000);
        group.config.setDeadLetterDropped(true);
        group.append(3);
        List<LeasedRecord> held = queues.acquire(2).join();

        group.pass(5000);
        assertThat(group.deaths()).containsExactly("2 expired");
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, held.get(0)).join().get(0))
                .isEmpty();
        queues.settle(Outcome.OUTCOME_RELEASE, held.get(1)).join();
        group.pass(0);

        assertThat(group.deaths()).containsExactly("2 expired", "1 expired");
    }

    @Test
    void shouldDeliverWithATtlOfZeroOnlyToAMemberThatWaitsAndHasRoom() {
        setTtl(0);
        group.append(1);
        assertThat(group.take(1)).isEmpty();

        CompletableFuture<List<LeasedRecord>> waiting = queues.await("m", 1);
        group.append(2);
        group.pass(500);
        assertThat(waiting).isDone();
        assertThat(group.take(1)).containsExactly(1L);
        assertThat(group.take(1)).isEmpty();

        queues.await("m", 1).cancel(false);
        group.append(1);
        assertThat(group.take(1)).isEmpty();
    }

    @Test
    void shouldNotSpareRecordsForAMemberThatHadNoRoomForThem() {
        setTtl(0);
        group.append(1);
        group.partition.wallMs += 500;

        queues.await("m", 1);

        assertThat(group.take(1)).isEmpty();
    }

    @Test
    void shouldSpareRecordsForAWaitingMemberOnlyBriefly() {
        group.config.setBacklogMax(2);
        group.take(1);
        queues.await("m", 100);
        group.append(5);

        group.pass(0);
        assertThat(group.ready()).isEqualTo(5);
        group.pass(MemberDemand.GRACE_MS + 1);

        assertThat(group.ready()).isEqualTo(2);
    }

    @Test
    void shouldDeliverTheRecordBehindManyExpiredOnesAtTheFirstRequest() {
        group.config.setDeadLetterDropped(true);
        group.append(2500, TTL_MS, 0);
        group.append(1);

        assertThat(group.take(1)).containsExactly(2500L);
        assertThat(group.dead())
                .extracting(DeadRecord::getOffset)
                .isEqualTo(LongStream.range(0, 2500).boxed().toList());
    }

    @Test
    void shouldWaitForTheMoverWhenManyRecordsExpire() {
        setTtl(0);
        group.config.setDeadLetterDropped(true);
        group.append(6000);

        group.pass(0);
        assertThat(group.dead()).hasSize(5000);
        queues.coordinator
                .deadLetters()
                .moved(GROUP, Iterables.getLast(group.dead()).getNumber() + 1);
        group.pass(0);

        assertThat(group.dead()).hasSize(1000);
        assertThat(group.ready()).isZero();
    }

    @Test
    void shouldDropNothingWhilePausedAndAgainAfterASeek() {
        setTtl(10);
        group.config.setPaused(true).setBacklogMax(1);
        group.append(3);
        group.pass(100);
        assertThat(group.ready()).isEqualTo(3);

        group.config.setPaused(false).clearBacklogMax();
        group.pass(0);
        assertThat(group.ready()).isZero();

        queues.coordinator.operators().seek(GROUP, 0).join();
        assertThat(group.ready()).isEqualTo(3);
        group.pass(0);
        assertThat(group.ready()).isZero();
    }

    @Test
    void shouldTryAgainAfterALostEntry() {
        setTtl(10);
        group.take(1);
        group.append(1);
        group.partition.slow = true;
        group.pass(10);
        group.partition.failNext();
        group.partition.slow = false;

        group.pass(1000);

        assertThat(group.ready()).isZero();
    }

    @Test
    void shouldTryAgainAfterTheClockWasSetBack() {
        group.config.setBacklogMax(0);
        group.take(1);
        group.append(1);
        group.partition.slow = true;
        group.pass(0);
        group.partition.failNext();
        group.partition.slow = false;

        group.pass(-3_600_000);

        assertThat(group.ready()).isZero();
    }

    @Test
    void shouldNotReadAheadOfMembersUnlessSomebodyCanNotice() {
        group.config.setExpireEagerly(true);
        group.append(100);
        group.append(2, TTL_MS, 10);

        for (int i = 0; i < 5; i++) {
            group.take(1);
            group.pass(1000);
        }
        assertThat(group.reads).isEqualTo(5);
        queues.coordinator.sweeps().whenSwept(GROUP).join();
        assertThat(group.ready()).isEqualTo(95);

        group.append(1, TTL_MS, 10);
        group.pass(5000);
        assertThat(group.ready()).isEqualTo(95);
    }

    @Test
    void shouldMakeDeadLettersOnTimeWhileMembersTakeRecords() {
        group.config.setDeadLetterDropped(true);
        group.append(2);
        group.append(1, TTL_MS, 10);
        group.pass(0);
        group.take(1);

        group.pass(10);

        assertThat(group.deaths()).containsExactly("2 expired");
    }

    @Test
    void shouldNotReadSettledRecordsWhenAnOldOneReturns() {
        group.config.setBacklogBytesMax(1_000_000);
        group.append(1);
        List<LeasedRecord> old = queues.acquire(1).join();
        for (int i = 0; i < 200; i++) {
            group.append(50);
            queues.settle(Outcome.OUTCOME_ACCEPT, queues.acquire(50).join()).join();
        }

        for (int waiting : List.of(0, 3)) {
            group.append(waiting);
            group.reads = 0;
            queues.settle(Outcome.OUTCOME_RELEASE, old).join();
            old = queues.acquire(1).join();

            assertThat(old).extracting(LeasedRecord::offset).containsExactly(0L);
            assertThat(group.reads).isLessThan(10);
        }
        queues.settle(Outcome.OUTCOME_RELEASE, old).join();
        group.config.setBacklogBytesMax(39);
        assertThat(group.take(5)).containsExactly(10_001L, 10_002L, 10_003L);
    }

    @Test
    void shouldMakeNoDeadLettersOfRecordsThatTheFilterExcludes() {
        setTtl(10);
        group.config.setDeadLetterDropped(true);
        queues.subjects = List.of("a");
        group.partition.matches = offset -> offset % 2 == 1;
        group.append(5);

        group.pass(10);

        assertThat(group.deaths()).containsExactly("1 expired", "3 expired");
    }

    @Test
    void shouldDropTheOldestBeforeARequestAndNotCountLeasedRecords() {
        group.config.setBacklogMax(2).setDeadLetterDropped(true);
        group.append(2);
        List<LeasedRecord> held = queues.acquire(2).join();
        group.append(3);

        assertThat(group.take(1)).containsExactly(3L);
        queues.settle(Outcome.OUTCOME_RELEASE, held).join();
        group.pass(0);

        assertThat(group.deaths()).containsExactly("2 maxlen", "0 maxlen");
        assertThat(group.take(5)).containsExactly(1L, 4L);
    }

    @ParameterizedTest
    @CsvSource({
        "3, true, 3, 0", // the original may have finished some of them
        "3, true, 4, 4", // it would have dropped them all
        "5, false, 3, 0", // it was such a copy itself
        "5, false, 4, 6",
        "3, false, 1, 1"
    })
    void shouldKeepCopiedRecordsThatTheOriginalMayHaveKept(int copied, boolean areNewer, int later, long firstKept) {
        for (boolean limitsBytes : List.of(false, true)) {
            TestBacklog copy = new TestBacklog();
            copy.config.setBacklogMax(limitsBytes ? 100 : 3).setBacklogBytesMax(limitsBytes ? 30 : 1000);
            copy.partition.copied = new QueuePartition.Copied(copied, areNewer);
            copy.append(copied + later);

            assertThat(copy.take(20))
                    .isEqualTo(
                            LongStream.range(firstKept, copied + later).boxed().toList());
        }
    }

    @Test
    void shouldKeepTheNewestRecordsThatFitBothLimits() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        group.config.setBacklogMax(400).setBacklogBytesMax(9000);
        Deque<int[]> expected = new ArrayDeque<>();
        int offset = 0;
        for (int round = 0; round < 60; round++) {
            int largest = 1 + random.nextInt(100);
            for (int i = random.nextInt(200); i > 0; i--) {
                int size = random.nextInt(largest);
                group.appendBytes(size);
                expected.add(new int[] {offset++, size});
            }
            while (expected.size() > 400
                    || expected.stream().mapToInt(one -> one[1]).sum() > 9000) {
                expected.remove();
            }

            List<LeasedRecord> got = queues.acquire(1 + random.nextInt(20)).join();

            for (LeasedRecord record : got) {
                assertThat(record.offset()).as("seed " + seed).isEqualTo(expected.remove()[0]);
            }
            assertThat(group.ready()).as("seed " + seed).isEqualTo(expected.size());
            queues.settle(Outcome.OUTCOME_ACCEPT, got).join();
        }
    }

    @Test
    void shouldExplainWhenARecordExpires() {
        setTtl(60_000);
        group.config.setBacklogMax(7).setDeadLetterDropped(true);
        group.append(2);
        group.take(1);

        assertThat(queues.coordinator.views().explain(GROUP, 0).getExplanationList())
                .contains("Its time to live ends in 1m, but it does not expire while it is leased.");
        assertThat(queues.coordinator.views().explain(GROUP, 1).getExplanationList())
                .contains("Its time to live ends in 1m: the group then makes a dead letter of it.")
                .anyMatch(line -> line.startsWith("The backlog is limited to 7 records."));
    }

    @Test
    void shouldFindARecordBehindManyExpiredOnesWithoutSweeps() {
        TestBacklog plain = new TestBacklog();
        plain.append(3_000, HeaderNames.TTL_MS, 10);
        plain.append(1);
        plain.partition.wallMs += 5_000;

        assertThat(plain.take(1)).containsExactly(3_000L);
    }
}
