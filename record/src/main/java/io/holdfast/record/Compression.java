package io.holdfast.record;

import com.github.luben.zstd.ZstdOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.zip.GZIPOutputStream;
import net.jpountz.lz4.LZ4FrameOutputStream;
import org.xerial.snappy.SnappyOutputStream;

/** How the records of a batch are compressed. The low three bits of the batch's attributes have the code. */
public enum Compression {
    NONE,
    GZIP,
    /** Snappy in the framing of snappy-java. */
    SNAPPY,
    /** LZ4 frame format. */
    LZ4,
    ZSTD;

    static final int CODE_MASK = 0x07;
    private static final List<Compression> BY_CODE = List.of(values());

    static Compression of(int attributes) throws InvalidBatchException {
        int code = attributes & CODE_MASK;
        if (code >= BY_CODE.size()) {
            throw new InvalidBatchException("unknown compression code " + code);
        }
        return BY_CODE.get(code);
    }

    int code() {
        return ordinal();
    }

    byte[] compress(byte[] plain, int length) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(Math.max(64, length / 2));
        try (OutputStream to = compressor(out)) {
            to.write(plain, 0, length);
        } catch (IOException e) {
            throw new IllegalStateException(this + " failed on bytes in memory", e);
        }
        return out.toByteArray();
    }

    private OutputStream compressor(OutputStream out) throws IOException {
        NativeLibraries.require(this);
        return switch (this) {
            case NONE -> out;
            case GZIP -> new GZIPOutputStream(out);
            case SNAPPY -> new SnappyOutputStream(out);
            case LZ4 -> new LZ4FrameOutputStream(out, LZ4FrameOutputStream.BLOCKSIZE.SIZE_64KB);
            case ZSTD -> new ZstdOutputStream(out);
        };
    }
}
