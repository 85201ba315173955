package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.producer.NumberedSender;
import io.holdfast.node.log.producer.PublisherOrder;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for a client's producer that numbers its messages for one partition. If the topic has {@code deduplicate}, a message whose
 * number is not above all earlier ones is dropped. Otherwise the numbers have no effect. No message overtakes one that the client will repeat.
 * One thread at a time; no method blocks.
 */
public final class NumberedPublisher {
    private final Router router;
    private final PartitionPublisher publisher;
    private final TopicRow topic;
    private final int partition;
    private final long lastNumber;
    private final PublisherOrder order;

    /** Null if the topic does not deduplicate. */
    private final @Nullable NumberedSender sender;

    private long highest;
    private CompletableFuture<List<PublishResult>> highestStored = CompletableFuture.completedFuture(List.of());
    private volatile boolean isBroken;

    NumberedPublisher(
            Router router,
            PartitionPublisher publisher,
            TopicRow topic,
            int partition,
            Predicate<Refusal> isSentAgain,
            @Nullable OpenProducerResponse opened) {
        this.router = router;
        this.publisher = publisher;
        this.topic = topic;
        this.partition = partition;
        // With deduplication, a later number would make any failed record a duplicate.
        order = new PublisherOrder(null, opened == null ? isSentAgain : why -> true);
        sender = opened == null ? null : new NumberedSender(router.producer(), topic, opened);
        lastNumber = opened == null ? -1 : opened.getLastNumber();
        highest = lastNumber;
    }

    /** The highest number that was stored when the producer was opened; -1 if there was none. */
    public long lastNumber() {
        return lastNumber;
    }

    /** Whether all further messages fail, so that the client must open its producer again. */
    public boolean isBroken() {
        return isBroken;
    }

    /**
     * See {@link PartitionPublisher#publish}. A dropped record is a duplicate without an offset, and gets its result when the original is
     * stored.
     *
     * @param numbers one for each record. Records of the same call are not duplicates of each other
     */
    public CompletableFuture<List<PublishResult>> publish(List<Record> records, List<Long> numbers) {
        if (isBroken || hasSettingChanged()) {
            isBroken = true;
            throw NumberedSender.mustReopen();
        }
        if (sender == null) {
            return publisher.publish(topic.getName(), partition, records, order.next(), null);
        }
        try {
            return publishNew(sender, records, numbers).whenComplete((results, failure) -> {
                if (failure != null) {
                    isBroken = true;
                }
            });
        } catch (Refusal e) {
            isBroken = true;
            throw e;
        }
    }

    private boolean hasSettingChanged() {
        TopicRow now = router.node.state().topic(topic.getName());
        return now.getDeduplicatesSince() != topic.getDeduplicatesSince();
    }

    private CompletableFuture<List<PublishResult>> publishNew(
            NumberedSender to, List<Record> records, List<Long> numbers) {
        List<Integer> fresh = new ArrayList<>();
        int count = records.size();
        long earlier = highest;
        for (int i = 0; i < count; i++) {
            long number = numbers.get(i);
            if (number < 0) {
                throw Refusal.invalid("number the messages from 0 to 2^63 - 1");
            } else if (number > earlier) {
                highest = Math.max(highest, number);
                fresh.add(i);
            } else {
                publisher.count(records.get(i).getSerializedSize());
            }
        }
        if (!fresh.isEmpty()) {
            highestStored = publisher.publish(
                    topic.getName(),
                    partition,
                    fresh.stream().map(records::get).toList(),
                    order.next(),
                    new NumberedSender.Numbers(
                            to, fresh.stream().map(numbers::get).toList()));
        }
        return highestStored.thenApply(stored -> {
            PublishResult dropped = PublishResult.newBuilder()
                    .setPartition(partition)
                    .setDuplicate(true)
                    .build();
            List<PublishResult> results = new ArrayList<>(Collections.nCopies(count, dropped));
            for (int i = 0; i < fresh.size(); i++) {
                results.set(fresh.get(i), stored.get(i));
            }
            return results;
        });
    }
}
