package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.holdfast.client.DeadLetterFilter;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PeekSettings;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueLeases;
import io.holdfast.client.Settlement;
import io.holdfast.client.TopicPartition;
import io.holdfast.testing.HoldfastExtension;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The command dlq and its calls, with one node. Each test has a topic of its own, with the group g. */
@Tag("ci")
class DlqCommandTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    static final HoldfastExtension HOLDFAST = new HoldfastExtension();

    private static HoldfastClient client;

    @BeforeAll
    static void connect() {
        client = HOLDFAST.client();
    }

    private static String dlq(String command, String topic, String... options) {
        return CommandRun.output(line(command, topic, options));
    }

    private static String[] line(String command, String topic, String... options) {
        return Stream.concat(Stream.of("dlq", command, topic, "g", "-a", HOLDFAST.address()), Stream.of(options))
                .toArray(String[]::new);
    }

    private static void createWithLetters(String topic, String... reasons) {
        client.topics().create(topic, 1, 1);
        addLetters(topic, reasons);
    }

    /** The value of each record is its reason. */
    private static void addLetters(String topic, String... reasons) {
        publish(topic, reasons);
        reject(topic, reasons.length);
    }

    private static void publish(String topic, String... values) {
        try (Producer producer = client.newProducer()) {
            Stream.of(values).forEach(value -> producer.send(ProducerRecord.of(topic, null, value.getBytes(UTF_8))));
        }
    }

    private static void reject(String topic, int count) {
        QueueLeases queue = client.queueLeases(topic, "g", "m");
        for (int left = count; left > 0; ) {
            List<Settlement> rejections = queue.poll(left, PATIENCE, null).stream()
                    .map(one -> new Settlement(
                            one.lease(),
                            Settlement.Outcome.REJECT,
                            null,
                            new String(one.record().value(), UTF_8)))
                    .toList();
            assertThat(queue.settle(rejections)).isNotEmpty();
            left -= rejections.size();
        }
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (partition(topic).deadPending() > 0) {
            assertThat(deadline - System.nanoTime())
                    .as("time to move the dead letters")
                    .isPositive();
            LockSupport.parkNanos(20_000_000);
        }
    }

    private static QueueGroupDescription.Partition partition(String topic) {
        return client.queueGroups().describe(topic, "g").partitions().get(0);
    }

    private static List<String> ready(String topic) {
        return client.queueGroups().peek(topic, "g", PeekSettings.builder().build(), "").records().stream()
                .map(one -> new String(one.record().value(), UTF_8))
                .toList();
    }

    @Test
    void shouldRedriveTheNextLettersInEachRun() {
        createWithLetters("portions", "a", "b", "c");

        assertThat(dlq("redrive", "portions", "-n", "0")).startsWith("0 redriven, 0 redriven before");
        assertThat(dlq("redrive", "portions", "-n", "1")).startsWith("1 redriven, 0 redriven before");
        assertThat(dlq("redrive", "portions", "-n", "1"))
                .isEqualTo(
                        "1 redriven, 1 redriven before, 0 trimmed from portions, 0 unknown to the group, 0 failed\n");
        assertThat(ready("portions")).containsExactly("a", "b");
    }

    @Test
    void shouldRedriveOnlyWhatTheFilterChooses() {
        createWithLetters(
                "filtered", "timeout", "order 1 is bad", "", "order 22 is bad", "read timeout", "order 3 is bad!");

        assertThat(dlq("redrive", "filtered", "--filter", "^(?!read).*out")).startsWith("1 redriven");
        assertThat(dlq("redrive", "filtered", "--reason", "order 7 is bad")).startsWith("2 redriven");
        assertThat(dlq("redrive", "filtered", "--reason=")).startsWith("1 redriven");
        assertThat(ready("filtered")).containsExactly("timeout", "order 1 is bad", "", "order 22 is bad");
        assertThat(dlq("show", "filtered", "--filter", "timeout")).hasLineCount(2);
        assertThat(dlq("show", "filtered", "--filter", "order", "-n", "1"))
                .hasLineCount(1)
                .contains("order 1 is bad");
    }

    @Test
    void shouldPlanWhatARedriveThenDoes() {
        createWithLetters("planned", "of an earlier group");
        client.queueGroups().delete("planned", "g");
        reject("planned", 1);
        addLetters("planned", "trimmed", "kept");
        publish("planned.g.dlq", "not a dead letter");
        client.topics().trim(new TopicPartition("planned", 0, 0), 2);
        dlq("redrive", "planned", "-n", "1");

        assertThat(dlq("redrive", "planned", "--plan")).startsWith("would redrive 2 dead letters");
        assertThat(dlq("redrive", "planned", "--plan", "-n", "1")).startsWith("would redrive 1 dead letters");
        assertThat(ready("planned")).hasSize(1);
        assertThat(dlq("redrive", "planned"))
                .isEqualTo("2 redriven, 1 redriven before, 0 trimmed from planned, 2 unknown to the group, 0 failed\n");
        assertThat(ready("planned")).containsExactlyInAnyOrder("of an earlier group", "trimmed", "kept");
    }

    @Test
    void shouldPlanOneRedriveForARecordThatDiedTwice() {
        createWithLetters("twice", "a");
        CommandRun.output("queue", "seek", "twice", "g", "--to", "earliest", "-a", HOLDFAST.address());
        assertThat(dlq("redrive", "twice", "--plan")).startsWith("would redrive 0 ");
        reject("twice", 1);

        assertThat(dlq("redrive", "twice", "--plan")).startsWith("would redrive 1 ");
        assertThat(dlq("redrive", "twice")).startsWith("1 redriven");
    }

    @Test
    void shouldRedriveNoFasterThanTheRate() {
        createWithLetters("slowly", "a", "b", "c", "d", "e", "f");

        long begun = System.nanoTime();
        assertThat(dlq("redrive", "slowly", "--rate", "5")).startsWith("6 redriven, 0 redriven before");
        assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThanOrEqualTo(Duration.ofSeconds(1));
    }

    @Test
    void shouldLeaveLettersAloneThatArriveAfterAPlan() throws InterruptedException {
        createWithLetters("later", "a", "b");
        DeadLetters letters = client.deadLetters("later", "g");
        DeadLetters.RedrivePlan one = letters.planRedrive(DeadLetterFilter.ALL, 1);
        DeadLetters.RedrivePlan all = letters.planRedrive(DeadLetterFilter.ALL, Long.MAX_VALUE);
        DeadLetters.DeletionPlan deletion = letters.planPurge();
        addLetters("later", "c");

        assertThat(letters.redrive(one)).isEqualTo(one.counts());
        assertThat(letters.redrive(one).redriven()).as("repeated").isZero();
        assertThat(letters.redrive(all).redriven()).isEqualTo(1);
        assertThat(letters.purge(deletion)).isEqualTo(2);
        assertThat(letters.redrive(all).redrivenBefore()).as("after the purge").isZero();
        assertThat(ready("later")).containsExactly("a", "b");
        assertThat(letters.stream(DeadLetterFilter.ALL).map(letter -> letter.header("reason")))
                .containsExactly("c");
    }

    @Test
    void shouldRefuseThePlanOfAnotherGroup() {
        createWithLetters("mine", "a");
        createWithLetters("yours", "a");
        DeadLetters.DeletionPlan plan = client.deadLetters("mine", "g").planPurge();

        assertThatThrownBy(() -> client.deadLetters("yours", "g").purge(plan)).hasMessageContaining("another group");
        assertThat(dlq("purge", "yours", "--plan")).isEqualTo("would delete 1 dead letters\n");
    }

    @Test
    void shouldNotPurgeAUsersTopicThatHasTheName() {
        client.topics().create("namesake", 1, 1);
        client.topics().create("namesake.g.dlq", 1, 1);
        client.queueGroups().create("namesake", "g", QueueGroupConfig.builder().build());
        publish("namesake.g.dlq", "precious");

        assertThat(dlq("purge", "namesake")).isEqualTo("deleted 0 dead letters\n");
        assertThat(client.deadLetters("namesake", "g").purge()).isZero();
        assertThat(client.topics()
                        .offsets("namesake.g.dlq", Position.earliest())
                        .get(0))
                .isZero();
    }

    @Test
    void shouldCoverAllPages() {
        createWithLetters(
                "many",
                IntStream.range(0, 4_000)
                        .mapToObj(i -> i == 3_999 ? "HTTP 503" : "order " + i)
                        .toArray(String[]::new));

        assertThat(dlq("list", "many").lines().skip(1))
                .satisfiesExactly(
                        row -> assertThat(row).matches("1 +\\S+Z +\\S+Z +HTTP 503"),
                        row -> assertThat(row).matches("3999 .* order <n>"));
        assertThat(dlq("show", "many")).hasLineCount(4_000);
        assertThat(dlq("show", "many", "--filter", "HTTP")).hasLineCount(1);
        assertThat(dlq("redrive", "many", "-n", "1200")).startsWith("1200 redriven, 0 redriven before");
        assertThat(dlq("redrive", "many", "-n", "1")).startsWith("1 redriven, 1200 redriven before");
        assertThat(dlq("redrive", "many", "--plan")).startsWith("would redrive 2799 ");
        client.queueGroups().delete("many", "g");
        assertThat(dlq("purge", "many")).isEqualTo("deleted 4000 dead letters\n");
    }

    @Test
    void shouldSayThatANodeIsTooOld() throws IOException {
        Server older = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        try {
            CommandRun run = CommandRun.of("dlq", "list", "t", "g", "-a", "127.0.0.1:" + older.getPort());

            assertThat(run.code()).isNotZero();
            assertThat(run.err()).hasLineCount(1).contains("upgrade the nodes");
        } finally {
            older.shutdownNow();
        }
    }
}
