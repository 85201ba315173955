package io.holdfast.protocols.pulsar;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;
import io.holdfast.consensus.Refusal;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;
import java.util.zip.CRC32C;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.ServerError;

/**
 * A command with its payload. It has a copy of its bytes, so it stays valid after the read.
 *
 * <pre>
 * frame   = int size of the rest, int size of the command, command, payload
 * payload = short magic, int CRC32C of the rest, int size of the metadata, metadata, body
 * </pre>
 *
 * @param payload empty unless the command carries messages
 */
record PulsarFrame(BaseCommand command, ByteBuf payload) {
    static final int MESSAGE_BYTES_MAX = 5 << 20;
    static final int FRAME_BYTES_MAX = MESSAGE_BYTES_MAX + (10 << 10);

    /** Parsed fields need many times their size. */
    static final int FIELDS_BYTES_MAX = 1 << 20;

    private static final short MAGIC = 0x0e01;
    private static final int CHECKSUM_BYTES = Short.BYTES + Integer.BYTES;

    /** The size of the first frame, of which 4 bytes must have arrived. */
    static int size(ByteBuf arrived) {
        long size = Integer.BYTES + arrived.getUnsignedInt(arrived.readerIndex());
        if (size > FRAME_BYTES_MAX) {
            throw Refusal.invalid("send frames of at most " + FRAME_BYTES_MAX + " bytes");
        }
        return (int) size;
    }

    /** @throws Refusal if the bytes are not a frame */
    static PulsarFrame decode(ByteBuf frame) {
        ByteBuf copy = Unpooled.wrappedBuffer(ByteBufUtil.getBytes(frame)).skipBytes(Integer.BYTES);
        BaseCommand command = new BaseCommand();
        int start = copy.readerIndex() + Integer.BYTES;
        readFields(copy, command::parseFrom);
        if (!hasField(
                copy.nioBuffer(start, copy.readerIndex() - start),
                command.getType().getValue())) {
            throw Refusal.invalid("send a complete command: " + command.getType() + " has only its type");
        }
        return new PulsarFrame(command, copy);
    }

    /** The content of a command is in the field with the number of its type. If it is missing, the codec would return defaults. */
    private static boolean hasField(ByteBuffer message, int number) {
        CodedInputStream fields = CodedInputStream.newInstance(message);
        try {
            int tag = fields.readTag();
            while (tag != 0 && WireFormat.getTagFieldNumber(tag) != number && fields.skipField(tag)) {
                tag = fields.readTag();
            }
            return WireFormat.getTagFieldNumber(tag) == number;
        } catch (IOException damaged) {
            return false;
        }
    }

    /** Reads a size, and a protobuf message of that size. */
    static void readFields(ByteBuf from, ObjIntConsumer<ByteBuf> parser) {
        if (from.isReadable(Integer.BYTES) && from.getUnsignedInt(from.readerIndex()) > FIELDS_BYTES_MAX) {
            throw Refusal.invalid("send a command or metadata of at most " + FIELDS_BYTES_MAX + " bytes");
        }
        try {
            int size = from.readInt();
            parser.accept(from.readSlice(size), size);
        } catch (RuntimeException | StackOverflowError e) { // a message id can contain another one, to any depth
            throw Refusal.invalid("send a valid command with valid metadata: the frame is damaged");
        }
    }

    /** The payload after its checksum, which old clients leave out. */
    ByteBuf checkedPayload() {
        ByteBuf rest = payload.duplicate();
        if (rest.isReadable(CHECKSUM_BYTES) && rest.getShort(rest.readerIndex()) == MAGIC) {
            int expected = rest.skipBytes(Short.BYTES).readInt();
            CRC32C checksum = new CRC32C();
            checksum.update(rest.nioBuffer());
            if ((int) checksum.getValue() != expected) {
                throw new PulsarError(ServerError.ChecksumError, "send the message again: its checksum is wrong");
            }
        }
        return rest;
    }

    static BaseCommand of(BaseCommand.Type type) {
        return new BaseCommand().setType(type);
    }

    static BaseCommand success(long requestId) {
        BaseCommand command = of(BaseCommand.Type.SUCCESS);
        command.setSuccess().setRequestId(requestId);
        return command;
    }

    /** An object with a field of bytes can be encoded only once. */
    static byte[] encode(BaseCommand command) {
        return begin(command, 0, 0).array();
    }

    /** A client discards a larger body, and closes its connection at a larger frame. */
    static boolean fits(BaseCommand command, MessageMetadata metadata, ByteString body) {
        long headBytes =
                3L * Integer.BYTES + CHECKSUM_BYTES + command.getSerializedSize() + metadata.getSerializedSize();
        return body.size() <= MESSAGE_BYTES_MAX && headBytes + body.size() <= FRAME_BYTES_MAX;
    }

    /** Does not copy a large body. */
    static ByteString encode(BaseCommand command, MessageMetadata metadata, ByteString body) {
        int metadataBytes = metadata.getSerializedSize();
        ByteBuf head = begin(command, CHECKSUM_BYTES + Integer.BYTES + metadataBytes, body.size());
        int checked = head.writeShort(MAGIC).writeInt(0).writerIndex();
        metadata.writeTo(head.writeInt(metadataBytes));
        CRC32C checksum = new CRC32C();
        checksum.update(head.array(), checked, head.writerIndex() - checked);
        body.asReadOnlyByteBufferList().forEach(checksum::update);
        head.setInt(checked - Integer.BYTES, (int) checksum.getValue());
        return UnsafeByteOperations.unsafeWrap(head.array()).concat(body);
    }

    private static ByteBuf begin(BaseCommand command, int roomBytes, int bodyBytes) {
        int size = command.getSerializedSize();
        ByteBuf head = Unpooled.wrappedBuffer(new byte[2 * Integer.BYTES + size + roomBytes])
                .clear();
        command.writeTo(
                head.writeInt(head.capacity() - Integer.BYTES + bodyBytes).writeInt(size));
        return head;
    }
}
