package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MemoryFoldersTest {
    private static final Path TEMPORARY = Path.of(System.getProperty("java.io.tmpdir"));

    @TempDir
    private Path memory;

    @Test
    void shouldUseTheMemoryOnlyIfItExistsAndHasRoom() throws IOException {
        assertThat(parentOfNewFolder(memory, 0)).isEqualTo(memory);
        assertThat(parentOfNewFolder(memory, Long.MAX_VALUE)).isEqualTo(TEMPORARY);
        assertThat(parentOfNewFolder(memory.resolve("missing"), 0)).isEqualTo(TEMPORARY);
        assertThat(memory).isEmptyDirectory();
    }

    private static Path parentOfNewFolder(Path memory, long freeBytesMin) throws IOException {
        Path folder = MemoryFolders.create(memory, "holdfast-test-", freeBytesMin);
        Files.delete(folder);
        return folder.getParent();
    }
}
