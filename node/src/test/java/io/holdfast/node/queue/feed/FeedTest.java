package io.holdfast.node.queue.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.FeedTerms;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.message.TestSocket;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueOrder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The consumers of one node. */
class FeedTest {
    private final Steps steps = new Steps();
    private final FakeLeader leader = new FakeLeader(steps);
    private final Feed feed = feed(leader, false);

    private Feed feed(FakeLeader of, boolean hasSingleConsumer) {
        return new Feed(
                1,
                new Feed.GroupSettings(1, hasSingleConsumer, !hasSingleConsumer),
                "m",
                FeedTerms.getDefaultInstance(),
                of,
                steps.newSerial());
    }

    private void append(FakeLeader to, int records) {
        steps.runAll();
        to.append(records);
        steps.runAll();
    }

    @Test
    void shouldServeConsumersInTurnAndHigherPrioritiesFirst() {
        TestConsumer first = new TestConsumer(feed);
        TestConsumer second = new TestConsumer(feed);
        TestConsumer preferred = new TestConsumer(feed, new ConsumerOptions("c", false, 5, List.of(new Credit(2))));

        append(leader, 5);
        append(leader, 1);

        assertThat(preferred.offsets).containsExactly(0L, 1L);
        assertThat(first.offsets).containsExactly(2L, 4L);
        assertThat(second.offsets).containsExactly(3L, 5L);
    }

    @Test
    void shouldObeyCreditThatShrinksAndGrowsWithoutCountingDeliveriesThatNobodySaw() {
        Credit credit = new Credit(10);
        TestConsumer consumer = new TestConsumer(feed, credit);
        steps.runAll();

        credit.limit(1);
        append(leader, 5);
        assertThat(consumer.offsets).containsExactly(0L);
        assertThat(leader.ready).hasSize(4);

        credit.limit(3);
        steps.runAll();
        assertThat(consumer.offsets).containsExactly(0L, 1L, 2L);
        assertThat(consumer.deliveryCounts).containsOnly(1);
    }

    @Test
    void shouldLeaveSharedCreditToOtherQueuesWhileIdleAndShareItWhileBusy() {
        Credit shared = new Credit(1);
        FakeLeader otherLeader = new FakeLeader(steps);
        TestConsumer one = new TestConsumer(feed, shared);
        TestConsumer other = new TestConsumer(feed(otherLeader, false), shared);

        append(otherLeader, 100);
        assertThat(other.offsets).containsExactly(0L);

        append(leader, 100);
        for (int round = 0; round < 20; round++) {
            assertThat(one.held.size() + other.held.size()).isEqualTo(1);
            one.settleAll(Verdict.ACCEPT);
            other.settleAll(Verdict.ACCEPT);
            steps.runAll();
        }
        assertThat(List.of(one.offsets.size(), other.offsets.size())).allMatch(count -> count >= 8);
    }

    @Test
    void shouldDeliverARequeuedMessageBeforeLaterOnes() {
        TestConsumer consumer = new TestConsumer(feed, new Credit(1));
        append(leader, 3);

        consumer.settleAll(Verdict.REQUEUE);
        steps.runAll();

        assertThat(consumer.offsets).containsExactly(0L, 0L);
        assertThat(consumer.deliveryCounts).containsExactly(1, 2);
    }

    private TestConsumer stickyConsumer() {
        return new TestConsumer(new Feed(
                1,
                new Feed.GroupSettings(1, false, true),
                "m",
                FeedTerms.newBuilder().setSticky(true).build(),
                leader,
                steps.newSerial()));
    }

    @Test
    void shouldNotLetATakeInFlightOvertakeReturnsWithStickyKeys() {
        TestConsumer consumer = stickyConsumer();
        append(leader, 2);

        leader.append(1);
        consumer.settleAll(Verdict.UNSEEN);
        steps.runAll();

        assertThat(consumer.offsets).containsExactly(0L, 1L, 0L, 1L, 2L);
        assertThat(consumer.deliveryCounts).containsOnly(1);
    }

    @Test
    void shouldTellAGatewayThatAnUnsentMessageMayOvertakeAReturn() {
        TestConsumer consumer = stickyConsumer();
        append(leader, 3);
        List<HeldMessage> held = List.copyOf(consumer.held);

        held.get(0).settle(Verdict.ACCEPT);
        assertThat(held.get(2).mayOvertake()).isFalse();
        held.get(1).settle(Verdict.REQUEUE);
        assertThat(held.get(2).mayOvertake()).isTrue();
    }

    @Test
    void shouldLetNothingOvertakeAnUnseenMessageWithoutStickyKeys() {
        TestConsumer consumer = new TestConsumer(feed);
        append(leader, 2);

        leader.append(1);
        consumer.settleAll(Verdict.UNSEEN);
        steps.runAll();

        assertThat(consumer.offsets).containsExactly(0L, 1L, 0L, 1L, 2L);
        assertThat(consumer.held).noneMatch(HeldMessage::mayOvertake);
    }

