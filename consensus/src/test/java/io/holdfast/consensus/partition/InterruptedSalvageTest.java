package io.holdfast.consensus.partition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedSalvageTest {
    private static final Path FIXTURE = Path.of("src/test/resources/level-5/salvaged.zip");

    @Test
    void shouldRememberTheDroppedOffsetsUntilTheNextCheckpoint(@TempDir Path folder) throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            GroupId group = salvageTheSecondOfThree(partition, folder);
            partition.host().salvage(group); // as after a crash
            assertThat(partition.host().dropped(group)).containsExactly(new OffsetRange(1, 2));

            partition.open();
            append(partition, "fourth");
            partition.hibernate();
            assertThat(partition.host().dropped(group)).isEmpty();
        }
    }

    @Test
    void shouldReadTheDroppedOffsetsOfLevel5(@TempDir Path folder) throws IOException {
        try (FileSystem fixture = FileSystems.newFileSystem(FIXTURE)) {
            copy(fixture.getPath("/"), Files.createDirectory(folder.resolve("state")));
        }

        try (StateTables tables = StateTables.open(folder.resolve("state"), folder.resolve("native"))) {
            assertThat(new CheckpointRows(tables, GroupId.ofPartition(7, 0))
                            .checkpoint()
                            .getDroppedList())
                    .containsExactly(1L, 2L);
        }
    }

    /** The state tables of a node that has ended in the middle of a recovery. */
    @Test
    @Tag("tool")
    void writeFixture(@TempDir Path folder) throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            salvageTheSecondOfThree(partition, folder);
        }
        Files.createDirectories(FIXTURE.getParent());
        Files.deleteIfExists(FIXTURE);
        try (FileSystem fixture = FileSystems.newFileSystem(FIXTURE, Map.of("create", true))) {
            copy(folder.resolve("state"), fixture.getPath("/"));
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.filter(one -> !one.getFileName().toString().startsWith("LOG"))
                    .toList()) {
                Files.copy(file, to.resolve(file.getFileName().toString()));
            }
        }
    }

    private static GroupId salvageTheSecondOfThree(SinglePartition partition, Path folder) throws IOException {
        GroupId group = partition.replica().group().group();
        for (String value : List.of("first", "damaged", "third")) {
            append(partition, value);
        }
        partition.hibernate();
        overwrite(folder.resolve("partitions"), "damaged");
        partition.host().salvage(group);
        return group;
    }

    private static void append(SinglePartition partition, String value) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, value.getBytes(ISO_8859_1), List.of()));
        partition
                .replica()
                .writes()
                .append(new BatchAppend(batch.build(), null, BatchAppend.Terms.NONE))
                .join();
    }

    private static void overwrite(Path folder, String value) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String bytes = Files.readString(file, ISO_8859_1);
                Files.writeString(file, bytes.replace(value, "x".repeat(value.length())), ISO_8859_1);
            }
        }
    }
}
