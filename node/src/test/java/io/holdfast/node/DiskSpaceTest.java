package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledOnOs(OS.LINUX)
class DiskSpaceTest {
    /** A file system without a free byte. The test only measures it. */
    private static final Path FULL = Path.of("/proc");

    @TempDir
    Path data;

    @ParameterizedTest
    @ValueSource(strings = {"raft", "journal", "partitions", "state"})
    void shouldBeNearlyFullIfAnyOfItsFileSystemsIs(String folder) throws IOException {
        assertThat(new DiskSpace(data, 1).isNearlyFull()).isFalse();
        Files.createSymbolicLink(data.resolve(folder), FULL);

        DiskSpace space = new DiskSpace(data, 1);

        assertThat(space.isNearlyFull()).isTrue();
        assertThat(space.freeBytes()).isZero();
    }

    @Test
    void shouldShowTheRoomForPartitionsWhileASmallerFileSystemHasEnough() throws IOException {
        Files.createSymbolicLink(data.resolve("journal"), FULL);

        DiskSpace space = new DiskSpace(data, 0);

        assertThat(space.isNearlyFull()).isFalse();
        assertThat(space.freeBytes()).isPositive();
    }
}
