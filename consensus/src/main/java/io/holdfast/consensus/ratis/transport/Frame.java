package io.holdfast.consensus.ratis.transport;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * One message on a connection: {@code length (4) kind (1) call (8) body (length - 9)}, big-endian. The caller first sends
 * {@link #PREAMBLE} and a {@link #GREETING}. Then it sends requests, and the other side sends answers that carry the call number of their request. The body belongs
 * to the reader of the connection and is valid only while the frame is being processed.
 */
record Frame(Kind kind, long call, ByteString body) {
    /** "HFRAFT" and version 1. */
    static final long PREAMBLE = 0x4846_5241_4654_0001L;

    /**
     * The call number of the greeting, which names the caller's cluster and needs no answer. It has the form of a {@link Kind#READ_INDEX}
     * request without an addressee. Versions that know no greeting refuse that one request, whereas a new kind would end the connection.
     */
    static final long GREETING = 0;

    static final int HEADER_BYTES = 13;
    /** Bytes that the length includes in addition to the body. */
    static final int LENGTH_OVERHEAD = 9;

    /** The order defines the numbers in the protocol. */
    enum Kind {
        APPEND,
        VOTE,
        ELECT,
        INSTALL,
        READ_INDEX,
        ANSWER,
        FAILURE;

        private static final Kind[] ALL = values();

        static Kind of(int number) throws IOException {
            if (number < 0 || number >= ALL.length) {
                throw new IOException("unknown kind of message: " + number);
            }
            return ALL[number];
        }
    }

    /** Encodes the message. This is the only copy of a payload that is made when it is sent. */
    static ByteBuf encode(ByteBufAllocator allocator, Kind kind, long call, MessageLite body) {
        int size = body.getSerializedSize();
        ByteBuf bytes = header(allocator, kind, call, size);
        boolean encoded = false;
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes.nioBuffer(HEADER_BYTES, size));
            body.writeTo(out);
            out.checkNoSpaceLeft();
            bytes.writerIndex(HEADER_BYTES + size);
            encoded = true;
            return bytes;
        } catch (IOException e) {
            throw new UncheckedIOException("the message changed while it was being encoded", e);
        } finally {
            if (!encoded) {
                bytes.release();
            }
        }
    }

    static ByteBuf greeting(ByteBufAllocator allocator, String clusterId) {
        ReadIndexRequestProto body = ReadIndexRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder().setRequestorId(ByteString.copyFromUtf8(clusterId)))
                .build();
        return encode(allocator, Kind.READ_INDEX, GREETING, body);
    }

    boolean isGreeting() {
        return kind == Kind.READ_INDEX && call == GREETING;
    }

    /** The cluster that a greeting names. */
    String clusterId() throws InvalidProtocolBufferException {
        return parse(ReadIndexRequestProto.parser())
                .getServerRequest()
                .getRequestorId()
                .toStringUtf8();
    }

    static ByteBuf failure(ByteBufAllocator allocator, long call, Throwable cause) {
        String message = cause.getMessage() == null ? cause.toString() : cause.getMessage();
        byte[] text = message.getBytes(StandardCharsets.UTF_8);
        return header(allocator, Kind.FAILURE, call, text.length).writeBytes(text);
    }

    private static ByteBuf header(ByteBufAllocator allocator, Kind kind, long call, int bodyBytes) {
        return allocator
                .directBuffer(HEADER_BYTES + bodyBytes)
                .writeInt(LENGTH_OVERHEAD + bodyBytes)
                .writeByte(kind.ordinal())
                .writeLong(call);
    }

    /**
     * Parses the body and copies it. Slices of the frame would avoid the copy, but the Raft log keeps the small header of each entry in
     * memory, and a slice would keep the whole frame with it.
     */
    <T> T parse(Parser<T> parser) throws InvalidProtocolBufferException {
        return parser.parseFrom(body.newCodedInput());
    }

    String text() {
        return body.toStringUtf8();
    }
}
