package io.holdfast.protocols.nsq;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.base.CharMatcher;
import com.google.common.base.Splitter;
import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.node.gateway.Logins;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** A command of NSQ: a line of words, and for some a body with its size in front. Methods throw an {@link NsqError}. */
record NsqCommand(List<String> words, ByteString body) {
    static final int MESSAGE_BYTES_MAX = 1 << 20;
    static final int BODY_BYTES_MAX = 5 << 20;
    static final int MESSAGES_MAX = 100_000;
    static final long DELAY_MS_MAX = 3_600_000;
    private static final int LINE_BYTES_MAX = 512;

    /** Passes on the first command, if it is whole. Returns what {@link CommandConnection.Protocol#read} returns. */
    static int read(ByteBuf in, Consumer<NsqCommand> handler) {
        int length = in.bytesBefore(Math.min(in.readableBytes(), LINE_BYTES_MAX), (byte) '\n');
        if (length < 0 && in.readableBytes() >= LINE_BYTES_MAX) {
            throw NsqError.invalid("a command may have " + LINE_BYTES_MAX + " bytes");
        }
        if (length < 0) {
            return 0;
        }
        List<String> words = Splitter.on(' ')
                .splitToList(CharMatcher.is('\r').trimTrailingFrom(in.toString(in.readerIndex(), length, US_ASCII)));
        String name = words.get(0);
        int bytesMax = switch (name) {
            case "PUB", "DPUB" -> MESSAGE_BYTES_MAX;
            case "MPUB" -> BODY_BYTES_MAX;
            case "IDENTIFY", "AUTH" -> Logins.BYTES_MAX;
            default -> 0;
        };
        int head = length + 1 + (bytesMax == 0 ? 0 : Integer.BYTES);
        if (in.readableBytes() < head) {
            return 0;
        }
        int size = bytesMax == 0 ? 0 : in.getInt(in.readerIndex() + length + 1);
        if (bytesMax > 0 && (size <= 0 || size > bytesMax)) {
            throw new NsqError(
                    bytesMax == MESSAGE_BYTES_MAX ? "BAD_MESSAGE" : "BAD_BODY",
                    name + " needs 1 to " + bytesMax + " bytes, not " + size);
        }
        if (in.readableBytes() < head + size) {
            return head + size;
        }
        handler.accept(new NsqCommand(
                words, ByteString.copyFrom(in.skipBytes(head).readSlice(size).nioBuffer())));
        return 0;
    }

    String name() {
        return words.get(0);
    }

    String word(int index) {
        if (index >= words.size()) {
            throw NsqError.invalid(name() + " has too few parameters");
        }
        return words.get(index);
    }

    long number(int index, long max) {
        Long number = Longs.tryParse(word(index));
        if (number == null || number < 0 || number > max) {
            throw NsqError.invalid(name() + " needs a number from 0 to " + max);
        }
        return number;
    }

    /** The body of MPUB: a count, and each message with its size. */
    static List<ByteString> messages(ByteString body) {
        ByteBuffer in = body.asReadOnlyByteBuffer().slice();
        int count = in.remaining() < Integer.BYTES ? 0 : in.getInt();
        if (count <= 0 || count > MESSAGES_MAX) {
            throw new NsqError("BAD_BODY", "MPUB needs 1 to " + MESSAGES_MAX + " messages, not " + count);
        }
        List<ByteString> messages = new ArrayList<>();
        while (messages.size() < count) {
            int size = in.remaining() < Integer.BYTES ? 0 : in.getInt();
            if (size <= 0 || size > Math.min(in.remaining(), MESSAGE_BYTES_MAX)) {
                throw new NsqError(
                        "BAD_MESSAGE", "MPUB message " + messages.size() + " cannot have " + size + " bytes");
            }
            messages.add(body.substring(in.position(), in.position() + size));
            in.position(in.position() + size);
        }
        if (in.hasRemaining()) {
            throw new NsqError("BAD_BODY", "MPUB has bytes after its last message");
        }
        return messages;
    }
}
