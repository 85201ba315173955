package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.POLL;
import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static java.nio.charset.StandardCharsets.US_ASCII;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.workload.MatrixPublisher.Traffic;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** RabbitMQ's Java client in the matrix: it publishes to {@code amq.topic}, and consumes from queues that are bound to it. */
final class AmqpMatrixClients {
    static final String EXCHANGE = "amq.topic";

    private final AmqpConnections connections;

    interface ChannelCall {
        void make(Channel channel) throws Exception;
    }

    AmqpMatrixClients(Environment environment) {
        connections = new AmqpConnections(environment);
    }

    void onChannel(int node, ChannelCall call) throws Exception {
        Connection connection = connections.to(node);
        try {
            call.make(connection.createChannel());
        } finally {
            connection.abort((int) POLL.toMillis());
        }
    }

    void publishWithConfirms(int node, Traffic traffic) throws Exception {
        onChannel(node, channel -> {
            channel.confirmSelect();
            traffic.sendWith((subject, value) -> {
                channel.basicPublish(EXCHANGE, subject, MessageProperties.PERSISTENT_BASIC, value.getBytes(US_ASCII));
                awaitConfirms(channel);
            });
        });
    }

    static void awaitConfirms(Channel channel) throws Exception {
        if (!channel.waitForConfirms(TIMEOUT.toMillis())) {
            throw new IOException("a message got a nack");
        }
    }

    void publishInTransactions(int node, Traffic traffic) throws Exception {
        onChannel(node, channel -> {
            channel.txSelect();
            traffic.sendWith((subject, value) -> {
                channel.basicPublish(EXCHANGE, subject, MessageProperties.PERSISTENT_BASIC, value.getBytes(US_ASCII));
                channel.txCommit();
            });
        });
    }

    /** Starts a consumer. The caller settles what arrives. */
    static BlockingQueue<Delivery> consume(Channel channel, String queue) throws IOException {
        BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
        channel.basicConsume(queue, false, (tag, delivery) -> arrived.add(delivery), tag -> {});
        return arrived;
    }

    static void receiveFrom(Channel channel, String queue, MatrixDestination.Inbox inbox) throws IOException {
        BlockingQueue<Delivery> arrived = consume(channel, queue);
        while (inbox.wantsMore() && channel.isOpen()) {
            Workload.pause(POLL.toMillis());
            for (Delivery delivery = arrived.poll(); delivery != null; delivery = arrived.poll()) {
                inbox.add(Workload.number(delivery.getBody()));
                channel.basicAck(delivery.getEnvelope().getDeliveryTag(), false);
            }
        }
    }

    /** A durable queue for the subjects that begin with these tokens. */
    MatrixDestination queue(String name, List<String> firstTokens) {
        return new BoundQueue(name, firstTokens, 0) {
            @Override
            public void delete(int node) throws Exception {
                onChannel(node, channel -> channel.queueDelete(name));
            }
        };
    }

    /** The same, but the queue outlasts its bindings. */
    MatrixDestination binding(String queue, List<String> firstTokens, int generation) {
        return new BoundQueue(queue, firstTokens, generation);
    }

    private class BoundQueue implements MatrixDestination {
        private final String queue;
        private final List<String> keys;
        /** A part of the identity of a binding. */
        private final Map<String, Object> arguments;

        BoundQueue(String queue, List<String> firstTokens, int generation) {
            this.queue = queue;
            keys = firstTokens.stream().map(token -> token + ".#").toList();
            arguments = Map.of("generation", generation);
        }

        @Override
        public void create(int node) throws Exception {
            onChannel(node, channel -> {
                channel.queueDeclare(queue, true, false, false, null);
                for (String key : keys) {
                    channel.queueBind(queue, EXCHANGE, key, arguments);
                }
            });
        }

        @Override
        public void receive(int node, Inbox inbox) throws Exception {
            onChannel(node, channel -> receiveFrom(channel, queue, inbox));
        }

        @Override
        public void unbind(int node) throws Exception {
            onChannel(node, channel -> {
                for (String key : keys) {
                    channel.queueUnbind(queue, EXCHANGE, key, arguments);
                }
            });
        }
    }
}
