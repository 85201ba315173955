package io.holdfast.cli;

import static io.holdfast.cli.StoredState.values;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.DeadLetterFilter;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.QueueOverflow;
import io.holdfast.client.SettledRetention;
import io.holdfast.client.Settlement;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.RecordHeader;
import io.holdfast.testing.HoldfastExtension;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Filters on headers and chosen dead-letter topics, on one node. Each test has its own topics, whose groups are named g. */
class GroupSettingsTest {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String EUROPE = "hasPrefix(headers.region, \"eu\")";

    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    private static HoldfastClient client;

    @BeforeAll
    static void connect() {
        client = HOLDFAST.client();
    }

    private static String[] line(String words, String... more) {
        return Stream.of(words.split(" ", -1), more, new String[] {"-a", HOLDFAST.address()})
                .flatMap(Stream::of)
                .toArray(String[]::new);
    }

    private static String run(String words, String... more) {
        return CommandRun.output(line(words, more));
    }

    private static String refusal(String words, String... more) {
        CommandRun run = CommandRun.of(line(words, more));
        assertThat(run.code()).isNotZero();
        return run.err();
    }

    private static void createTopics(String... names) {
        Stream.of(names).forEach(name -> client.topics().create(name, 1, 1));
    }

    private static QueueGroupConfig config(String topic) {
        return client.queueGroups().get(topic, "g").config();
    }

    /** The value is also the header region. */
    private static ProducerRecord record(String topic, String value) {
        byte[] bytes = value.getBytes(UTF_8);
        return new ProducerRecord(
                topic, null, null, bytes, List.of(new RecordHeader("region", bytes)), System.currentTimeMillis());
    }

    private static void publish(String topic, String... values) {
        try (Producer producer = client.newProducer()) {
            Stream.of(values).forEach(value -> producer.send(record(topic, value)));
        }
    }

