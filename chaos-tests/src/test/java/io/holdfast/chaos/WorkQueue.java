package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.record.DeclaredNames.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.rabbitmq.client.AMQP.BasicProperties;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.CompetingConsumer.Terms;
import io.holdfast.chaos.CompetingConsumer.Worker;
import io.holdfast.client.HoldfastClient;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import javax.net.SocketFactory;

/** A queue for one test of {@link SharingContractIT}, with its workers. AMQP 0.9.1 fills it, so only the consumers differ. */
final class WorkQueue implements AutoCloseable {
    enum Kind {
        LOGGED,
        TEMPORARY
    }

    final RunningCluster node;
    final String name = "work-" + UUID.randomUUID();

    private final HoldfastClient client;
    private final CompetingConsumer protocol;
    private final Kind kind;
    private final Channel channel;
    private final List<Worker> workers = new ArrayList<>();

    /** @param channel with confirms */
    WorkQueue(RunningCluster node, HoldfastClient client, Channel channel, CompetingConsumer protocol, Kind kind) {
        this.node = node;
        this.client = client;
        this.channel = channel;
        this.protocol = protocol;
        this.kind = kind;
    }

    void declare(Map<String, Object> arguments) throws Exception {
        switch (protocol) {
            case MQTT -> {
                client.topics().create(name, 1, 1);
                try (MqttDialogue absent = new MqttDialogue(node.mqttAddress(1), SocketFactory.getDefault())) {
                    absent.send("10 'MQTT 05 02 0000 [ 11 0000ffff ] '" + name).expectStart("20 00 00");
                    absent.send("82 0001 [ ] '$share/workers/" + name + " 01").expect("90 0001 [ ] 01");
                    absent.send("e0").expectEnd();
                }
            }
            case JETSTREAM -> {
                try (NatsClients nats = new NatsClients()) {
                    nats.connect(node.natsAddress(1))
                            .jetStreamManagement()
                            .addStream(StreamConfiguration.builder()
                                    .name(name)
                                    .subjects(name)
                                    .build());
                }
            }
            default -> channel.queueDeclare(name, kind == Kind.LOGGED, false, kind == Kind.TEMPORARY, arguments);
        }
        if (protocol == CompetingConsumer.PUBSUB) { // as in a subscription without a retry policy
            client.queueGroups()
                    .update(
                            name,
                            GROUP,
                            client.queueGroups().get(name, GROUP).config().toBuilder()
                                    .retryDelay(Duration.ZERO)
                                    .build());
        }
        if (kind == Kind.TEMPORARY) { // it would end with its last consumer
            workers.add(CompetingConsumer.STOMP.join(this, new Terms(1, "1 = 2", false)));
        }
    }

    private boolean isSubject() {
        return protocol == CompetingConsumer.MQTT || protocol == CompetingConsumer.JETSTREAM;
    }

    void send(String... texts) throws Exception {
        send(new BasicProperties.Builder(), texts);
    }

    void send(BasicProperties.Builder properties, String... texts) throws Exception {
        for (String text : texts) {
            channel.basicPublish(
                    isSubject() ? "amq.topic" : "",
                    name,
                    properties.contentType("text/plain").build(),
                    text.getBytes(UTF_8));
        }
        channel.waitForConfirmsOrDie(PATIENCE.toMillis());
    }

    /** A worker that holds one message at a time. */
    Worker join() throws Exception {
        return join(Terms.room(1));
    }

    Worker join(Terms terms) throws Exception {
        Worker worker = protocol.join(this, terms);
        workers.add(worker);
        return worker;
    }

    void leave(Worker worker) throws Exception {
        workers.remove(worker);
        worker.connection().close();
    }

    void awaitNoneHeld() {
        RunningCluster.await("no message to be held", PATIENCE, () -> held() == 0);
    }

    private long held() {
        return isSubject()
                ? client.queueGroups()
                        .describe(name, client.queueGroups().list(name).get(0).name())
                        .partitions()
                        .get(0)
                        .leased()
                : client.exchanges().queue("/", name).counts().held();
    }

    @Override
    public void close() throws Exception {
        for (Worker worker : workers) {
            worker.connection().close();
        }
    }

    @Override
    public String toString() {
        return protocol + ", " + kind;
    }
}
