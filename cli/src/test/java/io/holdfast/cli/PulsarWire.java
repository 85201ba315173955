package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.primitives.Bytes;
import com.google.common.primitives.Ints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.util.List;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandSubscribe;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;

/** A connection that speaks the few commands of Pulsar that the fixtures need. */
final class PulsarWire implements Closeable {
    static final int PORT = 6650;
    static final String SETTING = "listen.pulsar-port=" + PORT;

    private static final int CHECKSUM_BYTES = Short.BYTES + Integer.BYTES;

    private final Socket socket;

    PulsarWire(String host) throws IOException {
        socket = new Socket(host, PORT);
        socket.setSoTimeout(60_000);
        BaseCommand connect = new BaseCommand().setType(BaseCommand.Type.CONNECT);
        connect.setConnect().setClientVersion("fixture").setProtocolVersion(21);
        ask(connect, BaseCommand.Type.CONNECTED);
    }

    /** Joins the shared subscription "workers". */
    void subscribe(String topic, int consumer) throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.SUBSCRIBE);
        command.setSubscribe()
                .setTopic(topic)
                .setSubscription("workers")
                .setSubType(CommandSubscribe.SubType.Shared)
                .setConsumerId(consumer)
                .setRequestId(consumer);
        ask(command, BaseCommand.Type.SUCCESS);
    }

    void unsubscribe(int consumer) throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.UNSUBSCRIBE);
        command.setUnsubscribe().setConsumerId(consumer).setRequestId(consumer);
        ask(command, BaseCommand.Type.SUCCESS);
    }

    void sendBatch(String topic, List<String> values) throws IOException {
        BaseCommand producer = new BaseCommand().setType(BaseCommand.Type.PRODUCER);
        producer.setProducer().setTopic(topic).setProducerId(0).setRequestId(0);
        ask(producer, BaseCommand.Type.PRODUCER_SUCCESS);

        BaseCommand send = new BaseCommand().setType(BaseCommand.Type.SEND);
        send.setSend().setProducerId(0).setSequenceId(0).setNumMessages(values.size());
        byte[] payload = sized(new MessageMetadata()
                .setProducerName("fixture")
                .setSequenceId(0)
                .setPublishTime(System.currentTimeMillis())
                .setNumMessagesInBatch(values.size())
                .toByteArray());
        for (String value : values) {
            byte[] bytes = value.getBytes(UTF_8);
            byte[] single =
                    new SingleMessageMetadata().setPayloadSize(bytes.length).toByteArray();
            payload = Bytes.concat(payload, sized(single), bytes);
        }
        write(send, payload);
        command(nextFrame(), BaseCommand.Type.SEND_RECEIPT);
    }

    /** The metadata of the next message for this consumer. */
    MessageMetadata receive(int consumer) throws IOException {
        BaseCommand flow = new BaseCommand().setType(BaseCommand.Type.FLOW);
        flow.setFlow().setConsumerId(consumer).setMessagePermits(2); // with one permit, a consumer gets no batches
        write(flow, new byte[0]);
        ByteBuf frame = nextFrame();
        command(frame, BaseCommand.Type.MESSAGE);
        MessageMetadata metadata = new MessageMetadata();
        metadata.parseFrom(frame, frame.skipBytes(CHECKSUM_BYTES).readInt());
        return metadata;
    }

    List<String> topics(String namespace) throws IOException {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.GET_TOPICS_OF_NAMESPACE);
        command.setGetTopicsOfNamespace().setNamespace(namespace).setRequestId(0);
        return ask(command, BaseCommand.Type.GET_TOPICS_OF_NAMESPACE_RESPONSE)
                .getGetTopicsOfNamespaceResponse()
                .getTopicsList();
    }

    private BaseCommand ask(BaseCommand command, BaseCommand.Type expected) throws IOException {
        write(command, new byte[0]);
        return command(nextFrame(), expected);
    }

    private void write(BaseCommand command, byte[] payload) throws IOException {
        socket.getOutputStream().write(sized(Bytes.concat(sized(command.toByteArray()), payload)));
    }

    private static byte[] sized(byte[] bytes) {
        return Bytes.concat(Ints.toByteArray(bytes.length), bytes);
    }

    private ByteBuf nextFrame() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return Unpooled.wrappedBuffer(in.readNBytes(in.readInt()));
    }

    private static BaseCommand command(ByteBuf frame, BaseCommand.Type expected) {
        BaseCommand command = new BaseCommand();
        command.parseFrom(frame, frame.readInt());
        assertThat(command.getType())
                .as(() -> command.hasError() ? command.getError().getMessage() : "the answer")
                .isEqualTo(expected);
        return command;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
