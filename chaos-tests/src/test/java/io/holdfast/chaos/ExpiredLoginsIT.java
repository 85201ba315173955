package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A login expires while its client waits for records. An API key expires as a token does. */
class ExpiredLoginsIT extends HealthyCluster {
    private static final Duration SHORT = Duration.ofSeconds(2);
    private static final short VERSION = 4;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of("security.plaintext=login", RunningCluster.KAFKA));
        client.security().createUser("reader", null, List.of("administrator"));
        client.topics().create("orders", 1, 1);
    }

    private static String key(Duration lifetime) {
        return client.security().createApiKey("reader", "", lifetime).secret();
    }

    @ParameterizedTest
    @ValueSource(strings = {"topics/orders/records?from=latest", "cluster/events"})
    void shouldEndAStreamOfEventsSoThatItsClientConnectsAgain(String path) throws Exception {
        URI url = URI.create(cluster.httpUrl(1).replace("https:", "http:") + "/v1/" + path);
        try (HttpClient http = HttpClient.newHttpClient()) {
            Stream<String> lines = Race.win(SHORT, lifetime -> {
                HttpRequest request = HttpRequest.newBuilder(url)
                        .header("Accept", "text/event-stream")
                        .header("Authorization", "Bearer " + key(lifetime))
                        .build();
                HttpResponse<Stream<String>> response = http.send(request, HttpResponse.BodyHandlers.ofLines());
                assertThat(response.statusCode()).isEqualTo(200);
                return response.body();
            });

            assertThat(lines.filter(line -> !line.isEmpty()).toList())
                    .endsWith("retry: 1000")
                    .doesNotContain("event: problem");
        }
    }

    @Test
    void shouldLetAKafkaClientLogInAgainAfterItsWaitingRequest() throws Exception {
        String next = key(Duration.ofHours(1));
        try (KafkaSocket socket = fetchBeyondTheExpiry()) {
            socket.logIn(next).send(VERSION, new MetadataRequestData());

            assertThat(socket.receive(VERSION, new MetadataResponseData()).brokers())
                    .hasSize(1);
        }
    }

    @Test
    void shouldServeAKafkaClientNothingElseAfterItsWaitingRequest() throws Exception {
        try (KafkaSocket socket = fetchBeyondTheExpiry()) {
            assertThatThrownBy(() -> {
                        socket.send(VERSION, new MetadataRequestData());
                        socket.receiveFrame();
                    })
                    .isInstanceOf(IOException.class);
        }
    }

    private static KafkaSocket fetchBeyondTheExpiry() throws Exception {
        FetchTopic orders = new FetchTopic()
                .setTopic("orders")
                .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(1 << 10)));
        KafkaSocket socket = Race.win(SHORT, time -> {
            Duration lifetime = time.multipliedBy(2); // the node must also read the request in time
            KafkaSocket opened = KafkaSocket.to(cluster, 1).logIn(key(lifetime));
            int waitMs = (int) lifetime.plusMillis(500).toMillis();
            opened.send(
                    VERSION,
                    new FetchRequestData().setMinBytes(1).setMaxWaitMs(waitMs).setTopics(List.of(orders)));
            return opened;
        });
        assertThat(socket.receive(VERSION, new FetchResponseData()).responses())
                .singleElement()
                .satisfies(topic -> assertThat(
                                Errors.forCode(topic.partitions().getFirst().errorCode()))
                        .isIn(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER));
        return socket;
    }
}
