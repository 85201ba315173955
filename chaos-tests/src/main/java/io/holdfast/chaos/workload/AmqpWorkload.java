package io.holdfast.chaos.workload;

import com.rabbitmq.client.BuiltinExchangeType;
import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.Delivery;
import com.rabbitmq.client.MessageProperties;
import com.rabbitmq.client.ShutdownSignalException;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * RabbitMQ's Java client publishes to an exchange with two queues: with confirms, in transactions, and through a third queue in which
 * messages expire. Consumers acknowledge, requeue and vanish. {@code AmqpChecker} describes the history.
 */
public final class AmqpWorkload extends Workload {
    private static final String EXCHANGE = "amqp";
    private static final List<String> QUEUES = List.of("amqp", "amqp-copy");
    private static final String DELAY_QUEUE = "amqp-delay";
    private static final int DELAY_MS = 300;
    private static final int BATCH_MAX = 5;
    private static final int PREFETCH = 20;
    private static final int ROLLBACK_ONE_IN = 4;
    private static final int REQUEUE_ONE_IN = 20;
    private static final int VANISH_ONE_IN = 300;
    private static final int LARGE_ONE_IN = 8;
    private static final int LARGE_BYTES = 20_000;
    private static final long PAUSE_MS = 50;
    private static final long BROKEN_MS = 200;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration SILENCE = Duration.ofSeconds(3);

    private final AmqpConnections connections;
    /** By queue: the values that its consumers have processed. */
    private final Map<String, Set<Long>> received =
            QUEUES.stream().collect(Collectors.toMap(queue -> queue, queue -> ConcurrentHashMap.newKeySet()));

    private final Set<Long> confirmed = ConcurrentHashMap.newKeySet();

