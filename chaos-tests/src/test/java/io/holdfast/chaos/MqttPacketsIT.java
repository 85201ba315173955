package io.holdfast.chaos;

import static io.holdfast.chaos.MqttDialogue.hex;
import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueDeclaration;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import javax.net.SocketFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The packets of MQTT, byte by byte, with clients of different nodes. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("smoke")
class MqttPacketsIT {
    private static EmbeddedCluster cluster;

    private final List<MqttDialogue> clients = new ArrayList<>();

    @BeforeAll
    static void start() throws IOException {
        cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.MQTT));
    }

    @AfterEach
    void disconnect() throws IOException {
        for (MqttDialogue client : clients) {
            client.close();
        }
    }

    @AfterAll
    static void stop() {
        cluster.passed();
        cluster.close();
    }

    private MqttDialogue open(int node) throws IOException {
        MqttDialogue client = new MqttDialogue(cluster.mqttAddress(node), SocketFactory.getDefault());
        clients.add(client);
        return client;
    }

    private MqttDialogue v5(int node) throws IOException {
        return open(node).send("10 'MQTT 05 02 0000 [ ] '").expectStart("20 00 00");
    }

    private MqttDialogue v4(int node) throws IOException {
        return open(node).send("10 'MQTT 04 02 0000 '").expect("20 00 00");
    }

    @Test
    void shouldEndTheConnectionIfItsTopicRefusesAMessageOfQosZero() throws IOException {
        try (HoldfastClient client = cluster.connect()) {
            client.exchanges()
                    .declare(QueueDeclaration.of("full")
                            .withArguments(Map.of("x-max-length", 0L, "x-overflow", "reject-publish")));
        }

        v5(1).send("30 'full [ ] =lost").expectStart("e0 89");
    }

    @Test
    void shouldCarryEachQosBetweenNodesAndVersions() throws IOException {
        MqttDialogue subscriber = v5(1).send("82 0001 [ 0b 07 ] 'qos/# 02").expect("90 0001 [ ] 02");
        MqttDialogue publisher = open(2).send("10 'MQIsdp 03 00 0000 'old").expect("20 00 00");

        publisher.send("30 'qos/a.b =zero");
        subscriber.expect("30 'qos/a.b [ 0b 07 ] =zero");
        publisher.send("32 'qos 0001 =one").expect("40 0001");
        subscriber.expect("32 'qos 0001 [ 0b 07 ] =one").send("40 0001");
        publisher.send("34 'qos/c 0002 =two", "3c 'qos/c 0002 =two").expect("50 0002", "50 0002");
        publisher.send("6a 0002").expect("70 0002");
        subscriber.expect("34 'qos/c 0002 [ 0b 07 ] =two").send("50 0002").expect("62 0002");
        publisher.send("32 'qos 0003 =last").expect("40 0003");
        subscriber.expect("32 'qos 0003 [ 0b 07 ] =last");
    }

    @Test
    void shouldAnswerMoreMessagesThanItsReceiveMaximumInOrder() throws IOException {
        List<String> ids =
                IntStream.rangeClosed(1, 3_000).mapToObj("%04x"::formatted).toList();

        v4(1).send(ids.stream().map(id -> "32 'many " + id).toArray(String[]::new))
                .expect(ids.stream().map(id -> "40 " + id).toArray(String[]::new));
        v5(1).send(ids.stream().map(id -> "32 'many " + id + " [ ]").toArray(String[]::new))
                .expect(ids.stream().map(id -> "40 " + id).toArray(String[]::new));
    }

    @Test
    void shouldEndAConnectionAboveItsReceiveMaximum() throws IOException {
        List<String> ids =
                IntStream.rangeClosed(1, 1_024).mapToObj("%04x"::formatted).toList();
        MqttDialogue client = v5(1).send(
                        ids.stream().map(id -> "34 'unreleased " + id + " [ ]").toArray(String[]::new))
                .expect(ids.stream().map(id -> "50 " + id).toArray(String[]::new));

        client.send("62 0001").expect("70 0001").send("34 'unreleased 0001 [ ]").expect("50 0001");

        client.send("34 'unreleased ffff [ ]").expectStart("e0 93").expectEnd();
    }

    @Test
    void shouldCarryAsManyUserPropertiesAsItsLimit() throws IOException {
        String properties = "[ " + "26 'k 'v ".repeat(1_024);
        MqttDialogue subscriber = v5(2).send("82 0001 [ ] 'limit 01").expect("90 0001 [ ] 01");

        MqttDialogue publisher =
                v5(1).send("32 'limit 0001 " + properties + "]").expect("40 0001");

        subscriber.expect("32 'limit 0001 " + properties + "]");
        publisher.send("30 'limit " + properties + "26 'k 'v ]").expectStart("e0 97");
    }

    @Test
    void shouldEndAConnectionWithTooManyFiltersInAPacket() throws IOException {
        v5(1).send("82 0001 [ ]" + " 'a 00".repeat(100_001))
                .expectStart("e0 97")
                .expectEnd();
        v5(1).send("a2 0001 [ ]" + " 'a".repeat(100_001)).expectStart("e0 97").expectEnd();
    }

    @Test
    void shouldCompleteAReleaseAgainAfterAReconnect() throws IOException {
        String connect = "10 'MQTT 05 00 0000 [ 11 00000e10 ] 'repeating";
        open(1).send(connect, "34 'repeated 0001 [ ]")
                .expectStart("20 00 00")
                .expect("50 0001")
                .send("62 0001")
                .expect("70 0001");

        open(2).send(connect, "62 0001").expectStart("20 01 00").expect("70 0001");
    }

    @Test
    void shouldPassOnPropertiesAndResolveAliases() throws IOException {
        MqttDialogue subscriber = v5(3).send("82 0001 [ ] 'properties 00").expect("90 0001 [ ] 00");
        String[] properties = {"26 'holdfast-qos '" + "v".repeat(200), "03 'text/plain", "08 'to/me", "09 'c", "01 01"};

        v5(2).send("30 'properties [ 23 0001 " + String.join(" ", properties) + " ] =1", "30 ' [ 23 0001 ] =2");

        assertThat(subscriber.next())
                .contains(Arrays.stream(properties).map(MqttDialogue::hex).toList())
                .doesNotContain(hex("23 0001"));
        subscriber.expect("30 'properties [ ] =2");
    }

    @Test
    void shouldHandleThePacketsOfAClientInOrder() throws IOException {
        open(2).send("10 'MQTT 04 02 0000 '", "31 'ordered =kept", "82 0001 'ordered 00")
                .expect("20 00 00", "90 0001 00", "31 'ordered =kept")
                .send("a2 0002 'ordered", "30 'ordered =unseen", "c0", "e0")
                .expect("b0 0002", "d0")
                .expectEnd();
    }

    @Test
    void shouldSayWhatDoesNotExist() throws IOException {
        v5(1).send("a2 0001 [ ] 'none", "62 0002")
                .expect("b0 0001 [ ] 11", "70 0002 92 [ ]")
                .send("50 0003")
                .expect("62 0003 92 [ ]");
    }

    @Test
    void shouldRefuseANameAndKeepOnlyAConnectionThatCanBeTold() throws IOException {
        v5(1).send("32 '$SYS/x 0001 [ ]", "34 '" + "a/".repeat(40) + " 0002 [ ]", "c0")
                .expectStart("40 0001 87")
                .expectStart("50 0002 90")
                .expect("d0");
        v4(1).send("32 '$SYS/x 0001").expectEnd();
    }

    @Test
    void shouldLeaveOutWhatIsLargerThanTheClientAccepts() throws IOException {
        MqttDialogue small = open(1).send("10 'MQTT 05 02 0000 [ 27 00000020 ] 'small", "82 0001 [ ] 'sizes 01")
                .expectStart("20 00 00")
                .expect("90 0001 [ ] 01");

        v4(2).send("32 'sizes 0001 =" + "x".repeat(100_000), "32 'sizes 0002 =fits")
                .expect("40 0001", "40 0002");

        assertThat(small.next()).startsWith(hex("32 'sizes")).endsWith(hex("=fits"));
    }

    @Test
    void shouldResumeASessionOnAnotherNodeAndEndItsConnection() throws IOException {
        String connect = "10 'MQTT 05 00 0000 [ 11 00000e10 ] 'moving";
        MqttDialogue first = open(1).send(connect, "82 0001 [ ] 'moving 01")
                .expectStart("20 00 00")
                .expect("90 0001 [ ] 01");
        v4(3).send("32 'moving 0001 =unanswered").expect("40 0001");
        first.expect("32 'moving 0001 [ ] =unanswered");

        MqttDialogue second = open(2).send(connect).expectStart("20 01 00");

        first.expectStart("e0 8e").expectEnd();
        assertThat(second.next()).endsWith(hex("=unanswered"));
    }

    @Test
    void shouldPublishTheWillOfASilentClientButNotOfOneThatLeaves() throws IOException {
        MqttDialogue watcher = v4(1).send("82 0001 'wills 00").expect("90 0001 00");

        open(2).send("10 'MQTT 04 06 0000 'leaving 'wills 'left", "e0")
                .expect("20 00 00")
                .expectEnd();
        open(3).send("10 'MQTT 05 06 0001 [ ] 'silent [ ] 'wills 'silent")
                .expectStart("20 00 00")
                .expectStart("e0 8d")
                .expectEnd();

        watcher.expect("30 'wills =silent");
    }

    @Test
    void shouldNotSendABridgeItsOwnMessages() throws IOException {
        MqttDialogue bridge = open(1).send(
                        "10 'MQTT 84 02 0000 'bridge", "82 0001 'bridged 00", "30 'bridged =own", "c0")
                .expect("20 00 00", "90 0001 00", "d0");

        v4(2).send("30 'bridged =other");

        bridge.expect("30 'bridged =other");
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            c0,
            10 'MQTT 06 02 0000 'id,                          20 00 01
            10 'MQTT 04 00 0000 ',                            20 00 02
            10 'MQIsdp 03 02 0000 ',                          20 00 02
            10 'MQTT 04 03 0000 'id,
            10 'MQTT 04 42 0000 'id 'password,
            10 'MQTT 05 02 0000 [ ] 'id 00,                   20 00 81
            10 'MQTT 05 06 0000 [ ] 'id,                      20 00 81
            10 'MQTT 05 22 0000 [ ] 'id,                      20 00 81
            10 'MQTT 05 02 0000 [ 21 0000 ] 'id,              20 00 82
            10 'MQTT 05 02 0000 [ 17 01 17 01 ] 'id,          20 00 82
            10 'MQTT 05 06 0000 [ ] 'id [ 03 'a 03 'a ] 'a ', 20 00 82
            10 'MQTT 05 02 0000 [ 15 'SCRAM-SHA-256 ] 'id,    20 00 8c
            10 'MQTT 05 06 0000 [ ] 'id [ ] 'a/# 'will,       20 00 90
            10 'MQTT 05 02 0000 [ 27 00000002 ] 'id,
            """)
    void shouldRefuseToConnect(String packet, String answer) throws IOException {
        MqttDialogue client = open(1).send(packet);

        if (answer != null) {
            client.expectStart(answer);
        }
        client.expectEnd();
    }

    @ParameterizedTest
    @CsvSource(quoteCharacter = '"', textBlock = """
            00,                            81
            10 'MQTT 05 02 0000 [ ] 'id,   82
            20 00 00 [ ],                  82
            f0,                            82
            30 0005 61,                    81
            30 0002 c328 [ ],              81
            30 'a/+ [ ],                   81
            36 'a 0001 [ ],                81
            38 'a [ ],                     81
            30 'a [ 0b 01 ],               81
            30 'a [ 08 'a/# ],             82
            30 'a [ 01 00 09 'c 01 00 ],   82
            32 'a 0001 [ 03 'a 03 'b ],    82
            30 'a 01 03 'a,                81
            40 0001 00 [ 1f 'a 1f 'a ],    82
            82 0001 [ 0b 01 0b 02 ] 'a 00, 82
            e0 00 [ 1f 'a 1f 'a ],         82
            30 ' [ 23 0001 ],              82
            30 'a [ 23 000b ],             94
            32 '$SYS/x 0001 [ 23 0001 ],   87
            82 0001 [ ],                   81
            82 0001 [ ] 'a c0 'b 00,       81
            82 0001 [ ] 'a/#/b 00,         81
            82 0001 [ ] '$share/g 00,      81
            82 0001 [ ] '$share/g/a 04,    82
            82 0001 [ 0b 00 ] 'a 00,       82
            a2 0001 [ ] ',                 81
            c0 00,                         81
            e0 00 [ 11 00000001 ],         82
            """)
    void shouldEndOnlyTheConnectionOfABadPacket(String packet, String code) throws IOException {
        MqttDialogue other = v5(1);

        v5(1).send(packet).expectStart("e0 " + code).expectEnd();

        other.send("c0").expect("d0");
    }

    @Test
    void shouldRefuseALengthBeforeThePacketArrives() throws IOException {
        v5(1).sendBytes(HexFormat.of().parseHex("30ffffff7f"))
                .expectStart("e0 95")
                .expectEnd();
        v5(1).sendBytes(HexFormat.of().parseHex("30ffffffff"))
                .expectStart("e0 81")
                .expectEnd();
    }

    @Test
    void shouldServeWebSocket() throws Exception {
        CompletableFuture<String> answer = new CompletableFuture<>();
        WebSocket socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .subprotocols("mqtt")
                .buildAsync(
                        URI.create(cluster.httpUrl(1).replaceFirst("^http", "ws") + "/mqtt"), new WebSocket.Listener() {
                            @Override
                            public CompletionStage<?> onBinary(WebSocket from, ByteBuffer bytes, boolean isLast) {
                                answer.complete(ByteBufUtil.hexDump(Unpooled.wrappedBuffer(bytes)));
                                return null;
                            }
                        })
                .join();
        try {
            for (byte one : MqttDialogue.packet("10 'MQTT 04 02 0000 'browser")) {
                socket.sendBinary(ByteBuffer.wrap(new byte[] {one}), true).join();
            }

            assertThat(answer).succeedsWithin(PATIENCE).isEqualTo("20020000");
        } finally {
            socket.abort();
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldSendClientsAwayWhenItsNodeStops() throws Exception {
        MqttDialogue client = v5(3);

        cluster.stop(3);

        client.expectStart("e0 9c").expectEnd();
    }
}
