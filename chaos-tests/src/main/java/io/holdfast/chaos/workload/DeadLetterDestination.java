package io.holdfast.chaos.workload;

import static io.holdfast.chaos.workload.MatrixWorkload.TIMEOUT;
import static io.holdfast.chaos.workload.MatrixWorkload.TOPIC;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A destination of the matrix whose messages enter a bound queue, and reach the consumer as dead letters in a target queue.
 *
 * <p>A queue that ends by itself may drop messages that are not dead letters yet. So such a queue is not bound. A worker moves messages
 * into it from the bound queue, and acknowledges them there only if they were due to become dead letters before the end.
 */
abstract class DeadLetterDestination implements MatrixDestination {
    private static final int TTL_MS = 2_000;

    final String entry;

    private final String target;
    private final AmqpMatrixClients amqp;

    DeadLetterDestination(AmqpMatrixClients amqp, String entry) {
        this.amqp = amqp;
        this.entry = entry;
        target = entry + "-letters";
    }

    Map<String, Object> entryArguments() {
        return Map.of();
    }

    final Map<String, Object> withTarget(Map<String, Object> arguments) {
        Map<String, Object> all = new HashMap<>(arguments);
        all.put("x-dead-letter-exchange", "");
        all.put("x-dead-letter-routing-key", target);
        return all;
    }

    @Override
    public final void create(int node) throws Exception {
        amqp.onChannel(node, channel -> {
            channel.queueDeclare(target, true, false, false, null);
            channel.queueDeclare(entry, true, false, false, entryArguments());
            channel.queueBind(entry, AmqpMatrixClients.EXCHANGE, TOPIC + ".#");
        });
    }

    @Override
    public final void receive(int node, Inbox inbox) throws Exception {
        amqp.onChannel(node, channel -> work(channel, inbox));
    }

    void work(Channel channel, Inbox inbox) throws Exception {
        AmqpMatrixClients.receiveFrom(channel, target, inbox);
    }

    /** Messages expire in the bound queue itself. */
    static final class Expiry extends DeadLetterDestination {
        Expiry(AmqpMatrixClients amqp) {
            super(amqp, "matrix-ttl");
        }

        @Override
        Map<String, Object> entryArguments() {
            return withTarget(Map.of("x-message-ttl", TTL_MS));
        }
    }

    private abstract static class WithWorker extends DeadLetterDestination {
        WithWorker(AmqpMatrixClients amqp, String entry) {
            super(amqp, entry);
        }

        /** Returns only if the cluster owes the target a letter for each message. */
        abstract void move(Channel channel, List<Delivery> messages) throws Exception;

        @Override
        final void work(Channel channel, Inbox inbox) throws Exception {
            BlockingQueue<Delivery> arrived = AmqpMatrixClients.consume(channel, entry);
            super.work(channel, inbox);
            List<Delivery> messages = List.copyOf(arrived);
            if (!messages.isEmpty()) {
                move(channel.getConnection().createChannel(), messages);
            }
            for (Delivery message : messages) {
                channel.basicAck(message.getEnvelope().getDeliveryTag(), false);
            }
        }

        static void publish(Channel channel, String queue, List<Delivery> messages) throws Exception {
            channel.confirmSelect();
            for (Delivery message : messages) {
                channel.basicPublish("", queue, MessageProperties.PERSISTENT_BASIC, message.getBody());
            }
            AmqpMatrixClients.awaitConfirms(channel);
        }
    }

    /** A delay queue that expires after twice its TTL, and is declared before each use. */
    static final class Delay extends WithWorker {
        private static final int TTL_MS_MAX = 16_000;

        /** Grows while confirms are slow. */
        private int ttlMs = TTL_MS;

        Delay(AmqpMatrixClients amqp) {
            super(amqp, "matrix-delay");
        }

        @Override
        void move(Channel channel, List<Delivery> messages) throws Exception {
            String queue = entry + "-" + ttlMs;
            Map<String, Object> arguments = withTarget(Map.of("x-message-ttl", ttlMs, "x-expires", 2 * ttlMs));
            // A creation can be slow, so the time counts from a second declaration.
            channel.queueDeclare(queue, true, false, false, arguments);
            long usedNanos = System.nanoTime();
            channel.queueDeclare(queue, true, false, false, arguments);
            publish(channel, queue, messages);
            if (System.nanoTime() - usedNanos >= TimeUnit.MILLISECONDS.toNanos(ttlMs)) {
                ttlMs = Math.min(2 * ttlMs, TTL_MS_MAX);
                throw new IOException("the confirms were so late that the queue may expire before its messages");
            }
            ttlMs = TTL_MS;
        }
    }

    /** A durable auto-delete queue whose only consumer rejects everything, and closes its channel at once. */
    static final class Rejection extends WithWorker {
        /** Ends a queue that has never got its consumer. */
        private static final int EXPIRES_MS = 60_000;

        private int queues;

        Rejection(AmqpMatrixClients amqp) {
            super(amqp, "matrix-reject");
        }

        @Override
        void move(Channel channel, List<Delivery> messages) throws Exception {
            String queue = entry + "-" + queues++;
            channel.queueDeclare(queue, true, false, true, withTarget(Map.of("x-expires", EXPIRES_MS)));
            publish(channel, queue, messages);
            Set<Long> left = new HashSet<>();
            messages.forEach(message -> left.add(Workload.number(message.getBody())));
            BlockingQueue<Delivery> arrived = AmqpMatrixClients.consume(channel, queue);
            while (!left.isEmpty()) {
                Delivery delivery = arrived.poll(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
                if (delivery == null) {
                    throw new IOException(queue + " has not delivered " + left.size() + " messages");
                }
                channel.basicReject(delivery.getEnvelope().getDeliveryTag(), false);
                left.remove(Workload.number(delivery.getBody()));
            }
            channel.close();
            // The client's close also returns if the connection breaks. This request fails then.
            channel.getConnection().createChannel();
        }
    }
}
