package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.ReadMode;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.ReceivedRecord;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * A node that reaches no other node has the only replica of a topic. The partition works. But the other nodes may have added partitions,
 * so the node must not answer for the whole topic.
 */
class UnconfirmedMetadataIT extends HealthyCluster {
    private static final String TOPIC = "single";
    private static final String SPREAD = "spread";
    private static int survivor;
    /** The partition of {@link #SPREAD} that the surviving node has. */
    private static int available;

    @BeforeAll
    static void start() throws IOException {
        share(3, List.of());
        client.topics().create(TOPIC, 1, 1);
        client.queueGroups().create(TOPIC, "workers", QueueGroupConfig.builder().build());
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(TOPIC, null, "first".getBytes(UTF_8)))
                    .join();
        }
        survivor = cluster.leaderOf(client, TOPIC, 0);
        client.topics().create(SPREAD, 6, 1);
        available = IntStream.range(0, 6)
                .filter(partition -> cluster.leaderOf(client, SPREAD, partition) == survivor)
                .findFirst()
                .orElseThrow();
        IntStream.rangeClosed(1, 3).filter(node -> node != survivor).forEach(cluster::stop);
    }

    @Test
    void shouldRefuseToReadTheWholeTopic() {
        assertRefused(alone -> read(alone, ReaderSettings.builder(TOPIC)));
    }

    @Test
    void shouldRefuseToListAllScheduledRecords() {
        assertRefused(alone -> alone.schedules().list(TOPIC, "", 10));
    }

    @Test
    void shouldRefuseToNameTheEndsOfAllPartitions() {
        assertRefused(alone -> alone.topics().offsets(TOPIC, Position.latest()));
    }

    @Test
    void shouldRefuseToListWhatABackupMustHave() {
        assertRefused(alone -> alone.backups().topics());
        assertRefused(alone -> alone.backups().queueGroups());
    }

    @Test
    void shouldRefuseToCallSettingsUnchanged() {
        assertRefused(alone -> alone.queueGroups().update(TOPIC, "workers", config -> config.paused(false)));
        assertRefused(alone -> alone.topics().update(TOPIC, config -> config.partitions(1)));
    }

    @Test
    void shouldServeWhatNeedsNoCurrentMetadata() {
        assertThat(read(client, ReaderSettings.builder(TOPIC).partition(0))).hasSize(1);
        assertThat(read(client, ReaderSettings.builder(TOPIC).mode(ReadMode.any())))
                .hasSize(1);
        assertThat(client.topics().list()).hasSize(2);
    }

    @Test
    void shouldReadOnePartitionWhileOthersHaveNoLeader() {
        assertThat(read(client, ReaderSettings.builder(SPREAD).partition(available)))
                .isEmpty();
    }

    private static void assertRefused(Consumer<HoldfastClient> request) {
        ClientSettings settings = ClientSettings.builder(cluster.address(survivor))
                .requestTimeout(Duration.ofSeconds(1))
                .build();
        try (HoldfastClient alone = HoldfastClient.connect(settings)) {
            assertThatThrownBy(() -> request.accept(alone))
                    .isInstanceOfSatisfying(
                            HoldfastException.class,
                            e -> assertThat(e.isRetryable()).isTrue());
        }
    }

    private static List<ReceivedRecord> read(HoldfastClient from, ReaderSettings.Builder settings) {
        List<ReceivedRecord> records = new ArrayList<>();
        try (Reader reader = from.newReader(settings.build())) {
            reader.forEach(records::add);
        }
        return records;
    }
}
