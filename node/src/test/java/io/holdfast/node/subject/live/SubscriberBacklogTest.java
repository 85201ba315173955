package io.holdfast.node.subject.live;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.node.TestMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriberBacklogTest {
    private static final int KIB = 1 << 10;
    private static final int MIB = 1 << 20;

    private final Counter dropped = new Counter();
    private long nanos;
    private final BacklogBudget budget =
            new BacklogBudget(FakeCluster.LIMITS, MemoryShare.of(128 * MIB), dropped, () -> nanos);

    private SubscriberBacklog open() {
        return budget.open(() -> {});
    }

    private static void fill(SubscriberBacklog backlog) {
        boolean fits = true;
        while (fits) {
            fits = backlog.offer(16 * KIB);
        }
    }

    @Test
    void shouldDropAndCountBeyondTheLimitOfASubscriber() {
        SubscriberBacklog backlog = open();

        fill(backlog);

        assertThat(backlog.pendingBytes()).isEqualTo(64 * MIB);
        assertThat(backlog.takeDropped()).isEqualTo(1);
        assertThat(backlog.takeDropped()).isZero();
        assertThat(dropped.getCount()).isEqualTo(1);
    }

    @Test
    void shouldGiveAllBytesBackAtTheClose() {
        SubscriberBacklog backlog = open();
        backlog.offer(MIB + 1);

        backlog.close();
        backlog.release(MIB + 1);

        assertThat(backlog.offer(1)).isFalse();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void shouldServeAFastSubscriberBesideManyThatStopTogether() {
        List<SubscriberBacklog> stuck =
                IntStream.range(0, 1_000).mapToObj(i -> open()).toList();
        SubscriberBacklog fast = open();

        for (int i = 0; i < 100; i++) {
            stuck.forEach(backlog -> backlog.offer(16 * KIB));
            assertThat(fast.offer(MIB)).isTrue();
            fast.release(MIB);
        }

        assertThat(budget.usedBytes()).isLessThanOrEqualTo(FakeCluster.LIMITS.nodeBytesMax());
    }

    @Test
    void shouldServeAFastSubscriberBesideManyThatStopOneAfterTheOther() {
        IntStream.range(0, 200).forEach(i -> fill(open()));

        assertThat(open().offer(MIB)).isTrue();
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(FakeCluster.LIMITS.nodeBytesMax());
    }

    @Test
    void shouldLeaveRoomForBurstsBesideManySubscribersThatReadSlowly() {
        List<SubscriberBacklog> slow =
                IntStream.range(0, 1_000).mapToObj(i -> open()).toList();
        for (int i = 0; i < 100; i++) {
            slow.forEach(backlog -> backlog.offer(16 * KIB));
            slow.forEach(backlog -> backlog.release(KIB));
        }
        SubscriberBacklog fast = open();

        for (int i = 0; i < 64; i++) {
            assertThat(fast.offer(16 * KIB)).isTrue();
        }

        assertThat(fast.takePauseMs()).isZero();
    }

    @Test
    void shouldNotTakeAnEmptyBacklogForSlowAfterOneMessageDidNotFit() {
        IntStream.range(0, 200).forEach(i -> fill(open()));
        SubscriberBacklog fast = open();

        assertThat(fast.offer(100 * MIB)).isFalse();

        assertThat(fast.offer(MIB)).isTrue();
    }

    @Test
    void shouldTakeScarceMemoryBackFromTheLargestSubscriberWithoutProgress() {
        List<String> discarded = new ArrayList<>();
        SubscriberBacklog reading = budget.open(() -> discarded.add("reading"));
        reading.offer(50 * MIB);
        budget.open(() -> discarded.add("large")).offer(25 * MIB);
        budget.open(() -> discarded.add("small")).offer(MIB);

        nanos += TimeUnit.SECONDS.toNanos(3);
        reading.release(KIB);
        open().offer(KIB);

        assertThat(discarded).containsExactly("large");
    }

    @Test
    void shouldPausePublishersOnlyForASubscriberThatIsFarBehindAndReads() {
        SubscriberBacklog backlog = open();
        backlog.offer(30 * MIB);
        assertThat(backlog.takePauseMs()).isZero();

        backlog.offer(10 * MIB);
        assertThat(backlog.takePauseMs()).isBetween(1, 10);

        nanos += TimeUnit.SECONDS.toNanos(2);
        assertThat(backlog.takePauseMs()).as("stuck").isZero();

        backlog.release(KIB);
        assertThat(backlog.takePauseMs()).isPositive();

        fill(backlog);
        backlog.release(KIB);
        assertThat(backlog.takePauseMs()).as("loses messages").isZero();
    }

    @Test
    void shouldPausePublishersForABoundedTimeUntilTheSubscriberHasCaughtUp() {
        SubscriberBacklog backlog = open();
        backlog.offer(60 * MIB);
        assertThat(pausedMsInAMinute(backlog)).isBetween(2_000, 2_100);

        backlog.release(50 * MIB);
        backlog.offer(50 * MIB);
        assertThat(pausedMsInAMinute(backlog)).as("has not caught up").isZero();

        backlog.release(backlog.pendingBytes() - KIB);
        backlog.offer(60 * MIB);
        assertThat(pausedMsInAMinute(backlog)).isBetween(2_000, 2_100);
    }

    /** The subscriber reads slowly, while three publishers pause at the same time. */
    private int pausedMsInAMinute(SubscriberBacklog backlog) {
        int paused = 0;
        for (int round = 0; round < 600; round++) {
            backlog.release(1);
            paused += Math.max(backlog.takePauseMs(), Math.max(backlog.takePauseMs(), backlog.takePauseMs()));
            nanos += TimeUnit.MILLISECONDS.toNanos(100);
        }
        return paused;
    }

    @Test
    void shouldPausePublishersLongBeforeManySubscribersLoseMessages() {
        List<SubscriberBacklog> all =
                IntStream.range(0, 100).mapToObj(i -> open()).toList();

        for (int i = 0; i < 40; i++) {
            all.forEach(backlog -> backlog.offer(16 * KIB));
        }

        assertThat(all).allMatch(backlog -> backlog.takePauseMs() > 0);
        assertThat(dropped.getCount()).isZero();
    }

    @Test
    void shouldCountContentOnceUntilItsLastHolderHasReleasedIt() {
        Object content = new Object();
        List<SubscriberBacklog> all =
                IntStream.range(0, 1_000).mapToObj(i -> open()).toList();

        assertThat(all.stream().filter(backlog -> backlog.offer(10, content, MIB)))
                .hasSize(1_000);
        all.get(0).offer(10, content, MIB);
        assertThat(budget.usedBytes()).isLessThan(4L * MIB);

        all.subList(1, 500).forEach(SubscriberBacklog::close);
        all.forEach(backlog -> backlog.release(10, content, MIB));
        assertThat(budget.usedBytes()).isGreaterThan(MIB);
        all.get(0).release(10, content, MIB);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void shouldServeAFastSubscriberBesideManyThatEachReadALargeMessageSlowly() {
        List<SubscriberBacklog> slow = new ArrayList<>();
        SubscriberBacklog fast = open();

        for (int i = 0; i < 1_000; i++) {
            int number = i;
            slow.add(budget.open(() -> slow.get(number).close()));
            slow.get(i).offer(0, new Object(), MIB);
            nanos += TimeUnit.MILLISECONDS.toNanos(5);
            slow.forEach(backlog -> backlog.release(0));

            assertThat(fast.offer(MIB)).isTrue();
            fast.release(MIB);
        }
    }

    @Test
    void shouldServeAFastSubscriberBesideTenThousandThatStopTogether() {
        List<SubscriberBacklog> stuck =
                IntStream.range(0, 10_000).mapToObj(i -> open()).toList();

        IntStream.range(0, 20).forEach(i -> stuck.forEach(backlog -> backlog.offer(KIB)));

        assertThat(open().offer(MIB)).isTrue();
    }

    @Test
    void shouldKeepItsReserveWhenOtherSharesTakeTheRestOfTheBudget() {
        MemoryBudget root = TestMemory.ofDefaultNode();
        BacklogBudget live = new BacklogBudget(FakeCluster.LIMITS, root.share(MemoryUse.LIVE), dropped, () -> nanos);
        SubscriberBacklog behind = live.open(() -> {});
        behind.offer(40 * MIB);

        root.share(MemoryUse.STATE).take(root.share(MemoryUse.STATE).available());

        assertThat(behind.offer(MIB)).isFalse();
        assertThat(live.open(() -> {}).offer(MIB)).isTrue();
    }

    @Test
    void shouldMakeRoomForABurstByEvictingThoseThatHaveStalledLongest() {
        List<SubscriberBacklog> stalled = new ArrayList<>();
        for (int i = 0; i < 3_580; i++) {
            int number = i;
            stalled.add(budget.open(() -> stalled.get(number).close()));
            stalled.get(i).offer(32 * KIB);
            nanos += 1_000;
        }
        stalled.get(0).release(KIB);
        nanos += TimeUnit.MILLISECONDS.toNanos(500);
        SubscriberBacklog fast = open();

        IntStream.range(0, 600).forEach(i -> fast.offer(KIB));

        assertThat(fast.takeDropped()).isZero();
        assertThat(stalled.get(0).pendingBytes()).isPositive();
        assertThat(stalled.get(1).pendingBytes()).isZero();
    }

    @Test
    void shouldPausePublishersBeforeSmallBacklogsFillASmallShare() {
        BacklogBudget small = new BacklogBudget(FakeCluster.LIMITS, MemoryShare.of(12 * MIB), dropped, () -> nanos);
        List<SubscriberBacklog> all =
                IntStream.range(0, 1_000).mapToObj(i -> small.open(() -> {})).toList();

        while (dropped.getCount() == 0 && all.stream().noneMatch(SubscriberBacklog::isBehind)) {
            all.forEach(backlog -> backlog.offer(KIB));
        }

        assertThat(dropped.getCount()).isZero();
    }
}
