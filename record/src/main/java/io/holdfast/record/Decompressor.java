package io.holdfast.record;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;
import org.xerial.snappy.Snappy;

/**
 * Decompresses into an array of the caller. The streams of the libraries allocate what the compressed bytes claim (windows, blocks,
 * lengths), and some call themselves for each frame, so a few hostile bytes could use any amount of memory. This class allocates nothing
 * for a claim, and its work is proportional to the bytes read and written. Stateless.
 */
final class Decompressor {
    /** The array is too short for the records. */
    static final int TOO_SHORT = -1;

    private static final int GZIP_HEADER_BYTES = 10;
    private static final int GZIP_TRAILER_BYTES = 8;
    private static final int GZIP_MAGIC = 0x8B1F;
    private static final int GZIP_DEFLATE = 8;
    private static final int GZIP_HEADER_CRC = 2;
    private static final int GZIP_EXTRA = 4;
    private static final int GZIP_NAME = 8;
    private static final int GZIP_COMMENT = 16;

    /** The first bytes of the streams of snappy-java. Two versions follow, and then blocks with their lengths. */
    private static final byte[] SNAPPY_MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

    private static final int SNAPPY_HEADER_BYTES = 16;

    private static final int LZ4_MAGIC = 0x184D2204;
    private static final int LZ4_SKIPPABLE_MAGIC = 0x184D2A50;
    private static final int LZ4_VERSION = 1;
    private static final int LZ4_PLAIN_BLOCK = 1 << 31;
    /** One byte of a block expands to at most this many. */
    private static final long LZ4_RATIO_MAX = 255;

    private Decompressor() {}

    /**
     * Writes the decompressed bytes to the start of an array.
     *
     * @return their number, or {@link #TOO_SHORT}. It may also return this if they would fill the array to its last byte
     * @throws InvalidBatchException if the bytes are not of this format
     */
    static int decompress(Compression format, ByteBuffer compressed, byte[] to) throws InvalidBatchException {
        NativeLibraries.require(format);
        byte[] bytes = new byte[compressed.remaining()];
        compressed.duplicate().get(bytes);
        ByteBuffer from = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
        try {
            return switch (format) {
                case NONE -> throw new IllegalArgumentException("records that are not compressed");
                case GZIP -> gzip(from, to);
                case SNAPPY -> snappy(bytes, from, to);
                case LZ4 -> lz4(bytes, from, to);
                case ZSTD -> zstd(bytes, to);
            };
        } catch (IOException | DataFormatException | RuntimeException e) {
            throw new InvalidBatchException("records are not valid " + format + ": " + e.getMessage(), e);
        }
    }

    private static int zstd(byte[] bytes, byte[] to) {
        try {
            return (int) Zstd.decompressByteArray(to, 0, to.length, bytes, 0, bytes.length);
        } catch (ZstdException e) {
            if (e.getErrorCode() == Zstd.errDstSizeTooSmall()) {
                return TOO_SHORT;
            }
            throw e;
        }
    }

    private static int snappy(byte[] bytes, ByteBuffer from, byte[] to) throws IOException {
        from.order(ByteOrder.BIG_ENDIAN);
        if (!isSnappyHeader(from)) {
            return snappyBlock(bytes, from, from.limit(), to, 0);
        }
        int size = 0;
        while (from.hasRemaining() && size != TOO_SHORT) {
            if (isSnappyHeader(from)) { // also at the start of each further stream
                from.position(from.position() + SNAPPY_HEADER_BYTES);
            } else {
                size = snappyBlock(bytes, from, length(from), to, size);
            }
        }
        return size;
    }

    private static boolean isSnappyHeader(ByteBuffer from) {
        return from.remaining() >= SNAPPY_HEADER_BYTES
                && from.slice(from.position(), SNAPPY_MAGIC.length).equals(ByteBuffer.wrap(SNAPPY_MAGIC));
    }

    /** Returns the position for the next block. */
    private static int snappyBlock(byte[] bytes, ByteBuffer from, int length, byte[] to, int at) throws IOException {
        int plain = Snappy.uncompressedLength(bytes, from.position(), length);
        if (plain < 0) {
            throw new IOException("a block of " + plain + " bytes");
        }
        if (plain > to.length - at) {
            return TOO_SHORT;
        }
        int written = Snappy.uncompress(bytes, from.position(), length, to, at);
        from.position(from.position() + length);
        return at + written;
    }

    private static int length(ByteBuffer from) throws IOException {
        return checked(from.getInt(), from);
    }

    private static int checked(int length, ByteBuffer from) throws IOException {
        if (length < 0 || length > from.remaining()) {
            throw new IOException("a block of " + length + " bytes, " + from.remaining() + " are left");
        }
        return length;
    }

    // ---- gzip

