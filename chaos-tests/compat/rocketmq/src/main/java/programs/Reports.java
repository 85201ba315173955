package programs;

import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.ROLLBACK_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.UNKNOW;
import static programs.Topic.PRODUCER;
import static programs.Topic.receive;
import static programs.Topic.text;

import java.util.List;
import java.util.TreeSet;
import org.apache.rocketmq.client.consumer.store.OffsetStore;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore;
import org.apache.rocketmq.client.impl.MQClientManager;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** Trouble that users have reported. Each name begins with the number of the report at github.com/apache/rocketmq. */
public final class Reports {
    private Reports() {}

    public static void main(String[] arguments) throws Exception {
        Cases cases = new Cases(arguments);
        cases.start("6737 count of checks", Reports::countOfChecks);
        cases.start("8158 commit after a check has committed", topic -> commitAfterCheck(topic, COMMIT_MESSAGE));
        cases.start("2694 commit after a check has rolled back", topic -> commitAfterCheck(topic, ROLLBACK_MESSAGE));
        cases.start("1517 checks of decided messages", Reports::checksOfDecidedMessages);
        cases.start("7187 consumer before its topic", Reports::consumerBeforeTopic);
        cases.start("7195 broadcast consumer before its topic", Reports::broadcastBeforeTopic);
        cases.start("7040 retry with a tag filter", Reports::retryWithTag);
        cases.start("5574 repeated commit", Reports::repeatedCommit);
        cases.start("3476 tags in a batch", Reports::tagsInBatch);
        cases.start("72 tags with equal hashes", Reports::equalHashes);
        cases.start("5752 time after the last message", Reports::timeAfterLastMessage);
        cases.finish();
    }

    private static Object countOfChecks(Topic topic) throws Exception {
        topic.create(1);
        Inbox<String> counts = new Inbox<>();
        topic.transactionalProducer(message -> {
                    counts.add(message.getProperty("TRANSACTION_CHECK_TIMES"));
                    return UNKNOW;
                })
                .sendMessageInTransaction(topic.message("order"), UNKNOW);
        return counts.take(2);
    }

    /** The local transaction is slow, and ends after the server has asked. */
    private static Object commitAfterCheck(Topic topic, LocalTransactionState answer) throws Exception {
        topic.create(1);
        Inbox<String> asked = new Inbox<>();
        TransactionMQProducer producer = topic.transactionalProducer(message -> {
            asked.add(text(message));
            return answer;
        });
        SendResult half = prepare(producer, topic.message("order"));
        asked.take(1);
        commit(producer, topic, half);
        topic.send("end");
        return topic.receive().sorted(1);
    }

    private static Object repeatedCommit(Topic topic) throws Exception {
        topic.create(1);
        TransactionMQProducer producer = topic.transactionalProducer(message -> UNKNOW);
        SendResult half = prepare(producer, topic.message("order"));
        commit(producer, topic, half);
        commit(producer, topic, half);
        return topic.receive().take(1);
    }

    /** The first step of {@code sendMessageInTransaction}. */
    private static SendResult prepare(TransactionMQProducer producer, Message message) throws Exception {
        MessageAccessor.putProperty(message, "TRAN_MSG", "true");
        MessageAccessor.putProperty(message, "PGROUP", producer.getProducerGroup());
        return producer.send(message);
    }

    private static void commit(TransactionMQProducer producer, Topic topic, SendResult half) throws Exception {
        producer.getDefaultMQProducerImpl().endTransaction(topic.message("order"), half, COMMIT_MESSAGE, null);
    }

    private static Object checksOfDecidedMessages(Topic topic) throws Exception {
        topic.create(1);
        Inbox<String> asked = new Inbox<>();
        TransactionMQProducer producer = topic.transactionalProducer(message -> {
            asked.add(text(message));
            return COMMIT_MESSAGE;
        });
        for (int i = 0; i < 50; i++) {
            producer.sendMessageInTransaction(topic.message("decided"), COMMIT_MESSAGE);
            producer.sendMessageInTransaction(topic.message("open"), UNKNOW);
        }
        return "asked " + new TreeSet<>(asked.take(50)) + ", delivered "
                + topic.receive().take(100).size();
    }

    private static Object consumerBeforeTopic(Topic topic) throws Exception {
        Inbox<String> inbox = topic.receive();
        topic.send("first");
        return inbox.take(1);
    }

    /** The consumer learns of new topics every 30 s, and looks at its queues every 20 s. */
    private static Object broadcastBeforeTopic(Topic topic) throws Exception {
        Inbox<String> inbox = receive(topic.broadcastConsumer("only"), Topic::text);
        Thread.sleep(10_000);
        topic.send("first");
        Thread.sleep(55_000);
        topic.send("second");
        return inbox.take(1);
    }

    private static Object retryWithTag(Topic topic) throws Exception {
        topic.create(1);
        topic.send("other", "wanted");
        return receive(topic.consumer("wanted"), Topic::text, got -> got.getReconsumeTimes() > 0)
                .take(2);
    }

    private static Object tagsInBatch(Topic topic) throws Exception {
        topic.create(1);
        PRODUCER.send(List.of(topic.message("a"), topic.message("b"), topic.message("a")));
        return receive(topic.consumer("a"), MessageExt::getTags).take(2);
    }

    private static Object equalHashes(Topic topic) throws Exception {
        MessageQueue queue = topic.create(1).get(0);
        topic.send("Aa", "BB");
        List<String> received = receive(topic.consumer("Aa"), Topic::text).take(1);
        OffsetStore offsets = new RemoteBrokerOffsetStore(
                MQClientManager.getInstance().getOrCreateMQClientInstance(PRODUCER), topic.group());
        return received + ", the offset passes both "
                + Inbox.await(() -> offsets.readOffset(queue, ReadOffsetType.READ_FROM_STORE) == 2);
    }

    private static Object timeAfterLastMessage(Topic topic) throws Exception {
        MessageQueue queue = topic.create(1).get(0);
        topic.send("a", "b");
        Inbox.await(() -> PRODUCER.maxOffset(queue) == 2);
        return "offset " + PRODUCER.searchOffset(queue, System.currentTimeMillis() + 60_000);
    }
}
