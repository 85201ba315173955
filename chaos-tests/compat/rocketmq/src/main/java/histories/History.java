package histories;

import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.ROLLBACK_MESSAGE;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/**
 * The random steps of one seed, and their results. The seed alone chooses the steps, so one difference does not change the later ones. Plain
 * messages go to chosen queues, and their offsets are compared. The others have topics of their own, whose contents are compared.
 */
final class History {
    private static final int STEPS = 40;

    private final long seed;
    private final String name;
    private final Random random;
    private final Messages messages;
    private final Clients clients;
    private final Transactions transactions;
    private final List<String> results = new ArrayList<>();
    private final List<Message> plainObjects = new ArrayList<>();
    private final List<Message> halfObjects = new ArrayList<>();
    private final List<String> topics = new ArrayList<>();
    /** Of those topics, with the number of messages that each has got. */
    private final List<MessageQueue> queues = new ArrayList<>();

    private final Map<MessageQueue, Integer> sizes = new HashMap<>();
    private final Set<MessageQueue> committed = new HashSet<>();
    private final Set<String> pushed = ConcurrentHashMap.newKeySet();
    private final String halves;
    private final String timers;
    private final String broker;
    private int step;
    private int retries;
    private int deadLetters;

    History(long seed) throws Exception {
        this.seed = seed;
        name = "h" + seed;
        halves = name + "-halves";
        timers = name + "-timers";
        random = new Random(new Random(seed).nextLong());
        messages = new Messages(random);
        clients = new Clients(name);
        transactions = new Transactions(name + "-shop");
        startPushConsumer();
        clients.setQueues(halves, 2);
        clients.setQueues(timers, 1);
        broker = clients.queues(timers).get(0).getBrokerName();
        clients.introduceReader(timers);
        addTopic();
    }

