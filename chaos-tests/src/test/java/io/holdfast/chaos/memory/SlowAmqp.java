package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Splitter;
import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Method;
import com.rabbitmq.client.ShutdownSignalException;
import com.rabbitmq.client.impl.AMQImpl;
import com.rabbitmq.client.impl.Frame;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.Script.Step;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Clients of AMQP. Their consumers have no limit for the prefetch. */
final class SlowAmqp extends ProtocolClients {
    /** Follows the name of the topic in the routing key for temporary queues. */
    static final String BROADCAST = ".all";

    private static final int FRAME_BYTES = 128 << 10;
    private static final int PIECE_BYTES = FRAME_BYTES - 8;
    private static final int CHANNEL = 1;

    SlowAmqp(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) throws IOException {
        Method consume =
                new AMQP.Basic.Consume.Builder().queue(topic + "::" + group).build();
        byte[] subscribe = frames(
                CHANNEL,
                new AMQP.Queue.Declare.Builder().exclusive().build(),
                new AMQP.Queue.Bind.Builder()
                        .exchange("amq.topic")
                        .routingKey(topic + BROADCAST)
                        .build(),
                new AMQP.Basic.Consume.Builder().build());
        return Map.of(
                "durable queue",
                script(frames(CHANNEL, consume)),
                "temporary queue",
                script(subscribe).awaiting("amq.ctag"));
    }

    @Override
    List<Script> uploads(String body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.write(frames(
                CHANNEL, new AMQP.Basic.Publish.Builder().routingKey(topic).build()));
        new AMQP.BasicProperties().toFrame(CHANNEL, body.length()).writeTo(out);
        for (String piece : Splitter.fixedLength(PIECE_BYTES).split(body)) {
            new Frame(AMQP.FRAME_BODY, CHANNEL, ISO_8859_1.encode(piece)).writeTo(out);
        }
        return List.of(script(bytes.toByteArray()));
    }

    private Script script(byte[] request) throws IOException {
        Method login = new AMQP.Connection.StartOk.Builder()
                .clientProperties(Map.of())
                .response("\0guest\0guest")
                .build();
        Method tune = new AMQP.Connection.TuneOk.Builder()
                .channelMax(CHANNEL)
                .frameMax(FRAME_BYTES)
                .build();
        return Script.of(
                cluster.amqpAddress(NODE),
                request,
                new Step("AMQP\0\0\11\1", "PLAIN"),
                new Step(frames(0, login), id(AMQImpl.Connection.INDEX, AMQImpl.Connection.Tune.INDEX)),
                new Step(
                        frames(0, tune, new AMQP.Connection.Open.Builder().build()),
                        id(AMQImpl.Connection.INDEX, AMQImpl.Connection.OpenOk.INDEX)),
                new Step(
                        frames(CHANNEL, new AMQP.Channel.Open.Builder().build()),
                        id(AMQImpl.Channel.INDEX, AMQImpl.Channel.OpenOk.INDEX)));
    }

    private static String id(int classId, int methodId) {
        return "\0" + (char) classId + "\0" + (char) methodId;
    }

    private static byte[] frames(int channel, Method... methods) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (Method method : methods) {
            ((com.rabbitmq.client.impl.Method) method).toFrame(channel).writeTo(new DataOutputStream(bytes));
        }
        return bytes.toByteArray();
    }

    @Override
    void broadcast(List<String> bodies) throws Exception {
        try (AmqpClients clients = new AmqpClients()) {
            publish(clients.connect(cluster.amqpAddress(NODE)).createChannel(), "amq.topic", topic + BROADCAST, bodies);
        }
    }

    /** Returns whether the node has confirmed all messages. */
    private static boolean publish(Channel channel, String exchange, String key, List<String> bodies) throws Exception {
        channel.confirmSelect();
        try {
            for (String body : bodies) {
                channel.basicPublish(exchange, key, null, body.getBytes(ISO_8859_1));
            }
            return channel.waitForConfirms(PATIENCE.toMillis());
        } catch (ShutdownSignalException | IOException e) {
            return false;
        }
    }

    @Override
    void run(RoundTrip trip) throws Exception {
        try (AmqpClients clients = new AmqpClients()) {
            var channel = clients.connect(cluster.amqpAddress(NODE)).createChannel();
            channel.queueDeclare(topic, true, false, false, Map.of());
            if (!publish(channel, "", topic, trip.bodies)) {
                throw new IOException(Objects.toString(channel.getCloseReason(), "basic.nack"));
            }
            trip.isAcknowledged = true;
            var deliveries = AmqpClients.consume(channel, topic, false);
            while (trip.isWaiting()) {
                var delivery = AmqpClients.next(deliveries);
                trip.received(delivery.getBody());
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
        }
    }
}
