package io.holdfast.node.gateway;

import com.google.common.base.Utf8;
import com.google.common.primitives.Shorts;
import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/**
 * The frames of WebSocket (RFC 6455) for one {@link CommandConnection}. It passes payload on as it arrives, so the connection's limits of
 * size, memory and time apply as on a plain socket. Netty's decoder would first collect each frame, even of a client that has not logged in.
 * On the event loop, unless a method says otherwise.
 *
 * <pre>
 * final:1 reserved:3 opcode:4   masked:1 length:7   [length:16 or 64]   [mask:32]   payload
 * </pre>
 */
final class WebSocketFrames extends ByteToMessageDecoder {
    private static final int FINAL = 0x80;
    private static final int RESERVED = 0x70;
    private static final int OPCODE = 0x0F;
    private static final int MASKED = 0x80;

    private static final int CONTINUATION = 0;
    private static final int TEXT = 1;
    private static final int BINARY = 2;
    private static final int CLOSE = 8;
    private static final int PING = 9;
    private static final int PONG = 10;

    private static final int SHORT_BYTES_MAX = 125;
    private static final int LENGTH_16 = 126;
    private static final int LENGTH_64 = 127;

    private final boolean isText;
    private final Consumer<byte[]> pongs;
    private final Runnable onClose;
    /** Of the payload that is arriving. */
    private long remaining;
    /** Its highest byte belongs to the next byte of the payload. */
    private int mask;

    private boolean isInMessage;
    private boolean hasInputEnded;
    private WebSocketCloseStatus status = WebSocketCloseStatus.NORMAL_CLOSURE;

    /**
     * @param pongs sends a frame after the message that is being written
     * @param onClose runs after the last payload was passed on, if the client closes or breaks the rules
     */
    WebSocketFrames(WebSocketBinding use, Consumer<byte[]> pongs, Runnable onClose) {
        this.pongs = pongs;
        this.isText = use.isText();
        this.onClose = onClose;
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        if (hasInputEnded) {
            in.skipBytes(in.readableBytes());
        } else if (remaining > 0) {
            int count = (int) Math.min(remaining, in.readableBytes());
            remaining -= count;
            out.add(Unpooled.wrappedBuffer(unmasked(in, count)));
        } else if (in.readableBytes() >= 2) {
            readHead(in);
        }
    }

    private void readHead(ByteBuf in) {
        int first = in.getUnsignedByte(in.readerIndex());
        int second = in.getUnsignedByte(in.readerIndex() + 1);
        int opcode = first & OPCODE;
        int code = second & ~MASKED;
        boolean isFinal = (first & FINAL) != 0;
        boolean isControl = opcode >= CLOSE;
        boolean isExpected = isControl
                ? opcode <= PONG && isFinal && code <= SHORT_BYTES_MAX
                : opcode <= BINARY && (opcode == CONTINUATION) == isInMessage;
        if (!isExpected || (first & RESERVED) != 0 || (second & MASKED) == 0) {
            endInput(in, WebSocketCloseStatus.PROTOCOL_ERROR);
            return;
        }
        int lengthBytes = code == LENGTH_64 ? Long.BYTES : code == LENGTH_16 ? Short.BYTES : 0;
        if (in.readableBytes() < 2 + lengthBytes + Integer.BYTES + (isControl ? code : 0)) {
            return;
        }
        in.skipBytes(2);
        long length = code == LENGTH_64 ? in.readLong() : code == LENGTH_16 ? in.readUnsignedShort() : code;
        mask = in.readInt();
        if (length < 0) {
            endInput(in, WebSocketCloseStatus.PROTOCOL_ERROR);
        } else if (opcode == CLOSE) {
            endInput(in, WebSocketCloseStatus.NORMAL_CLOSURE);
        } else if (isControl) {
            byte[] payload = unmasked(in, code);
            if (opcode == PING) {
                pongs.accept(frame(PONG, payload, code));
            }
        } else {
            remaining = length;
            isInMessage = !isFinal;
        }
    }

    private byte[] unmasked(ByteBuf in, int count) {
        byte[] bytes = ByteBufUtil.getBytes(in, in.readerIndex(), count);
        in.skipBytes(count);
        int key = mask;
        for (int i = 0; i < count; i++) {
            key = Integer.rotateLeft(key, Byte.SIZE);
            bytes[i] ^= (byte) key;
        }
        mask = key;
        return bytes;
    }

    private void endInput(ByteBuf in, WebSocketCloseStatus why) {
        in.skipBytes(in.readableBytes());
        hasInputEnded = true;
        status = why;
        onClose.run();
    }

    /** The decoder would read on until it has payload, even while the connection pauses. */
    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        discardSomeReadBytes();
        context.fireChannelReadComplete();
    }

    /** The message with the first {@code length} bytes. Any thread. */
    byte[] message(byte[] bytes, int length) {
        return frame(isText && Utf8.isWellFormed(bytes, 0, length) ? TEXT : BINARY, bytes, length);
    }

    /** The message with the head and the rest, up to the end of the head. No character may span two parts. Any thread. */
    byte[] beginMessage(byte[] head, Iterable<ByteString> rest) {
        int length = head.length;
        boolean isUtf8 = isText && Utf8.isWellFormed(head);
        for (ByteString part : rest) {
            length += part.size();
            isUtf8 = isUtf8 && part.isValidUtf8();
        }
        return beginFrame(isUtf8 ? TEXT : BINARY, length, head, head.length);
    }

    private static byte[] frame(int opcode, byte[] payload, int length) {
        return beginFrame(opcode, length, payload, length);
    }

    /** With the first {@code count} of the payload's {@code length} bytes. */
    private static byte[] beginFrame(int opcode, int length, byte[] payload, int count) {
        int lengthBytes = length <= SHORT_BYTES_MAX ? 0 : length <= 0xFFFF ? Short.BYTES : Long.BYTES;
        ByteBuffer frame = ByteBuffer.allocate(2 + lengthBytes + count).put((byte) (FINAL | opcode));
        switch (lengthBytes) {
            case 0 -> frame.put((byte) length);
            case Short.BYTES -> frame.put((byte) LENGTH_16).putShort((short) length);
            default -> frame.put((byte) LENGTH_64).putLong(length);
        }
        return frame.put(payload, 0, count).array();
    }

    /** The frame that closes the connection. */
    ByteBuf lastFrame() {
        byte[] code = Shorts.toByteArray((short) status.code());
        return Unpooled.wrappedBuffer(frame(CLOSE, code, code.length));
    }
}
