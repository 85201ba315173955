package io.holdfast.protocols.rabbitmq.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Utf8;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the frames of one STOMP client. It looks at each byte once, however the bytes arrive. One thread at a time.
 *
 * <pre>
 * COMMAND LF   (name:value LF)*   LF   body NUL
 * </pre>
 *
 * Each LF can follow a CR. Line ends and NUL between frames are skipped. The body has {@code content-length} bytes, or ends at the first NUL.
 */
final class StompParser {
    /** Of the command and the headers together. */
    static final int HEAD_BYTES_MAX = 32 << 10;

    static final int HEADERS_MAX = 256;
    /** So much of a body without a length waits in the buffer of the socket. */
    static final int PIECE_BYTES = 4 << 10;

    private static final int HEADER_MEMORY_BYTES = 128;
    private static final String TOO_LARGE = "Frame too large";

    private final Consumer<ByteBuf> pieces;
    private StompVersion version = StompVersion.V1_0;
    private int bodyBytesMax = HEAD_BYTES_MAX / 2;

    // The frame that is arriving.
    private @Nullable String command;
    private Map<String, ByteString> headers = new LinkedHashMap<>();
    private int headBytes;
    private int headerLines;
    private boolean isInBody;
    /** Negative if the frame has no such header. */
    private int contentLength;
    /** So many of the unread bytes do not contain the end of the line, or of the body. */
    private int searched;

    private int passedBytes;

    /** @param pieces gets a long body without a length, piece by piece. Its frame then has an empty body */
    StompParser(Consumer<ByteBuf> pieces) {
        this.pieces = pieces;
    }

    /** Until then, headers are not escaped, and a body must be small. */
    void connected(StompVersion agreed, int newBodyBytesMax) {
        version = agreed;
        bodyBytesMax = newBodyBytesMax;
    }

    /** About the heap for the headers of the frame that is not whole yet. */
    int headMemoryBytes() {
        return headBytes + headerLines * HEADER_MEMORY_BYTES;
    }

    /** The size of the body and its end, if the parser waits for a body of known length; otherwise 0. */
    int awaitedBytes() {
        return isInBody && contentLength >= 0 ? contentLength + 1 : 0;
    }

    /**
     * Reads up to the end of the next frame. Bytes that it leaves unread must come again.
     *
     * @return null if the frame is not whole yet
     * @throws StompError if the bytes are not a frame
     */
    @Nullable
    StompFrame read(ByteBuf in) {
        while (!isInBody) {
            if (!readLine(in)) {
                return null;
            }
        }
        ByteString body = contentLength < 0 ? readUntilNul(in) : readCounted(in);
        if (body == null || command == null) {
            return null;
        }
        StompFrame frame = new StompFrame(command, headers, body);
        command = null;
        headers = new LinkedHashMap<>();
        headBytes = 0;
        headerLines = 0;
        isInBody = false;
        return frame;
    }

    private boolean readLine(ByteBuf in) {
        while (command == null && in.isReadable() && isFiller(in.getByte(in.readerIndex()))) {
            in.skipBytes(1);
        }
        int room = HEAD_BYTES_MAX - headBytes;
        int length = find(in, (byte) '\n', room);
        if (length < 0) {
            if (in.readableBytes() >= room) {
                throw StompError.fatal(TOO_LARGE, "The headers of a frame may have " + HEAD_BYTES_MAX + " bytes");
            }
            return false;
        }
        boolean hasCr = length > 0 && in.getByte(in.readerIndex() + length - 1) == '\r';
        byte[] line = take(in, hasCr ? length - 1 : length, hasCr ? 2 : 1);
        headBytes += length + 1;
        if (command == null) {
            command = new String(line, UTF_8);
        } else if (line.length > 0) {
            addHeader(line);
        } else {
            contentLength = contentLength();
            isInBody = true;
        }
        return true;
    }

    private static boolean isFiller(byte one) {
        return one == '\n' || one == '\r' || one == 0;
    }

