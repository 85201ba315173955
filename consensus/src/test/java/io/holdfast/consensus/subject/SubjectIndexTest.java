package io.holdfast.consensus.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the index saves, and when its rows come and go. */
class SubjectIndexTest {
    private static final GroupId GROUP = GroupId.ofPartition(1, 0);
    private static final int DEVICES = 100;
    private static final int SENSORS = 50;
    /** Last values cannot scan the whole log. */
    private static final SearchLimits LIMITS = new SearchLimits(32 << 20, 256 << 10, 50_000, 10_000, 32_768, 4);

    private final MemoryReplica replica = new MemoryReplica(LIMITS);
    private Path folder;
    private SubjectIndex index;
    private long nanos;
    private boolean isDiskFull;

    @BeforeEach
    void fill(@TempDir Path root) {
        folder = root.resolve("index");
        index = open();
        for (int sensor = 0; sensor < SENSORS; sensor++) {
            String name = ".s" + sensor;
            replica.append(IntStream.range(0, DEVICES)
                    .mapToObj(device -> "devices." + device + name)
                    .toList());
        }
        replica.commit();
    }

    @AfterEach
    void close() {
        index.close();
    }

    @Test
    void shouldReadOnlyTheBatchesThatMatch() {
        assertThat(batchesToFind("devices.*.s7", DEVICES)).isEqualTo(SENSORS);

        catchUp();

        assertThat(batchesToFind("devices.*.s7", DEVICES)).isOne();
        assertThat(batchesToFind("devices.*.none", 0)).isZero();
    }

    @Test
    void shouldKeepItsRowsOverARestart() {
        catchUp();
        index.close();
        index = open();
        replica.batchesRead = 0;

        catchUp();

        assertThat(replica.batchesRead).isOne();
        assertThat(batchesToFind("devices.*.s7", DEVICES)).isOne();
    }

    @Test
    void shouldBuildADamagedIndexAgain() throws IOException {
        catchUp();
        index.close();
        try (Stream<Path> files = Files.list(folder)) {
            Path table = files.filter(file -> file.toString().endsWith(".sst"))
                    .findAny()
                    .orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 2] ^= 1;
            Files.write(table, bytes);
        }
        index = open();
        catchUp();

        assertThat(batchesToFind("devices.*.s7", DEVICES)).isEqualTo(SENSORS);

        catchUp();
        assertThat(index.lag()).isEqualTo(DEVICES * SENSORS);
        nanos += SubjectIndex.AFTER_FAILURE.toNanos();
        catchUp();
        assertThat(batchesToFind("devices.*.s7", DEVICES)).isOne();
    }

    @Test
    void shouldNotGrowWhileTheDiskIsFull() {
        isDiskFull = true;
        catchUp();
        assertThat(index.lag()).isEqualTo(DEVICES * SENSORS);

        isDiskFull = false;
        catchUp();
        assertThat(index.lag()).isZero();
    }

    @Test
    void shouldDropTheRowsOfRemovedRecords() throws IOException {
        catchUp();
        replica.trim(DEVICES * (SENSORS - 10));
        assertThat(rowsAfterARebuild()).isEqualTo(1 + DEVICES * 10);

        catchUp();
        replica.records.headMap(replica.end - 3).clear();
        assertThat(rowsAfterARebuild()).isEqualTo(1 + 3);

        catchUp();
        replica.trim(replica.end);
        assertThat(rowsAfterARebuild()).isOne();
    }

    @Test
    void shouldExistOnlyWhileAReplicaNeedsIt() throws IOException {
        index.round(Map.of(), true);
        assertThat(folder).doesNotExist();

        catchUp();
        index.round(Map.of(), false);
        assertThat(rows()).isEqualTo(1 + DEVICES * SENSORS);

        index.round(Map.of(GroupId.ofPartition(2, 0), new MemoryReplica(LIMITS)), true);
        assertThat(rows()).isZero();

        index.round(Map.of(), true);
        assertThat(folder).doesNotExist();
    }

    @Test
    void shouldLimitTheScanForLastValues() {
        assertThatThrownBy(() -> lastValues("devices.7.>", false))
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.message()).startsWith("list subjects in the topic 'a'"));
        assertThatThrownBy(() -> lastValues("devices.7.>", true))
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.ERROR_REASON_UNAVAILABLE));
        assertThat(lastValues("devices.7.s" + (SENSORS - 1), false)).hasSize(1);

        catchUp();

        assertThat(lastValues("devices.7.>", true)).hasSize(SENSORS);
    }

    private SubjectIndex open() {
        return new SubjectIndex(folder, () -> nanos, () -> isDiskFull);
    }

    private void catchUp() {
        boolean hasMore = true;
        while (hasMore) {
            hasMore = index.round(Map.of(GROUP, replica), true);
        }
    }

    private int batchesToFind(String filter, int expected) {
        replica.batchesRead = 0;
        ReplicaSubjects.Matches matches =
                replica.subjects().find(selection(filter), record -> true, 0, replica.end, Integer.MAX_VALUE);
        assertThat(matches.offsets()).hasSize(expected);
        assertThat(matches.completeUntil()).isEqualTo(replica.end);
        return replica.batchesRead;
    }

    private List<FoundRecord> lastValues(String filter, boolean getsIndex) {
        return replica.subjects()
                .lastValues(
                        selection(filter), LastValueSearch.Position.first(replica.end, null), 1_000, 1 << 20, getsIndex)
                .records();
    }

    private static SubjectSelection selection(String filter) {
        return new SubjectSelection(MemoryReplica.TOPIC, List.of(SubjectFilter.parse(filter)));
    }

    private int rowsAfterARebuild() throws IOException {
        nanos += IndexWriter.BETWEEN_REBUILDS.toNanos();
        catchUp();
        return rows();
    }

    /** Restarts the index. */
    private int rows() throws IOException {
        index.close();
        index = open();
        int count = 0;
        try (DerivedTable table = DerivedTable.open(folder);
                DerivedTable.Cursor rows = table.cursor(new byte[0])) {
            for (byte[] from = {}; rows.seek(from); from = DerivedTable.after(rows.key())) {
                count++;
            }
        }
        return count;
    }
}
