package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.DeadLetterExchange;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.QueueOverflow;
import io.holdfast.client.QueuePriority;
import io.holdfast.node.Node;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.PublishRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The time to live and the limits of queue groups, on one node. Each test has its own topic, whose group is named g. */
class QueueBacklogTest {
    private static final String HOST = OneNode.newHost();
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    @SuppressWarnings("NullAway.Init")
    private static Node node;

    @SuppressWarnings("NullAway.Init")
    private static HoldfastClient client;

    @BeforeAll
    static void start(@TempDir Path data) throws IOException, InterruptedException {
        node = OneNode.start(data, HOST);
        client = HoldfastClient.connect(HOST + ":7400");
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    /** Returns both outputs. */
    private static String run(int code, String input, String command) {
        List<String> all = new ArrayList<>(List.of(command.split(" ")));
        all.addAll(List.of("--address", HOST + ":7400"));
        CommandRun run = CommandRun.withInput(input.getBytes(UTF_8), all.toArray(String[]::new));
        String printed = new String(run.out(), UTF_8) + run.err();
        assertThat(run.code()).as(printed).isEqualTo(code);
        return printed;
    }

    private static String create(String topic, String options) {
        client.topics().create(topic, 1, 1);
        return run(0, "", "queue create " + topic + " g " + options);
    }

    private static QueueGroupConfig config(String topic) {
        return client.queueGroups().get(topic, "g").config();
    }

    private static QueueGroupDescription.Partition progress(String topic) {
        return client.queueGroups().describe(topic, "g").partitions().get(0);
    }

    private static void await(BooleanSupplier condition) throws InterruptedException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(deadline - System.nanoTime()).as("time left").isPositive();
            Thread.sleep(20);
        }
    }

    private static List<String> take(String topic) {
        return client.queueLeases(topic, "g", "m").poll(10, PATIENCE, null).stream()
                .map(leased -> new String(leased.record().value(), UTF_8))
                .toList();
    }

    private static CompletableFuture<HttpResponse<String>> post(String topic, int records) {
        String body = "{\"records\": [" + String.join(",", Collections.nCopies(records, "{\"value\": \"abc\"}")) + "]}";
        return HTTP.sendAsync(
                HttpRequest.newBuilder(URI.create("http://" + HOST + ":7402/v1/topics/" + topic + "/records"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void shouldMakeDeadLettersOfExpiredRecordsAndRedriveThem() throws InterruptedException {
        create("late", "--ttl 100ms --dead-letter-dropped");
        run(0, "a\n", "produce late");

        await(() ->
                client.topics().list().stream().anyMatch(topic -> topic.name().equals("late.g.dlq")));
        await(() -> progress("late").deadPending() == 0);
        assertThat(client.deadLetters("late", "g").list().get(0).header("reason"))
                .isEqualTo("expired");
        run(0, "", "queue update late g --ttl 1h");
        run(0, "", "dlq redrive late g");

        assertThat(take("late")).containsExactly("a");
    }

    @Test
    void shouldAcceptOnlyDeliveredRecordsByOffset() {
        create("offsets", "--lease 1h");
        run(0, "a\nb\nc\n", "produce offsets");
        assertThat(take("offsets")).hasSize(3);
        run(0, "d\n", "produce offsets");

        run(0, "", "queue ack offsets g 0@1");
        assertThat(progress("offsets").leased()).isEqualTo(2);
        assertThat(run(1, "", "queue ack offsets g 7@0")).contains("7@0", "partition");
        run(0, "", "queue ack offsets g 0@99 --cumulative");

        assertThat(progress("offsets").leased()).isZero();
        assertThat(take("offsets")).containsExactly("d");
    }

    @Test
    void shouldShowTheLimitAppliedAfterAConfirmedWrite() {
        create("short", "--backlog-max 2");

        run(0, "a\nb\nc\nd\n", "produce short");

        assertThat(progress("short").ready()).isEqualTo(2);
        assertThat(take("short")).containsExactly("c", "d");
        assertThat(client.topics().list()).noneMatch(topic -> topic.name().equals("short.g.dlq"));
    }

    @Test
    void shouldStoreExactlyWhatFitsOfABurst() {
        create("strict", "--backlog-bytes-max 16 --overflow refuse_new");
        assertThat(post("strict", 6).join().body()).contains("TOPIC_FULL", "send smaller batches");

        List<CompletableFuture<HttpResponse<String>>> burst =
                Stream.generate(() -> post("strict", 1)).limit(12).toList();

        assertThat(burst.stream().map(answer -> answer.join().statusCode()))
                .containsOnly(200, 507)
                .filteredOn(status -> status == 200)
                .hasSize(5);
        assertThat(take("strict")).hasSize(5);
        assertThat(post("strict", 5).join().statusCode()).isEqualTo(200);
    }

    @Test
    void shouldConfirmAgainTheBatchThatHasFilledTheBacklog() {
        create("again", "--backlog-max 2 --overflow refuse_new");
        assertThat(post("again", 1).join().statusCode())
                .as("the partition has a leader")
                .isEqualTo(200);
        ManagedChannel channel =
                NettyChannelBuilder.forAddress(HOST, 7400).usePlaintext().build();
        try {
            LogServiceGrpc.LogServiceBlockingStub log = LogServiceGrpc.newBlockingStub(channel);
            PublishRequest.Builder batch = PublishRequest.newBuilder()
                    .setTopic("again")
                    .setPartition(0)
                    .addRecords(io.holdfast.v1.Record.getDefaultInstance());
            batch.getSequenceBuilder()
                    .setProducerId(log.openProducer(OpenProducerRequest.getDefaultInstance())
                            .getProducerId());
            assertThat(log.publish(batch.build()).getResults(0).hasError()).isFalse();

            assertThat(log.publish(batch.build()).getResults(0).getDuplicate()).isTrue();

            batch.getSequenceBuilder().setFirstSequence(1);
            assertThatThrownBy(() -> log.publish(batch.build())).hasMessageContaining("has no room");
        } finally {
            channel.shutdownNow();
        }
    }

    @Test
    void shouldKeepTheSettingsInExportsAndBackups(@TempDir Path backups) {
        assertThat(create(
                        "all",
                        "--ttl 0s --backlog-max 0 --backlog-bytes-max 1MiB --overflow refuse_new --expire-eagerly"
                                + " --delay-after-lease --unlimited-failures --priority-max 255 --dead-letter-dropped"
                                + " --dead-letter-exchange none --dead-letter-routing-key 007"))
                .contains("time to live 0s", "at most 0 records", "exchange 'none' with key '007'");
        QueueGroupConfig before = config("all");
        assertThat(before)
                .isEqualTo(before.toBuilder()
                        .ttl(Duration.ZERO)
                        .backlogMax(0L)
                        .backlogBytesMax(1L << 20)
                        .overflow(QueueOverflow.REFUSE_NEW)
                        .expireEagerly(true)
                        .delayAfterLease(true)
                        .unlimitedFailures(true)
                        .priority(QueuePriority.STRICT)
                        .priorityMax(255)
                        .deadLetterDropped(true)
                        .deadLetterExchange(new DeadLetterExchange("", "none", "007", ""))
                        .build());
        String exported = run(0, "", "export");
        run(0, "", "backup create " + backups);

        run(0, "", "queue update all g --ttl none --backlog-max none --no-dead-letter-exchange");
        assertThat(config("all"))
                .isEqualTo(before.toBuilder()
                        .ttl(null)
                        .backlogMax(null)
                        .deadLetterExchange(null)
                        .build());
        run(0, exported, "apply -f -");
        assertThat(config("all")).isEqualTo(before);

        client.topics().delete("all");
        run(0, "", "backup restore " + backups + " --topic all");
        run(0, "", "backup restore " + backups + " --topic all=copy");

        assertThat(config("all")).isEqualTo(before);
        assertThat(config("copy"))
                .as("a copy sends nothing to the queues of the original")
                .isEqualTo(before.toBuilder().deadLetterExchange(null).build());
    }

    @Test
    void shouldLetTheDoctorExamineGroupsThatAreBeingDeleted() {
        List<String> names = IntStream.range(10, 50).mapToObj(i -> "g" + i).toList();
        client.topics().create("leaving", 1, 1);
        for (String name : names) {
            client.queueGroups()
                    .create("leaving", name, QueueGroupConfig.builder().build());
            client.consumerGroups().create(name, ConsumerGroupConfig.builder().build());
        }
        run(0, "", "doctor");

        CompletableFuture<Void> deletions =
                CompletableFuture.runAsync(() -> Lists.reverse(names).forEach(name -> {
                    client.queueGroups().delete("leaving", name);
                    client.consumerGroups().delete(name);
                }));
        while (!deletions.isDone()) {
            assertThat(run(0, "", "doctor")).contains("consumer groups examined");
        }
        deletions.join();
    }
}
