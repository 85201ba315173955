package io.holdfast.chaos.gateway;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import com.google.protobuf.ByteString;
import com.rabbitmq.client.Channel;
import io.grpc.StatusException;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.NamedCluster;
import io.holdfast.chaos.RegistryCaller;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.SecuredClients;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.PushConfig;
import io.holdfast.client.PushFormat;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.FollowRequest;
import io.holdfast.v1.ProduceRequest;
import io.holdfast.v1.RecordServiceGrpc;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The program of {@link EventLoopsIT}: uses a cluster through all protocols, and fails if an event loop of a node or of the client blocks. */
final class WatchedTraffic {
    private static final List<String> SETTINGS = List.of(
            RunningCluster.KAFKA,
            RunningCluster.NATS,
            RunningCluster.AMQP,
            RunningCluster.STOMP,
            RunningCluster.OPENWIRE,
            RunningCluster.NSQ,
            RunningCluster.PULSAR,
            RunningCluster.PULSAR_HTTP,
            RunningCluster.ROCKETMQ,
            RunningCluster.SCHEMA,
            RunningCluster.MQTT,
            "push.allowed-hosts=node-1");

    private final NamedCluster cluster;
    private final HoldfastClient client;
    private final Login login;
    private final SubjectGateway subjects;
    private final Scene scene;
    private int users;

    private WatchedTraffic(NamedCluster cluster) {
        this.cluster = cluster;
        client = cluster.connect();
        login = newUser();
        subjects = new GrpcGateway(login);
        scene = new Scene("orders", client, subjects);
        client.topics().create(scene.name, 3, 3);
        client.queueGroups()
                .create(scene.name, scene.name, QueueGroupConfig.builder().build());
    }

    /** The argument is a folder for the cluster. The end of the JVM stops the nodes and the clients. */
    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        BlockingCalls calls = BlockingCalls.watch();
        NamedCluster cluster = NamedCluster.create(Path.of(args[0]), SETTINGS);
        checkDetection(calls);

        cluster.start(1, 2, 3);
        WatchedTraffic traffic = new WatchedTraffic(cluster);
        traffic.useLog();
        traffic.useRecordService();
        traffic.receive();
        traffic.publish();
        traffic.useQueue();
        traffic.push();
        traffic.usePages();
        traffic.useSchemas();
        traffic.usePulsarAdmin();
        traffic.restartNode();