    public AmqpWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("amqp", environment, folder, beganNanos, seed);
        connections = new AmqpConnections(environment);
    }

    @Override
    public void prepare() {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try (Connection connection = connections.to(environment().nodes().get(0))) {
                declare(connection.createChannel());
                return;
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                if (System.nanoTime() > deadline) {
                    throw new UncheckedIOException(new IOException("the queues could not be declared", e));
                }
                pause(BROKEN_MS);
            }
        }
    }

    private static void declare(Channel channel) throws IOException {
        channel.exchangeDeclare(EXCHANGE, BuiltinExchangeType.FANOUT, true);
        for (String queue : QUEUES) {
            channel.queueDeclare(queue, true, false, false, null);
            channel.queueBind(queue, EXCHANGE, "");
        }
        channel.queueDeclare(
                DELAY_QUEUE, true, false, false, Map.of("x-message-ttl", DELAY_MS, "x-dead-letter-exchange", EXCHANGE));
    }

    @Override
    public void start() {
        for (String way : List.of("confirm", "tx", "expire")) {
            startClient(way, new Publisher(way));
        }
        for (String queue : QUEUES) {
            startClient(queue + "-1", new Consumer(queue));
            startClient(queue + "-2", new Consumer(queue));
        }
    }

    @Override
    public void readAll() {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        for (String queue : QUEUES) {
            try (Consumer consumer = new Consumer(queue)) {
                while ((!consumer.isSilent() || !received(queue).containsAll(confirmed))
                        && System.nanoTime() < deadline) {
                    consumer.take(nothingRare());
                }
            }
        }
        long process = history().newProcess();
        history().invoke(process, "amqp-end", QUEUES);
        history().complete(process, Type.OK, "amqp-end", QUEUES);
    }

    private Set<Long> received(String queue) {
        return received.getOrDefault(queue, Set.of());
    }

    /** A client with one channel. After a failure it connects to any node. */
    private abstract class Client implements Step {
        private @Nullable Connection connection;
        private @Nullable Channel channel;

        abstract void setUp(Channel opened) throws IOException;

        abstract void work(Channel open, Random random) throws IOException, TimeoutException, InterruptedException;

        @Override
        public final void take(Random random) {
            try {
                if (channel == null) {
                    connection = connections.to(environment().anyNode(random));
                    channel = connection.createChannel();
                    setUp(channel);
                }
                work(channel, random);
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                close();
                pause(BROKEN_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
        }

        @Override
        public final void close() {
            if (connection != null) {
                connection.abort((int) BROKEN_MS);
            }
            connection = null;
            channel = null;
        }
    }

    private final class Publisher extends Client {
        private final String way;
        private long process = history().newProcess();

        Publisher(String way) {
            this.way = way;
        }

        @Override
        void setUp(Channel opened) throws IOException {
            if (way.equals("tx")) {
                opened.txSelect();
            } else {
                opened.confirmSelect();
            }
        }

        @Override
        void work(Channel open, Random random) throws IOException, TimeoutException, InterruptedException {
            List<Long> values = nextValues(1 + random.nextInt(BATCH_MAX));
            List<Object> asked = List.of(way, values);
            boolean rollsBack = way.equals("tx") && random.nextInt(ROLLBACK_ONE_IN) == 0;
            history().invoke(process, "amqp-publish", asked);
            long began = System.nanoTime();
            try {
                publish(open, values, rollsBack, random);
            } catch (IOException | TimeoutException | ShutdownSignalException e) {
                history().complete(process, rollsBack ? Type.FAIL : Type.INFO, "amqp-publish", asked, error(e));
                process = history().newProcess();
                throw e;
            }
            boolean lasts = history().complete(process, rollsBack ? Type.FAIL : Type.OK, "amqp-publish", asked);
            if (!rollsBack) {
                if (lasts) {
                    confirmed.addAll(values);
                }
                succeeded(began);
            }
            pause(PAUSE_MS);
        }

        private void publish(Channel open, List<Long> values, boolean rollsBack, Random random)
                throws IOException, TimeoutException, InterruptedException {
            boolean expires = way.equals("expire");
            for (long value : values) {
                byte[] body = value(value, random.nextInt(LARGE_ONE_IN) == 0 ? random.nextInt(LARGE_BYTES) : 0, random);
                open.basicPublish(expires ? "" : EXCHANGE, DELAY_QUEUE, MessageProperties.PERSISTENT_BASIC, body);
            }
            if (rollsBack) {
                open.txRollback();
            } else if (way.equals("tx")) {
                open.txCommit();
            } else if (!open.waitForConfirms(AmqpConnections.TIMEOUT_MS)) {
                throw new IOException("a message got a nack");
            }
        }
    }

    private final class Consumer extends Client {
        private final String queue;
        private final long process = history().newProcess();
        private BlockingQueue<Delivery> arrived = new LinkedBlockingQueue<>();
        private long heardNanos = System.nanoTime();

        Consumer(String queue) {
            this.queue = queue;
        }

        @Override
        public boolean isBehind() {
            return !arrived.isEmpty();
        }

        boolean isSilent() {
            return System.nanoTime() - heardNanos > SILENCE.toNanos();
        }

        @Override
        void setUp(Channel opened) throws IOException {
            BlockingQueue<Delivery> ofThisChannel = new LinkedBlockingQueue<>();
            arrived = ofThisChannel;
            opened.basicQos(PREFETCH);
            opened.basicConsume(queue, false, (tag, delivery) -> ofThisChannel.add(delivery), tag -> opened.abort());
            heardNanos = System.nanoTime();
        }

        @Override
        void work(Channel open, Random random) throws IOException, InterruptedException {
            Delivery delivery = arrived.poll(PAUSE_MS, TimeUnit.MILLISECONDS);
            if (!open.isOpen()) {
                throw new IOException("the channel has closed");
            }
            if (delivery == null) {
                return;
            }
            heardNanos = System.nanoTime();
            long tag = delivery.getEnvelope().getDeliveryTag();
            if (random.nextInt(VANISH_ONE_IN) == 0) {
                close();
            } else if (random.nextInt(REQUEUE_ONE_IN) == 0) {
                open.basicNack(tag, false, true);
            } else {
                long value = number(delivery.getBody());
                history().invoke(process, "amqp-receive", null);
                history()
                        .complete(
                                process,
                                Type.OK,
                                "amqp-receive",
                                List.of(queue, value, delivery.getEnvelope().isRedeliver()));
                received(queue).add(value);
                open.basicAck(tag, false);
            }
        }
    }
}
