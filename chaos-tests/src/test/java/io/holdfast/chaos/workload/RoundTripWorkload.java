package io.holdfast.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Random;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Sends a number at one node and receives at another, with only those requests that released versions know. */
public abstract class RoundTripWorkload extends Workload {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final long PAUSE_MS = 200;

    private final Set<Long> acknowledged = new HashSet<>();
    final Set<Long> received = new HashSet<>();

    private RoundTripWorkload(String name, Environment environment, Path folder, long beganNanos, long seed)
            throws IOException {
        super(name, environment, folder, beganNanos, seed);
    }

    /** Returns only if the value was acknowledged. */
    abstract void send(int node, long value) throws IOException;

    abstract void receive(int node) throws IOException;

    @Override
    public void prepare() {}

    @Override
    public void start() {
        startClient("client", random -> {
            try {
                long began = System.nanoTime();
                long value = nextValue();
                send(environment().anyNode(random), value);
                acknowledged.add(value);
                if (receivesAll(random)) {
                    succeeded(began);
                }
            } catch (IOException e) {
                System.out.println(name() + " cannot send: " + e);
            }
            pause(PAUSE_MS);
        });
    }

    final boolean hasAll() {
        return received.containsAll(acknowledged);
    }

    private boolean receivesAll(Random random) {
        try {
            receive(environment().anyNode(random));
        } catch (IOException e) {
            System.out.println(name() + " cannot receive: " + e);
        }
        return hasAll();
    }

    @Override
    public void readAll() {
        Random random = new Random(0);
        repeatUntil(() -> receivesAll(random), PATIENCE, () -> pause(PAUSE_MS));
        assertThat(received).as(name()).isNotEmpty().containsAll(acknowledged);
    }

    public static Workload http(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        return new RoundTripWorkload("http", environment, folder, beganNanos, seed) {
            private long next;

            @Override
            public void prepare() {
                createTopic(topic(), 1);
            }

            @Override
            void send(int node, long value) throws IOException {
                new TextMatrixClients(environment).post(node, "/v1/topics/http/records", Long.toString(value));
            }

            @Override
            void receive(int node) throws IOException {
                URI page = URI.create(
                        environment.httpUrl(node) + "/v1/topics/http/partitions/0/records?wait=1s&start=" + next);
                try (InputStream body =
                        page.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
                    for (JsonNode record : new ObjectMapper().readTree(body).path("records")) {
                        received.add(Long.valueOf(record.findValue("value").asString()));
                        next++;
                    }
                }
            }
        };
    }

    public static Workload stomp(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        return new RoundTripWorkload("stomp", environment, folder, beganNanos, seed) {
            @Override
            void send(int node, long value) throws IOException {
                try (TextSocket socket = TextSocket.stomp(environment, node)) {
                    socket.send("SEND\ndestination:/queue/stomp\npersistent:true\nreceipt:r\n\n" + value);
                    socket.await("RECEIPT");
                }
            }

            @Override
            void receive(int node) throws IOException {
                try (TextSocket socket = TextSocket.stomp(environment, node)) {
                    socket.send("SUBSCRIBE\nid:1\ndestination:/queue/stomp\nack:client-individual\n\n");
                    while (!hasAll()) {
                        received.add(TextMatrixClients.receiveByStomp(socket));
                    }
                }
            }
        };
    }

    /** NATS acknowledges nothing, so a value counts when a subscriber at the next node has it. */
    public static Workload nats(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        return new RoundTripWorkload("nats", environment, folder, beganNanos, seed) {
            @Override
            void send(int node, long value) throws IOException {
                String connect = "CONNECT {\"verbose\":false}";
                String text = Long.toString(value);
                try (TextSocket subscriber = TextSocket.nats(
                                environment,
                                node % environment.nodes().size() + 1,
                                connect + "\r\nSUB trip." + text + " 1\r\nPING");
                        TextSocket publisher = TextSocket.nats(environment, node, connect)) {
                    subscriber.await("PONG", "INFO", "PING");
                    publisher.send("PUB trip." + text + " " + text.length() + "\r\n" + text + "\r");
                    subscriber.await("MSG", "INFO", "PING");
                    received.add(Long.valueOf(subscriber.read()));
                }
            }

            @Override
            void receive(int node) {}
        };
    }
}
