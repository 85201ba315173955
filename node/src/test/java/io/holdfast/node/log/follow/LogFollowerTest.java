package io.holdfast.node.log.follow;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.request.ConnectionMemory;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.StoredRecord;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The order and the number of reads. {@code TopicFollowSimulationTest} has failures, retention and broken connections. */
class LogFollowerTest implements LogFollower.ResponseSource {
    private static final int READS_MAX = 4;

    private final Map<Integer, Long> next = new HashMap<>();
    private final Map<Integer, Long> ends = new HashMap<>();
    private final Map<Integer, LogFollower.Parent> parents = new HashMap<>();
    private final List<Integer> sent = new ArrayList<>();
    private final Deque<Runnable> steps = new ArrayDeque<>();
    private final MemoryShare share = MemoryShare.of(4 << 20);
    private final List<CompletableFuture<Void>> waits = new ArrayList<>();
    private boolean isReady = true;
    private int reads;
    private int silentPartition = -1;
    private final Map<Integer, Refusal> inTier = new HashMap<>();
    private final Deque<Refusal> refusals = new ArrayDeque<>();
    private final List<Refusal> failures = new ArrayList<>();

    private final LogFollower follower = new LogFollower(
            READS_MAX,
            new ConnectionMemory(share).port(1, 1, 0, false).accept(),
            () -> isReady,
            failures::add,
            steps::add,
            (task, nanos) -> steps.add(task));

    private void add(int partition, long records) {
        next.put(partition, 0L);
        ends.put(partition, records);
        follower.add(this, partition);
    }

    private void run() {
        follower.resume();
        while (!steps.isEmpty()) {
            steps.remove().run();
        }
    }

    @Test
    void shouldCountItsPartitionsAndFailWithoutMemoryForThem() {
        add(0, 1);
        assertThat(share.used()).isPositive();
        follower.remove(this);
        assertThat(share.used()).isZero();

        IntStream.range(0, 4_000).forEach(partition -> add(partition, 1));
        follower.stop();

        assertThat(failures).hasSize(1);
        assertThat(share.used()).isZero();
    }

