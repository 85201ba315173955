package histories;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.consumer.DefaultMQPullConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.PullResult;
import org.apache.rocketmq.client.consumer.PullStatus;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The producer and the reader of one history. They live through the restarts of the server. */
final class Clients {
    static final MessageSelector ALL = MessageSelector.byTag("*");
    private static final int PATIENCE_MS = 90_000;

    final DefaultMQProducer producer;
    final DefaultMQPullConsumer reader;

    Clients(String name) throws MQClientException {
        producer = started(new DefaultMQProducer(name + "-producer"));
        reader = configured(new DefaultMQPullConsumer(name + "-reader"));
        reader.setConsumerPullTimeoutMillis(PATIENCE_MS);
        reader.start();
    }

    /** Only times differ from the defaults, so that a slow machine causes no repeated send, and a restart no long wait. */
    static <T extends ClientConfig> T configured(T client) {
        client.setMqClientApiTimeout(PATIENCE_MS);
        client.setHeartbeatBrokerInterval(3_000);
        client.setPollNameServerInterval(3_000);
        return client;
    }

    static <T extends DefaultMQProducer> T started(T producer) throws MQClientException {
        configured(producer).setSendMsgTimeout(PATIENCE_MS);
        producer.start();
        return producer;
    }

    /** Gives up after a while: the next results then show what is missing. An exception counts as false. */
    static void await(Callable<Boolean> condition) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(PATIENCE_MS);
        while (System.nanoTime() < deadline) {
            try {
                if (condition.call()) {
                    return;
                }
            } catch (Exception e) {
                System.out.println("waiting after " + e);
            }
            Thread.sleep(200);
        }
    }

    List<MessageQueue> queues(String topic) throws MQClientException {
        var admin = producer.getDefaultMQProducerImpl().getMqClientFactory().getMQAdminImpl();
        return admin.fetchSubscribeMessageQueues(topic).stream().sorted().toList();
    }

    /** The reader sends SQL only to a broker whose version it knows from a heartbeat. */
    void introduceReader(String topic) throws InterruptedException {
        var client = reader.getDefaultMQPullConsumerImpl().getRebalanceImpl().getmQClientFactory();
        client.updateTopicRouteInfoFromNameServer(topic);
        await(client::sendHeartbeatToAllBrokerWithLock);
    }

    /** Creates the topic, or gives it more queues. */
    void setQueues(String topic, int count) throws Exception {
        await(() -> {
            producer.createTopic("TBW102", topic, count, null);
            return true;
        });
        awaitRoute(topic, count);
    }

    /** If changes race, RocketMQ's name server can keep an old route until the next change. */
    void awaitRoute(String topic, int queuesMin) throws InterruptedException {
        await(() -> {
            for (int attempt = 0; attempt < 25; attempt++) {
                try {
                    if (queues(topic).size() >= queuesMin) {
                        return true;
                    }
                } catch (MQClientException e) {
                    System.out.println("no route of " + topic + " yet");
                }
                Thread.sleep(200);
            }
            producer.createTopic("TBW102", "change-" + System.nanoTime(), 1, null);
            return false;
        });
    }

    /** Up to the end of the queue. The servers may divide it into other pages. */
    List<MessageExt> read(MessageQueue queue, MessageSelector filter, long from) throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        for (long next = from; ; ) {
            PullResult page = reader.pull(queue, filter, next, 32);
            if (page.getPullStatus() == PullStatus.FOUND) {
                messages.addAll(page.getMsgFoundList());
            } else if (page.getPullStatus() != PullStatus.NO_MATCHED_MSG) {
                return messages;
            }
            next = page.getNextBeginOffset();
        }
    }

    List<MessageExt> read(String topic) throws Exception {
        List<MessageExt> messages = new ArrayList<>();
        for (MessageQueue queue : queues(topic)) {
            messages.addAll(read(queue, ALL, 0));
        }
        return messages;
    }
}
