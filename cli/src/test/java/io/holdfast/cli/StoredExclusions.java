package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.client.HoldfastClient;
import io.netty.buffer.Unpooled;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.CommandSubscribe;

/** From level 4 on: a queue group whose partitions a client of Pulsar has included and excluded. */
record StoredExclusions(HoldfastClient client, String topic) {
    static final int PORT = 6650;
    static final String SETTING = "listen.pulsar-port: " + PORT;

    void write() {
        client.topics().create(topic, 3, 1);
        String address = client.cluster().describe().nodes().get(0).address();
        try (Socket socket = new Socket(HostAndPort.fromString(address).getHost(), PORT)) {
            socket.setSoTimeout(60_000);
            BaseCommand connect = new BaseCommand().setType(BaseCommand.Type.CONNECT);
            connect.setConnect().setClientVersion("fixture").setProtocolVersion(21);
            ask(socket, connect, BaseCommand.Type.CONNECTED);
            ask(socket, subscribe(0), BaseCommand.Type.SUCCESS);
            ask(socket, subscribe(1), BaseCommand.Type.SUCCESS);
            BaseCommand unsubscribe = new BaseCommand().setType(BaseCommand.Type.UNSUBSCRIBE);
            unsubscribe.setUnsubscribe().setConsumerId(0).setRequestId(2);
            ask(socket, unsubscribe, BaseCommand.Type.SUCCESS);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    void assertStored() {
        assertThat(client.queueGroups().get(topic, "workers").config().excludedPartitions())
                .containsExactly(0, 2);
    }

    private BaseCommand subscribe(int partition) {
        BaseCommand command = new BaseCommand().setType(BaseCommand.Type.SUBSCRIBE);
        command.setSubscribe()
                .setTopic(topic + "-partition-" + partition)
                .setSubscription("workers")
                .setSubType(CommandSubscribe.SubType.Shared)
                .setConsumerId(partition)
                .setRequestId(partition);
        return command;
    }

    private static void ask(Socket socket, BaseCommand command, BaseCommand.Type expected) throws IOException {
        byte[] sent = command.toByteArray();
        socket.getOutputStream()
                .write(ByteBuffer.allocate(2 * Integer.BYTES + sent.length)
                        .putInt(Integer.BYTES + sent.length)
                        .putInt(sent.length)
                        .put(sent)
                        .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        in.skipNBytes(Integer.BYTES);
        byte[] received = in.readNBytes(in.readInt());
        BaseCommand answer = new BaseCommand();
        answer.parseFrom(Unpooled.wrappedBuffer(received), received.length);
        assertThat(answer.getType()).isEqualTo(expected);
    }
}