    private static int gzip(ByteBuffer from, byte[] to) throws IOException, DataFormatException {
        Inflater inflater = new Inflater(true);
        try {
            int size = 0;
            do {
                skipGzipHeader(from);
                inflater.reset();
                inflater.setInput(from);
                int start = size;
                while (!inflater.finished()) {
                    int written = inflater.inflate(to, size, to.length - size);
                    size += written;
                    if (written == 0 && !inflater.finished()) {
                        if (size == to.length) {
                            return TOO_SHORT;
                        }
                        throw new IOException("it ends too early");
                    }
                }
                CRC32 crc = new CRC32();
                crc.update(to, start, size - start);
                if (from.remaining() < GZIP_TRAILER_BYTES
                        || from.getInt() != (int) crc.getValue()
                        || from.getInt() != size - start) {
                    throw new IOException("its checksum or length is wrong");
                }
            } while (from.hasRemaining());
            return size;
        } finally {
            inflater.end();
        }
    }

    private static void skipGzipHeader(ByteBuffer from) throws IOException {
        if (from.remaining() < GZIP_HEADER_BYTES
                || Short.toUnsignedInt(from.getShort()) != GZIP_MAGIC
                || from.get() != GZIP_DEFLATE) {
            throw new IOException("there is no header");
        }
        int flags = from.get();
        from.position(from.position() + 6); // time, level, system
        if ((flags & GZIP_EXTRA) != 0) {
            int length = checked(Short.toUnsignedInt(from.getShort()), from);
            from.position(from.position() + length);
        }
        for (int text : new int[] {GZIP_NAME, GZIP_COMMENT}) {
            while ((flags & text) != 0 && from.get() != 0) {
                // skip to the zero that ends the field
            }
        }
        if ((flags & GZIP_HEADER_CRC) != 0) {
            from.getShort();
        }
    }

    // ---- LZ4

    private static int lz4(byte[] bytes, ByteBuffer from, byte[] to) throws IOException {
        int size = 0;
        while (from.hasRemaining() && size != TOO_SHORT) {
            int magic = from.getInt();
            if ((magic & ~0xF) == LZ4_SKIPPABLE_MAGIC) {
                int length = length(from);
                from.position(from.position() + length);
            } else if (magic == LZ4_MAGIC) {
                size = lz4Frame(bytes, from, to, size);
            } else {
                throw new IOException("there is no frame");
            }
        }
        return size;
    }

    /** Returns the position for the next frame. */
    private static int lz4Frame(byte[] bytes, ByteBuffer from, byte[] to, int start) throws IOException {
        XXHash32 hash = XXHashFactory.fastestJavaInstance().hash32();
        int header = from.position();
        int flags = from.get();
        from.get(); // the largest block size; the size of the array is the limit instead
        boolean hasSize = (flags & 0x08) != 0;
        boolean hasDictionary = (flags & 0x01) != 0;
        boolean isLinked = (flags & 0x20) == 0;
        if (isLinked) {
            throw new IOException("compress each block by itself: blocks that refer to others are not supported");
        }
        if ((flags & 0xFF) >>> 6 != LZ4_VERSION || hasDictionary) {
            throw new IOException("flags 0x" + Integer.toHexString(flags & 0xFF) + " are not supported");
        }
        long claimed = hasSize ? from.getLong() : -1;
        int headerHash = hash.hash(bytes, header, from.position() - header, 0) >>> 8 & 0xFF;
        if ((from.get() & 0xFF) != headerHash) {
            throw new IOException("the header's checksum is wrong");
        }
        LZ4SafeDecompressor blocks = LZ4Factory.fastestInstance().safeDecompressor();
        int size = start;
        for (int block = from.getInt(); block != 0; block = from.getInt()) {
            int length = checked(block & ~LZ4_PLAIN_BLOCK, from);
            int at = from.position();
            if ((block & LZ4_PLAIN_BLOCK) != 0) {
                if (length > to.length - size) {
                    return TOO_SHORT;
                }
                System.arraycopy(bytes, at, to, size, length);
                size += length;
            } else {
                try {
                    size += blocks.decompress(bytes, at, length, to, size, to.length - size);
                } catch (LZ4Exception e) { // a damaged block, or one that needs more room
                    if (to.length - size >= length * LZ4_RATIO_MAX) {
                        throw e;
                    }
                    return TOO_SHORT;
                }
            }
            from.position(at + length);
            if ((flags & 0x10) != 0 && from.getInt() != hash.hash(bytes, at, length, 0)) {
                throw new IOException("a block's checksum is wrong");
            }
        }
        boolean isDamaged = (flags & 0x04) != 0 && from.getInt() != hash.hash(to, start, size - start, 0);
        if (isDamaged || (hasSize && claimed != size - start)) {
            throw new IOException("the checksum or length of a frame is wrong");
        }
        return size;
    }
}
