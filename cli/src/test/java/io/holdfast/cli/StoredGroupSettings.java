package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.PushConfig;
import io.holdfast.client.PushFormat;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.RecordPhase;
import io.holdfast.client.Settlement;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.client.SnapshotDescription;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.RecordHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Groups with a filter on headers, a chosen dead-letter topic, push and snapshots: one part for a checkpoint, one for the log after it. */
record StoredGroupSettings(HoldfastClient client) {
    static final String PUSH_HOST = "127.0.0.1";

    /** Its group's topic is empty, so nothing is sent. */
    private static final PushConfig PUSH = PushConfig.builder()
            .endpoint("http://" + PUSH_HOST + "/hook")
            .format(PushFormat.RAW)
            .subscription("alarms")
            .build();

    private static final Duration SNAPSHOT_LIFETIME = Duration.ofDays(30);
    private static final String FILTER = "hasPrefix(headers.kind, \"urgent\")";

    /** Offset 0 dies in the group's own topic, and 1 in the chosen one, which is older. The group wants offset 3, but not 2. */
    void writeFirst() throws InterruptedException {
        client.topics().create("tickets", 1, 1);
        client.topics().create("unsolved", 1, 1);
        client.queueGroups()
                .create(
                        "tickets",
                        "support",
                        QueueGroupConfig.builder().filter(FILTER).build());
        try (Producer producer = client.newProducer()) {
            for (String kind : List.of("urgent 0", "urgent 1", "usual", "urgent 3")) {
                byte[] value = kind.getBytes(UTF_8);
                producer.send(new ProducerRecord(
                                "tickets",
                                null,
                                null,
                                value,
                                List.of(new RecordHeader("kind", value)),
                                System.currentTimeMillis()))
                        .join();
            }
        }
        rejectNext();
        client.queueGroups().update("tickets", "support", config -> config.deadLetterTopic("unsolved"));
        rejectNext();
        snapshot("first");
        client.topics().create("alarms", 1, 1);
        client.queueGroups()
                .create("alarms", "hook", QueueGroupConfig.builder().push(PUSH).build());
    }

    void writeSecond() throws InterruptedException {
        snapshot("second");
        Duration month = Duration.ofDays(30);
        client.queueGroups()
                .create(
                        "tickets",
                        "late",
                        QueueGroupConfig.builder()
                                .delayAfterLease(true)
                                .retryDelay(month)
                                .retryDelayMax(month)
                                .build());
        client.queueLeases("tickets", "late", "worker").poll(1, Duration.ofSeconds(20), Duration.ofMillis(100));
        while (!isDelayedAfterItsLease()) {
            Thread.sleep(50);
        }
        client.snapshots()
                .createGroup(
                        "first",
                        "trainee",
                        QueueGroupConfig.builder().filter(FILTER).build());
    }

    /** A backup does not keep this. */
    boolean isDelayedAfterItsLease() {
        return client.queueGroups()
                        .explain(TopicPartition.of("tickets", 0), 0, "late")
                        .phase()
                == RecordPhase.WAITING;
    }

    /** A topic of the same name keeps the time at which the snapshot expires. */
    private void snapshot(String name) {
        Instant expiry = Instant.now().plus(SNAPSHOT_LIFETIME);
        client.snapshots().create(name, "tickets", "support", new SnapshotConfig(expiry, Map.of("release", "v2")));
        client.topics().create(name, 1, 1);
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(name, null, expiry.toString().getBytes(UTF_8)))
                    .join();
        }
    }

    private void rejectNext() throws InterruptedException {
        QueueLeases leases = client.queueLeases("tickets", "support", "worker");
        leases.settle(leases.poll(1, Duration.ofSeconds(20), null).get(0), Settlement.Outcome.REJECT, null, "");
        while (client.queueGroups()
                        .describe("tickets", "support")
                        .partitions()
                        .get(0)
                        .deadPending()
                > 0) {
            Thread.sleep(50);
        }
    }

    void assertKept(FixtureAge age) {
        QueueGroupConfig config = client.queueGroups().get("tickets", "support").config();
        assertThat(config.filter()).isEqualTo(FILTER);
        assertThat(config.deadLetterTopic()).isEqualTo("unsolved");
        assertThat(StoredState.values(client, "unsolved")).containsExactly("urgent 1");
        TopicPartition tickets = TopicPartition.of("tickets", 0);
        assertThat(List.of(2L, 3L))
                .map(offset ->
                        client.queueGroups().explain(tickets, offset, "support").phase())
                .containsExactly(RecordPhase.SETTLED, RecordPhase.READY);
        assertThat(List.of(1L, 3L))
                .map(offset ->
                        client.queueGroups().explain(tickets, offset, "trainee").phase())
                .containsExactly(RecordPhase.SETTLED, RecordPhase.READY);
        assertThat(client.queueGroups().get("alarms", "hook").config().push()).isEqualTo(PUSH);
        assertThat(client.queueGroups().get("tickets", "late").config().delayAfterLease())
                .isTrue();
        if (age == FixtureAge.TEN_YEARS) {
            assertThat(client.snapshots().list()).isEmpty();
        } else {
            assertSnapshot("first");
            assertSnapshot("second");
        }
    }

    private void assertSnapshot(String name) {
        Instant expiry = Instant.parse(StoredState.values(client, name).get(0));
        SnapshotDescription kept = client.snapshots().describe(name);
        assertThat(kept.snapshot().expireTime().toEpochMilli()).isEqualTo(expiry.toEpochMilli());
        assertThat(kept.snapshot().labels()).isEqualTo(Map.of("release", "v2"));
        assertThat(kept.partitions()).containsExactly(new SnapshotDescription.Partition(0, 3, 1, false, null));
    }
}
