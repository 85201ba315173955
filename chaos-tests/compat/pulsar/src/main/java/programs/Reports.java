package programs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.pulsar.client.api.SubscriptionType.*;
import static programs.Topic.*;

import java.util.*;
import org.apache.pulsar.client.api.*;

/** Troubles that Pulsar's users have reported. The name of a case begins with its number in apache/pulsar on GitHub. */
final class Reports {
    private Reports() {}

    static Object lateFirstReceive(Topic topic) throws Exception {
        var consumer = topic.consumer(Shared)
                .ackTimeout(2, SECONDS)
                .deadLetterPolicy(
                        DeadLetterPolicy.builder().maxRedeliverCount(1).build())
                .subscribe();
        topic.send("a");
        SECONDS.sleep(8);
        return drain(consumer, 1);
    }

    static Object numbersInBatch(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        sendNumbers(topic.batcher().create(), 1, 5, 9);
        return List.of(
                next(consumer).getSequenceId(),
                next(consumer).getSequenceId(),
                next(consumer).getSequenceId());
    }

    static Object numbersRepeatBeforeFlush(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.deduplicate();
        return List.of(sendNumbers(topic.batcher().producerName("till").create(), 1, 2, 1, 2), drain(consumer, 2));
    }

    static Object oneFailureInBatch(Topic topic) throws Exception {
        var consumer =
                topic.consumer(Shared).negativeAckRedeliveryDelay(1, SECONDS).subscribe();
        sendBatch(topic.batcher(), "a", "b", "c");
        consumer.acknowledge(next(consumer));
        consumer.negativeAcknowledge(next(consumer));
        consumer.acknowledge(next(consumer));
        return drain(consumer, 1);
    }

    static Object oldAndNewNumbers(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.deduplicate();
        try (var producer = topic.batcher().producerName("till").create()) {
            sendNumbers(producer, 1, 2);
        }
        return List.of(sendNumbers(topic.batcher().producerName("till").create(), 2, 3, 4), drain(consumer, 2));
    }

    static Object seekPastTheEnd(Topic topic) throws Exception {
        topic.send("a");
        var reader = topic.reader(MessageId.earliest).create();
        // Otherwise another thread of the client could add the message to its queue after the seek has emptied it.
        reader.readNext(30, SECONDS);
        reader.seek(System.currentTimeMillis() + 60_000);
        return reader.hasMessageAvailable();
    }

    static Object countAfterRestart(Topic topic) throws Exception {
        try (var consumer = topic.consumer(Shared).subscribe()) {
            topic.send("a");
            next(consumer);
        }
        return next(topic.consumer(Shared).subscribe()).getRedeliveryCount();
    }

    static Object readRightAfterSeek(Topic topic) throws Exception {
        var ids = topic.send("a", "b", "c", "d");
        var reader = topic.reader(MessageId.earliest).startMessageIdInclusive().create();
        var values = new ArrayList<String>();
        for (int index : List.of(2, 0, 3, 1)) {
            reader.seek(ids.get(index));
            values.add(reader.readNext(30, SECONDS).getValue());
        }
        return values;
    }

    static Object inclusiveSeekToNow(Topic topic) throws Exception {
        var reader =
                topic.reader(topic.send("a").get(0)).startMessageIdInclusive().create();
        reader.seek(System.currentTimeMillis() + 1);
        return reader.hasMessageAvailable();
    }

    static Object seekBeforeFirstRead(Topic topic) throws Exception {
        topic.send("a");
        SECONDS.sleep(1);
        long time = System.currentTimeMillis();
        topic.send("b", "c");
        var reader = topic.reader(MessageId.earliest).create();
        reader.seek(time);
        return drain(reader);
    }

    private static List<String> sendNumbers(Producer<String> producer, int... numbers) {
        var receipts = Arrays.stream(numbers)
                .mapToObj(number -> producer.newMessage()
                        .sequenceId(number)
                        .value("n" + number)
                        .sendAsync())
                .toList();
        producer.flushAsync();
        return receipts.stream()
                .map(receipt -> receipt.handle((id, error) -> error == null ? "ok" : "failed")
                        .join())
                .toList();
    }
}
