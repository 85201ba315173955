package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A process with another locale must find the same files. */
class SegmentNamesTest {
    private static final LogIdentity IDENTITY = new LogIdentity(7, 3);
    private static final LogSettings SMALL = new LogSettings(500);

    private final Locale before = Locale.getDefault();

    @TempDir
    Path directory;

    @AfterEach
    void restoreLocale() {
        Locale.setDefault(before);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"ar-EG", "fa-IR", "bn-BD", "ne-NP", "mr-IN", "my-MM", "tr-TR", "th-TH-u-nu-thai-ca-buddhist"})
    void shouldNotDependOnTheLocale(String tag) throws Exception {
        Locale.setDefault(Locale.forLanguageTag(tag));
        List<String> written = write();

        assertThat(names()).allMatch(name -> name.matches("\\p{ASCII}+"));

        Locale.setDefault(Locale.ROOT);
        assertThat(readAll(written.size())).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(ints = {0x0660, 0x06F0, 0x09E6, 0x0966, 0x1040})
    void shouldOpenFilesThatHaveDigitsOfAnotherScript(int zero) throws Exception {
        List<String> written = write();
        for (String name : names()) {
            StringBuilder foreign = new StringBuilder();
            name.chars().forEach(c -> foreign.appendCodePoint(c >= '0' && c <= '9' ? zero + c - '0' : c));
            Files.move(directory.resolve(name), directory.resolve(foreign.toString()));
        }

        assertThat(readAll(written.size())).isEqualTo(written);
        assertThat(names()).allMatch(name -> name.matches("\\p{ASCII}+"));
    }

    /** Several segments, and no checkpoint: the process was killed. */
    private List<String> write() throws Exception {
        List<String> written = new ArrayList<>();
        try (PartitionLog log =
                PartitionLog.open(directory, IDENTITY, SMALL, LogCheckpoint.EMPTY, ExpectedFrames.NONE)) {
            for (int i = 0; i < 30; i++) {
                log.writeAhead(new FrameId(i + 1, 1), Batches.of("record " + i));
                log.flush();
                written.add(i + "=record " + i);
            }
        }
        assertThat(names()).hasSizeGreaterThan(4);
        return written;
    }

    private List<String> readAll(int records) throws Exception {
        List<FrameId> ids = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            ids.add(new FrameId(i + 1, 1));
        }
        try (PartitionLog log =
                PartitionLog.open(directory, IDENTITY, SMALL, LogCheckpoint.EMPTY, ExpectedFrames.of(ids))) {
            for (FrameId id : ids) {
                log.apply(id, id.index(), List.of(Batches.whole(log.readPayload(id))));
            }
            return Batches.readAll(log, 700);
        }
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }
}
