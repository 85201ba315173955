package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.record.DeclaredNames.GROUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import com.google.protobuf.CodedInputStream;
import com.rabbitmq.client.Channel;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.nats.client.api.ConsumerConfiguration;
import jakarta.jms.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.function.Function;
import javax.net.SocketFactory;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.function.Executable;

/** How a client of each protocol takes its share of a {@link WorkQueue}. The queue closes the clients. */
enum CompetingConsumer {
    AMQP,
    STOMP,
    OPENWIRE,
    AMQP10,
    NSQ,
    GRPC,
    KAFKA,
    PUBSUB,
    MQTT,
    JETSTREAM;

    /** @param nack null if the protocol returns messages only when their consumer leaves */
    record Job(String text, Executable ack, @Nullable Executable nack) {}

    record Worker(Callable<Job> jobs, AutoCloseable connection) {
        Job next() throws Exception {
            return jobs.call();
        }

        /** Takes and acknowledges messages, one at a time. */
        List<String> finish(int count) throws Throwable {
            List<String> texts = new ArrayList<>();
            while (texts.size() < count) {
                Job job = next();
                job.ack.execute();
                texts.add(job.text);
            }
            return texts;
        }
    }

    /** @param room how many messages the consumer may hold */
    record Terms(int room, String selector, boolean isExclusive) {
        static Terms room(int messages) {
            return new Terms(messages, "", false);
        }
    }

    Worker join(WorkQueue queue, Terms terms) throws Exception {
        return switch (this) {
            case AMQP -> amqp(queue, terms);
            case STOMP -> stomp(queue, terms);
            case OPENWIRE -> jms(JmsLibrary.OPENWIRE, queue.node.openWireAddress(1), queue, terms);
            case AMQP10 -> jms(JmsLibrary.QPID, queue.node.amqpAddress(1), queue, terms);
            case NSQ -> nsq(queue, terms);
            case GRPC -> grpc(queue, terms);
            case KAFKA -> kafka(queue);
            case PUBSUB -> pubSub(queue);
            case MQTT -> mqtt(queue, terms);
            case JETSTREAM -> jetStream(queue);
        };
    }

    private static Worker amqp(WorkQueue queue, Terms terms) throws Exception {
        AmqpClients clients = new AmqpClients();
        Channel channel = clients.connect(queue.node.amqpAddress(1)).createChannel();
        channel.basicQos(terms.room);
        var deliveries = AmqpClients.consume(channel, queue.name, false);
        return new Worker(
                () -> {
                    var one = AmqpClients.next(deliveries);
                    long tag = one.getEnvelope().getDeliveryTag();
                    return new Job(
                            new String(one.getBody(), UTF_8),
                            () -> channel.basicAck(tag, false),
                            () -> channel.basicReject(tag, true));
                },
                clients);
    }

    private static Worker stomp(WorkQueue queue, Terms terms) throws Exception {
        StompWire wire = StompWire.connected(queue.node.stompAddress(1));
        wire.confirmed(
                "SUBSCRIBE",
                "",
                "id:1",
                "destination:/amq/queue/" + queue.name,
                "ack:client-individual",
                "prefetch-count:" + terms.room,
                "selector:" + terms.selector,
                "activemq.exclusive:" + terms.isExclusive);
        return new Worker(
                () -> {
                    StompWire.Frame one = wire.next();
                    String id = "id:" + one.header("ack");
                    return new Job(
                            one.body(),
                            () -> wire.confirmed("ACK", "", id),
                            () -> wire.write("NACK", "", id, "requeue:true"));
                },
                wire);
    }

    /** The prefetch of JMS does not count the message that the program has. */
    private static Worker jms(JmsLibrary library, String address, WorkQueue queue, Terms terms) throws Exception {
        var connection = library.factory(address + "?jms.prefetchPolicy.all=" + (terms.room - 1))
                .createConnection();
        connection.start();
        Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        var consumer = session.createConsumer(
                session.createQueue(queue.name + (terms.isExclusive ? "?consumer.exclusive=true" : "")),
                terms.selector);
        return new Worker(
                () -> {
                    var one = JmsServers.next(consumer);
                    return new Job(JmsServers.text(one), one::acknowledge, null);
                },
                connection);
    }

    private static Worker nsq(WorkQueue queue, Terms terms) throws Exception {
        NsqSocket socket = new NsqSocket(queue.node.nsqAddress(1), PATIENCE);
        socket.subscribe(queue.name, GROUP, terms.room);
        return new Worker(
                () -> {
                    NsqSocket.Frame one = socket.next();
                    return new Job(
                            one.text(), () -> socket.finish(one), () -> socket.write("REQ " + one.id() + " 0\n"));
                },
                socket);
    }

