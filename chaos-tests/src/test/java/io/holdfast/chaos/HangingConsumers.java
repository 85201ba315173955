package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import com.rabbitmq.client.Channel;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueConsumer;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueSettings;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/** For each protocol, a consumer that takes a message and hangs, and a healthy one that comes later. */
final class HangingConsumers implements AutoCloseable {
    static final String MARKUP = "<img src=x>";

    private static final Duration LEASE = Duration.ofMinutes(10);

    /**
     * @param search finds the connection that hangs
     * @param hasMoved whether the healthy consumer has got a message
     */
    record Pair(String search, BooleanSupplier hasMoved) {}

    private final RunningCluster cluster;
    private final HoldfastClient client;
    private final Path folder;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    HangingConsumers(RunningCluster cluster, HoldfastClient client, Path folder) {
        this.cluster = cluster;
        this.client = client;
        this.folder = folder;
    }

    private <T extends AutoCloseable> T keep(T part) {
        opened.push(part);
        return part;
    }

    private void send(String topic) {
        try (Producer producer = client.newProducer()) {
            producer.send(ProducerRecord.of(topic, null, new byte[1])).join();
        }
    }

    private void createQueue(String topic) {
        client.topics().create(topic, 1, 3);
        client.queueGroups()
                .create(
                        topic,
                        "workers",
                        QueueGroupConfig.builder().lease(LEASE).build());
        send(topic);
    }

    Pair grpc() {
        createQueue("thumbnails");
        HoldfastClient own = keep(HoldfastClient.connect(
                ClientSettings.builder(cluster.address(2)).name("thumbnailer-2").build()));
        QueueSettings.Builder settings =
                QueueSettings.builder("thumbnails", "workers").prefetch(1);
        assertThat(keep(own.newQueueConsumer(settings.member("worker-2").build()))
                        .poll(PATIENCE))
                .isNotNull();
        QueueConsumer healthy = keep(client.newQueueConsumer(
                settings.member("worker-1").pollTimeout(LEASE).build()));
        return new Pair("thumbnailer-2", () -> healthy.poll(KafkaCluster.POLL) != null);
    }

    Pair amqp() throws Exception {
        Channel hanging = channel(2, "billing-2");
        hanging.queueDeclare("invoices: eu", true, false, false, null);
        hanging.basicPublish("", "invoices: eu", null, new byte[1]);
        AmqpClients.next(AmqpClients.consume(hanging, "invoices: eu", false));
        var healthy = AmqpClients.consume(channel(2, "billing-1"), "invoices: eu", true);
        return new Pair("billing-2", () -> !healthy.isEmpty());
    }

    private Channel channel(int node, String name) throws Exception {
        return keep(new AmqpClients())
                .connect(
                        cluster.amqpAddress(node),
                        factory -> factory.getClientProperties().put("connection_name", name))
                .createChannel();
    }

    Pair stomp() throws Exception {
        StompWire hanging = keep(StompWire.connected(cluster.stompAddress(3), "client-id:" + MARKUP));
        hanging.confirmed("SEND", "job", "destination:/queue/labels");
        hanging.write("SUBSCRIBE", "", "id:" + MARKUP, "destination:/queue/labels", "ack:client");
        assertThat(hanging.next().command()).isEqualTo("MESSAGE");
        var healthy = AmqpClients.consume(channel(1, "printer-1"), "labels", true);
        return new Pair(MARKUP, () -> !healthy.isEmpty());
    }

    Pair mqtt() throws Exception {
        MosquittoClients mosquitto = new MosquittoClients(cluster.mqttAddress(3), folder);
        StartedProgram hanging =
                keep(mosquitto.startSubscriber("$share/workers/meters/a", "-i", "meter-reader-2", "-k", "900"));
        await(
                "the shared subscription",
                PATIENCE,
                () -> client.queueGroups().list().stream()
                        .anyMatch(group -> group.name().startsWith("share.")));
        mosquitto.publish("meters/a", "first");
        hanging.await("first");
        new ProcessBuilder("sh", "-c", "kill -STOP " + hanging.process().pid())
                .start()
                .waitFor();
        mosquitto.publish("meters/a", "job");
        await(
                "the delivery",
                PATIENCE,
                () -> connection("meter-reader-2").delivered().total() == 2);
        StartedProgram healthy = keep(mosquitto.startSubscriber("$share/workers/meters/a", "-i", "meter-reader-1"));
        return new Pair("meter-reader-2", () -> healthy.outputFile().toFile().length() > 0);
    }

