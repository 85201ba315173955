package io.holdfast.node.queue.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.queue.AcquireTerms;
import io.holdfast.consensus.queue.LeasedRecord;
import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.TakeMode;
import io.holdfast.internal.v1.TakeRequest;
import io.holdfast.record.LogRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which node gets the next records. */
class FeedSchedulerTest implements FeedScheduler.Source {
    private static final List<LeasedRecord> ONE =
            List.of(new LeasedRecord(0, 0, new LogRecord(0, null, null, List.of()), 1, 1, 1, 0, false, false, 0));

    private final Steps steps = new Steps();
    private final FeedExecutor serial = steps.newSerial();
    private final FeedScheduler scheduler = new FeedScheduler(this, serial);
    private final Map<String, CompletableFuture<List<LeasedRecord>>> waits = new HashMap<>();
    private final Map<String, Integer> acquired = new HashMap<>();
    private final FeedState a = new FeedState("a");
    private final FeedState b = new FeedState("b");
    private boolean limitsMembers;
    private boolean isLeasing;
    private FeedState withUncollected;

    @Override
    public CompletableFuture<List<LeasedRecord>> acquire(String member, AcquireTerms terms, boolean early) {
        acquired.put(member, terms.recordsMax());
        return CompletableFuture.completedFuture(ONE);
    }

    @Override
    public long ready() {
        return 40;
    }

    @Override
    public CompletableFuture<List<LeasedRecord>> whenReady(String member, AcquireTerms terms) {
        CompletableFuture<List<LeasedRecord>> wait = new CompletableFuture<>();
        waits.put(member, wait);
        return wait;
    }

    @Override
    public void endWait(CompletableFuture<List<LeasedRecord>> wait) {
        if (!isLeasing) {
            waits.values().remove(wait);
            wait.cancel(false);
        }
    }

    @Override
    public boolean mayTake(FeedState feedState) {
        return true;
    }

    @Override
    public boolean isLeasingTo(FeedState feedState) {
        return feedState == withUncollected;
    }

    @Override
    public boolean limitsMembers() {
        return limitsMembers;
    }

    private CompletableFuture<List<LeasedRecord>> take(FeedState feedState, TakeMode mode, int priority, int records) {
        TakeRequest request = TakeRequest.newBuilder()
                .setMode(mode)
                .setPriority(priority)
                .setRecordsMax(records)
                .build();
        CompletableFuture<List<LeasedRecord>> result = CompletableFuture.supplyAsync(
                        () -> scheduler.take(feedState, request), serial::run)
                .thenCompose(taken -> taken);
        steps.runAll();
        return result;
    }

    private CompletableFuture<List<LeasedRecord>> await(FeedState feedState, int priority, int records) {
        return take(feedState, TakeMode.TAKE_MODE_WAIT, priority, records);
    }

    private void lease(String member) {
        assertThat(waits).containsOnlyKeys(member);
        waits.remove(member).complete(ONE);
        steps.runAll();
    }

    @Test
    void shouldLetOneFeedWaitAtATimeAndTakeTurns() {
        CompletableFuture<List<LeasedRecord>> first = await(a, 0, 10);
        await(b, 0, 10);

        lease("a");
        await(a, 0, 10);
        lease("b");
        await(b, 0, 10);

        assertThat(first).isCompletedWithValue(ONE);
        assertThat(waits).containsOnlyKeys("a");
    }

    @Test
    void shouldServeALowerPriorityOnlyWhenTheHigherHasNoCredit() {
        await(a, 0, 10);
        await(b, 1, 2);

        lease("b");
        assertThat(waits).as("b has credit left").isEmpty();
        assertThat(take(a, TakeMode.TAKE_MODE_NOW, 0, 1)).isCompletedWithValue(List.of());
        await(b, 1, 1);
        lease("b");

        assertThat(waits).containsOnlyKeys("a");
    }

    @Test
    void shouldKeepTheTurnOfAFeedThatReservesMemoryForAMoment() {
        await(a, 0, 10);
        await(b, 0, 10);

        waits.remove("a").completeExceptionally(AcquireTerms.needs(1 << 20));
        steps.runAll();
        assertThat(waits).isEmpty();

        steps.pass(Duration.ofSeconds(1));
        steps.runAll();
        assertThat(waits).containsOnlyKeys("b");
    }

    @Test
    void shouldLetAFeedCollectItsRecordsWhileAnotherHasTheTurn() {
        await(a, 1, 10);
        withUncollected = b;

        assertThat(await(b, 0, 10)).isCompletedWithValue(ONE);
        assertThat(take(b, TakeMode.TAKE_MODE_NOW, 0, 10)).isCompletedWithValue(ONE);
        assertThat(waits).containsOnlyKeys("a");
    }

    @Test
    void shouldNotWaitForeverForAHigherPriority() {
        await(a, 0, 10);
        await(b, 1, 2);
        lease("b");

        steps.pass(Duration.ofSeconds(1));
        steps.runAll();

        assertThat(waits).containsOnlyKeys("a");
    }

    @Test
    void shouldPassOnRecordsThatAreLeasedWhileTheWaitEnds() {
        CompletableFuture<List<LeasedRecord>> ending = await(a, 0, 10);
        isLeasing = true;

        serial.run(() -> scheduler.end((feedState, take) -> true));
        lease("a");

        assertThat(ending).isCompletedWithValue(ONE);
    }

    @Test
    void shouldLetAllWaitIfOneCanBeAtItsOwnLimit() {
        limitsMembers = true;

        await(a, 0, 10);
        await(b, 0, 10);

        assertThat(waits).containsOnlyKeys("a", "b");
    }

    @Test
    void shouldDivideABurstAmongTheWaitingFeedsOfTheHighestPriority() {
        b.attendance = Attendance.newBuilder().setConsumers(3).build();
        await(a, 0, 1_000);
        await(b, 0, 1_000);
        await(new FeedState("lower"), -1, 1_000);

        waits.remove("a").complete(List.of());
        steps.runAll();

        assertThat(acquired).isEqualTo(Map.of("a", 10, "b", 30));
    }
}
