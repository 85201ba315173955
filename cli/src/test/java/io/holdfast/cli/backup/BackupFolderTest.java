package io.holdfast.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFolderTest {
    /** As the releases print it: an emoji is two escapes, other letters and the slash are plain, and a count of 0 is left out. */
    private static final String STORED = "{\"time\":\"2026-01-02T03:04:05Z\",\"topics\":[{\"name\":\"t\",\"topicId\":7,"
            + "\"settings\":{\"note\":\"\\uD83D\\uDE00 \u00e4/\",\"ratio\":0.5},\"partitions\":[{\"start\":0,\"end\":3}]}],"
            + "\"queueGroups\":[],\"consumerGroups\":[],\"scheduled\":{}}";

    @TempDir
    Path folder;

    @Test
    void shouldComputeTheChecksumOfAnyTextAsTheReleasesDo() throws IOException {
        CRC32C crc = new CRC32C();
        crc.update(STORED.getBytes(UTF_8));
        BackupFolder backups = BackupFolder.openFor(PlainStore.inFolder(folder), "cluster");
        Path file = Files.createDirectories(folder.resolve("backups")).resolve("20260102T030405Z.json");
        Files.writeString(file, "{\"crc32c\":" + (int) crc.getValue() + ",\"backup\":" + STORED + "}");

        Snapshot read = backups.read("20260102T030405Z");
        Files.delete(file);
        backups.add(read);

        assertThat(read.topics().getFirst().settings().path("note").asString()).isEqualTo("\uD83D\uDE00 \u00e4/");
        assertThat(file).content(UTF_8).contains("\"crc32c\" : " + (int) crc.getValue());
    }
}
