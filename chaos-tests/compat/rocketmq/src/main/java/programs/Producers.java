package programs;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.rocketmq.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.ROLLBACK_MESSAGE;
import static org.apache.rocketmq.client.producer.LocalTransactionState.UNKNOW;
import static programs.Topic.PRODUCER;
import static programs.Topic.receive;
import static programs.Topic.text;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.client.utils.MessageUtil;
import org.apache.rocketmq.common.UtilAll;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageAccessor;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.common.message.MessageQueue;

/** The cases about sending. */
final class Producers {
    private Producers() {}

    /** The first send creates the topic. */
    static Object kindsOfSends(Topic topic) throws Exception {
        Inbox<String> statuses = new Inbox<>();
        statuses.add(PRODUCER.send(topic.message("sync")).getSendStatus().name());
        PRODUCER.send(topic.message("async"), new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                statuses.add(result.getSendStatus().name());
            }

            @Override
            public void onException(Throwable failure) {
                statuses.add(failure.toString());
            }
        });
        PRODUCER.sendOneway(topic.message("one-way"));
        return statuses.take(2) + " " + topic.receive().sorted(3) + " in "
                + topic.queues().size() + " queues";
    }

    static Object fields(Topic topic) throws Exception {
        MessageQueue queue = topic.create(2).get(1);
        Message message = topic.message("订单");
        message.setKeys(List.of("k1", "k2"));
        message.setFlag(7);
        message.putUserProperty("city", "Zürich \"=\" 杭州");
        message.putUserProperty("holdfast-note", "mine");
        long before = System.currentTimeMillis();
        SendResult sent = PRODUCER.send(message, queue);
        long after = System.currentTimeMillis();
        MessageExt got =
                receive(topic.consumer("*"), received -> received).take(1).get(0);
        return Arrays.asList(
                text(got),
                got.getTags(),
                got.getKeys(),
                got.getFlag(),
                got.getProperty("city"),
                got.getProperty("holdfast-note"),
                "queue " + got.getQueueId(),
                "offset " + got.getQueueOffset(),
                "retries " + got.getReconsumeTimes(),
                "same id " + got.getMsgId().equals(sent.getMsgId()),
                "checksum " + (got.getBodyCRC() == UtilAll.crc32(got.getBody())),
                "times "
                        + (before <= got.getBornTimestamp()
                                && got.getBornTimestamp() <= got.getStoreTimestamp()
                                && got.getStoreTimestamp() <= after));
    }

    /** The client compresses bodies from 4 KiB, and refuses those above 4 MiB. */
    static Object largeBodies(Topic topic) throws Exception {
        topic.create(1);
        byte[] noise = new byte[1 << 20];
        new Random(1).nextBytes(noise);
        Map<String, byte[]> bodies =
                Map.of("5 KiB", new byte[5 << 10], "4 MiB", new byte[4 << 20], "1 MiB of noise", noise);
        for (Map.Entry<String, byte[]> body : bodies.entrySet()) {
            PRODUCER.send(new Message(topic.name(), body.getKey(), body.getValue()));
        }
        return receive(
                        topic.consumer("*"),
                        got -> got.getTags() + " " + Arrays.equals(got.getBody(), bodies.get(got.getTags())))
                .sorted(3);
    }

    static Object batch(Topic topic) throws Exception {
        topic.create(1);
        topic.send("single");
        SendResult sent = PRODUCER.send(List.of(topic.message("a"), topic.message("b"), topic.message("c")));
        return sent.getOffsetMsgId().split(",", -1).length + " ids from offset " + sent.getQueueOffset() + " "
                + receive(topic.consumer("*"), got -> got.getQueueOffset() + " " + text(got))
                        .sorted(4);
    }

    /** Each message asks for 5 s. RocketMQ's timers may be 1 s early. */
    static Object delays(Topic topic) throws Exception {
        topic.create(1);
        long start = System.currentTimeMillis();
        Map<String, Long> delays =
                Map.of("DELAY", 2L, "TIMER_DELAY_SEC", 5L, "TIMER_DELAY_MS", 5000L, "TIMER_DELIVER_MS", start + 5000);
        for (Map.Entry<String, Long> delay : delays.entrySet()) {
            Message message = topic.message(delay.getKey());
            MessageAccessor.putProperty(
                    message, delay.getKey(), delay.getValue().toString());
            PRODUCER.send(message);
        }
        return receive(
                        topic.consumer("*"),
                        got -> text(got) + (System.currentTimeMillis() - start < 4000 ? " early" : " waited"))
                .sorted(4);
    }

    static Object requestAndReply(Topic topic) throws Exception {
        topic.create(1);
        receive(topic.consumer("*"), request -> {
            try {
                return PRODUCER.send(MessageUtil.createReplyMessage(request, ("re " + text(request)).getBytes(UTF_8)));
            } catch (Exception e) {
                throw new IllegalStateException(e);
            }
        });
        DefaultMQProducer caller = new DefaultMQProducer(topic.name() + "-callers");
        caller.setNamesrvAddr(Topic.ADDRESS);
        caller.start();
        return text(caller.request(topic.message("ping"), 60_000));
    }

    static Object halfMessages(Topic topic) throws Exception {
        topic.create(1);
        Inbox<String> asked = new Inbox<>();
        TransactionMQProducer producer = topic.transactionalProducer(message -> {
            asked.add(text(message));
            boolean isIntact = message.getTopic().equals(topic.name());
            return isIntact && text(message).equals("later yes") ? COMMIT_MESSAGE : ROLLBACK_MESSAGE;
        });
        producer.sendMessageInTransaction(topic.message("later no"), UNKNOW);
        producer.sendMessageInTransaction(topic.message("later yes"), UNKNOW);
        producer.sendMessageInTransaction(topic.message("no"), ROLLBACK_MESSAGE);
        producer.sendMessageInTransaction(topic.message("yes"), COMMIT_MESSAGE);
        return "asked " + asked.sorted(2) + ", delivered " + topic.receive().sorted(2);
    }

    static Object anotherProducerDecides(Topic topic) throws Exception {
        topic.create(1);
        TransactionMQProducer first = topic.transactionalProducer(message -> UNKNOW);
        first.sendMessageInTransaction(topic.message("orphan"), UNKNOW);
        first.shutdown();
        topic.transactionalProducer(message -> COMMIT_MESSAGE)
                .sendMessageInTransaction(topic.message("own"), COMMIT_MESSAGE);
        return topic.receive().sorted(2);
    }
}
