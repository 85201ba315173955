package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.POLL;
import static io.holdfast.chaos.workload.MatrixWorkload.STREAM_TOPIC;
import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static io.holdfast.chaos.workload.MatrixWorkload.TOPIC;
import static io.holdfast.chaos.workload.MatrixWorkload.topicOf;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.MatrixPublisher.Traffic;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The clients of HTTP, NATS and STOMP in the matrix. */
final class TextMatrixClients {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String CONSUMER = "puller";
    private static final String SUBSCRIBE = "SUBSCRIBE\nid:matrix\ndestination:/topic/" + TOPIC
            + ".#\ndurable:true\nauto-delete:false\nack:client-individual\n";
    private static final Pattern MESSAGE = Pattern.compile("(?s).*\nack:([^\n]+).*\n\n(\\d+)");

    private final Environment environment;

    TextMatrixClients(Environment environment) {
        this.environment = environment;
    }

    void postRecords(int node, Traffic traffic) throws Exception {
        traffic.sendWith((subject, value) ->
                post(node, "/v1/topics/" + topicOf(subject) + "/records?subject=" + subject, value));
    }

    void postMessages(int node, Traffic traffic) throws Exception {
        traffic.sendWith((subject, value) -> post(node, "/v1/messages?subject=" + subject, value));
    }

    void post(int node, String path, String value) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create(environment.httpUrl(node) + path).toURL().openConnection(Proxy.NO_PROXY);
        SSLContext tls = WorkloadTls.context(environment);
        if (tls != null && http instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(tls.getSocketFactory());
            // Java keeps an idle connection for each factory.
            https.setRequestProperty("Connection", "close");
        }
        http.setConnectTimeout((int) TIMEOUT.toMillis());
        http.setReadTimeout((int) TIMEOUT.toMillis());
        http.setRequestProperty("Content-Type", "text/plain");
        http.setDoOutput(true);
        http.getOutputStream().write(value.getBytes(US_ASCII));
        try (InputStream body = http.getInputStream()) {
            JsonNode result = JSON.readTree(body).requiredAt("/results/0");
            if (result.has("error")) {
                throw new IOException(result.toString());
            }
        }
    }

    /** A PONG without an earlier error is the acknowledgement. */
    void publishByNats(int node, Traffic traffic) throws Exception {
        try (TextSocket socket = TextSocket.nats(environment, node, "CONNECT {\"verbose\":false}")) {
            traffic.sendWith((subject, value) -> {
                socket.send("PUB " + subject + " " + value.length() + "\r\n" + value + "\r\nPING\r");
                socket.await("PONG", "INFO", "PING");
            });
        }
    }

    void publishByJetStream(int node, Traffic traffic) throws Exception {
        try (JetStreamSocket socket = new JetStreamSocket(environment, node)) {
            traffic.sendWith(socket::request);
        }
    }

    MatrixDestination pullConsumer() {
        return new MatrixDestination() {
            @Override
            public void create(int node) throws IOException {
                try (JetStreamSocket socket = new JetStreamSocket(environment, node)) {
                    Map<String, ?> config =
                            Map.of("durable_name", CONSUMER, "ack_policy", "explicit", "ack_wait", TIMEOUT.toNanos());
                    socket.request(
                            "$JS.API.CONSUMER.CREATE." + STREAM_TOPIC + "." + CONSUMER,
                            JSON.writeValueAsString(Map.of("stream_name", STREAM_TOPIC, "config", config)));
                }
            }

            @Override
            public void receive(int node, Inbox inbox) throws IOException {
                try (JetStreamSocket socket = new JetStreamSocket(environment, node)) {
                    while (inbox.wantsMore()) {
                        socket.fetch(STREAM_TOPIC, CONSUMER, inbox::add);
                        Workload.pause(POLL.toMillis());
                    }
                }
            }
        };
    }

    void sendByStomp(int node, Traffic traffic) throws Exception {
        try (TextSocket socket = TextSocket.stomp(environment, node)) {
            traffic.sendWith((subject, value) -> {
                socket.send("SEND\ndestination:/topic/" + subject + "\npersistent:true\nreceipt:r\n\n" + value);
                socket.await("RECEIPT");
            });
        }
    }

    MatrixDestination durableSubscription() {
        return new MatrixDestination() {
            @Override
            public void create(int node) throws IOException {
                try (TextSocket socket = TextSocket.stomp(environment, node)) {
                    socket.send(SUBSCRIBE + "receipt:r\n\n");
                    socket.await("RECEIPT", "MESSAGE");
                }
            }

            @Override
            public void receive(int node, Inbox inbox) throws IOException {
                try (TextSocket socket = TextSocket.stomp(environment, node)) {
                    socket.send(SUBSCRIBE + "\n");
                    while (inbox.wantsMore()) {
                        Workload.pause(POLL.toMillis());
                        while (socket.hasFrame()) {
                            inbox.add(receiveByStomp(socket));
                        }
                    }
                }
            }
        };
    }

    /** Acknowledges the next message, and returns its value. */
    static long receiveByStomp(TextSocket socket) throws IOException {
        MatchResult message =
                MESSAGE.matcher(socket.await("MESSAGE")).results().findFirst().orElseThrow();
        socket.send("ACK\nid:" + message.group(1) + "\n\n");
        return Long.parseLong(message.group(2));
    }
}