    @Test
    void shouldHoldBackOnlyTheConsumerThatReturnsAnUnseenMessage() {
        TestConsumer consumer = new TestConsumer(feed);
        TestConsumer other = new TestConsumer(feed);
        append(leader, 6);

        consumer.held.get(0).settle(Verdict.UNSEEN);
        other.held.get(0).settle(Verdict.REQUEUE);

        assertThat(consumer.held.get(1).mayOvertake()).isTrue();
        assertThat(other.held).noneMatch(HeldMessage::mayOvertake);
    }

    @Test
    void shouldNotAdmitAConsumerThatARollCallHasMissed() {
        leader.losesAnswer = () -> {
            leader.attendance = feed.rollCall(0).getAttendance();
            leader.losesAnswer = () -> false;
            return false;
        };

        CompletableFuture<Integer> knownAtAdmission = feed.consume(
                        QueueName.NONE,
                        new ConsumerOptions("c", false, 0, List.of()),
                        null,
                        new TestSocket().connection)
                .thenApply(consumer -> leader.attendance.getConsumers());
        steps.runAll();

        assertThat(knownAtAdmission).isCompletedWithValue(1);
    }

    @Test
    void shouldSendSettlementsTogether() {
        TestConsumer consumer = new TestConsumer(feed);
        append(leader, 500);

        consumer.settleAll(Verdict.ACCEPT);
        CompletableFuture<Integer> synced = feed.synced().thenApply(ok -> leader.accepted.size());
        steps.runAll();

        assertThat(synced).isCompletedWithValue(500);
        assertThat(leader.settleCalls).isEqualTo(1);
    }

    @Test
    void shouldLetAcceptsWaitBrieflyForEachOther() {
        TestConsumer consumer = new TestConsumer(feed, new Credit(10));
        for (int round = 1; round <= 2; round++) {
            for (int i = 0; i < 3; i++) {
                append(leader, 1);
                consumer.settleAll(Verdict.ACCEPT);
            }
            steps.runAll();
            assertThat(leader.settleCalls).isEqualTo(round - 1);

            steps.pass(Feed.ACCEPT_WAIT);
            steps.runAll();

            assertThat(leader.accepted).hasSize(3 * round);
            assertThat(leader.settleCalls).isEqualTo(round);
        }
    }

    @Test
    void shouldSendALaterAcceptIfTheFeedHasCollectedOneWhileItWasSettled() {
        Credit credit = new Credit(10);
        TestConsumer consumer = new TestConsumer(feed, credit);
        append(leader, 1);
        credit.limit(1);
        credit.available(
                () -> { // as another thread can, when the credit has woken the feed
                    credit.limit(10);
                    feed.synced();
                    steps.runAll();
                });
        consumer.settleAll(Verdict.ACCEPT);
        steps.pass(Feed.ACCEPT_WAIT);
        append(leader, 1);

        consumer.settleAll(Verdict.ACCEPT);
        steps.pass(Feed.ACCEPT_WAIT);
        steps.runAll();

        assertThat(leader.accepted).hasSize(2);
    }

    @Test
    void shouldSendAcceptsAtOnceIfTheyAreManyOrTheirConsumerLeaves() {
        TestConsumer consumer = new TestConsumer(feed);
        append(leader, Feed.ACCEPTS_WAITING_MAX);
        consumer.settleAll(Verdict.ACCEPT);
        steps.runAll();
        assertThat(leader.accepted).hasSize(Feed.ACCEPTS_WAITING_MAX);

        append(leader, 1);
        consumer.settleAll(Verdict.ACCEPT);
        CompletableFuture<Integer> cancelled = consumer.running.join().cancel().thenApply(ok -> leader.leased.size());
        steps.runAll();

        assertThat(cancelled).isCompletedWithValue(0);
    }

    @Test
    void shouldSendAcceptsAtOnceIfOtherRecordsCanWaitForThem() {
        QueueConfig roomy = QueueConfig.newBuilder().setInFlightMax(10_000).build();
        assertThat(Feed.GroupSettings.of(1, roomy).letsAcceptsWait()).isTrue();
        for (QueueConfig.Builder config : List.of(
                roomy.toBuilder().setOrder(QueueOrder.QUEUE_ORDER_KEYED),
                roomy.toBuilder().setInFlightMax(100),
                roomy.toBuilder().setMemberInFlightMax(100))) {
            FakeLeader its = new FakeLeader(steps);
            TestConsumer consumer = new TestConsumer(new Feed(
                    1,
                    Feed.GroupSettings.of(1, config.build()),
                    "m",
                    FeedTerms.getDefaultInstance(),
                    its,
                    steps.newSerial()));
            append(its, 1);

            consumer.settleAll(Verdict.ACCEPT);
            steps.runAll();

            assertThat(its.accepted).as("%s", config).hasSize(1);
        }
    }

