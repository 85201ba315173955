package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.check.KeyOrderChecker;
import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import io.holdfast.client.Reader;
import io.holdfast.client.ReaderSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyContext;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;

/**
 * RocketMQ's Java client with its default timers: sends with and without a key, a group of ordered consumers, and a group of
 * concurrent ones that send some messages back. For {@link KeyOrderChecker}. The cluster must not be secured, and must not go back to
 * an earlier state.
 */
public final class RocketMqWorkload extends Workload {
    private static final String TOPIC = "rocketmq";
    private static final String ORDERED = "rocketmq-ordered";
    private static final String CONCURRENT = "rocketmq-concurrent";
    private static final int PARTITIONS = 4;
    private static final int MEMBERS = 2;
    private static final int KEYED_SENDERS = 2;
    private static final int MESSAGES_PER_KEY = 100;
    private static final int SENT_BACK_EVERY = 20;
    private static final int PAUSE_MS_MAX = 100;
    private static final int WORK_MS = 5;

    /** For a new route, a heartbeat, the end of a lock, a rebalance and a retry, one after the other. */
    private static final Duration PATIENCE = Duration.ofMinutes(4);

    private final DefaultMQProducer producer = new DefaultMQProducer(TOPIC);
    private final List<DefaultMQPushConsumer> consumers = new ArrayList<>();
    private final Set<Long> withoutKey = ConcurrentHashMap.newKeySet();
    private final Set<Long> gotInOrder = ConcurrentHashMap.newKeySet();
    private final Set<Long> gotConcurrently = ConcurrentHashMap.newKeySet();
    private final Set<Integer> busyQueues = ConcurrentHashMap.newKeySet();
    private final Set<Integer> sharedQueues = ConcurrentHashMap.newKeySet();

    private RocketMqWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super(TOPIC, environment, folder, beganNanos, seed);
    }

    public static Workload create(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        return new RocketMqWorkload(environment, folder, beganNanos, seed);
    }

    static String nameServers(Environment environment) {
        return environment.nodes().stream().map(environment::rocketMqAddress).collect(Collectors.joining(";"));
    }

    static Message message(String topic, long value) {
        return new Message(topic, Long.toString(value).getBytes(US_ASCII));
    }

    @Override
    public void prepare() {
        createTopic(TOPIC, PARTITIONS);
        history().observe(KeyOrderChecker.CONSUME, List.of(ORDERED, List.of()));
        history().observe(KeyOrderChecker.WORK, List.of(CONCURRENT, List.of()));
        try {
            producer.setNamesrvAddr(nameServers(environment()));
            producer.start();
            for (int i = 0; i < MEMBERS; i++) {
                addConsumer(ORDERED).registerMessageListener(this::consumeInOrder);
                addConsumer(CONCURRENT).registerMessageListener(this::consumeConcurrently);
            }
            for (DefaultMQPushConsumer consumer : consumers) {
                consumer.start();
            }
        } catch (MQClientException e) {
            throw new IllegalStateException("cannot start RocketMQ's clients", e);
        }
    }

    private DefaultMQPushConsumer addConsumer(String group) throws MQClientException {
        DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        consumer.setNamesrvAddr(nameServers(environment()));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumers.add(consumer);
        return consumer;
    }

    private ConsumeOrderlyStatus consumeInOrder(List<MessageExt> messages, ConsumeOrderlyContext context) {
        int queue = context.getMessageQueue().getQueueId();
        if (!busyQueues.add(queue)) {
            sharedQueues.add(queue);
        }
        pause(WORK_MS);
        history().observe(KeyOrderChecker.CONSUME, List.of(ORDERED, values(messages)));
        gotInOrder.addAll(values(messages));
        busyQueues.remove(queue);
        return ConsumeOrderlyStatus.SUCCESS;
    }

    private ConsumeConcurrentlyStatus consumeConcurrently(
            List<MessageExt> messages, ConsumeConcurrentlyContext unused) {
        List<Long> values = values(messages);
        if (values.get(0) % SENT_BACK_EVERY == 0 && messages.get(0).getReconsumeTimes() == 0) {
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        }
        history().observe(KeyOrderChecker.WORK, List.of(CONCURRENT, values));
        gotConcurrently.addAll(values);
        return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private static List<Long> values(List<MessageExt> messages) {
        return messages.stream().map(message -> number(message.getBody())).toList();
    }

    @Override
    public void start() {
        startClient("plain", random -> {
            long value = nextValue();
            withoutKey.add(value);
            send("none-" + value, value, () -> producer.send(message(TOPIC, value)), random);
        });
        for (int i = 0; i < KEYED_SENDERS; i++) {
            startClient("keyed-" + i, this::sendWithNewKey);
        }
    }

    /** A failure ends the key, because its message can still be stored after the next one. */
    private void sendWithNewKey(Random random) {
        String key = "key-" + nextValue();
        for (int i = 0; i < MESSAGES_PER_KEY && !isStopping(); i++) {
            long value = nextValue();
            if (!send(
                    key,
                    value,
                    () -> producer.send(message(TOPIC, value), new SelectMessageQueueByHash(), key),
                    random)) {
                return;
            }
        }
    }

    private boolean send(String key, long value, Callable<SendResult> request, Random random) {
        pause(random.nextInt(PAUSE_MS_MAX));
        long process = history().newProcess();
        long began = System.nanoTime();
        history().invoke(process, KeyOrderChecker.PRODUCE, List.of(key, value));
        try {
            request.call();
        } catch (Exception e) {
            history().complete(process, Type.INFO, KeyOrderChecker.PRODUCE, List.of(key, value), error(e));
            return false;
        }
        history().complete(process, Type.OK, KeyOrderChecker.PRODUCE, List.of(key, value));
        succeeded(began);
        return true;
    }

    @Override
    public void readAll() {
        List<Long> stored = new ArrayList<>();
        Set<Long> distinct = new HashSet<>();
        try (Reader reader = client().newReader(ReaderSettings.of(TOPIC))) {
            reader.forEach(record -> {
                long value = number(record.value());
                // The client repeats only sends without a key, so only those may be stored twice.
                if (distinct.add(value) || !withoutKey.contains(value)) {
                    stored.add(value);
                }
            });
        }
        repeatUntil(
                () -> gotInOrder.containsAll(distinct) && gotConcurrently.containsAll(distinct),
                PATIENCE,
                () -> pause(PAUSE_MS_MAX));
        history().observe(KeyOrderChecker.STORED, List.of("final", stored));
        if (!sharedQueues.isEmpty()) {
            throw new IllegalStateException(
                    "two ordered consumers worked on a queue at the same time: " + sharedQueues);
        }
    }

    @Override
    public void close() throws IOException {
        super.close();
        consumers.forEach(DefaultMQPushConsumer::shutdown);
        producer.shutdown();
    }
}
