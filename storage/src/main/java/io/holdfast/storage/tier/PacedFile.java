package io.holdfast.storage.tier;

import com.google.common.io.ByteSource;
import java.io.BufferedInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.IntConsumer;

/** A file whose readers report each part, and can be made to wait there. */
final class PacedFile extends ByteSource {
    /** Checksums, encryption and the network take about a millisecond for it. */
    private static final int PART_BYTES = 128 << 10;

    private final Path file;
    private final long bytes;
    private final IntConsumer pace;

    PacedFile(Path file, long bytes, IntConsumer pace) {
        this.file = file;
        this.bytes = bytes;
        this.pace = pace;
    }

    @Override
    public long size() {
        return bytes;
    }

    @Override
    public InputStream openStream() throws IOException {
        InputStream parts = new FilterInputStream(Files.newInputStream(file)) {
            @Override
            public int read(byte[] into, int at, int length) throws IOException {
                int read = in.read(into, at, Math.min(length, PART_BYTES));
                pace.accept(Math.max(0, read));
                return read;
            }
        };
        return new BufferedInputStream(parts, PART_BYTES);
    }
}
