package programs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.pulsar.client.api.SubscriptionType.*;
import static programs.Topic.*;

import java.util.*;
import org.apache.pulsar.client.api.*;

/** Sends, topics and schemas. */
final class Producers {
    private Producers() {}

    public static class Order {
        public String item = "tea";
    }

    public static class OrderWithNote {
        public String item = "rice";
        public String note = "soon";
    }

    public static class NumberedOrder {
        public int item;
    }

    static Object fields(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        var producer = topic.producer().producerName("till").create();
        MessageId id = producer.newMessage()
                .key("订单")
                .orderingKey(new byte[] {1})
                .eventTime(42)
                .sequenceId(7)
                .property("holdfast-id", "é")
                .property("empty", "")
                .value("paid")
                .send();
        producer.newMessage().keyBytes(new byte[] {-1, 0}).value(null).send();
        producer.send("");
        var full = next(consumer);
        var absent = next(consumer);
        var empty = next(consumer);
        return Arrays.asList(
                full.getKey(),
                full.getOrderingKey()[0],
                full.getEventTime(),
                full.getSequenceId(),
                new TreeMap<>(full.getProperties()),
                full.getProducerName(),
                full.getTopicName(),
                full.getMessageId().equals(id),
                Arrays.toString(absent.getKeyBytes()),
                absent.getValue(),
                empty.hasKey(),
                empty.size());
    }

    static Object compressions(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        for (CompressionType type : CompressionType.values()) {
            sendBatch(topic.batcher().compressionType(type), type + " ".repeat(20_000), "+");
        }
        return drain(consumer, 10).stream()
                .map(value -> value.strip() + "/" + value.length())
                .toList();
    }

    static Object largeMessages(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        var producer = topic.producer().create();
        producer.send("x".repeat(5_200_000));
        return List.of(next(consumer).size(), refusal(() -> producer.send("x".repeat(5_300_000))));
    }

    static Object delay(Topic topic) throws Exception {
        var consumer = topic.consumer(Shared).subscribe();
        var producer = topic.producer().create();
        producer.newMessage().value("later").deliverAfter(8, SECONDS).send();
        producer.send("now");
        return drain(consumer, 2);
    }

    static Object equalProducerNames(Topic topic) throws Exception {
        topic.producer().producerName("till").create();
        return refusal(topic.producer().producerName("till")::create);
    }

    static Object deduplication(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.deduplicate();
        try (var producer = topic.producer().producerName("till").create()) {
            producer.newMessage().sequenceId(10).value("first").send();
        }
        var producer = topic.producer().producerName("till").create();
        long last = producer.getLastSequenceId();
        producer.newMessage().sequenceId(10).value("again").send();
        producer.send("second");
        return List.of(last, drain(consumer, 2));
    }

    static Object partitions(Topic topic) throws Exception {
        var statuses = List.of(
                topic.admin("PUT", "/partitions", "2"),
                topic.admin("PUT", "/partitions", "2"),
                topic.admin("POST", "/partitions", "3"));
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.send("a", "b", "c");
        var places = new TreeMap<String, String>();
        for (int i = 0; i < 3; i++) {
            var message = next(consumer);
            places.put(message.getValue(), message.getTopicName().replaceAll(".*/", ""));
        }
        return List.of(statuses, places);
    }

    static Object deletion(Topic topic) throws Exception {
        return List.of(topic.admin("PUT", "", ""), topic.admin("DELETE", "", ""), topic.admin("DELETE", "", ""));
    }

    static Object schemas(Topic topic) throws Exception {
        var client = topic.client();
        var typed = client.newConsumer(Schema.AVRO(Order.class))
                .topic(topic.name())
                .subscriptionName("typed")
                .subscribe();
        var generic = client.newConsumer(Schema.AUTO_CONSUME())
                .topic(topic.name())
                .subscriptionName("generic")
                .subscribe();
        client.newProducer(Schema.AVRO(Order.class))
                .topic(topic.name())
                .create()
                .send(new Order());
        client.newProducer(Schema.AVRO(OrderWithNote.class))
                .topic(topic.name())
                .create()
                .send(new OrderWithNote());
        return List.of(
                next(typed).getValue().item,
                next(typed).getValue().item,
                next(generic).getSchemaVersion()[7],
                next(generic).getValue().getField("note"),
                refusal(client.newProducer(Schema.AVRO(NumberedOrder.class)).topic(topic.name())::create),
                refusal(topic.producer()::create));
    }
}
