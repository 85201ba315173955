package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GrowingFileTest {
    private final BufferPool pool = new BufferPool(100, 1);

    @TempDir
    Path folder;

    @Test
    void shouldWriteSmallPartsWhenTheFileIsForced() throws IOException {
        try (GrowingFile file = create("one")) {
            file.append(pool, ByteBuffer.wrap(new byte[] {1, 2}), ByteBuffer.wrap(new byte[] {3}));
            assertThat(file.path()).isEmptyFile();

            file.force();

            assertThat(file.path()).hasBinaryContent(new byte[] {1, 2, 3});
            assertThat(pool.take()).as("the buffer is free again").isNotNull();
        }
    }

    @Test
    void shouldWriteAFullBufferTogetherWithTheNextParts() throws IOException {
        try (GrowingFile file = create("one")) {
            for (int i = 0; i < 3; i++) {
                file.append(pool, ByteBuffer.allocate(40));
            }
            assertThat(file.path()).hasSize(120);

            file.truncate(1);
            file.append(pool, ByteBuffer.wrap(new byte[] {7}));
            file.force();

            assertThat(file.path()).hasBinaryContent(new byte[] {0, 7});
        }
    }

    @Test
    void shouldWriteAtOnceWhileAllBuffersAreInUse() throws IOException {
        try (GrowingFile first = create("first");
                GrowingFile second = create("second")) {
            first.append(pool, ByteBuffer.allocate(1));

            second.append(pool, ByteBuffer.allocate(1));

            assertThat(second.path()).hasSize(1);
        }
    }

    @Test
    void shouldNotUseItsBufferAfterItWasClosed() throws IOException {
        GrowingFile file = create("one");
        file.append(pool, ByteBuffer.allocate(1));

        file.close();

        assertThatThrownBy(() -> file.read(ByteBuffer.allocate(1), 0)).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() -> file.append(pool, ByteBuffer.allocate(1))).isInstanceOf(ClosedChannelException.class);
        assertThat(pool.take()).isNotNull();
    }

    @Test
    void shouldReadTheNewestBytesWhileTheyMoveToTheFile() throws IOException {
        long seed = Seeds.first();
        Random random = new Random(seed);
        byte[] all = new byte[500_000];
        random.nextBytes(all);
        try (GrowingFile file = create("one")) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> append(file, all, new Random(seed)));
            do {
                int end = (int) file.size();
                int from = Math.max(0, end - random.nextInt(200));
                ByteBuffer read = ByteBuffer.allocate(end - from);
                file.read(read, from);
                assertThat(read.flip()).as("seed %d", seed).isEqualTo(ByteBuffer.wrap(all, from, end - from));
                if (random.nextInt(100) == 0) {
                    file.force();
                }
            } while (!writer.isDone());
            writer.join();
            file.force();
            assertThat(Files.readAllBytes(file.path())).as("seed %d", seed).isEqualTo(all);
        }
    }

    private void append(GrowingFile file, byte[] all, Random random) {
        try {
            while (file.size() < all.length) {
                int at = (int) file.size();
                file.append(pool, ByteBuffer.wrap(all, at, Math.min(all.length - at, random.nextInt(60))));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private GrowingFile create(String name) throws IOException {
        Path path = Files.createFile(folder.resolve(name));
        return new GrowingFile(path, Access.WRITE.open(path), 0);
    }
}
