package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskCallsTest {
    @TempDir
    private Path folder;

    @Test
    void shouldShowACallOnlyToItsNodeAndOnlyUntilItEnds() {
        Path file = folder.resolve("one/file");

        assertThatThrownBy(() -> DiskCalls.run(file, () -> {
                    assertThat(DiskCalls.oldestIn(folder.resolve("one")).map(DiskCalls.Call::path))
                            .contains(file);
                    assertThat(DiskCalls.oldestIn(folder.resolve("other"))).isEmpty();
                    throw new IOException("failed");
                }))
                .isInstanceOf(IOException.class);

        assertThat(DiskCalls.oldestIn(folder)).isEmpty();
    }
}
