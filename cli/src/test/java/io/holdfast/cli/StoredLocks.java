package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** From level 4 on: a group of RocketMQ that has locked a queue of a topic, and one that has freed it again. */
record StoredLocks(String host, String topic, int queue) {
    static final int PORT = 9876;
    static final String SETTING = "listen.rocketmq-port=" + PORT;

    private static final int LOCK = 41;
    private static final int UNLOCK = 42;

    void write() throws IOException {
        assertThat(ask(LOCK, "held", "first")).contains("queueId");
        assertThat(ask(LOCK, "freed", "first")).contains("queueId");
        ask(UNLOCK, "freed", "first");
    }

    void assertKept() throws IOException {
        assertThat(ask(LOCK, "held", "second")).isEqualTo("{\"lockOKMQSet\":[]}");
        assertThat(ask(LOCK, "held", "first")).contains("queueId");
        assertThat(ask(LOCK, "freed", "second")).contains("queueId");
    }

    /** Returns the body of the response. */
    private String ask(int code, String group, String client) throws IOException {
        ObjectNode request = new ObjectMapper()
                .createObjectNode()
                .put("consumerGroup", topic + "-" + group)
                .put("clientId", client);
        request.putArray("mqSet").addObject().put("topic", topic).put("queueId", queue);
        String header = "{\"code\":" + code + ",\"opaque\":1,\"flag\":0}";
        String frame = header + request;
        try (Socket socket = new Socket(host, PORT)) {
            socket.setSoTimeout(120_000);
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            out.writeInt(Integer.BYTES + frame.length());
            out.writeInt(header.length());
            out.write(frame.getBytes(UTF_8));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int bytes = in.readInt() - Integer.BYTES;
            int headerBytes = in.readInt();
            assertThat(in.readNBytes(headerBytes)).asString(UTF_8).contains("\"code\":0");
            return new String(in.readNBytes(bytes - headerBytes), UTF_8);
        }
    }
}
