package programs;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.pulsar.client.api.SubscriptionType.*;
import static programs.Topic.*;

import java.util.*;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.client.api.*;

/** Subscriptions, readers and table views. */
final class Consumers {
    private Consumers() {}

    static Object exclusive(Topic topic) throws Exception {
        topic.send("early");
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.send("a", "b");
        return List.of(
                refusal(topic.consumer(Exclusive)::subscribe),
                refusal(topic.consumer(Shared)::subscribe),
                drain(consumer, 2));
    }

    static Object failover(Topic topic) throws Exception {
        topic.admin("PUT", "/partitions", "1"); // the order of the names then decides
        var first = topic.consumer(Failover)
                .consumerName("a")
                .isAckReceiptEnabled(true)
                .subscribe();
        var second = topic.consumer(Failover).consumerName("b").subscribe();
        topic.send("a", "b", "c");
        first.acknowledge(next(first));
        var waiting = drain(second, 0);
        first.close();
        return List.of(waiting, drain(second, 2));
    }

    static Object shared(Topic topic) throws Exception {
        var first = topic.consumer(Shared).receiverQueueSize(1).subscribe();
        var second = topic.consumer(Shared).receiverQueueSize(1).subscribe();
        topic.send("a", "b", "c", "d");
        var values = drain(first, 3);
        int ofFirst = values.size();
        values.addAll(drain(second, 1));
        return List.of(ofFirst, sorted(values));
    }

    static Object keyShared(Topic topic) throws Exception {
        var first = topic.consumer(Key_Shared).subscribe();
        var second = topic.consumer(Key_Shared).subscribe();
        topic.send("abcdefghijklmnopqrstuvwxyz".repeat(2).split(""));
        var left = drain(first, 1);
        var right = drain(second, 1);
        return List.of(left.size() + right.size(), Collections.disjoint(left, right), left.isEmpty(), right.isEmpty());
    }

    static Object acknowledgements(Topic topic) throws Exception {
        try (var consumer = topic.consumer(Exclusive).subscribe()) {
            topic.send("a", "b", "c", "d", "e");
            next(consumer);
            consumer.acknowledgeCumulative(next(consumer));
            next(consumer);
            consumer.acknowledge(next(consumer));
        }
        return drain(topic.consumer(Shared).subscribe(), 2);
    }

    static Object redeliveryOfAll(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).subscribe();
        topic.send("a", "b", "c");
        next(consumer);
        consumer.redeliverUnacknowledgedMessages();
        return drain(consumer, 3);
    }

    static Object acknowledgementTimeout(Topic topic) throws Exception {
        var consumer = topic.consumer(Shared).ackTimeout(1, SECONDS).subscribe();
        topic.send("a");
        return List.of(next(consumer).getRedeliveryCount(), next(consumer).getRedeliveryCount());
    }

    static Object retryAndDeadLetter(Topic topic) throws Exception {
        var consumer = topic.consumer(Shared)
                .enableRetry(true)
                .deadLetterPolicy(DeadLetterPolicy.builder()
                        .maxRedeliverCount(1)
                        .initialSubscriptionName("s")
                        .build())
                .subscribe();
        topic.send("a");
        consumer.reconsumeLater(next(consumer), 1, SECONDS);
        var retried = next(consumer);
        consumer.reconsumeLater(retried, 1, SECONDS);
        return List.of(
                retried.getTopicName(),
                drain(topic.sibling("-s-DLQ").consumer(Shared).subscribe(), 1));
    }

    static Object seek(Topic topic) throws Exception {
        var consumer = topic.consumer(Exclusive).startMessageIdInclusive().subscribe();
        var ids = topic.send("a", "b", "c");
        drain(consumer, 3);
        consumer.seek(ids.get(1));
        var fromId = drain(consumer, 2);
        consumer.seek(MessageId.earliest);
        return List.of(fromId, drain(consumer, 3));
    }

    static Object unsubscribe(Topic topic) throws Exception {
        var consumer = topic.consumer(Shared).subscribe();
        var other = topic.consumer(Shared).subscribe();
        topic.send("old");
        String busy = refusal(() -> {
            consumer.unsubscribe();
            return null;
        });
        other.close();
        consumer.unsubscribe();
        var fresh = topic.consumer(Shared).subscribe();
        topic.send("new");
        return List.of(busy, drain(fresh, 1));
    }

    static Object pattern(Topic topic) throws Exception {
        topic.sibling("-a").send("a");
        var consumer = topic.client()
                .newConsumer(Schema.STRING)
                .topicsPattern("persistent://public/default/" + topic.name() + "-.*")
                .patternAutoDiscoveryPeriod(2, SECONDS)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .subscriptionName("s")
                .subscribe();
        topic.sibling("-b").send("b");
        topic.sibling("s").send("other");
        return sorted(drain(consumer, 2));
    }

    static Object readers(Topic topic) throws Exception {
        var empty = drain(topic.reader(MessageId.earliest).create());
        MessageId middle = sendBatch(topic.batcher(), "a", "b", "c").get(1);
        topic.send("d");
        return List.of(
                empty,
                drain(topic.reader(MessageId.earliest).create()),
                drain(topic.reader(middle).create()),
                drain(topic.reader(middle).startMessageIdInclusive().create()),
                drain(topic.reader(MessageId.latest).create()),
                drain(topic.reader(MessageId.latest).startMessageIdInclusive().create()));
    }

    static Object tableView(Topic topic) throws Exception {
        topic.send("a");
        var producer = topic.producer().create();
        producer.newMessage().key("a").value(null).send();
        topic.send("b");
        // With a short name, the client does not wait for the existing messages.
        var table = topic.client()
                .newTableView(Schema.STRING)
                .topic("persistent://public/default/" + topic.name())
                .create();
        String before = table.entrySet().toString();
        var updated = new CompletableFuture<String>();
        table.listen((key, value) -> updated.complete(value));
        producer.newMessage().key("b").value("new").send();
        updated.get(30, SECONDS);
        return List.of(before, table.entrySet());
    }
}
