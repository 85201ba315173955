package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(OS.LINUX)
class LargeFilesTest {
    private final byte[] content = new byte[(int) (2 * LargeFiles.STEP_BYTES + 1)];
    private final List<Runnable> waiting = new ArrayList<>();

    @TempDir
    private Path folder;

    private Path file;

    @BeforeEach
    void write() throws IOException {
        Arrays.fill(content, (byte) 7);
        file = Files.write(folder.toRealPath().resolve("segment"), content);
    }

    @Test
    void shouldRemoveTheNameAtOnceAndFreeTheSpaceOnAnotherThread() throws IOException {
        LargeFiles.delete(file, waiting::add);

        assertThat(file).doesNotExist();
        assertThat(descriptors()).hasSize(1);
        waiting.forEach(Runnable::run);
        assertThat(descriptors()).isEmpty();
    }

    @Test
    void shouldLeaveTheFileWholeForItsReader() throws IOException {
        try (InputStream reader = Files.newInputStream(file)) {
            LargeFiles.delete(file, Runnable::run);

            assertThat(reader.readAllBytes()).isEqualTo(content);
        }
        assertThat(descriptors()).isEmpty();
    }

    @Test
    void shouldLeaveTheFileWholeUnderItsOtherName() throws IOException {
        Path kept = Files.createLink(folder.resolve("kept"), file);

        LargeFiles.delete(file, Runnable::run);

        assertThat(file).doesNotExist();
        assertThat(Files.readAllBytes(kept)).isEqualTo(content);
    }

    @Test
    void shouldDeleteOnlyASymbolicLink() throws IOException {
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);

        LargeFiles.delete(link, Runnable::run);

        assertThat(link).doesNotExist();
        assertThat(Files.readAllBytes(file)).isEqualTo(content);
    }

    @Test
    void shouldNotShortenALibraryInADeletedFolder() throws IOException {
        Path libraries = Files.createDirectory(file.resolveSibling("native"));
        file = Files.move(file, libraries.resolve("library.so"));
        MappedByteBuffer mapped;
        try (FileChannel channel = FileChannel.open(file)) {
            mapped = channel.map(FileChannel.MapMode.READ_ONLY, 0, content.length);
        }

        DurableDirectory.deleteTree(libraries);

        assertThat(descriptors()).isEmpty();
        assertThat(mapped).isEqualTo(ByteBuffer.wrap(content));
    }

    @Test
    void shouldFreeTheFileAtOnceIfTooManyWait() throws IOException {
        LargeFiles.delete(file, work -> {
            throw new RejectedExecutionException();
        });

        assertThat(file).doesNotExist();
        assertThat(descriptors()).isEmpty();
    }

    @Test
    void shouldKeepAllBytesBeforeTheNewEnd() throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            LargeFiles.truncate(channel, 3);
        }

        assertThat(Files.readAllBytes(file)).containsExactly(7, 7, 7);
    }

    private List<Path> descriptors() throws IOException {
        try (Stream<Path> all = Files.list(Path.of("/proc/self/fd"))) {
            return all.filter(this::leadsToFile).toList();
        }
    }

    private boolean leadsToFile(Path descriptor) {
        try {
            return Files.readSymbolicLink(descriptor).toString().startsWith(file.toString());
        } catch (IOException closed) {
            return false;
        }
    }
}