    ConnectionSummary connection(String search) {
        return client.connections()
                .list(new io.holdfast.client.ConnectionFilter(search, List.of(), null), "", 0)
                .connections()
                .get(0);
    }

    /** A socket that is not read stands for a frozen process. NATS never repeats a message, so only later ones move. */
    Pair nats() throws Exception {
        HostAndPort node = HostAndPort.fromString(cluster.natsAddress(2));
        Socket hanging = keep(new Socket());
        hanging.setReceiveBufferSize(4096);
        hanging.connect(new InetSocketAddress(node.getHost(), node.getPort()));
        hanging.getOutputStream()
                .write("CONNECT {\"name\":\"ticker-2\",\"verbose\":false}\r\nSUB ticks workers 1\r\nPING\r\n"
                        .getBytes(UTF_8));
        assertThat(new BufferedReader(new InputStreamReader(hanging.getInputStream(), UTF_8))
                        .lines()
                        .anyMatch("PONG"::equals))
                .isTrue();
        var healthy =
                keep(new NatsClients()).connect(cluster.natsAddress(2), options -> options.connectionName("ticker-1"));
        for (int i = 0; i < 60; i++) {
            healthy.publish("ticks", new byte[100_000]);
        }
        healthy.flush(PATIENCE);
        var later = healthy.subscribe("ticks", "workers");
        return new Pair("ticker-2", () -> {
            if (cluster.metrics(2).contains("holdfast_protocol_connections{protocol=\"nats\"} 1")) {
                healthy.publish("ticks", new byte[1]);
            }
            return later.getPendingMessageCount() > 0;
        });
    }

    Pair pubSub() {
        PubSubProject hanging = keep(PubSubProject.plain(cluster.address(2), "shop"));
        String topic = hanging.createTopic("refunds");
        String subscription = hanging.subscribe(topic, "payouts", settings -> {});
        CompletableFuture<Void> end = new CompletableFuture<>();
        keep(() -> end.complete(null));
        AtomicBoolean isFirst = new AtomicBoolean(true);
        List<?> held = hanging.listen(subscription, reply -> {
            if (isFirst.getAndSet(false)) {
                end.thenRun(reply::nack);
            } else {
                reply.nack();
            }
        });
        hanging.publish(topic, PubSubProject.message("job"));
        await("the delivery", PATIENCE, () -> !held.isEmpty());
        List<?> healthy =
                keep(PubSubProject.plain(cluster.address(3), "shop")).listen(subscription, reply -> reply.ack());
        return new Pair("payouts", () -> !healthy.isEmpty());
    }

    Pair kafkaShare() {
        createQueue("exports");
        var hanging = keep(KafkaCluster.shareConsumer("workers", "explicit"));
        hanging.subscribe(List.of("exports"));
        await("the delivery", PATIENCE, () -> !hanging.poll(KafkaCluster.POLL).isEmpty());
        var healthy = keep(KafkaCluster.shareConsumer("workers", "implicit"));
        healthy.subscribe(List.of("exports"));
        return new Pair("exports", () -> !healthy.poll(KafkaCluster.POLL).isEmpty());
    }

    /** Its thread for heartbeats keeps it in the group. */
    Pair kafkaGroup() {
        client.topics().create("clicks", 1, 3);
        send("clicks");
        var hanging = keep(KafkaCluster.consumer(
                Map.of("group.id", "indexer", "client.id", "indexer-2", "auto.offset.reset", "earliest")));
        hanging.subscribe(List.of("clicks"));
        KafkaCluster.poll(hanging, 1);
        hanging.commitSync();
        send("clicks");
        var healthy = keep(KafkaCluster.consumer(Map.of("group.id", "indexer", "client.id", "indexer-1")));
        healthy.subscribe(List.of("clicks"));
        return new Pair("indexer-2", () -> !healthy.poll(KafkaCluster.POLL).isEmpty());
    }

    @Override
    public void close() throws Exception {
        for (AutoCloseable part : opened) {
            part.close();
        }
    }
}