    @Test
    void shouldTakeLittleForAConnectionWithoutRoomAndGiveItBackOnCancel() {
        TestConsumer stalled = new TestConsumer(feed);
        stalled.room = new CompletableFuture<>();
        append(leader, 5 * FeedDispatcher.RECORDS_MAX);
        assertThat(leader.leased).hasSize(2 * FeedDispatcher.RECORDS_MAX);

        CompletableFuture<Integer> cancelled = stalled.running.join().cancel().thenApply(ok -> leader.leased.size());
        steps.runAll();

        assertThat(cancelled).isCompletedWithValue(FeedDispatcher.RECORDS_MAX);
        assertThat(leader.attendance.getConsumers()).isZero();
    }

    @Test
    void shouldTakeNothingMoreWhileAConnectionSendsALargeMessage() {
        TestConsumer stalled = new TestConsumer(feed);
        stalled.room = new CompletableFuture<>();
        leader.leadingZeros = (int) Feed.BYTES_IN_FLIGHT;
        append(leader, 1);
        append(leader, 1);
        assertThat(leader.leased).hasSize(1);

        stalled.room.complete(null);
        steps.runAll();

        assertThat(stalled.held).hasSize(2);
    }

    @Test
    void shouldNotKeepTheContentOfMessagesThatWerePassedOn() {
        TestConsumer consumer = new TestConsumer(feed);

        append(leader, 1);

        assertThatThrownBy(consumer.held.get(0)::message).hasMessageContaining("not kept");
    }

    @Test
    void shouldGiveAllToTheSingleActiveConsumerUntilItLeaves() {
        Feed single = feed(leader, true);
        TestConsumer active = new TestConsumer(single, new Credit(1));
        TestConsumer waiting = new TestConsumer(single);
        append(leader, 3);
        assertThat(waiting.offsets).isEmpty();

        active.running.join().cancel();
        steps.runAll();

        assertThat(active.offsets).containsExactly(0L);
        assertThat(waiting.offsets).containsExactly(1L, 2L);
    }

    @Test
    void shouldRefuseAConsumerBesideAnExclusiveOne() {
        new TestConsumer(feed, new ConsumerOptions("c", true, 0, List.of()));
        TestConsumer second = new TestConsumer(feed);

        steps.runAll();

        assertThatThrownBy(second.running::join).hasMessageContaining("exclusive consumer");
    }

    @Test
    void shouldReturnTheCreditOfMessagesWhoseQueueIsGone() {
        Credit credit = new Credit(1);
        TestConsumer consumer = new TestConsumer(feed, credit);
        append(leader, 1);

        feed.end(Refusal::invalid);
        consumer.settleAll(Verdict.REQUEUE);
        steps.runAll();

        assertThat(consumer.ended).isDone();
        assertThat(credit.available(() -> {})).isEqualTo(1);
    }

    @Test
    void shouldLoseNoMessageAndNoCreditWhenAnswersAreLostAndLeadersChange() {
        long seed = Seeds.first();
        Random seeds = new Random(seed);
        for (int run = 0; run < 100; run++) {
            simulate(new Random(seeds.nextLong()));
        }
    }

    private void simulate(Random random) {
        FakeLeader faulty = new FakeLeader(steps);
        faulty.losesAnswer = () -> random.nextInt(8) == 0;
        Feed tested = feed(faulty, false);
        Credit shared = new Credit(5);
        List<TestConsumer> consumers = new ArrayList<>(List.of(new TestConsumer(tested, shared)));
        for (int step = 0; step < 1000; step++) {
            TestConsumer some = consumers.get(random.nextInt(consumers.size()));
            switch (random.nextInt(80)) {
                case 0 -> consumers.add(new TestConsumer(tested, new Credit(1 + random.nextInt(3)), shared));
                case 1 -> some.running.thenAccept(QueueConsumer::cancel);
                case 2 -> shared.limit(random.nextInt(8));
                case 3 -> faulty.changeTerm();
                case 4 -> some.settleAll(Verdict.REQUEUE);
                case 5 ->
                    tested.get(new QueueName("q", true, false), new TestSocket().connection)
                            .thenAccept(
                                    got -> got.ifPresent(one -> one.message().settle(Verdict.ACCEPT)));
                case 6, 7, 8 -> faulty.append(1 + random.nextInt(4));
                case 9, 10, 11, 12, 13 -> some.settleAll(Verdict.ACCEPT);
                case 14, 15, 16, 17 -> steps.pass(Duration.ofMillis(50));
                default -> steps.runOne(random);
            }
        }

        faulty.losesAnswer = () -> false;
        shared.limit(1000);
        consumers.add(new TestConsumer(tested));
        for (int round = 0; round < 10; round++) {
            consumers.forEach(consumer -> consumer.settleAll(Verdict.ACCEPT));
            steps.pass(Duration.ofMillis(100));
            steps.runAll();
        }
        assertThat(faulty.accepted)
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.range(0, faulty.end()).boxed().toList());
        assertThat(shared.available(() -> {})).isEqualTo(1000);
    }
}