    private static Worker grpc(WorkQueue queue, Terms terms) {
        var service = QueueServiceGrpc.newBlockingStub(queue.node.channel(1));
        var poll = QueueCluster.ask(queue.name, UUID.randomUUID().toString(), 1)
                .clearCreateWith()
                .setGroup(GROUP)
                .setSelector(terms.selector)
                .build();
        return new Worker(
                () -> {
                    var one = service.poll(poll).getDeliveries(0);
                    Function<Outcome, Executable> settle = outcome -> () -> service.settle(SettleRequest.newBuilder()
                            .setTopic(queue.name)
                            .setGroup(GROUP)
                            .addSettlements(QueueCluster.settlement(one, outcome))
                            .build());
                    return new Job(
                            QueueCluster.value(one),
                            settle.apply(Outcome.OUTCOME_ACCEPT),
                            settle.apply(Outcome.OUTCOME_RELEASE));
                },
                () -> {});
    }

    private static Worker kafka(WorkQueue queue) {
        var consumer = new KafkaShareConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        queue.node.kafkaAddresses(),
                        "group.id",
                        GROUP,
                        "share.acknowledgement.mode",
                        "explicit",
                        "max.poll.records",
                        1),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.subscribe(List.of(queue.name));
        return new Worker(
                () -> {
                    var one = Iterables.getOnlyElement(consumer.poll(PATIENCE));
                    Function<AcknowledgeType, Executable> settle = type -> () -> {
                        consumer.acknowledge(one, type);
                        consumer.commitSync();
                    };
                    return new Job(
                            one.value(), settle.apply(AcknowledgeType.ACCEPT), settle.apply(AcknowledgeType.RELEASE));
                },
                consumer);
    }

    private static Worker pubSub(WorkQueue queue) {
        PubSubProject project = PubSubProject.plain(queue.node.address(1), "holdfast");
        String name = project.name("subscriptions/" + queue.name + "~" + GROUP);
        return new Worker(
                () -> {
                    var one = project.subscriptions.pull(name, 1).getReceivedMessages(0);
                    List<String> id = List.of(one.getAckId());
                    return new Job(
                            one.getMessage().getData().toStringUtf8(),
                            () -> project.subscriptions.acknowledge(name, id),
                            () -> project.subscriptions.modifyAckDeadline(name, id, 0));
                },
                project);
    }

    private static Worker mqtt(WorkQueue queue, Terms terms) throws Exception {
        MqttDialogue device = new MqttDialogue(queue.node.mqttAddress(1), SocketFactory.getDefault());
        device.send(String.format(Locale.ROOT, "10 'MQTT 05 02 0000 [ 21 %04x ] '", terms.room))
                .expectStart("20 00 00");
        device.send("82 0001 [ ] '$share/workers/" + queue.name + " 01");
        // MQTT permits messages before the SUBACK.
        Deque<String> early = new ArrayDeque<>();
        String answer = device.next();
        for (; answer.startsWith("3"); answer = device.next()) {
            early.add(answer);
        }
        assertThat(answer).isEqualTo(MqttDialogue.hex("90 0001 [ ] 01"));
        return new Worker(
                () -> {
                    CodedInputStream packet = CodedInputStream.newInstance(
                            HexFormat.of().parseHex(early.isEmpty() ? device.next() : early.remove()));
                    packet.skipRawBytes(3 + queue.name.length());
                    String id = HexFormat.of().formatHex(packet.readRawBytes(2));
                    packet.skipRawBytes(packet.readRawVarint32()); // properties
                    return new Job(
                            new String(packet.readRawBytes(packet.getBytesUntilLimit()), UTF_8),
                            () -> device.send("40 " + id),
                            null);
                },
                device);
    }

    private static Worker jetStream(WorkQueue queue) throws Exception {
        NatsClients clients = new NatsClients();
        var nats = clients.connect(queue.node.natsAddress(1));
        var consumer = nats.getStreamContext(queue.name)
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable(GROUP)
                        .ackWait(PATIENCE)
                        .build());
        return new Worker(
                () -> {
                    var one = consumer.next(PATIENCE);
                    return new Job(
                            new String(one.getData(), UTF_8),
                            () -> one.ackSync(PATIENCE),
                            () -> nats.request(one.getReplyTo(), "-NAK".getBytes(UTF_8), PATIENCE));
                },
                clients);
    }
}
