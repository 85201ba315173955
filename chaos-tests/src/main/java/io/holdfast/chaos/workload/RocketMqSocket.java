package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client of RocketMQ's remoting protocol that stays at one node, and has no timers and no retries. It ignores the node's requests.
 * Bodies have a character for each byte. One thread.
 */
public final class RocketMqSocket implements Closeable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int VERSION_4 = 409;
    private static final int VERSION_5 = 413;
    private static final int RESPONSE_FLAG = 1;
    private static final int PULL_NOT_FOUND = 19;
    private static final int PULL_AGAIN = 20;
    private static final int OFFSET_NOT_FOUND = 22;

    /** In a message whose two hosts have addresses of IPv4. */
    private static final int BODY_POSITION = 88;

    private final ClientConnection connection;
    private String apiKey = "";
    private int version = VERSION_4;

    public record Request(int code, Map<String, ?> fields, String body) {
        public static Request send(String topic, int queue, String body) {
            return new Request(
                    10,
                    Map.of(
                            "producerGroup",
                            "producers",
                            "topic",
                            topic,
                            "queueId",
                            queue,
                            "sysFlag",
                            0,
                            "flag",
                            0,
                            "bornTimestamp",
                            System.currentTimeMillis(),
                            "properties",
                            ""),
                    body);
        }

        public static Request pull(String topic, String group, int queue, long offset, Duration wait) {
            return ofQueue(11, topic, group, queue)
                    .with("queueOffset", offset)
                    .with("maxMsgNums", 1000)
                    .with("sysFlag", 6) // it waits, and names its filter
                    .with("suspendTimeoutMillis", wait.toMillis())
                    .with("subscription", "*");
        }

        public static Request committed(String topic, String group, int queue) {
            return ofQueue(14, topic, group, queue);
        }

        public static Request commit(String topic, String group, int queue, long offset) {
            return ofQueue(15, topic, group, queue).with("commitOffset", offset);
        }

        public static Request heartbeat(String client, String topic, String group) {
            ObjectNode body = JSON.createObjectNode().put("clientID", client);
            body.putArray("consumerDataSet")
                    .addObject()
                    .put("groupName", group)
                    .put("consumeType", "CONSUME_PASSIVELY")
                    .put("messageModel", "CLUSTERING")
                    .putArray("subscriptionDataSet")
                    .addObject()
                    .put("topic", topic)
                    .put("subString", "*");
            return new Request(34, Map.of(), body.toString());
        }

        public static Request ofQueue(int code, String topic, String group, int queue) {
            return new Request(code, Map.of("topic", topic, "consumerGroup", group, "queueId", queue), "");
        }

        public Request with(String field, Object value) {
            Map<String, Object> all = new HashMap<>(fields);
            all.put(field, value);
            return new Request(code, all, body);
        }

        public byte[] frame() throws IOException {
            return frame(VERSION_4);
        }

        private byte[] frame(int version) throws IOException {
            ObjectNode header = JSON.createObjectNode()
                    .put("code", code)
                    .put("language", "JAVA")
                    .put("version", version);
            ObjectNode texts = header.put("opaque", 0).put("flag", 0).putObject("extFields");
            fields.forEach((name, value) -> texts.put(name, value.toString()));
            byte[] json = JSON.writeValueAsBytes(header);
            int length = Integer.BYTES + json.length + body.length();
            return ByteBuffer.allocate(Integer.BYTES + length)
                    .putInt(length)
                    .putInt(json.length)
                    .put(json)
                    .put(body.getBytes(ISO_8859_1))
                    .array();
        }
    }

    public record Response(int code, String remark, JsonNode fields, String body) {
        /** Fails unless it reports success. */
        public Response confirmed() throws IOException {
            if (code != 0) {
                throw new IOException("code " + code + ": " + remark);
            }
            return this;
        }
    }

    public record Pulled(List<String> bodies, long nextOffset) {}

    public RocketMqSocket(String address, Duration timeout) throws IOException {
        connection = new ClientConnection(address, timeout);
    }

    /** Reports version 5.0.0 instead of 4.9.8. */
    public RocketMqSocket asVersion5() {
        version = VERSION_5;
        return this;
    }

    /** @param key an API key. If it is empty, the certificate logs in */
    public RocketMqSocket secured(SSLContext tls, String key) throws IOException {
        connection.begin(() -> connection.startTls(tls.getSocketFactory()));
        return withKey(key);
    }

    /** @param key an API key or a token */
    public RocketMqSocket withKey(String key) {
        apiKey = key;
        return this;
    }

    public void publish(String topic, int queue, String body) throws IOException {
        ask(Request.send(topic, queue, body)).confirmed();
    }

    public Pulled pull(String topic, String group, int queue, long offset, Duration wait) throws IOException {
        Response response = ask(Request.pull(topic, group, queue, offset, wait));
        if (response.code != PULL_NOT_FOUND && response.code != PULL_AGAIN) {
            response.confirmed();
        }
        List<String> bodies = new ArrayList<>();
        ByteBuffer messages = ByteBuffer.wrap(response.body.getBytes(ISO_8859_1));
        for (int message = 0; message < messages.limit(); message += messages.getInt(message)) {
            int body = message + BODY_POSITION;
            bodies.add(response.body.substring(body, body + messages.getInt(body - Integer.BYTES)));
        }
        return new Pulled(bodies, response.fields.required("nextBeginOffset").asLong());
    }

    /** 0 if the group has no offset. */
    public long committed(String topic, String group, int queue) throws IOException {
        Response response = ask(Request.committed(topic, group, queue));
        return response.code == OFFSET_NOT_FOUND
                ? 0
                : response.confirmed().fields.required("offset").asLong();
    }

    public Response ask(Request request) throws IOException {
        write(request);
        return next();
    }

    public void write(Request request) throws IOException {
        connection.write((apiKey.isEmpty() ? request : request.with("AccessKey", apiKey)).frame(version));
    }

    public Response next() throws IOException {
        DataInputStream in = new DataInputStream(connection.in());
        while (true) {
            byte[] frame = new byte[in.readInt() - Integer.BYTES];
            int headerBytes = in.readInt();
            in.readFully(frame);
            JsonNode header = JSON.readTree(frame, 0, headerBytes);
            if ((header.path("flag").asInt() & RESPONSE_FLAG) != 0) {
                return new Response(
                        header.required("code").asInt(),
                        header.path("remark").asString(),
                        header.path("extFields"),
                        new String(frame, headerBytes, frame.length - headerBytes, ISO_8859_1));
            }
        }
    }

    @Override
    public void close() throws IOException {
        connection.close();
    }
}
