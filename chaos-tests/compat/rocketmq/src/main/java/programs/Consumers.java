package programs;

import static programs.Topic.PRODUCER;
import static programs.Topic.receive;
import static programs.Topic.receiveInOrder;
import static programs.Topic.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.selector.SelectMessageQueueByHash;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The cases about receiving. */
final class Consumers {
    private static final List<String> FILTERS = List.of(
            "n > 2",
            "n BETWEEN 2 AND 3",
            "n = 1 OR TAGS = 'c'",
            "n < 2.5 AND n <> 1",
            "TAGS IN ('a', 'd')",
            "TAGS NOT IN ('a', 'd')",
            "n IS NULL",
            "NOT (n > 1)",
            "n = '2'",
            "even = TRUE",
            "TAGS > 1",
            "city CONTAINS 'ty-2'",
            "city STARTSWITH 'city'",
            "city NOT ENDSWITH '3'");

    private Consumers() {}

    static Object membersShareQueues(Topic topic) throws Exception {
        List<MessageQueue> queues = topic.create(2);
        DefaultMQPushConsumer first = topic.consumer("*");
        DefaultMQPushConsumer second = topic.consumer("*");
        Inbox<String> ofFirst = receive(first, Topic::text);
        Inbox<String> ofSecond = receive(second, Topic::text);
        Inbox.await(() -> queuesHeld(first, queues) == 1 && queuesHeld(second, queues) == 1);
        for (MessageQueue queue : queues) {
            PRODUCER.send(topic.message("shared"), queue);
        }
        List<String> beforeLeaving = ofSecond.take(1);
        second.shutdown();
        for (MessageQueue queue : queues) {
            PRODUCER.send(topic.message("alone"), queue);
        }
        return ofFirst.sorted(3) + " " + beforeLeaving;
    }

    private static long queuesHeld(DefaultMQPushConsumer consumer, List<MessageQueue> queues) {
        return queues.stream()
                .filter(consumer.getDefaultMQPushConsumerImpl()
                        .getRebalanceImpl()
                        .getProcessQueueTable()::containsKey)
                .count();
    }

    static Object broadcast(Topic topic) throws Exception {
        List<MessageQueue> queues = topic.create(2);
        topic.send("old");
        Inbox.await(() -> PRODUCER.maxOffset(queues.get(0)) + PRODUCER.maxOffset(queues.get(1)) == 1);
        DefaultMQPushConsumer first = topic.broadcastConsumer("first");
        DefaultMQPushConsumer second = topic.broadcastConsumer("second");
        Inbox<String> ofFirst = receive(first, Topic::text);
        Inbox<String> ofSecond = receive(second, Topic::text);
        Inbox.await(() -> queuesHeld(first, queues) == 2 && queuesHeld(second, queues) == 2);
        topic.send("a", "b");
        return ofFirst.sorted(2) + " " + ofSecond.sorted(2);
    }

    static Object orderedHandover(Topic topic) throws Exception {
        topic.create(2);
        DefaultMQPushConsumer first = topic.consumer("*");
        sendWithKey(topic, "1", "2", "3", "4");
        List<String> ofFirst = receiveInOrder(first, got -> !text(got).equals("2") || got.getReconsumeTimes() > 0)
                .take(5);
        first.shutdown();
        sendWithKey(topic, "5", "6", "7");
        return ofFirst + " " + receiveInOrder(topic.consumer("*"), got -> true).take(3);
    }

    private static void sendWithKey(Topic topic, String... texts) throws Exception {
        for (String text : texts) {
            PRODUCER.send(topic.message(text), new SelectMessageQueueByHash(), "key");
        }
    }

    static Object retryAndDeadLetter(Topic topic) throws Exception {
        topic.create(1);
        String id = PRODUCER.send(topic.message("poison")).getMsgId();
        DefaultMQPushConsumer consumer = topic.consumer("*");
        consumer.setMaxReconsumeTimes(1);
        Inbox<String> attempts = receive(
                consumer,
                got -> got.getReconsumeTimes() + " same "
                        + (got.getMsgId().equals(id) && got.getTopic().equals(topic.name())),
                got -> false);
        return attempts.take(2) + " " + deadLetters(topic);
    }

    static Object orderedDeadLetter(Topic topic) throws Exception {
        topic.create(1);
        topic.send("poison", "next");
        DefaultMQPushConsumer consumer = topic.consumer("*");
        consumer.setMaxReconsumeTimes(1);
        Inbox<String> attempts = receiveInOrder(consumer, got -> text(got).equals("next"));
        return attempts.take(3) + " " + deadLetters(topic);
    }

    private static List<String> deadLetters(Topic topic) throws Exception {
        return receive(
                        new Topic("%DLQ%" + topic.group()).consumer("*"),
                        got -> "dead " + text(got) + ", names its topic "
                                + topic.name().equals(got.getProperty("RETRY_TOPIC")))
                .take(1);
    }

