package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static io.holdfast.consensus.queue.TestQueues.offsets;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.queue.state.SettledOffsets;
import io.holdfast.internal.v1.QueueSaveSnapshot;
import io.holdfast.internal.v1.QueueSeek;
import io.holdfast.internal.v1.SettledOffsetsRow;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The states of snapshots in one partition, and seeks to them. */
class SnapshotsTest {
    private static final long SNAPSHOT = 3;

    private final TestQueues queues = new TestQueues();
    private final FakePartition partition = queues.partition;
    private final SnapshotRequests snapshots = queues.coordinator.snapshots();

    private void append(int records) {
        partition.append(Collections.nCopies(records, "").toArray(String[]::new));
    }

    private void save() {
        snapshots
                .save(
                        GROUP,
                        QueueSaveSnapshot.newBuilder().setSnapshotId(SNAPSHOT).build())
                .join();
    }

    private static SettledOffsetsRow row(long floor, long... lengths) {
        return SettledOffsetsRow.newBuilder()
                .setFloor(floor)
                .addAllLengths(LongStream.of(lengths).boxed().toList())
                .build();
    }

    private void restore(SettledOffsetsRow row) {
        snapshots
                .save(
                        0,
                        QueueSaveSnapshot.newBuilder()
                                .setSnapshotId(SNAPSHOT)
                                .setRestored(row)
                                .build())
                .join();
    }

    private void seek() {
        queues.coordinator
                .operators()
                .seek(GROUP, QueueSeek.newBuilder().setSnapshotId(SNAPSHOT).build())
                .join();
    }

    /** Accepts all records that the group gets, and returns their offsets. */
    private List<Long> drain() {
        List<Long> all = new ArrayList<>();
        for (List<LeasedRecord> leased = queues.acquire(100).join();
                !leased.isEmpty();
                leased = queues.acquire(100).join()) {
            leased.forEach(record -> all.add(record.offset()));
            queues.settle(Outcome.OUTCOME_ACCEPT, leased).join();
        }
        return all;
    }

    @Test
    void shouldGiveBackWhatWasUnsettledAndAllLaterRecords() {
        append(7);
        List<LeasedRecord> leased = queues.acquire(6).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, List.of(leased.get(0), leased.get(2)))
                .join();
        queues.settle(Outcome.OUTCOME_RETRY, leased.get(3)).join();
        queues.settle(Outcome.OUTCOME_REJECT, leased.get(4)).join();
        save();
        queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1)).join();
        append(1);
        drain();
        save(); // the request is repeated

        seek();

        assertThat(snapshots.describe(SNAPSHOT, null).getRecords()).isEqualTo(5);
        assertThat(queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(5)).join().get(0))
                .as("a lease from before the seek")
                .isPresent();
        List<LeasedRecord> again = queues.acquire(100).join();
        assertThat(again).extracting(LeasedRecord::offset).containsExactly(1L, 3L, 5L, 6L, 7L);
        assertThat(again).extracting(LeasedRecord::delivered).containsOnly(1);
    }

    @Test
    void shouldGiveBackParkedRecords() {
        queues.order = QueueOrder.QUEUE_ORDER_KEYED_PARK_FAILED;
        partition.append("a", "b", "a");
        List<LeasedRecord> leased = queues.acquire(5).join();
        queues.settle(Outcome.OUTCOME_REJECT, leased.get(0)).join();
        queues.settle(Outcome.OUTCOME_ACCEPT, leased.get(1)).join();
        save();

        seek();

        assertThat(drain()).containsExactly(0L, 2L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldReturnToAnyPatternOfSettledRecords(boolean hasFilter) {
        long seed = Seeds.first();
        Random random = new Random(seed);
        queues.inFlightMax = 1000;
        if (hasFilter) {
            queues.subjects = List.of("a");
            partition.matches = offset -> offset % 3 != 1;
        }
        append(600);
        TreeSet<Long> expected = new TreeSet<>(
                LongStream.range(0, 700).filter(partition.matches).boxed().toList());
        List<LeasedRecord> leased = queues.acquire(1 + random.nextInt(600)).join();
        int share = random.nextInt(101);
        List<LeasedRecord> accepted =
                leased.stream().filter(one -> random.nextInt(100) < share).toList();
        queues.settle(Outcome.OUTCOME_ACCEPT, accepted).join();
        accepted.forEach(record -> expected.remove(record.offset()));
        save();
        append(100);

        for (int round = 0; round < 2; round++) {
            seek();
            assertThat(drain()).as("seed %d", seed).containsExactlyElementsOf(expected);
        }
    }

    @Test
    void shouldLetAFilterPassOverMoreSettledMatchesThanItLooksAhead() {
        queues.subjects = List.of("a");
        partition.matches = offset -> offset % 2 == 1;
        append(60_002);
        restore(row(0, LongStream.generate(() -> 1).limit(60_000).toArray())); // all matches but the last are settled
        seek();

        queues.passOver();
        queues.passOver();

        assertThat(drain()).containsExactly(60_001L);
        assertThat(queues.coordinator.views().floor(GROUP)).isEqualTo(60_002);
    }

    @Test
    void shouldSaveAndSeekWithSmallCommandsHoweverManyRangesThereAre() {
        append(100_000);
        restore(row(0, LongStream.generate(() -> 1).limit(100_000).toArray()));
        partition.commands.clear();

        seek();
        snapshots
                .save(GROUP, QueueSaveSnapshot.newBuilder().setSnapshotId(4).build())
                .join();

        assertThat(partition.commands).allMatch(command -> command.getSerializedSize() < 100);
        assertThat(snapshots.describe(4, null).getRecords()).isEqualTo(50_000);
        assertThat(offsets(queues.acquire(3))).containsExactly(0L, 2L, 4L);
    }

    @Test
    void shouldNotMakeUncommittedRecordsReady() {
        TransactionStamp open = TransactionStamp.newBuilder().setProducerId(9).build();
        append(1);
        partition.append(open, "");
        append(2);
        restore(row(0, 2, 1));

        seek();

        assertThat(drain()).containsExactly(0L);
        partition.end(open, true);
        assertThat(drain()).containsExactly(1L, 3L);
    }

    @Test
    void shouldLeaveTheGroupWhereItIsIfTheSnapshotWasDeleted() {
        append(2);
        save();
        drain();
        snapshots.delete(SNAPSHOT).join();

        assertThatThrownBy(this::seek).hasMessageContaining("was deleted");

        assertThat(drain()).isEmpty();
        assertThat(snapshots.needed()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void shouldSettleNoLaterRecordIfFewerRecordsWereRestored() {
        append(4);
        restore(row(1, 2, 3, 1, 5));
        append(3);

        seek();

        assertThat(drain()).containsExactly(1L, 2L, 4L, 5L, 6L);
    }

    @Test
    void shouldKeepTheLongestRangesForABackup() throws InvalidProtocolBufferException {
        append(30);
        restore(row(2, 1, 4, 1, 1, 1, 5));

        assertThat(SettledOffsetsRow.parseFrom(snapshots.describe(SNAPSHOT, 2).getState()))
                .isEqualTo(row(2, 1, 4, 3, 5));
    }

    @Test
    void shouldRecognizeStatesThatDoNotAscend() {
        assertThat(List.of(
                        row(-1),
                        row(0, 1),
                        row(0, 0, 1),
                        row(0, 1, -1),
                        row(5, Long.MAX_VALUE, 1),
                        row(0, 1, Long.MAX_VALUE)))
                .noneMatch(SettledOffsets::isValid);
        assertThat(List.of(row(0), row(7, 1, 1))).allMatch(SettledOffsets::isValid);
    }
}
