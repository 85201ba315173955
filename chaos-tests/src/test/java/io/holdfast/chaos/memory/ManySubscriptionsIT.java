package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.memory.ProtocolClients.NODE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.TestCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.Test;

/** A node refuses subscriptions before they fill its heap, although the settings permit more. */
class ManySubscriptionsIT {
    private static final String LONG_NAME = "x".repeat(500);
    private static final int BATCH = 100;

    @Test
    void shouldRefuseInTheProtocolAndStillServeOrdinaryClients() throws IOException {
        try (TestCluster cluster = TestCluster.startWithAllPorts(1, List.of("-Xmx128m"))) {
            HostAndPort address = HostAndPort.fromString(cluster.natsAddress(NODE));
            MemoryWatch memory = new MemoryWatch(cluster);
            try (Socket nats = new Socket(address.getHost(), address.getPort());
                    MqttDialogue mqtt = connect(cluster)) {
                int batches = subscribeUntilRefused(nats);
                assertThat(batches * BATCH).isBetween(10_000, 30_000);
                assertThat(subscribeUntilRefused(mqtt) * BATCH).isBetween(1_000, 5_000);

                try (MqttDialogue ordinary = connect(cluster)) {
                    ordinary.send("82 0001 [ ] 'news 00").expect("90 0001 [ ] 00");
                }

                for (int i = 0; i < batches; i++) {
                    send(nats, batch(i, id -> "UNSUB " + id + "\r\n"));
                }
                await("the memory of the ended subscriptions", PATIENCE, () -> {
                    memory.check();
                    return memory.clientBytes() < 12 << 20;
                });
            }
            cluster.passed();
        }
    }

    /** Returns the number of accepted batches, as does the next method. */
    private static int subscribeUntilRefused(Socket nats) throws IOException {
        nats.setSoTimeout((int) PATIENCE.toMillis());
        BufferedReader lines = new BufferedReader(new InputStreamReader(nats.getInputStream(), US_ASCII));
        send(nats, "CONNECT {\"verbose\":false}\r\n");
        for (int i = 0; ; i++) {
            send(nats, batch(i, id -> "SUB " + LONG_NAME + id + " " + id + "\r\n") + "PING\r\n");
            String answer = lines.lines()
                    .filter(line -> !line.matches("INFO.*|PING"))
                    .findFirst()
                    .orElseThrow();
            if (!answer.equals("PONG")) {
                assertThat(answer).isEqualTo("-ERR 'maximum subscriptions exceeded'");
                return i;
            }
        }
    }

    private static int subscribeUntilRefused(MqttDialogue mqtt) throws IOException {
        for (int i = 0; ; i++) {
            String answer = mqtt.send("82 0001 [ ]" + batch(i, id -> " '" + LONG_NAME + id + " 00"))
                    .next();
            if (!answer.endsWith("00")) {
                assertThat(answer).as("quota exceeded").startsWith("90").endsWith("97");
                return i;
            }
        }
    }

    private static String batch(int number, IntFunction<String> text) {
        return IntStream.range(number * BATCH, (number + 1) * BATCH)
                .mapToObj(text)
                .collect(joining());
    }

    private static void send(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(US_ASCII));
    }

    private static MqttDialogue connect(TestCluster cluster) throws IOException {
        return new MqttDialogue(cluster.mqttAddress(NODE), SocketFactory.getDefault())
                .send("10 'MQTT 05 02 0000 [ ] '")
                .expectStart("20 00 00");
    }
}
