package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.util.UUID;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** A client of JetStream with one request at a time. Payloads are single lines. After an exception, close it. One thread uses it. */
final class JetStreamSocket implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int NO_MESSAGE = 10037;
    private static final int WRONG_LAST_SEQUENCE = 10071;
    private static final int BATCH = 200;

    private final TextSocket socket;
    private final String inbox = "_INBOX." + UUID.randomUUID();

    /** The last message of a subject. Without one, the value is null and the sequence is 0. */
    record Last(@Nullable Long value, long sequence) {}

    JetStreamSocket(Environment environment, int node) throws IOException {
        socket = TextSocket.nats(
                environment,
                node,
                "CONNECT {\"verbose\":false,\"headers\":true,\"no_responders\":true}\r\nSUB " + inbox + " 1");
    }

    /** Publishes to a stream or calls the API. Throws if the answer is an error. */
    void request(String subject, String payload) throws IOException {
        send(subject, payload);
        succeeded(answer());
    }

    /** @return false if the subject's last message has another sequence */
    boolean publishAfter(long sequence, String subject, long value) throws IOException {
        String headers = "NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: " + sequence + "\r\n\r\n";
        String all = headers + value;
        socket.send(
                "HPUB " + subject + " " + inbox + " " + headers.length() + " " + all.length() + "\r\n" + all + "\r");
        JsonNode answer = answer();
        if (errorOf(answer) == WRONG_LAST_SEQUENCE) {
            return false;
        }
        succeeded(answer);
        return true;
    }

    Last last(String stream, String subject) throws IOException {
        send("$JS.API.STREAM.MSG.GET." + stream, "{\"last_by_subj\":\"" + subject + "\"}");
        JsonNode answer = answer();
        if (errorOf(answer) == NO_MESSAGE) {
            return new Last(null, 0);
        }
        JsonNode message = succeeded(answer).required("message");
        return new Last(
                Workload.number(message.required("data").binaryValue()),
                message.required("seq").asLong());
    }

    /** Passes on the messages that wait, and acknowledges them. */
    void fetch(String stream, String consumer, LongConsumer values) throws IOException {
        send("$JS.API.CONSUMER.MSG.NEXT." + stream + "." + consumer, "{\"no_wait\":true,\"batch\":" + BATCH + "}");
        for (int i = 0; i < BATCH; i++) {
            Frame frame = next();
            if (!frame.replyTo().startsWith("$JS.ACK.")) {
                return;
            }
            values.accept(Long.parseLong(frame.payload()));
            socket.send("PUB " + frame.replyTo() + " 0\r\n\r");
        }
    }

    /** @param replyTo a size, if the frame has no reply subject */
    private record Frame(String replyTo, String payload) {}

    private Frame next() throws IOException {
        String line = socket.read();
        while (line.startsWith("INFO") || line.startsWith("PING")) {
            line = socket.read();
        }
        if (!line.startsWith("MSG ") && !line.startsWith("HMSG ")) {
            throw new IOException("expected a message, but got " + line);
        }
        boolean isInHeaders = line.startsWith("H");
        while (isInHeaders) {
            isInHeaders = !socket.read().isEmpty();
        }
        return new Frame(line.split(" ")[3], socket.read());
    }

    private void send(String subject, String payload) throws IOException {
        socket.send("PUB " + subject + " " + inbox + " " + payload.length() + "\r\n" + payload + "\r");
    }

    private JsonNode answer() throws IOException {
        return JSON.readTree(next().payload());
    }

    private static int errorOf(JsonNode answer) {
        return answer.at("/error/err_code").asInt();
    }

    private static JsonNode succeeded(JsonNode answer) throws IOException {
        if (!answer.isObject() || answer.has("error")) {
            throw new IOException("JetStream answered: " + answer);
        }
        return answer;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
