package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.hash.Hashing;
import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Shorts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.apache.pulsar.common.api.proto.MessageMetadata;

/** A command of Pulsar's binary protocol, and the body of its message, with a character for each byte. */
public record PulsarCommand(BaseCommand command, String body) {
    private static final int VERSION = 21;
    private static final short CHECKSUM_MARK = 0x0e01;

    public static PulsarCommand of(Type type) {
        return new PulsarCommand(new BaseCommand().setType(type), "");
    }

    /** @param token empty for none */
    public static PulsarCommand connect(String token) {
        PulsarCommand frame = of(Type.CONNECT);
        frame.command.setConnect().setClientVersion("holdfast-chaos").setProtocolVersion(VERSION);
        if (!token.isEmpty()) {
            frame.command.getConnect().setAuthMethodName("token").setAuthData(token.getBytes(ISO_8859_1));
        }
        return frame;
    }

    public static PulsarCommand producer(long id, String topic) {
        PulsarCommand frame = of(Type.PRODUCER);
        frame.command.setProducer().setRequestId(id).setProducerId(id).setTopic(topic);
        return frame;
    }

    public static PulsarCommand producer(long id, String topic, String name) {
        PulsarCommand frame = producer(id, topic);
        frame.command.getProducer().setProducerName(name).setUserProvidedProducerName(true);
        return frame;
    }

    public static PulsarCommand closeProducer(long id) {
        PulsarCommand frame = of(Type.CLOSE_PRODUCER);
        frame.command.setCloseProducer().setRequestId(id).setProducerId(id);
        return frame;
    }

    public static PulsarCommand send(long producer, long sequence, String body) {
        BaseCommand command = new BaseCommand().setType(Type.SEND);
        command.setSend().setProducerId(producer).setSequenceId(sequence);
        return new PulsarCommand(command, body);
    }

    /** A shared subscription. A new one begins at the first message. */
    public static PulsarCommand subscribe(long consumer, String topic, String subscription) {
        PulsarCommand frame = of(Type.SUBSCRIBE);
        frame.command
                .setSubscribe()
                .setRequestId(consumer)
                .setConsumerId(consumer)
                .setConsumerName("consumer-" + consumer)
                .setTopic(topic)
                .setSubscription(subscription)
                .setSubType(SubType.Shared)
                .setInitialPosition(InitialPosition.Earliest);
        return frame;
    }

    /** It begins at the first message. */
    public static PulsarCommand reader(long consumer, String topic) {
        PulsarCommand frame = subscribe(consumer, topic, "reader-" + UUID.randomUUID());
        frame.command
                .getSubscribe()
                .setSubType(SubType.Exclusive)
                .setDurable(false)
                .setStartMessageId()
                .setLedgerId(-1)
                .setEntryId(-1);
        return frame;
    }

    public static PulsarCommand flow(long consumer, int permits) {
        PulsarCommand frame = of(Type.FLOW);
        frame.command.setFlow().setConsumerId(consumer).setMessagePermits(permits);
        return frame;
    }

    /** Of this message. The node answers it only if it gets a request id. */
    public PulsarCommand acknowledgement() {
        PulsarCommand frame = of(Type.ACK);
        frame.command
                .setAck()
                .setConsumerId(command.getMessage().getConsumerId())
                .setAckType(AckType.Individual)
                .addMessageId()
                .copyFrom(command.getMessage().getMessageId());
        return frame;
    }

    /** Fails with the node's error if the frame has another type. */
    public PulsarCommand expect(Type type) throws IOException {
        if (command.getType() != type) {
            throw new IOException(summary());
        }
        return this;
    }

    /** The error and its text, or else the type. */
    public String summary() {
        return switch (command.getType()) {
            case ERROR ->
                command.getError().getError() + ": " + command.getError().getMessage();
            case SEND_ERROR ->
                command.getSendError().getError() + ": "
                        + command.getSendError().getMessage();
            default -> command.getType().name();
        };
    }

    public byte[] bytes() {
        byte[] head = sized(command.toByteArray());
        if (!command.hasSend()) {
            return sized(head);
        }
        MessageMetadata metadata = new MessageMetadata()
                .setProducerName("producer")
                .setSequenceId(command.getSend().getSequenceId())
                .setPublishTime(System.currentTimeMillis())
                .setUncompressedSize(body.length());
        byte[] message = Bytes.concat(sized(metadata.toByteArray()), body.getBytes(ISO_8859_1));
        int checksum = Hashing.crc32c().hashBytes(message).asInt();
        return sized(Bytes.concat(head, Shorts.toByteArray(CHECKSUM_MARK), Ints.toByteArray(checksum), message));
    }

    private static byte[] sized(byte[] bytes) {
        return Bytes.concat(Ints.toByteArray(bytes.length), bytes);
    }

    /** @param frame without its length */
    static PulsarCommand parse(byte[] frame) {
        ByteBuffer in = ByteBuffer.wrap(frame);
        byte[] head = new byte[in.getInt()];
        in.get(head);
        BaseCommand command = new BaseCommand();
        command.parseFrom(head);
        int body = in.position();
        if (in.hasRemaining()) {
            body += in.getShort(body) == CHECKSUM_MARK ? Short.BYTES + Integer.BYTES : 0;
            body += Integer.BYTES + in.getInt(body);
        }
        return new PulsarCommand(command, new String(frame, body, frame.length - body, ISO_8859_1));
    }
}
