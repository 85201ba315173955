package io.holdfast.consensus.partition;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.OffsetRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InterruptedSalvageTest {
    @Test
    void shouldRememberTheDroppedOffsetsUntilTheNextCheckpoint(@TempDir Path folder) throws Exception {
        try (SinglePartition partition = new SinglePartition(folder)) {
            GroupId group = partition.replica().group().group();
            for (String value : List.of("first", "damaged", "third")) {
                append(partition, value);
            }
            partition.hibernate();
            overwrite(folder.resolve("partitions"), "damaged");

            partition.host().salvage(group);
            partition.host().salvage(group); // as after a crash
            assertThat(partition.host().dropped(group)).containsExactly(new OffsetRange(1, 2));

            partition.open();
            append(partition, "fourth");
            partition.hibernate();
            assertThat(partition.host().dropped(group)).isEmpty();
        }
    }

    private static void append(SinglePartition partition, String value) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, value.getBytes(ISO_8859_1)));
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