    /** Settles the next records, and returns their values. */
    private static List<String> settle(String topic, int count, Settlement.Outcome outcome) {
        QueueLeases queue = client.queueLeases(topic, "g", "m");
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            List<QueueLeases.Leased> leased = queue.poll(count - values.size(), PATIENCE, PATIENCE);
            assertThat(leased).isNotEmpty();
            queue.settle(leased.stream()
                    .map(one -> new Settlement(one.lease(), outcome, null, "bad"))
                    .toList());
            leased.forEach(one -> values.add(new String(one.record().value(), UTF_8)));
        }
        return values;
    }

    /** Returns when the records are in a dead-letter topic. */
    private static void bury(String topic, String... values) {
        publish(topic, values);
        settle(topic, values.length, Settlement.Outcome.REJECT);
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (client.queueGroups().describe(topic, "g").partitions().get(0).deadPending() > 0) {
            assertThat(deadline - System.nanoTime())
                    .as("time to move the dead letters")
                    .isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }

    @Test
    void shouldDeliverOnlyRecordsWhoseHeadersMatch() {
        createTopics("sales");
        publish("sales", "us", "eu-1", "asia", "eu-2", "us");

        assertThat(run("queue create sales g --filter", EUROPE)).contains("only records with " + EUROPE);

        assertThat(client.queueGroups()
                        .peek("sales", "g", PeekSettings.all(), "")
                        .records())
                .map(one -> new String(one.record().value(), UTF_8))
                .containsExactly("eu-1", "eu-2");
        assertThat(run("explain sales/0@2")).contains("does not match the group's filter: records with " + EUROPE);
        assertThat(settle("sales", 2, Settlement.Outcome.ACCEPT)).containsExactly("eu-1", "eu-2");
        publish("sales", "us", "eu-3");
        assertThat(settle("sales", 1, Settlement.Outcome.ACCEPT)).containsExactly("eu-3");
    }

    @Test
    void shouldNeedBothTheSubjectAndTheHeaders() {
        client.topics()
                .create("parcels", TopicConfig.builder().subjects("parcels.>").build());
        run("queue create parcels g --subjects parcels.sent --filter", EUROPE);
        try (Producer producer = client.newProducer()) {
            producer.send(record("parcels", "eu-1").withSubject("parcels.lost"));
            producer.send(record("parcels", "us").withSubject("parcels.sent"));
            producer.send(record("parcels", "eu-2").withSubject("parcels.sent"));
        }

        assertThat(settle("parcels", 1, Settlement.Outcome.ACCEPT)).containsExactly("eu-2");
    }

    @Test
    void shouldRefuseFiltersThatCannotWork() {
        createTopics("fixed");
        client.topics()
                .create(
                        "work",
                        TopicConfig.builder()
                                .settled(SettledRetention.WORK_QUEUE)
                                .build());
        run("queue create fixed g --filter", EUROPE);

        assertThat(refusal("queue create fixed other --filter region=eu")).contains("filter at character 1");
        assertThat(refusal("queue create work g --filter", EUROPE)).contains("is a work queue");
        assertThat(refusal("queue update fixed g --filter headers:a")).contains("cannot be changed");
        assertThatThrownBy(() -> client.topics().update("fixed", topic -> topic.settled(SettledRetention.WORK_QUEUE)))
                .hasMessageContaining("subjects or a filter");

        client.queueGroups()
                .update("fixed", "g", QueueGroupConfig.builder().failuresMax(3).build());
        assertThat(config("fixed").filter()).isEqualTo(EUROPE);
    }

    @Test
    void shouldNotRevertWhatOthersChangeDuringACommand() {
        createTopics("contested");
        run("queue create contested g --failures-max 1");
        CompletableFuture<Void> others = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 100; i++) {
                client.topics()
                        .update(
                                "contested",
                                topic -> topic.retainBytes(topic.build().retainBytes() + (1 << 20)));
                client.queueGroups()
                        .update(
                                "contested",
                                "g",
                                group -> group.failuresMax(group.build().failuresMax() + 1));
            }
        });

        for (int seconds = 10; !others.isDone() && seconds < 110; seconds++) {
            run("topic update contested --retain-for " + seconds + "s");
            run("queue update contested g --lease " + seconds + "s");
        }

        others.join();
        assertThat(client.topics().get("contested").config().retainBytes()).isEqualTo(100 << 20);
        assertThat(config("contested").failuresMax()).isEqualTo(101);
    }

    @Test
    void shouldAcceptUpdatesThatChangeNothing() {
        Topic topic = client.topics().create("same", 1, 1);
        QueueGroup group = client.queueGroups()
                .create("same", "g", QueueGroupConfig.builder().build());

        assertThat(client.topics()
                        .update("same", config -> config.partitions(1))
                        .version())
                .isEqualTo(topic.version());
        assertThat(client.queueGroups()
                        .update("same", "g", config -> config.paused(false))
                        .version())
                .isEqualTo(group.version());
    }

    @Test
    void shouldStoreEachLetterOnceWhileTheTopicChanges() {
        createTopics("old", "new", "jobs");
        assertThat(run("queue create jobs g --dead-letter-topic new")).contains("dead letters to topic new");

        bury("jobs", "1", "2");
        run("queue update jobs g --dead-letter-topic old");
        bury("jobs", "3");
        run("queue update jobs g --dead-letter-topic new");
        bury("jobs", "4");
        run("queue update jobs g --no-dead-letter-topic");
        bury("jobs", "5");
        run("queue update jobs g --dead-letter-topic old");
        bury("jobs", "6");

        assertThat(values(client, "new")).containsExactly("1", "2", "4");
        assertThat(values(client, "old")).containsExactly("3", "6");
        assertThat(values(client, "jobs.g.dlq")).containsExactly("5");
    }

    @Test
    void shouldUseItsOwnTopicWhileTheChosenOneIsDeleted() {
        createTopics("mails", "bounces");
        run("queue create mails g --dead-letter-topic bounces");
        bury("mails", "1");

        client.topics().delete("bounces");
        run("queue update mails g --failures-max 3");
        bury("mails", "2");
        assertThat(run("dlq show mails g")).contains("bad");
        createTopics("bounces");
        bury("mails", "3");

        assertThat(values(client, "mails.g.dlq")).containsExactly("2");
        assertThat(values(client, "bounces")).containsExactly("3");
    }

    @Test
    void shouldListAndRedriveOnlyItsOwnLettersOfASharedTopic() {
        createTopics("left", "right");
        client.topics().create("shared", 3, 1);
        run("queue create left g --dead-letter-topic shared");
        run("queue create right g --dead-letter-topic shared");
        bury("left", "l1");
        bury("right", "r1");
        bury("left", "l2");
        client.topics().trim(TopicPartition.of("left", 0), 1);

        assertThat(client.deadLetters("left", "g").stream(new DeadLetterFilter(null, null)))
                .map(letter -> new String(letter.record().value(), UTF_8))
                .containsExactly("l1", "l2");
        assertThat(client.queueGroups()
                        .describe("left", "g")
                        .partitions()
                        .get(0)
                        .dead())
                .isEqualTo(2);
        assertThat(run("dlq redrive left g")).startsWith("2 redriven");
        assertThat(settle("left", 2, Settlement.Outcome.ACCEPT)).containsExactlyInAnyOrder("l1", "l2");
        assertThat(refusal("dlq purge left g")).contains("trim topic 'shared' instead");
    }

    @Test
    void shouldPassLettersToATopicThatHasRoomForFewOfThem() {
        createTopics("flood", "narrow");
        client.queueGroups()
                .create(
                        "narrow",
                        "g",
                        QueueGroupConfig.builder()
                                .backlogMax(2L)
                                .overflow(QueueOverflow.REFUSE_NEW)
                                .build());
        run("queue create flood g --dead-letter-topic narrow");
        publish("flood", "1", "2", "3", "4");

        settle("flood", 4, Settlement.Outcome.REJECT);

        assertThat(settle("narrow", 4, Settlement.Outcome.ACCEPT)).containsExactly("1", "2", "3", "4");
    }

    @Test
    void shouldRefuseTopicsThatCannotTakeLetters() {
        createTopics("a", "b", "c");
        client.topics()
                .create("listing", TopicConfig.builder().subjects("listed.>").build());
        run("queue create a g --dead-letter-topic b");
        run("queue create b g --dead-letter-topic c");
        run("queue create c g");
        bury("c", "1");

        assertThat(refusal("queue update c g --dead-letter-topic a")).contains("would return to topic 'c'");
        assertThat(refusal("queue create c self --dead-letter-topic c")).contains("would return to topic 'c'");
        assertThat(refusal("queue create c.g.dlq g --dead-letter-topic a")).contains("would return");
        assertThat(refusal("queue update a g --dead-letter-topic c.g.dlq")).contains("belongs to one queue group");
        assertThat(refusal("queue update a g --dead-letter-topic listing")).contains("lists subjects");
        assertThat(refusal("queue update a g --dead-letter-topic __consumer-groups"))
                .contains("system topic");
        assertThat(refusal("queue update a g --dead-letter-topic c --dead-letter-exchange x"))
                .contains("exclude");
        assertThatThrownBy(() -> client.queueGroups().update("a", "g", group -> group.deadLetterTopic("absent")))
                .isInstanceOfSatisfying(
                        HoldfastException.class, e -> assertThat(e.reason()).isEqualTo(ErrorReason.TOPIC_NOT_FOUND))
                .hasMessageContaining("topic 'absent'");
    }

    @Test
    void shouldKeepTheSettingsInExportsAndBackups(@TempDir Path backups) {
        createTopics("kept", "rest");
        run("queue create kept g --dead-letter-topic rest --filter", EUROPE);
        bury("kept", "eu-1");
        QueueGroupConfig before = config("kept");
        String exported = run("export");
        run("backup create " + backups);

        run("queue update kept g --dead-letter-exchange x");
        assertThat(config("kept").deadLetterTopic()).isNull();
        run("queue update kept g --no-dead-letter-exchange");
        assertThat(CommandRun.withInput(exported.getBytes(UTF_8), line("apply -f -"))
                        .code())
                .isZero();
        assertThat(config("kept")).isEqualTo(before);

        client.topics().delete("kept");
        client.topics().delete("rest");
        run("backup restore " + backups + " --topic kept --topic rest");
        assertThat(config("kept")).isEqualTo(before);
        assertThat(run("dlq redrive kept g")).startsWith("1 redriven");

        QueueGroupConfig without = before.toBuilder().deadLetterTopic(null).build();
        run("backup restore " + backups + " --topic kept=copy");
        assertThat(config("copy")).isEqualTo(without);
        client.topics().delete("kept");
        client.topics().delete("rest");
        run("backup restore " + backups + " --topic kept");
        assertThat(config("kept")).isEqualTo(without);
    }
}