    /** The number of bytes before {@code end}; -1 if it is not among the first {@code limit}. */
    private int find(ByteBuf in, byte end, int limit) {
        int start = in.readerIndex();
        int count = Math.min(in.readableBytes(), limit);
        int found = searched < count ? in.indexOf(start + searched, start + count, end) : -1;
        searched = found < 0 ? Math.max(searched, count) : 0;
        return found < 0 ? -1 : found - start;
    }

    private static byte[] take(ByteBuf in, int count, int skipped) {
        byte[] bytes = new byte[count];
        in.readBytes(bytes).skipBytes(skipped);
        return bytes;
    }

    private void addHeader(byte[] line) {
        if (++headerLines > HEADERS_MAX) {
            throw StompError.fatal(TOO_LARGE, "A frame may have " + HEADERS_MAX + " headers");
        }
        int colon = 0;
        while (colon < line.length && line[colon] != ':') {
            colon++;
        }
        if (colon == 0 || colon == line.length) {
            throw malformed("Write each header as name:value, and an empty line after the last one");
        }
        byte[] name = unescaped(line, 0, colon);
        if (!Utf8.isWellFormed(name)) {
            throw malformed("Write the names of headers in UTF-8");
        }
        byte[] value = unescaped(line, colon + 1, line.length);
        headers.putIfAbsent(new String(name, UTF_8), UnsafeByteOperations.unsafeWrap(value));
    }

    private byte[] unescaped(byte[] line, int from, int to) {
        byte[] plain = Arrays.copyOfRange(line, from, to);
        if (version == StompVersion.V1_0) {
            return plain;
        }
        int length = 0;
        for (int i = from; i < to; i++) {
            plain[length++] = line[i] == '\\' ? unescaped(++i < to ? line[i] : 0) : line[i];
        }
        return length == plain.length ? plain : Arrays.copyOf(plain, length);
    }

    private static byte unescaped(byte code) {
        return switch (code) {
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 'c' -> ':';
            case '\\' -> '\\';
            default ->
                throw malformed("In a header, write a backslash as \\\\. The other escapes are \\n, \\r and \\c");
        };
    }

    /** Some clients repeat the headers of a message in its ACK, so only the length of SEND counts. */
    private int contentLength() {
        ByteString header = headers.get("content-length");
        if (header == null || !"SEND".equals(command)) {
            return -1;
        }
        Long length = Longs.tryParse(header.toStringUtf8().strip());
        if (length == null || length < 0) {
            throw malformed("Write the number of bytes of the body into 'content-length'");
        }
        if (length > bodyBytesMax) {
            throw bodyTooLarge();
        }
        return length.intValue();
    }

    private @Nullable ByteString readCounted(ByteBuf in) {
        if (in.readableBytes() <= contentLength) {
            return null;
        }
        if (in.getByte(in.readerIndex() + contentLength) != 0) {
            throw malformed("The body does not end after 'content-length' bytes. Count its bytes, not its characters");
        }
        return UnsafeByteOperations.unsafeWrap(take(in, contentLength, 1));
    }

    private @Nullable ByteString readUntilNul(ByteBuf in) {
        int room = bodyBytesMax - passedBytes;
        int length = find(in, (byte) 0, room + 1);
        if (length < 0) {
            if (in.readableBytes() > room) {
                throw bodyTooLarge();
            }
            if (in.readableBytes() >= PIECE_BYTES) {
                passPiece(in, in.readableBytes());
            }
            return null;
        }
        if (passedBytes == 0) {
            return UnsafeByteOperations.unsafeWrap(take(in, length, 1));
        }
        passPiece(in, length);
        in.skipBytes(1);
        passedBytes = 0;
        return ByteString.EMPTY;
    }

    private void passPiece(ByteBuf in, int count) {
        pieces.accept(in.readSlice(count));
        passedBytes += count;
        searched = 0;
    }

    private StompError bodyTooLarge() {
        return StompError.fatal(TOO_LARGE, "The body of this frame may have " + bodyBytesMax + " bytes");
    }

    private static StompError malformed(String advice) {
        return StompError.fatal("Malformed frame", advice);
    }
}
