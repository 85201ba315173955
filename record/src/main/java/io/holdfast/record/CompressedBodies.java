package io.holdfast.record;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import java.util.zip.InflaterInputStream;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;

/** Decompresses the body of one message within a limit. A larger one causes a {@link BatchTooLargeException}. Stateless. */
public final class CompressedBodies {
    private static final int FIRST_BYTES_MIN = 16 << 10;
    private static final long GROWTH = 4;

    private CompressedBodies() {}

    /** The first call for a format can load its native library. */
    public static byte[] decompress(Compression format, byte[] compressed, int bytesMax) throws InvalidBatchException {
        for (long room = Math.max(FIRST_BYTES_MIN, GROWTH * compressed.length); ; room *= GROWTH) {
            byte[] plain = new byte[(int) Math.min(bytesMax + 1L, room)];
            int size = Decompressor.decompress(format, ByteBuffer.wrap(compressed), plain);
            if (size != Decompressor.TOO_SHORT && size <= bytesMax) {
                return Arrays.copyOf(plain, size);
            }
            if (plain.length > bytesMax) {
                throw tooLarge(bytesMax);
            }
        }
    }

    /** For zlib, which batches do not use. */
    public static byte[] inflate(byte[] compressed, int bytesMax) throws InvalidBatchException {
        byte[] plain;
        try (InputStream in = new InflaterInputStream(new ByteArrayInputStream(compressed))) {
            plain = in.readNBytes(bytesMax + 1);
        } catch (IOException e) {
            throw new InvalidBatchException("it is not valid zlib: " + e.getMessage(), e);
        }
        if (plain.length > bytesMax) {
            throw tooLarge(bytesMax);
        }
        if ((compressed[1] & 0x20) != 0) { // the stream treats it as empty
            throw new InvalidBatchException("it needs a dictionary");
        }
        return plain;
    }

    /** For zlib that may have no end mark, so the caller must check the size. Allocates {@code bytesMax}. */
    public static byte[] inflateFlushed(byte[] compressed, int bytesMax) throws InvalidBatchException {
        Inflater inflater = new Inflater();
        try {
            inflater.setInput(compressed);
            byte[] plain = new byte[bytesMax + 1];
            int size = inflater.inflate(plain);
            if (size > bytesMax) {
                throw tooLarge(bytesMax);
            }
            return Arrays.copyOf(plain, size);
        } catch (DataFormatException e) {
            throw new InvalidBatchException("it is not valid zlib: " + e.getMessage(), e);
        } finally {
            inflater.end();
        }
    }

    /** For LZ4 without a frame. Allocates {@code bytesMax}. A larger block looks like a damaged one. */
    public static byte[] lz4Block(byte[] compressed, int bytesMax) throws InvalidBatchException {
        NativeLibraries.require(Compression.LZ4);
        try {
            return LZ4Factory.fastestInstance().safeDecompressor().decompress(compressed, bytesMax);
        } catch (LZ4Exception | IndexOutOfBoundsException e) {
            throw new InvalidBatchException("it is not valid LZ4 of at most " + bytesMax + " bytes", e);
        }
    }

    private static BatchTooLargeException tooLarge(int bytesMax) {
        return new BatchTooLargeException("it has more than " + bytesMax + " bytes decompressed");
    }
}