    static Object tags(Topic topic) throws Exception {
        topic.create(1);
        topic.send("a", "b", "A");
        PRODUCER.send(Stream.generate(() -> new Message(topic.name(), new byte[1]))
                .limit(2000)
                .toList());
        topic.send("c");
        return receive(topic.consumer("a || c"), Topic::text).sorted(2);
    }

    static Object sql(Topic topic) throws Exception {
        MessageQueue queue = topic.create(1).get(0);
        int n = 0;
        for (String text : List.of("a", "b", "c")) {
            Message message = topic.message(text);
            message.putUserProperty("n", Integer.toString(++n));
            message.putUserProperty("even", Boolean.toString(n % 2 == 0));
            message.putUserProperty("city", "city-" + n);
            PRODUCER.send(message);
        }
        topic.send("d");
        DefaultMQPushConsumer consumer = topic.consumer("*");
        consumer.subscribe(topic.name(), MessageSelector.bySql("n >= 2"));
        StringBuilder results =
                new StringBuilder(receive(consumer, Topic::text).sorted(2).toString());
        DefaultMQPullConsumer puller = new Topic(topic.name() + "-pull").pullConsumer();
        // A client refuses SQL until a heartbeat has told it the broker's version.
        puller.maxOffset(queue);
        MQClientInstance instance = MQClientManager.getInstance().getOrCreateMQClientInstance(puller);
        Inbox.await(() -> {
            instance.sendHeartbeatToAllBrokerWithLock();
            var broker = instance.findBrokerAddressInSubscribe(queue.getBrokerName(), 0, true);
            return broker.getBrokerVersion() > 0;
        });
        for (String filter : FILTERS) {
            results.append("\n  ").append(filter).append(": ");
            try {
                results.append(describe(puller.pull(queue, MessageSelector.bySql(filter), 0, 10)));
            } catch (MQBrokerException e) {
                results.append("code ").append(e.getResponseCode());
            }
        }
        return results;
    }

    static Object badSql(Topic topic) throws Exception {
        topic.create(1);
        DefaultMQPushConsumer consumer = topic.consumer("*");
        consumer.subscribe(topic.name(), MessageSelector.bySql("n >"));
        try {
            receive(consumer, Topic::text);
            return "started";
        } catch (MQClientException e) {
            return "code " + e.getResponseCode();
        }
    }

    static Object pull(Topic topic) throws Exception {
        MessageQueue queue = topic.create(1).get(0);
        DefaultMQPullConsumer consumer = topic.pullConsumer();
        String empty = describe(consumer.pull(queue, "*", 0, 2));
        topic.send("a", "b");
        Thread.sleep(50);
        long between = System.currentTimeMillis();
        topic.send("c");
        Inbox.await(() -> consumer.maxOffset(queue) == 3);
        return String.join(
                "\n  ",
                "from " + consumer.minOffset(queue) + " to " + consumer.maxOffset(queue),
                "by time: " + consumer.searchOffset(queue, between),
                "empty: " + empty,
                "start: " + describe(consumer.pull(queue, "*", 0, 2)),
                "no match: " + describe(consumer.pull(queue, "z", 0, 2)),
                "end: " + describe(consumer.pull(queue, "*", 3, 2)),
                "beyond: " + describe(consumer.pull(queue, "*", 9, 2)),
                "long poll: " + describe(consumer.pullBlockIfNotFound(queue, "*", 3, 2)));
    }

    private static String describe(PullResult result) {
        List<MessageExt> found = Objects.requireNonNullElse(result.getMsgFoundList(), List.of());
        return result.getPullStatus() + " " + found.stream().map(Topic::text).toList() + " next "
                + result.getNextBeginOffset();
    }

    static Object litePull(Topic topic) throws Exception {
        MessageQueue queue = topic.create(1).get(0);
        topic.send("a", "b", "c");
        DefaultLitePullConsumer first = liteConsumer(topic);
        first.subscribe(topic.name(), "*");
        first.start();
        List<String> subscribed = poll(first, 3);
        first.commitSync();
        first.shutdown();

        topic.send("d");
        DefaultLitePullConsumer second = liteConsumer(topic);
        second.start();
        Inbox.await(() -> second.getOffsetStore().readOffset(queue, ReadOffsetType.READ_FROM_STORE) == 3);
        second.assign(List.of(queue));
        List<String> resumed = poll(second, 1);
        second.seek(queue, 1);
        return subscribed + ", resumed " + resumed + ", after a seek " + poll(second, 3);
    }

    private static DefaultLitePullConsumer liteConsumer(Topic topic) {
        DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(topic.group());
        consumer.setNamesrvAddr(Topic.ADDRESS);
        return consumer;
    }

    private static List<String> poll(DefaultLitePullConsumer consumer, int count) throws Exception {
        List<String> texts = new ArrayList<>();
        Inbox.await(() -> {
            consumer.poll().forEach(message -> texts.add(text(message)));
            return texts.size() >= count;
        });
        return texts;
    }
}