    @Test
    void shouldCancelTheWaitsOfPartitionsThatItNoLongerFollows() {
        add(0, 1);
        run();
        assertThat(waits.get(0)).isNotDone();
        follower.remove(this);
        assertThat(waits.get(0)).isCancelled();

        add(1, 1);
        run();
        follower.stop();

        assertThat(waits).hasSize(2).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void shouldReadLittleAtOnceAndNothingForAClientThatDoesNotRead() {
        IntStream.range(0, 1_000).forEach(partition -> add(partition, 2));
        follower.resume();
        isReady = false;

        run();
        assertThat(reads).isEqualTo(READS_MAX);
        assertThat(sent).isEmpty();

        isReady = true;
        run();
        assertThat(sent).hasSize(2_000);
        assertThat(sent.subList(0, 1_000)).as("partitions take turns").doesNotHaveDuplicates();
        assertThat(reads).isEqualTo(READS_MAX + 2_000);
    }

    @Test
    void shouldKeepTheTurnOfADroppedPage() {
        IntStream.range(0, 3).forEach(partition -> add(partition, 10));

        for (int i = 0; i < 6; i++) {
            isReady = true;
            follower.resume();
            steps.removeLast().run();
            isReady = false;
            run();
        }

        assertThat(sent).containsExactlyInAnyOrder(0, 0, 1, 1, 2, 2);
    }

    @Test
    void shouldServeLocalRecordsWhileDownloadsStallAndThenDownloadFewAtOnce() {
        CompletableFuture<Void> indexes = new CompletableFuture<>();
        CompletableFuture<Void> pieces = new CompletableFuture<>();
        IntStream.range(0, 20).forEach(partition -> {
            add(partition, 1);
            inTier.put(partition, Refusal.downloading(indexes, Duration.ZERO));
        });
        add(20, 2);

        run();
        assertThat(sent).containsExactly(20, 20);

        inTier.replaceAll((partition, before) -> Refusal.downloading(pieces, Duration.ZERO));
        reads = 0;
        indexes.complete(null);
        run();
        assertThat(reads).isEqualTo(READS_MAX);

        inTier.clear();
        pieces.complete(null);
        run();
        assertThat(sent).hasSize(22);
    }

    @Test
    void shouldKeepTheTurnForADownloadWithPrecedence() {
        CompletableFuture<Void> download = new CompletableFuture<>();
        add(0, 1);
        inTier.put(0, Refusal.downloading(download, Duration.ofHours(1)));
        run();
        add(1, 1);
        run();
        assertThat(sent).isEmpty();

        inTier.clear();
        download.complete(null);
        run();

        assertThat(sent).containsExactly(0, 1);
    }

    @Test
    void shouldPassASilentPartitionAfterItsHeadStart() {
        follower.giveReadsHeadStart(Duration.ofSeconds(1));
        silentPartition = 0;
        IntStream.range(0, 3).forEach(partition -> add(partition, 2));
        follower.resume();
        assertThat(reads).isOne();

        run();

        assertThat(sent).containsExactly(1, 2, 1, 2);
    }

    @Test
    void shouldWaitForAllAncestorsOfAPartition() {
        add(0, 3);
        add(1, 0);
        add(2, 1);
        parents.put(1, new LogFollower.Parent(0, OptionalLong.of(3)));
        parents.put(2, new LogFollower.Parent(1, OptionalLong.of(0)));

        run();

        assertThat(sent).containsExactly(0, 0, 0, 2);
    }

    @Test
    void shouldWaitUntilTheEndOfTheParentIsKnown() {
        add(0, 1);
        add(1, 1);
        parents.put(1, new LogFollower.Parent(0, OptionalLong.empty()));
        run();
        assertThat(sent).containsExactly(0);

        parents.put(1, new LogFollower.Parent(0, OptionalLong.of(1)));
        run();

        assertThat(sent).containsExactly(0, 1);
    }

    @Test
    void shouldReadDamagedRecordsAgainUntilNoReplicaHasThem() {
        add(0, 1);
        refusals.add(Refusal.of(ErrorReason.ERROR_REASON_DATA_DAMAGED, "here"));
        refusals.add(Refusal.of(
                ErrorReason.ERROR_REASON_DATA_DAMAGED, "everywhere", Map.of(IntactReplicas.EVERYWHERE, "true")));

        run();

        assertThat(failures).map(Refusal::message).containsExactly("everywhere");
    }

    @Override
    public Map<Integer, Long> next() {
        return next;
    }

    @Override
    public LogFollower.Parent parent(int partition) {
        return parents.get(partition);
    }

    @Override
    public RequestContext nextRequest() {
        return RequestContext.ofNode(1);
    }

    @Override
    public CompletableFuture<ReadResponse> read(RequestContext context, int partition, long offset) {
        reads++;
        if (partition == silentPartition) {
            return new CompletableFuture<>();
        }
        if (inTier.containsKey(partition)) {
            return CompletableFuture.failedFuture(inTier.get(partition));
        }
        if (!refusals.isEmpty()) {
            return CompletableFuture.failedFuture(refusals.remove());
        }
        ReadResponse.Builder response = ReadResponse.newBuilder().setHighWatermark(ends.get(partition));
        if (offset < ends.get(partition)) {
            response.addRecords(StoredRecord.newBuilder().setOffset(offset));
        }
        return CompletableFuture.completedFuture(
                response.setNextOffset(offset + response.getRecordsCount()).build());
    }

    @Override
    public CompletableFuture<Long> earliest(int partition) {
        return CompletableFuture.completedFuture(0L);
    }

    @Override
    public CompletableFuture<Void> readable(int partition, long offset) {
        CompletableFuture<Void> wait = new CompletableFuture<>();
        waits.add(wait);
        return wait;
    }

    @Override
    public void send(int partition, ReadResponse response) {
        sent.add(partition);
        next.put(partition, response.getNextOffset());
    }

    @Override
    public void sendDeleted(int partition, long fromOffset, long untilOffset) {
        throw new AssertionError("nothing was deleted");
    }
}
