package io.holdfast.consensus.ratis.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.FlushedMark;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogMarkTest {
    @TempDir
    private Path group;

    @BeforeEach
    void createFolder() throws IOException {
        Files.createDirectory(group.resolve("current"));
    }

    @Test
    void shouldAcceptWhatAPowerFailureLeavesOfTheMarkOfAnEarlierVersion() throws IOException {
        assertThat(LogMark.read(group)).isEqualTo(FlushedMark.NONE);

        Files.write(group.resolve("flushed"), new byte[12]);

        assertThat(LogMark.read(group)).isEqualTo(FlushedMark.NONE);
    }

    @Test
    void shouldTakeTheLossOfAFlushedMarkForDamage() throws IOException {
        set(7);
        Path file = group.resolve("flushed");

        Files.write(file, new byte[12]);
        assertThatThrownBy(() -> LogMark.read(group))
                .isInstanceOf(DamagedLogException.class)
                .hasMessageContaining(file.toString());
        Files.delete(file);
        assertThatThrownBy(() -> LogMark.read(group)).isInstanceOf(DamagedLogException.class);
    }

    @Test
    void shouldNotGoBackWhenEntriesAreAppliedAgain() throws IOException {
        set(7);

        set(3);

        assertThat(LogMark.read(group)).isEqualTo(7);
    }

    private void set(long index) throws IOException {
        try (LogMark mark = new LogMark(group)) {
            mark.set(index);
        }
    }
}