    /** It starts before its topic exists. */
    private void startPushConsumer() throws MQClientException {
        DefaultMQPushConsumer consumer = Clients.configured(new DefaultMQPushConsumer(name + "-push"));
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(name + "-0", "*");
        consumer.registerMessageListener((MessageListenerConcurrently) (received, context) -> {
            received.forEach(message -> pushed.add(place(message)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    private static String place(MessageExt message) {
        return message.getQueueId() + "@" + message.getQueueOffset();
    }

    List<String> results() {
        return results;
    }

    void takeSteps() throws Exception {
        for (int i = 0; i < STEPS; i++) {
            step++;
            MessageQueue queue = random.nextBoolean() ? queues.get(0) : messages.any(queues);
            switch (random.nextInt(24)) {
                case 0 -> addTopic();
                case 1 -> addQueues(queue.getTopic());
                case 2 -> forwardDelayed();
                case 3, 4 -> sendBatch(queue);
                case 5, 6 -> forward(queue);
                case 7, 8 -> sendBack();
                case 9, 10 -> commit(queue);
                case 11, 12, 13, 14 -> transact();
                case 15, 16, 17, 18, 19 -> pull(queue);
                default -> send(messages.createOrReuse(plainObjects, queue.getTopic()), queue);
            }
        }
    }

    private void observe(String what, Callable<Object> call) throws Exception {
        Object result;
        try {
            result = call.call();
        } catch (MQBrokerException e) {
            e.printStackTrace();
            result = "broker's error " + e.getResponseCode();
        } catch (MQClientException e) {
            e.printStackTrace();
            result = "error " + e.getResponseCode();
        }
        for (Object line : result instanceof List<?> list && !list.isEmpty() ? list : List.of(result)) {
            results.add("seed " + seed + " step " + step + " " + what + ": " + line);
        }
    }

    private static String label(MessageQueue queue) {
        return queue.getTopic() + "/" + queue.getQueueId();
    }

    /** The first send creates it. */
    private void addTopic() throws Exception {
        String topic = name + "-" + topics.size();
        int wanted = messages.any(List.of(1, 1, 2, 3, 4, 4, 16));
        Message first = messages.create(topic);
        topics.add(topic);
        clients.producer.setDefaultTopicQueueNums(wanted);
        clients.producer.send(first, (all, message, unused) -> all.get(0), null);
        messages.sent(first);
        clients.awaitRoute(topic, 1);
        observe(
                "queues of " + topic + " for " + wanted,
                () -> clients.queues(topic).size());
        useQueues(topic, Math.min(wanted, 4));
        grown(new MessageQueue(topic, broker, 0), 1);
    }

    private void addQueues(String topic) throws Exception {
        int count = Math.max(8, (int) queues.stream()
                        .filter(queue -> queue.getTopic().equals(topic))
                        .count())
                + 1;
        clients.setQueues(topic, count);
        useQueues(topic, count);
    }

    private void useQueues(String topic, int count) {
        for (int number = 0; number < count; number++) {
            MessageQueue queue = new MessageQueue(topic, broker, number);
            if (sizes.putIfAbsent(queue, 0) == null) {
                queues.add(queue);
            }
        }
    }

    /** RocketMQ's readers get a message only some time after its receipt. */
    private void grown(MessageQueue queue, int count) throws InterruptedException {
        int size = sizes.merge(queue, count, Integer::sum);
        Clients.await(() -> clients.reader.maxOffset(queue) >= size);
    }

    private void send(Message message, MessageQueue queue) throws Exception {
        observe(
                "send " + Messages.text(message) + " to " + label(queue),
                () -> receipt(clients.producer.send(message, queue)));
        messages.sent(message);
        grown(queue, 1);
    }

    private void sendBatch(MessageQueue queue) throws Exception {
        List<Message> batch = Stream.generate(() -> messages.create(queue.getTopic()))
                .limit(1 + random.nextInt(6))
                .toList();
        observe("send " + batch.size() + " to " + label(queue), () -> receipt(clients.producer.send(batch, queue)));
        batch.forEach(messages::sent);
        grown(queue, batch.size());
    }

    private static String receipt(SendResult result) {
        return result.getSendStatus() + " " + result.getMessageQueue().getQueueId() + "@" + result.getQueueOffset();
    }

    /** From the first queue, which is never empty. */
    private MessageExt received() throws Exception {
        return clients.read(queues.get(0), Clients.ALL, random.nextInt(sizes.get(queues.get(0))))
                .get(0);
    }

    private void forward(MessageQueue queue) throws Exception {
        MessageExt message = received();
        message.setTopic(queue.getTopic());
        send(message, queue);
    }

    /** Shows whether a plain message overtakes the forwarded one. */
    private void forwardDelayed() throws Exception {
        MessageQueue queue = new MessageQueue(timers, broker, 0);
        long end = clients.reader.maxOffset(queue);
        Message delayed = messages.create(timers);
        Message plain = messages.create(timers);
        switch (random.nextInt(4)) {
            case 0 -> delayed.setDelayTimeSec(3);
            case 1 -> delayed.setDelayTimeMs(2_500);
            case 2 -> delayed.setDelayTimeLevel(2);
            default -> {
                delayed.setDelayTimeSec(600);
                delayed.setDelayTimeLevel(2);
            }
        }
        clients.producer.send(delayed, queue);
        messages.sent(delayed);
        Clients.await(() -> clients.reader.maxOffset(queue) > end);
        clients.producer.send(clients.read(queue, Clients.ALL, end).get(0), queue);
        clients.producer.send(plain, queue);
        messages.sent(plain);
        Clients.await(() -> clients.reader.maxOffset(queue) == end + 3);
        observe("delay, forward, send", () -> messages.describe(clients.read(queue, Clients.ALL, end)));
    }

    private void sendBack() throws Exception {
        boolean isDead = random.nextBoolean();
        clients.reader.sendMessageBack(received(), isDead ? -1 : 1, broker);
        retries += isDead ? 0 : 1;
        deadLetters += isDead ? 1 : 0;
    }

    private void commit(MessageQueue queue) throws Exception {
        clients.reader.getOffsetStore().updateConsumeOffsetToBroker(queue, random.nextInt(sizes.get(queue) + 1), false);
        committed.add(queue);
        observeOffset(queue);
    }

    private void observeOffset(MessageQueue queue) throws Exception {
        observe(
                "offset in " + label(queue),
                () -> clients.reader.getOffsetStore().readOffset(queue, ReadOffsetType.READ_FROM_STORE));
    }

    /** Several at once, so that a send can overtake the decision before it. */
    private void transact() throws Exception {
        for (int left = random.nextInt(4); left >= 0; left--) {
            Message message = messages.createOrReuse(halfObjects, halves);
            var outcome = random.nextInt(3) == 0 ? ROLLBACK_MESSAGE : COMMIT_MESSAGE;
            boolean waits = random.nextInt(6) == 0;
            observe(
                    outcome + (waits ? " later " : " ") + Messages.text(message),
                    () -> transactions.send(message, outcome, waits));
            messages.sent(message);
        }
    }

    private void pull(MessageQueue queue) throws Exception {
        MessageSelector filter = messages.filter();
        int from = random.nextBoolean() ? 0 : random.nextInt(sizes.get(queue) + 1);
        observe(
                "pull " + label(queue) + " from " + from + " where " + filter.getExpression(),
                () -> clients.read(queue, filter, from).stream()
                        .map(MessageExt::getQueueOffset)
                        .toList()
                        .toString());
    }

    /** A restart loses the decisions that are on their way. */
    void awaitDecisions() throws InterruptedException {
        Clients.await(() -> transactions.areDecided() && clients.read(halves).size() >= transactions.commits());
    }

    void afterRestart() throws Exception {
        step++;
        for (MessageQueue queue : queues) {
            Clients.await(() -> clients.read(queue, Clients.ALL, 0).size() >= sizes.get(queue));
            if (committed.contains(queue)) {
                observeOffset(queue);
            }
        }
        Clients.await(() -> !clients.queues(timers).isEmpty() && transactions.reaches(halves));
    }

    void answerQuestions() {
        transactions.answerQuestions();
    }

    void finish() throws Exception {
        step++;
        awaitDecisions();
        observeSorted(halves, transactions.commits());
        observeSorted("%RETRY%" + clients.reader.getConsumerGroup(), retries);
        observeSorted("%DLQ%" + clients.reader.getConsumerGroup(), deadLetters);
        for (MessageQueue queue : queues) {
            observe("in " + label(queue), () -> messages.describe(clients.read(queue, Clients.ALL, 0)));
        }
        List<MessageQueue> first = queues.stream()
                .filter(queue -> queue.getTopic().equals(topics.get(0)))
                .toList();
        int count = first.stream().mapToInt(sizes::get).sum();
        clients.awaitRoute(topics.get(0), first.size());
        Clients.await(() -> pushed.size() >= count);
        observe("pushed", () -> new TreeSet<>(pushed));
    }

    private void observeSorted(String topic, int count) throws Exception {
        if (count > 0) {
            clients.awaitRoute(topic, 1);
            Clients.await(() -> clients.read(topic).size() >= count);
            observe(
                    "in " + topic,
                    () -> messages.describe(clients.read(topic)).stream()
                            .sorted()
                            .toList());
        }
    }
}
