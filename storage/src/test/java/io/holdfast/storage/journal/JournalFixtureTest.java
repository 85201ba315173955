package io.holdfast.storage.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A released journal with each kind of record, and a replacement that a crash has interrupted. A single node writes only some of these. */
class JournalFixtureTest {
    static final UUID TRUNCATED = new UUID(1, 1);
    static final UUID RESET = new UUID(2, 2);
    static final UUID DELETED = new UUID(3, 3);
    static final Duration RETENTION = Duration.ofSeconds(160);

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(ints = {4, 5})
    void shouldOpenTheJournalOfARelease(int level) throws IOException {
        try (FileSystem fixture = FileSystems.newFileSystem(fixture(level))) {
            copy(fixture.getPath("/"), folder);
        }
        assertThat(files(folder)).anyMatch(file -> file.toString().endsWith(".journal.replacement"));

        try (Journal journal = Journal.open(folder, settings(System::currentTimeMillis), Runnable::run)) {
            assertThat(journal.groups()).containsExactlyInAnyOrder(TRUNCATED, RESET);

            GroupLog truncated = journal.group(TRUNCATED);
            truncated.open(0, 0);
            assertThat(describe(truncated)).isEqualTo("term 2, vote second, 1/1 members, 2/2 header");
            assertThat(truncated.changesOfMembers()).containsExactly(1L);
            assertThat(truncated.lacksPayload(2)).isTrue();

            GroupLog reset = journal.group(RESET);
            reset.open(40, 2);
            assertThat(describe(reset)).isEqualTo("term 3, vote null, 41/3 after");
        }
    }

    private static String describe(GroupLog log) throws IOException {
        StringBuilder text = new StringBuilder("term " + log.term() + ", vote " + log.votedFor());
        for (long index = log.start() + 1; index <= log.last(); index++) {
            text.append(", " + index + "/" + log.termAt(index) + " "
                    + UTF_8.decode(log.read(index).data()));
        }
        return text.toString();
    }

    static Path fixture(int level) {
        return Path.of("src/test/resources/level-" + level, "journal.zip");
    }

    static JournalSettings settings(LongSupplier nowMs) {
        return new JournalSettings(8192, 0, 4, 0, 100_000, RETENTION, nowMs);
    }

    static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }

    /** Never overwrites a file, so a released fixture stays as it is. */
    static void copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Files.copy(file, to.resolve(file.getFileName().toString()));
        }
    }
}
