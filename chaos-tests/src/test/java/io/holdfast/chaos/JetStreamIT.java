package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.google.common.base.Stopwatch;
import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JetStream where it meets the other protocols, the command line, backups and mirrors. */
@Tag("both-engines")
class JetStreamIT {
    private static MirrorSite site;
    private static MirrorSite other;

    private final NatsClients nats = new NatsClients();

    @BeforeAll
    static void start() throws IOException {
        site = new MirrorSite(EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS, RunningCluster.KAFKA)));
        other = new MirrorSite(EmbeddedCluster.startWith(1, List.of(RunningCluster.NATS)));
    }

    @AfterAll
    static void stop() {
        site.close();
        other.close();
    }

    @AfterEach
    void disconnect() throws InterruptedException {
        nats.close();
    }

    private JetStreamUser user(MirrorSite at, int node, String stream) throws Exception {
        return new JetStreamUser(nats.connect(at.cluster().natsAddress(node)), stream);
    }

    @Test
    void shouldShareAStreamWithKafka() throws Exception {
        JetStreamUser user = user(site, 1, "shared").create("");
        user.publish("abc");
        user.call("STREAM.MSG.DELETE.@", "seq:2");
        await("the removal from the log", PATIENCE, () -> site.values("shared").size() == 2);
        Map<String, Object> settings =
                Map.of("bootstrap.servers", site.cluster().kafkaAddress(1), "auto.offset.reset", "earliest");
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producer.send(new ProducerRecord<>("shared", "d")).get();
            consumer.assign(List.of(new TopicPartition("shared", 0)));
            List<String> read = new ArrayList<>();
            await("three records", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(one -> read.add(one.offset() + one.value()));
                return read.size() >= 3;
            });
            assertThat(read).containsExactly("0a", "2c", "3d");
        }
        user.consumer("c", "");
        assertThat(user.work("c", 3)).containsExactly(1L, 3L, 4L);
    }

    @Test
    void shouldEraseMessagesFromAllFilesOfEachReplicaAlsoAcrossARestart() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.NATS));
                MirrorSite own = new MirrorSite(cluster)) {
            JetStreamUser user = user(own, 1, "erased").create("");
            List<String> values = List.of("first secret", "kept value", "second secret", "secret".repeat(30_000), "z");
            for (String value : values) {
                user.connection().jetStream(JetStreamUser.PATIENT).publish("erased.a", value.getBytes(UTF_8));
            }
            cluster.awaitCaughtUp(own.client(), 2, "erased", List.of(5L), PATIENCE);
            cluster.awaitCaughtUp(own.client(), 3, "erased", List.of(5L), PATIENCE);
            cluster.kill(3);

            List.of(1, 3, 4).forEach(sequence -> user.call("STREAM.MSG.DELETE.@", "seq:" + sequence));
            cluster.stop(2);
            cluster.start(3);
            cluster.start(2);

            for (int node = 1; node <= 3; node++) {
                Path data = cluster.dataDirectory(node);
                await("the erasure on node " + node, PATIENCE, () -> !anyFileHas(data, "secret"));
                assertThat(anyFileHas(data, "kept value")).isTrue();
            }
            cluster.kill(1, 2, 3);
            cluster.startKilled();
            own.send("erased", "later");
            assertThat(own.values("erased")).containsExactly("kept value", "z", "later");
            cluster.passed();
        }
    }

    @Test
    void shouldKeepAMessageThatCannotBeErasedYet() throws Exception {
        JetStreamUser user = user(other, 1, "needed").create("");
        user.publish("ab");
        other.client().backups().cuts().hold(7, false);
        try {
            assertThat(user.ask("STREAM.MSG.DELETE.@", "seq:2").toString()).contains("a running backup", "no_erase");
            assertThat(user.messages()).isEqualTo(2);
            user.call("STREAM.MSG.DELETE.@", "seq:1,no_erase:true");
        } finally {
            other.client().backups().cuts().release(7);
        }

        other.client().streams().erase("needed", 1);

        assertThat(user.messages()).isZero();
        user.publish("c");
        assertThat(other.values("needed")).containsExactly("c");
    }

    private static boolean anyFileHas(Path data, String text) {
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (!file.startsWith(data.resolve("native"))
                        && Files.readString(file, ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        } catch (IOException | UncheckedIOException e) { // a file has gone meanwhile
            return anyFileHas(data, text);
        }
    }

    @Test
    void shouldRefuseMoreReplicasThanNodesAndReportTheRealNumber() throws Exception {
        JetStreamUser single = user(other, 1, "copies");
        JetStreamUser three = user(site, 1, "copies");
        String wants = "name:'@',subjects:['@.>'],num_replicas:";

        assertThat(single.ask("STREAM.CREATE.@", wants + 3)
                        .at("/error/err_code")
                        .asInt(0))
                .isEqualTo(10074);
        single.create("");
        assertThat(single.ask("STREAM.UPDATE.@", wants + 3)
                        .at("/error/err_code")
                        .asInt(0))
                .isEqualTo(10074);
        assertThat(three.ask("STREAM.CREATE.@", wants + 5).at("/error/err_code").asInt(0))
                .isEqualTo(10005);

        for (int asked : List.of(1, 3, 1)) {
            assertThat(three.call("STREAM.CREATE.@", wants + asked)
                            .at("/config/num_replicas")
                            .asInt(0))
                    .isEqualTo(3);
        }
        three.consumer("c", "num_replicas:3");
    }

    @Test
    void shouldEndThePullsOfALostConnectionWhenItsClientSubscribesAtAnotherNode() throws Exception {
        user(site, 1, "moved").create("").consumer("c", "");
        String connect = "CONNECT {\"verbose\":false,\"headers\":true}\r\n";
        String subscribe = "SUB _INBOX.moved.* 7\r\n";
        String body = "{\"batch\":5,\"expires\":600000000000,\"idle_heartbeat\":100000000}";
        String pull = "PUB $JS.API.CONSUMER.MSG.NEXT.moved.c _INBOX.moved.1 " + body.length() + "\r\n" + body + "\r\n";
        try (NatsWire lost = new NatsWire(site.cluster().natsAddress(1));
                NatsWire next = new NatsWire(site.cluster().natsAddress(2))) {
            lost.exchange(connect + subscribe + pull + pull);
            next.exchange(connect);

            await(
                    "one status for both pulls",
                    PATIENCE,
                    () -> assertDoesNotThrow(() -> next.exchange(subscribe + "UNSUB 7\r\n"))
                            .toString()
                            .contains("408 Request Timeout|Nats-Pending-Messages: 10|"));

            assertThat(next.exchange("SUB _INBOX.> 7\r\nSUB _INBOX.moved.* 8\r\n"))
                    .noneMatch(frame -> frame.startsWith("HMSG"));
        }
    }

    @Test
    void shouldShowWhoHoldsAMessageAndTakeItsAcknowledgementAtAnyNode() throws Exception {
        JetStreamUser user = user(site, 2, "held").create("");
        user.consumer("packer", "ack_wait:600000000000");
        user.publish("ab");
        Message held = user.fetch("packer", 1).get(0);

        assertThat(site.run(0, "explain held/0@0")).contains("packer", "leased");
        assertThat(site.run(0, "queue describe held packer")).contains("nats");
        user.connection().close();
        JetStreamUser next = user(site, 3, "held");
        assertThat(next.connection().request(held.getReplyTo(), null, PATIENCE)).isNotNull();
        assertThat(site.run(0, "consume held --queue packer").lines()).containsExactly("b");
        assertThat(next.info("packer", "ack_floor/stream_seq")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldSettleAnAcknowledgementThatNoPullFollows(int node) throws Exception {
        JetStreamUser user = user(site, 1, "lastack" + node).create("");
        user.consumer("c", "ack_wait:600000000000");
        user.publish("ab");
        JetStreamUser worker = user(site, node, "lastack" + node);
        List<Message> held = worker.fetch("c", 2);

        held.get(0).ack();
        await("that of an idle connection", PATIENCE, () -> user.info("c", "num_ack_pending") == 1);
        long written = worker.connection().getStatistics().getOutMsgs();
        held.get(1).ack();
        await("the write", PATIENCE, () -> worker.connection().getStatistics().getOutMsgs() > written);
        worker.connection().flushBuffer();
        worker.connection().close();
        await("that of a closed connection", PATIENCE, () -> user.info("c", "num_ack_pending") == 0);
    }

    @Test
    void shouldShareABurstAmongTheWorkersOfAllNodes() throws Exception {
        AtomicInteger streams = new AtomicInteger();

        // A worker loses its turn if the machine delays it, so one uneven burst proves nothing.
        await(
                "an even burst",
                PATIENCE,
                () -> assertDoesNotThrow(() -> burst("burst" + streams.incrementAndGet()))
                        .equals(List.of(10L, 10L, 10L)));
    }

    /** A new stream hibernates until its first message. */
    private List<Long> burst(String stream) throws Exception {
        JetStreamUser user = user(site, 1, stream).create("");
        user.consumer("c", "ack_wait:600000000000");
        List<Subscription> workers = new ArrayList<>();
        for (int node = 1; node <= 3; node++) {
            workers.add(user(site, node, stream).pull("c", "100"));
        }
        await("the workers", PATIENCE, () -> user.info("c", "num_waiting") == workers.size());
        user.publish("a".repeat(30));
        await(
                "the jobs",
                PATIENCE,
                () -> workers.stream()
                                .mapToLong(Subscription::getPendingMessageCount)
                                .sum()
                        == 30);
        List<Long> counts =
                workers.stream().map(Subscription::getPendingMessageCount).toList();
        user.call("STREAM.DELETE.@", "");
        return counts;
    }

    @Test
    void shouldContinueAReaderAtAnyNodeWithoutAGroup() throws Exception {
        JetStreamUser first = user(site, 1, "read").create("");
        first.publish("abcd");
        String reader = "stream_name:'@',config:{inactive_threshold:600000000000,";
        first.call("CONSUMER.CREATE.@.pull", reader + "}");
        first.call("CONSUMER.CREATE.@.push", reader + "deliver_subject:'to.@'}");
        assertThat(first.work("pull", 1)).containsExactly(1L);
        first.connection().close();

        JetStreamUser second = user(site, 2, "read");
        JetStreamUser third = user(site, 3, "read");
        assertThat(second.work("pull", 1)).containsExactly(2L);
        assertThat(NatsClients.next(third.pull("pull", "{'max_bytes':1}"))
                        .getStatus()
                        .getCode())
                .isEqualTo(409);
        assertThat(third.work("pull", 2)).containsExactly(3L, 4L);
        assertThat(NatsClients.next(third.connection().subscribe("to.read")).getSubject())
                .isEqualTo("read.a");
        assertThat(site.run(0, "queue list")).doesNotContain("pull", "push");
        third.call("CONSUMER.DELETE.@.pull", "");
        await(
                "the deletion",
                PATIENCE,
                () -> second.ask("CONSUMER.INFO.@.pull", "").has("error"));
    }

    @Test
    void shouldStoreTheAdvisoriesOfIdleConsumersAndTerminatedMessages() throws Exception {
        JetStreamUser events = user(site, 1, "events");
        events.call(
                "STREAM.CREATE.@",
                "name:'@',subjects:['$JS.EVENT.ADVISORY.CONSUMER.DELETED.idle.*','$JS.EVENT.ADVISORY.CONSUMER.MSG_TERMINATED.idle.*']");
        events.consumer("c", "");
        JetStreamUser user = user(site, 2, "idle").create("");
        user.consumer("c", "");
        user.publish("a");

        user.connection().publish(user.fetch("c", 1).get(0).getReplyTo(), "+TERM no JSON".getBytes(UTF_8));
        for (String policy : List.of("none", "explicit")) {
            user.ask(
                    "CONSUMER.CREATE.@." + policy,
                    "stream_name:'@',config:{inactive_threshold:1,ack_policy:'" + policy + "'}");
        }

        assertThat(events.fetch("c", 3).stream()
                        .map(one -> new String(one.getData(), UTF_8))
                        .toList()
                        .toString())
                .contains("\"reason\":\"no JSON\"", "\"consumer\":\"none\"", "\"consumer\":\"explicit\"");
        assertThat(user.call("CONSUMER.NAMES.@", "").get("consumers")).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"term, +TERM, 600000, terminated", "nak, -NAK, 600000, max_deliver", "silent, +WPI, 100, max_deliver"})
    void shouldEndAMessageOnlyWhenItsAdvisoryIsStored(String name, String answer, long waitMs, String type)
            throws Exception {
        JetStreamUser events = user(site, 1, name + "-failed");
        events.call(
                "STREAM.CREATE.@",
                "name:'@',max_msgs:1,discard:'new',subjects:['@.>','$JS.EVENT.ADVISORY.CONSUMER.MSG_TERMINATED." + name
                        + ".*','$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES." + name + ".*']");
        events.publish("x");
        JetStreamUser user = user(site, 2, name).create("retention:'workqueue'");
        user.consumer("c", "filter_subject:'@.a',max_deliver:1,ack_wait:" + waitMs * 1_000_000);
        user.consumer("slower", "filter_subject:'@.b',ack_wait:200000000");
        user.publish("ab");
        Subscription live = user.connection().subscribe("$JS.EVENT.ADVISORY.CONSUMER.*." + name + ".c");
        Message held = user.fetch("c", 1).get(0);

        user.connection().publish(held.getReplyTo(), answer.getBytes(UTF_8));
        user.fetch("slower", 2).get(1).ackSync(PATIENCE); // a longer lease has expired meanwhile
        assertThat(user.info("c", "num_ack_pending")).isEqualTo(1);
        assertThat(user.messages()).isEqualTo(1);

        events.call("STREAM.PURGE.@", "");
        if (answer.equals("+TERM")) {
            assertThat(user.connection().request(held.getReplyTo(), answer.getBytes(UTF_8), PATIENCE))
                    .isNotNull();
        }
        await("the end of the message", PATIENCE, () -> user.info("c", "num_ack_pending") == 0);
        events.consumer("c", "");
        String event = new String(events.fetch("c", 1).get(0).getData(), UTF_8);
        assertThat(event).contains(type, "\"stream_seq\":1,", "\"deliveries\":1");
        Message last = NatsClients.next(live);
        while (!last.getSubject().contains("TERMINATED") && !last.getSubject().contains("DELIVERIES")) {
            last = NatsClients.next(live);
        }
        assertThat(last.getData()).asString(UTF_8).isEqualTo(event);
    }

    @Test
    @Tag("slow")
    void shouldServeAThousandConsumersAndHundredsOfBuckets() throws Exception {
        try (TestCluster cluster = TestCluster.startWithAllPorts(3, List.of());
                NatsClients clients = new NatsClients()) {
            List<JetStreamUser> users = new ArrayList<>();
            for (int node = 1; node <= 3; node++) {
                users.add(new JetStreamUser(clients.connect(cluster.natsAddress(node)), "many"));
            }
            JetStreamUser first = users.get(0);
            await("JetStream", PATIENCE, () -> !first.ask("INFO", "").has("error"));
            first.create("");
            Subscription[] pulls = new Subscription[1_000];
            inParallel("consumers", pulls.length, i -> {
                users.get(i % 3).consumer("c" + i, "inactive_threshold:20000000000,ack_wait:600000000000");
                pulls[i] = users.get(i % 3).pull("c" + i, "100");
            });
            inParallel("buckets", 300, i -> {
                KeyValue bucket =
                        new JetStreamUser(users.get(i % 3).connection(), "b" + i).createBucket(config -> config);
                bucket.put("key", i);
                assertThat(bucket.keys()).containsExactly("key");
                assertThat(bucket.get("key").getValueAsLong()).isEqualTo(i.longValue());
            });

            first.publish("abc");

            inParallel("deliveries", pulls.length, i -> {
                for (long sequence = 1; sequence <= 3; sequence++) {
                    Message message = NatsClients.next(pulls[i]);
                    assertThat(message.metaData().streamSequence()).isEqualTo(sequence);
                    message.ack();
                }
                assertThat(users.get(i % 3).info("c" + i, "ack_floor/stream_seq"))
                        .isEqualTo(3);
            });
            List.of(pulls).forEach(Subscription::unsubscribe);
            inParallel(
                    "expiry",
                    1,
                    i -> await(
                            "the end of the idle consumers",
                            PATIENCE,
                            () -> first.call("STREAM.INFO.@", "")
                                            .requiredAt("/state/consumer_count")
                                            .asInt()
                                    == 0));
            cluster.passed();
        }
    }

    private static void inParallel(String phase, int count, ThrowingConsumer<Integer> work) throws Exception {
        Stopwatch time = Stopwatch.createStarted();
        AtomicInteger next = new AtomicInteger();
        Callable<Void> worker = () -> {
            for (int i; (i = next.getAndIncrement()) < count; ) {
                work.accept(i);
            }
            return null;
        };
        for (FutureTask<Void> task :
                Stream.generate(() -> started(worker)).limit(24).toList()) {
            task.get();
        }
        System.out.println(phase + " took " + time);
    }

    @Test
    void shouldTakeLargeDeclarationsButNoDeepOnes() throws Exception {
        String metadata = "metadata:{schema:'" + "x".repeat(120_000) + "'},";
        JetStreamUser user = user(site, 1, "large").create(metadata);
        user.consumer(
                "c",
                metadata + "filter_subjects:"
                        + IntStream.range(0, 150).mapToObj(n -> "'@." + n + "'").toList());
        user.publish("a7");

        assertThat(user.work("c", 1)).containsExactly(2L);
        assertThat(user.ask("STREAM.CREATE.deep", "name:'deep',placement:" + "{a:".repeat(998) + "1" + "}".repeat(998))
                        .toString())
                .contains("10025", "32 levels");
        user.call("STREAM.LIST", "");
        user.call("STREAM.DELETE.@", "");
    }

    @Test
    void shouldServeAStreamWhileADeletedGroupDrains() throws Exception {
        JetStreamUser user = user(site, 1, "drained").create("retention:'interest'");
        site.run(0, "topic create letters");
        site.run(0, "queue create drained g --dead-letter-topic letters");
        user.publish("a");

        site.run(0, "queue delete drained g");

        await("the end of the interest", PATIENCE, () -> user.messages() == 0);
    }

    @Test
    void shouldCompareAndSetFromTheCommandLine() throws Exception {
        site.run(0, "topic create stock --stream --subjects stock.> --retain-per-subject 2");
        assertThat(site.run(0, "stream append stock stock.a one").strip()).isEqualTo("0");
        site.run(1, "stream append stock stock.a late");
        site.run(0, "stream append stock stock.a two --after 0");
        site.run(0, "stream append stock stock.a three --after 1");
        site.run(0, "stream delete stock 2");
        site.run(1, "stream delete stock 0");

        assertThat(site.run(0, "stream get stock stock.a")).contains("two");
        assertThat(user(site, 1, "stock").messages()).isEqualTo(1);
        assertThat(site.run(0, "stream purge stock stock.*")).contains("deleted 1 ");
        assertThat(site.run(0, "stream describe stock")).containsPattern("0 +0 +0 +3 +3");
    }

    @Test
    void shouldLetOneOfManyWritersWinEachRevision() throws Exception {
        KeyValue counter = user(site, 1, "counter").createBucket(config -> config);
        counter.put("n", 0);
        List<FutureTask<Void>> writers = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            KeyValue bucket = user(site, 1 + i % 3, "counter").bucket();
            writers.add(started(() -> {
                for (int won = 0; won < 10; ) {
                    var seen = bucket.get("n");
                    Throwable lost = catchThrowable(
                            () -> bucket.update("n", Long.toString(seen.getValueAsLong() + 1), seen.getRevision()));
                    if (lost == null) {
                        won++;
                    } else {
                        assertThat(lost).hasMessageContaining("10071");
                    }
                }
                return null;
            }));
        }
        for (FutureTask<Void> writer : writers) {
            writer.get();
        }
        assertThat(counter.get("n").getValueAsLong()).isEqualTo(60);
    }

    private static FutureTask<Void> started(Callable<Void> work) {
        FutureTask<Void> task = new FutureTask<>(work);
        new Thread(task).start();
        return task;
    }

    @Test
    void shouldRestoreWhatAStreamHadAtItsSecondBackup(@TempDir Path folder) throws Exception {
        JetStreamUser user = user(site, 1, "saved").create("max_msgs_per_subject:1");
        user.consumer("c", "");
        user.publish("abcdxyz");
        user.work("c", 1);
        AtomicBoolean isSaved = new AtomicBoolean();
        FutureTask<Void> load = started(() -> {
            while (!isSaved.get()) {
                user.publish("xyz");
            }
            return null;
        });
        try {
            site.run(0, "backup create " + folder);
            user.call("STREAM.MSG.DELETE.@", "seq:3");
            site.run(0, "backup create " + folder);
        } finally {
            isSaved.set(true);
        }
        load.get();
        other.run(0, "backup restore " + folder + " --topic saved");

        assertThat(appendedAtOther("saved")).isGreaterThanOrEqualTo(6);
        JetStreamUser restored = user(other, 1, "saved");
        assertThat(restored.messages()).isEqualTo(6);
        assertThat(restored.fetch("c", 5))
                .extracting(one -> new String(one.getData(), UTF_8))
                .containsExactlyInAnyOrder("b", "d", "x", "y", "z");
        restored.publish("a");
        assertThat(restored.messages()).isEqualTo(6);
    }

    @Test
    void shouldKeepTheLongDelaysOfNakAndBackoff() throws Exception {
        JetStreamUser user = user(site, 1, "patient").create("");
        user.consumer("naked", "");
        user.consumer("silent", "backoff:[" + Duration.ofDays(400).toNanos() + ",100000000]");
        user.publish("a");

        user.fetch("naked", 1).get(0).nakWithDelay(Duration.ofDays(400));
        user.fetch("silent", 1);

        for (String group : List.of("naked", "silent")) {
            await(
                    "a delay of 9,600 hours",
                    PATIENCE,
                    () -> site.client()
                            .queueGroups()
                            .explain(io.holdfast.client.TopicPartition.of("patient", 0), 0, group)
                            .explanation()
                            .toString()
                            .matches(".*again in 9(599|600)h.*"));
        }
    }

    /** Its first job waits for a retry. */
    private JetStreamUser workQueue(String name, String settings) throws Exception {
        JetStreamUser user = user(site, 1, name).create(settings);
        user.consumer("c", "");
        user.publish("a");
        user.fetch("c", 1).get(0).nakWithDelay(Duration.ofHours(1));
        return user;
    }

    /** Replaces the two later jobs, so the stream never has more than three. */
    private static void workOn(JetStreamUser user) throws Exception {
        user.work("c", 2);
        assertThat(user.messages()).isOne();
        user.publish("aa");
    }

    @ParameterizedTest
    @CsvSource({"workqueue", "interest"})
    void shouldRestoreAWaitingJobAmongFinishedOnes(String retention, @TempDir Path folder) throws Exception {
        JetStreamUser user = workQueue(retention, "retention:'@',max_msgs_per_subject:3");
        user.publish("aa");
        site.run(0, "backup create " + folder);
        workOn(user);
        site.run(0, "backup create " + folder);

        other.run(0, "backup restore " + folder + " --topic " + retention);

        assertThat(user(other, 1, retention).messages()).isEqualTo(3);
        assertThat(user(other, 1, retention).work("c", 3)).containsExactly(1L, 4L, 5L);
    }

    @ParameterizedTest
    @CsvSource({"planned, max_msgs_per_subject", "forced-subject, max_msgs_per_subject", "forced-all, max_msgs"})
    void shouldPromoteAWaitingJobAmongFinishedOnes(String name, String limit) throws Exception {
        JetStreamUser user = workQueue(name, "retention:'workqueue'," + limit + ":3");
        user.publish("aa");
        try (var mirror = other.mirror(site, name)) {
            await(
                    "the first jobs",
                    PATIENCE,
                    () -> other.client().streams().describe(name).endOffset() == 3);
            workOn(user);
            await(
                    "the later jobs",
                    PATIENCE,
                    () -> other.client().streams().describe(name).endOffset() == 5);
        }

        if (name.equals("planned")) {
            other.promote(site, name);
        } else {
            other.run(0, "mirror promote --force " + name);
        }

        JetStreamUser copy = user(other, 1, name);
        assertThat(copy.work("c", (int) copy.messages())).contains(1L, 4L, 5L);
        assertThat(other.client().topics().get(name).config().stream())
                .isEqualTo(site.client().topics().get(name).config().stream());
    }

    private static double appendedAtOther(String topic) {
        return other.cluster().metric(1, "holdfast_topic_appended_records_total{topic=\"" + topic + "\"}");
    }

    @Test
    void shouldMirrorRemovalsAndConsumers() throws Exception {
        JetStreamUser user = user(site, 1, "copied").create("max_msgs_per_subject:1");
        JetStreamUser copy = user(other, 1, "copied");
        user.consumer("c", "");
        user.publish("abcd");
        try (var mirror = other.mirror(site, "copied")) {
            other.awaitEqual(site, "copied");
            await("the count of the copies", PATIENCE, () -> appendedAtOther("copied") >= 4);
            user.work("c", 1);
            user.call("STREAM.MSG.DELETE.@", "seq:2");
            user.publish("c");
            await("the removals", PATIENCE, () -> other.values("copied").equals(List.of("a", "d", "c")));
            assertThat(copy.ask("STREAM.PURGE.@", "").toString()).contains("read-only mirror");
            other.promote(site, "copied");
        }
        assertThat(copy.work("c", 2)).containsExactly(4L, 5L);
        copy.publish("a");
        assertThat(copy.messages()).isEqualTo(3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            STREAM.CREATE.a       | name:'b'                                                    | 10056
            STREAM.CREATE.a       | name:'a',max_msgs:'many'                                    | 10025
            STREAM.CREATE.a       | name:'a',subjects:['a..b']                                  | 10052
            STREAM.CREATE.a       | name:'a',mirror:{name:'@'}                                  | mirror
            STREAM.CREATE.a       | name:'a',republish:{dest:'b'}                               | republish
            STREAM.CREATE.@       | name:'@',max_msgs:1                                         | 10058
            STREAM.MSG.GET.@      | seq:9223372036854775807                                     | 10037
            STREAM.MSG.GET.@      | seq:-1                                                      | 10025
            STREAM.PURGE.@        | seq:1,keep:1                                                | 10003
            CONSUMER.INFO.@.c     | ""                                                          | 10014
            CONSUMER.CREATE.@.c   | stream_name:'@'                                             | 10078
            CONSUMER.CREATE.@.c   | stream_name:'@',config:{deliver_policy:'by_start_sequence'} | 10094
            CONSUMER.CREATE.@.c   | stream_name:'@',config:{replay_policy:'original'}           | replay
            """)
    void shouldRefuseBadRequests(String call, String fields, String error) throws Exception {
        assertThat(user(site, 1, "strict")
                        .create("")
                        .ask(call, fields)
                        .path("error")
                        .toString())
                .contains(error);
    }
}