        assertThat(String.join("\n", calls.take()))
                .as("blocking calls on event loops")
                .isEmpty();
        System.exit(0);
    }

    /** Another JDK may have other methods. */
    private static void checkDetection(BlockingCalls calls) throws InterruptedException {
        List<Callable<?>> examples = List.of(
                () -> InetAddress.getAllByName("node-1"),
                () -> InetAddress.getAllByName("node-1"), // from the cache
                () -> InetAddress.getByAddress(new byte[] {127, 0, 0, 1}).getHostName(),
                () -> Files.readString(Path.of(System.getProperty(NamedCluster.HOSTS_PROPERTY))),
                () -> new CountDownLatch(1).await(1, TimeUnit.SECONDS));
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
        for (Callable<?> example : examples) {
            loop.submit(example).sync();
            assertThat(calls.take()).as("example %d", examples.indexOf(example)).isNotEmpty();
        }
    }

    /** A node hashes the password of a user only at the first login. */
    private Login newUser() {
        String name = "user-" + ++users;
        client.security().createUser(name, Login.PASSWORD, List.of("administrator"));
        return new Login(cluster, name, true);
    }

    private void useLog() {
        produce(10);
        client.queueGroups().describe(scene.name, scene.name);
        for (Protocol protocol : Protocol.values()) {
            try (Gateway gateway = protocol.open(newUser())) {
                Patience.await(() -> gateway.publish(scene.name, "a"));
                Patience.await(() -> gateway.read(scene.name));
            }
        }
    }

    private void useRecordService() {
        try (GrpcGateway gateway = new GrpcGateway(login)) {
            RunningCluster.await("the calls of RecordService", RunningCluster.PATIENCE, () -> {
                try {
                    produceFollowAndConsume(RecordServiceGrpc.newBlockingV2Stub(gateway.channel()));
                    return true;
                } catch (StatusException | InterruptedException e) {
                    e.printStackTrace();
                    return false;
                }
            });
        }
    }

    private void produceFollowAndConsume(RecordServiceGrpc.RecordServiceBlockingV2Stub records)
            throws StatusException, InterruptedException {
        ProduceRequest.Builder request = ProduceRequest.newBuilder().setTopic(scene.name);
        request.addRecordsBuilder().setValue(ByteString.copyFromUtf8("a"));
        request.setProducer(records.produce(request.build()).getProducer()).setSequence(1);
        assertThat(records.produce(request.build()).getResultsCount()).isOne();

        var reader = records.follow(FollowRequest.newBuilder()
                .setTopic(scene.name)
                .setStopAtEnd(true)
                .build());
        while (reader.hasNext()) {
            reader.read();
        }

        var member = records.consume();
        ConsumeRequest.Builder open = ConsumeRequest.newBuilder();
        open.getOpenBuilder().setGroup("streaming").addTopics(scene.name).getCreateWithBuilder();
        member.write(open.build());
        for (int count = 0; count == 0; ) {
            count = member.read().getRecordsCount();
        }
        member.write(ConsumeRequest.newBuilder().setProcessed(1).build());
        member.halfClose();
        while (member.hasNext()) {
            member.read();
        }
    }

    /** The consumers stay connected. */
    private void receive() {
        for (OpenDelivery delivery : OpenDelivery.values()) {
            if (delivery != OpenDelivery.KAFKA) { // it would read without a pause
                receive(delivery);
            }
        }
    }

    /** Connects again after a refusal: a node checks only one password at a time. */
    private void receive(OpenDelivery delivery) {
        AtomicBoolean hasArrived = new AtomicBoolean();
        new Thread(() -> {
                    while (!hasArrived.get()) {
                        try {
                            System.out.println(
                                    delivery + ": " + delivery.receive(login, scene, () -> hasArrived.set(true)));
                        } catch (Exception | AssertionError e) {
                            System.out.println(delivery + ": " + e);
                        }
                        Uninterruptibles.sleepUninterruptibly(Duration.ofMillis(200));
                    }
                })
                .start();
        await("a message over " + delivery, PATIENCE, () -> {
            Patience.await(() -> subjects.publishMessage(scene.name, "b"));
            return hasArrived.get();
        });
    }

    private void publish() throws Exception {
        for (ConfirmedPublish publish : ConfirmedPublish.values()) {
            publish.send(newUser(), scene, scene.name, false);
        }
    }

    /** Through two nodes, so that one of them does not lead the queue. */
    private void useQueue() throws Exception {
        try (AmqpClients amqp = new AmqpClients()) {
            Channel publisher = login.amqp(amqp).createChannel();
            Channel consumer = login.amqp(amqp, 2).createChannel();
            CountDownLatch missing = new CountDownLatch(2);
            for (String queue : List.of(
                    consumer.queueDeclare("jobs", true, false, false, null).getQueue(),
                    consumer.queueDeclare().getQueue())) {
                consumer.queueBind(queue, "amq.topic", "job");
                consumer.basicConsume(queue, true, (tag, delivery) -> missing.countDown(), tag -> {});
            }
            publisher.confirmSelect();
            do {
                publisher.basicPublish("amq.topic", "job", null, new byte[10]);
                publisher.waitForConfirms();
            } while (!missing.await(1, TimeUnit.SECONDS));
        }
    }

    private void produce(int bytes) {
        try (Producer producer = client.newProducer()) {
            for (int partition = 0; partition < 3; partition++) {
                producer.send(ProducerRecord.of(scene.name, partition, null, new byte[bytes]));
            }
        }
    }

    /** The nodes do not trust the endpoint, which they know only after a lookup and most of a handshake. */
    private void push() {
        QueueGroupConfig config = QueueGroupConfig.builder()
                .push(new PushConfig("https://node-1:7402/", PushFormat.RAW, null))
                .start(Position.offset(0))
                .retryDelay(Duration.ofHours(1))
                .build();
        client.queueGroups().create(scene.name, "pushed", config);
        await(
                "a push",
                PATIENCE,
                () -> client.queueGroups()
                        .explain(TopicPartition.of(scene.name, 0), 0, "pushed")
                        .lastFailure()
                        .contains("certificate"));
        client.queueGroups().delete(scene.name, "pushed");
    }

    private void usePages() {

        try (HttpGateway http = new HttpGateway(newUser())) {
            for (String path : List.of("/", "/health/ready", "/metrics", "/v1/openapi.json", "/v1/topics")) {
                await(path, PATIENCE, () -> http.send("GET", path, "").statusCode() == 200);
            }
        }
    }

    private void useSchemas() {
        RegistryCaller registry =
                RegistryCaller.secured(cluster, login.tls(), newUser().basic());
        await(
                "a registration",
                PATIENCE,
                () -> registry.send("POST /subjects/s/versions", RegistryCaller.schema("JSON", "{}"))
                                .statusCode()
                        == 200);
        for (String request : List.of("GET /schemas/ids/1", "GET /schemas")) {
            await(request, PATIENCE, () -> registry.send(request, "").statusCode() == 200);
        }
    }

    private void usePulsarAdmin() {
        RegistryCaller admin =
                new SecuredClients(cluster, login.tls()).pulsarAdmin(newUser().basic());
        for (String path : List.of("", "/orders/partitions")) {
            await(
                    "Pulsar's topics",
                    PATIENCE,
                    () -> admin.send("GET /persistent/public/default" + path, "")
                                    .statusCode()
                            == 200);
        }
    }

    private void restartNode() {
        cluster.stop(3);
        produce(200_000);
        cluster.start(3);
        produce(10);
    }
}
