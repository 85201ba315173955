package io.holdfast.storage.journal;

import static io.holdfast.storage.journal.JournalFixtureTest.DELETED;
import static io.holdfast.storage.journal.JournalFixtureTest.RESET;
import static io.holdfast.storage.journal.JournalFixtureTest.TRUNCATED;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes the fixture of {@link JournalFixtureTest} for the level in {@code -Dholdfast.level}. Run it on the commit of a release. */
@Tag("tool")
class JournalFixtureWriterTest {
    @TempDir
    Path folder;

    @Test
    void write() throws IOException {
        AtomicLong nowMs = new AtomicLong(System.currentTimeMillis());
        try (Journal journal = Journal.open(folder, JournalFixtureTest.settings(nowMs::get), Runnable::run)) {
            for (UUID group : List.of(TRUNCATED, RESET, DELETED)) {
                journal.group(group).open(0, 0);
            }
            journal.group(TRUNCATED).append(1, true, data("members"));
            journal.flush();
            journal.seal();
            for (int second = 0; second <= JournalFixtureTest.RETENTION.toSeconds(); second++) {
                nowMs.addAndGet(1_000);
                journal.shrink();
            }
            appendEachKind(journal);
        }
        Path rewritten = JournalFixtureTest.files(folder).get(0);
        Files.move(rewritten, Path.of(rewritten + JournalRewrite.COMPLETE));

        Path zip = JournalFixtureTest.fixture(Integer.getInteger("holdfast.level"));
        Files.createDirectories(zip.getParent());
        try (FileSystem fixture = FileSystems.newFileSystem(zip, Map.of("create", true))) {
            JournalFixtureTest.copy(folder, fixture.getPath("/"));
        }
    }

    private static void appendEachKind(Journal journal) throws IOException {
        journal.group(TRUNCATED).append(1, false, data("replaced"));
        journal.group(RESET).append(1, false, data("dropped"));
        journal.group(DELETED).append(1, false, data("deleted"));
        journal.flush();
        journal.group(TRUNCATED).vote(2, "second");
        journal.group(TRUNCATED).truncate(2);
        journal.group(TRUNCATED).appendWithoutPayload(2, data("header"));
        journal.group(RESET).vote(3, null);
        journal.group(RESET).reset(40, 2);
        journal.group(RESET).append(3, false, data("after"));
        journal.delete(DELETED);
        journal.flush();
        journal.seal();
    }

    private static ByteBuffer data(String text) {
        return ByteBuffer.wrap(text.getBytes(UTF_8));
    }
}
