package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.ErrorReason;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Partitioner;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.client.SnapshotDescription;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.testing.EmbeddedNode;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Snapshots of queue groups on one node. Each test has its own topic, with a group g and a snapshot that has the name of the topic. */
@Tag("ci")
class GroupSnapshotsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration LEASE = Duration.ofHours(1);

    @SuppressWarnings("NullAway.Init")
    private static EmbeddedNode node;

    @SuppressWarnings("NullAway.Init")
    private static HoldfastClient client;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start();
        client = node.connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static String run(String command) {
        return CommandRun.output((command + " --address " + node.address()).split(" ", -1));
    }

    /** Writes the records 0 to 5. The group accepts 0, 2 and 3, and holds 1. */
    private static void given(String topic, TopicConfig.Builder config) {
        client.topics().create(topic, config.partitions(1).replicas(1).build());
        client.queueGroups().create(topic, "g", QueueGroupConfig.builder().build());
        produce(topic, 0, 6);
        QueueLeases leases = client.queueLeases(topic, "g", "m");
        List<QueueLeases.Leased> leased = leases.poll(4, PATIENCE, LEASE);
        for (int offset : List.of(0, 2, 3)) {
            leases.settle(leased.get(offset), Settlement.Outcome.ACCEPT, null, "");
        }
    }

    private static void produce(String topic, int from, int to) {
        try (Producer producer = client.newProducer()) {
            for (int i = from; i < to; i++) {
                byte[] number = Integer.toString(i).getBytes(UTF_8);
                producer.send(ProducerRecord.of(topic, number, number).withSubject(i % 2 == 0 ? "even" : "odd"));
            }
        }
    }

    /** Accepts all records that the group has ready, and returns their numbers. */
    private static List<Integer> drain(HoldfastClient from, String topic, String group) {
        List<Integer> numbers = new ArrayList<>();
        QueueLeases leases = from.queueLeases(topic, group, "m");
        while (from.queueGroups().describe(topic, group).partitions().stream().anyMatch(one -> one.ready() > 0)) {
            for (QueueLeases.Leased one : leases.poll(100, Duration.ofSeconds(1), LEASE)) {
                numbers.add(Integer.parseInt(new String(one.record().value(), UTF_8)));
                leases.settle(one, Settlement.Outcome.ACCEPT, null, "");
            }
        }
        return numbers;
    }

    private static List<Long> starts(String topic) {
        return client.topics().offsets(topic, Position.earliest());
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        while (!condition.getAsBoolean()) {
            Thread.sleep(20);
        }
    }

    /** Returns after a whole round of retention that has begun after the call. */
    private static void awaitRetention(String witness) throws InterruptedException {
        client.topics()
                .create(
                        witness,
                        TopicConfig.builder()
                                .partitions(1)
                                .replicas(1)
                                .retainFor(Duration.ofSeconds(1))
                                .build());
        for (long end = 1; end <= 2; end++) {
            produce(witness, 0, 1);
            List<Long> trimmed = List.of(end);
            await(() -> starts(witness).equals(trimmed));
        }
    }

    private static void assertRefused(ErrorReason reason, String message, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }

    @Test
    void shouldReturnAnyGroupOfTheTopicToTheSnapshot() {
        given("any", TopicConfig.builder());
        run("snapshot create any any g");
        produce("any", 6, 7);
        assertThat(drain(client, "any", "g")).containsExactly(4, 5, 6);

        assertThat(run("snapshot seek any g --plan")).containsPattern("0 +1 +1");
        assertThat(drain(client, "any", "g")).isEmpty();
        run("snapshot seek any g");
        assertThat(drain(client, "any", "g")).containsExactly(1, 4, 5, 6);

        run("queue delete any g");
        run("queue create any odd --subjects odd");
        run("snapshot seek any odd");
        assertThat(drain(client, "any", "odd")).containsExactly(1, 5);
        assertThat(run("snapshot fork any copy --lease 1m"))
                .contains("lease 1m")
                .doesNotContain("PAUSED");
        assertThat(drain(client, "any", "copy")).containsExactly(1, 4, 5, 6);
        QueueGroupConfig paused = QueueGroupConfig.builder().paused(true).build();
        assertThat(client.snapshots()
                        .createGroup("any", "later", paused)
                        .config()
                        .paused())
                .isTrue();
    }

    @Test
    void shouldShowAndChangeSettings() {
        given("labels", TopicConfig.builder());
        GroupSnapshot created = client.snapshots().create("p@a+b%c~", "labels", "g");
        assertThat(Duration.between(created.created(), created.expireTime())).isEqualTo(Duration.ofDays(7));

        run("snapshot update p@a+b%c~ --label a=1 --label b=\u001b[2J");
        assertThat(client.snapshots().get(created.name()).expireTime()).isEqualTo(created.expireTime());
        run("snapshot update p@a+b%c~ --expire-in 20d --remove-label a");

        GroupSnapshot changed = client.snapshots().get(created.name());
        assertThat(changed.labels()).containsOnlyKeys("b");
        assertThat(changed.expireTime()).isAfter(created.created().plus(Duration.ofDays(19)));
        assertThat(client.snapshots().list("labels")).containsExactly(changed);
        assertThat(run("snapshot list labels")).contains("p@a+b%c~", "b=").doesNotContain("\u001b");
        assertThat(run("snapshot describe p@a+b%c~")).containsPattern("0 +1 +3");
        client.topics().delete("labels");
        assertRefused(
                ErrorReason.SNAPSHOT_NOT_FOUND,
                "does not exist",
                () -> client.snapshots().get(created.name()));
    }

    @Test
    void shouldKeepTheRecordsOfAWorkQueueUntilTheSnapshotExpires() throws InterruptedException {
        given("work", TopicConfig.builder().settled(SettledRetention.WORK_QUEUE));
        client.snapshots().create("work", "work", "g");
        client.queueGroups().seek("work", "g", List.of(), Position.latest());
        awaitRetention("work-witness");
        assertThat(starts("work")).containsExactly(1L);
        client.snapshots().seek("work", "g");
        assertThat(drain(client, "work", "g")).containsExactly(1, 4, 5);

        for (Duration left = Duration.ofMillis(200); !expiresAfter("work", left); left = left.multipliedBy(2)) {
            assertThat(left).isLessThan(PATIENCE);
        }

        await(() -> starts("work").equals(List.of(6L)));
        assertThat(client.snapshots().list("work")).isEmpty();
    }

    /** False if the time has passed before the node has got the request. */
    private static boolean expiresAfter(String name, Duration left) {
        try {
            client.snapshots().setExpireTime(name, Instant.now().plus(left));
            return true;
        } catch (HoldfastException e) {
            assertThat(e).hasMessageContaining("expire_time");
            return false;
        }
    }

    @Test
    void shouldHaveAllRecordsOfLaterPartitionsAndKeepThemBeyondTheirAge() throws InterruptedException {
        given("grown", TopicConfig.builder().partitioner(Partitioner.RANGES));
        client.snapshots().create("grown", "grown", "g");
        client.topics().update("grown", config -> config.partitions(2));
        await(() -> client.topics().partitions("grown").stream()
                .anyMatch(one -> one.keys().split() != null));
        produce("grown", 6, 26);
        List<Long> ends = client.topics().offsets("grown", Position.latest());
        assertThat(ends.get(1)).isPositive();
        client.queueGroups().seek("grown", "g", List.of(), Position.latest());
        client.topics().update("grown", config -> config.retainFor(Duration.ofSeconds(1)));
        awaitRetention("grown-witness");
        assertThat(starts("grown")).containsExactly(1L, 0L);

        client.snapshots().seek("grown", "g");

        assertThat(drain(client, "grown", "g"))
                .hasSize(23)
                .doesNotHaveDuplicates()
                .doesNotContain(0, 2, 3);
        client.snapshots().delete("grown");
        await(() -> starts("grown").equals(ends));
    }

    @Test
    void shouldGiveWhatIsLeftAfterATrim() {
        given("trimmed", TopicConfig.builder());
        client.snapshots().create("trimmed", "trimmed", "g");

        client.topics().trim(TopicPartition.of("trimmed", 0), 3);

        assertThat(client.snapshots().describe("trimmed").partitions())
                .containsExactly(new SnapshotDescription.Partition(0, 4, 2, true, null));
        client.snapshots().seek("trimmed", "g");
        assertThat(drain(client, "trimmed", "g")).containsExactly(4, 5);
    }

    @Test
    void shouldRestoreSnapshotsFromABackup(@TempDir Path folder) {
        given("saved", TopicConfig.builder().settled(SettledRetention.INTEREST));
        GroupSnapshot saved =
                client.snapshots().create("saved", "saved", "g", new SnapshotConfig(null, Map.of("k", "v")));
        client.queueGroups().seek("saved", "g", List.of(), Position.latest());
        run("backup create " + folder);

        run("backup restore " + folder + " --topic saved=renamed");
        assertThat(client.snapshots().list("renamed")).isEmpty();
        client.topics().delete("saved");
        run("backup restore " + folder + " --topic saved");
        run("backup restore " + folder + " --topic saved --resume");

        assertThat(client.snapshots().get("saved"))
                .usingRecursiveComparison()
                .ignoringFields("created")
                .isEqualTo(saved);
        client.snapshots().seek("saved", "g");
        assertThat(drain(client, "saved", "g")).containsExactly(1, 4, 5);
    }

    @Test
    void shouldRefuseBadRequests() {
        given("bad", TopicConfig.builder());
        client.snapshots().create("bad", "bad", "g");
        QueueGroupConfig usual = QueueGroupConfig.builder().build();
        ErrorReason invalid = ErrorReason.INVALID_REQUEST;

        assertRefused(
                ErrorReason.SNAPSHOT_EXISTS, "'bad'", () -> client.snapshots().create("bad", "bad", "g"));
        assertRefused(
                ErrorReason.GROUP_NOT_FOUND, "'h'", () -> client.snapshots().create("other", "bad", "h"));
        assertRefused(ErrorReason.GROUP_EXISTS, "'g'", () -> client.snapshots().createGroup("bad", "g", usual));
        assertRefused(
                ErrorReason.SNAPSHOT_NOT_FOUND,
                "'none'",
                () -> client.snapshots().delete("none"));
        for (String name : List.of("", "..", "a/b", "x".repeat(513))) {
            assertRefused(invalid, "snapshot name", () -> client.snapshots().create(name, "bad", "g"));
        }
        for (Instant time : List.of(Instant.EPOCH, Instant.now().plus(Duration.ofDays(32)))) {
            assertRefused(invalid, "31 days", () -> client.snapshots().setExpireTime("bad", time));
        }
        assertRefused(invalid, "63", () -> client.snapshots().setLabels("bad", Map.of("k", "v".repeat(64))));
        assertRefused(
                invalid,
                "either a start or a snapshot",
                () -> client.snapshots()
                        .createGroup(
                                "bad",
                                "h",
                                usual.toBuilder().start(Position.earliest()).build()));
        assertRefused(
                invalid,
                "damaged",
                () -> client.backups()
                        .restoreSnapshot("other", "bad", "g", SnapshotConfig.DEFAULT, List.of(new byte[] {18, 1, 5})));
        assertRefused(
                invalid,
                "one state for each partition",
                () -> client.backups()
                        .restoreSnapshot(
                                "other", "bad", "g", SnapshotConfig.DEFAULT, List.of(new byte[0], new byte[0])));
        assertThat(client.snapshots().list("bad")).map(GroupSnapshot::name).containsExactly("bad");
        assertThat(client.queueGroups().list("bad")).hasSize(1);
    }
}
