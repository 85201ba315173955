package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.NamedProducers;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.MessageLimits;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.log.UserIdRules;
import io.holdfast.node.log.producer.NumberedSender;
import io.holdfast.node.log.producer.PublisherOrder;
import io.holdfast.node.request.Principal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes for a connection whose client chooses partitions, and leaves the batches to the node. The permissions and limits are
 * those of the call Publish. The records share the batches of the node, and keep their order in each partition. Any thread; no method blocks.
 */
public final class PartitionPublisher {
    private final Router router;
    private final Supplier<RequestContext> contexts;
    private final TopicSender sender;

    /** @param contexts as for {@link Router#open} */
    public PartitionPublisher(Router router, Supplier<RequestContext> contexts) {
        this.router = router;
        this.contexts = contexts;
        sender = new TopicSender(router, contexts);
    }

    /**
     * Stores all records, next to each other, or none.
     *
     * @return fails unless all are stored. It can complete on a thread of Raft, so what follows must be quick
     * @throws Refusal if none is stored
     */
    public CompletableFuture<List<PublishResult>> publish(String topic, int partition, List<Record> records) {
        return publish(topic, partition, records, null, null);
    }

    CompletableFuture<List<PublishResult>> publish(
            String topic,
            int partition,
            List<Record> records,
            PublisherOrder.@Nullable Ticket ticket,
            NumberedSender.@Nullable Numbers numbers) {
        sender.checkPublish(topic);
        TopicRow row = router.node.state().topic(topic);
        TopicRole.check(row, TopicUse.APPEND);
        GroupId group = router.node.state().group(row, partition);
        MessageLimits limits =
                MessageLimits.of(row.getConfig(), router.node.config().limits());
        Principal user = contexts.get().principal();
        long nowMs = WallClock.millis();
        List<Record> checked = new ArrayList<>(records.size());
        List<LogRecord> stored = new ArrayList<>(records.size());
        for (Record sent : records) {
            Record record = UserIdRules.apply(sent, user);
            LogRecord log = RecordConversion.toLog(record, nowMs);
            long bytes = log.sizeInBytes();
            limits.checkRecord(bytes);
            sender.count((int) bytes);
            checked.add(record);
            stored.add(log);
        }
        checkOneEntry(stored.stream().mapToLong(LogRecord::sizeInBytes).sum());
        return sender.storeAll(row, group.partition(), stored, checked, ticket, numbers);
    }

    private void checkOneEntry(long bytes) {
        int bytesMax = router.node.config().limits().topicBatchBytesMax();
        if (bytes > bytesMax) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE,
                    "send smaller batches: with its headers, this one has " + bytes + " bytes, the limit is "
                            + bytesMax);
        }
    }

    /**
     * Opens a producer that numbers its messages. If the topic deduplicates, this fences the earlier instance on any node. Each user has
     * names of its own, so a name needs no permission.
     *
     * @param isSentAgain whether the client repeats a message after this refusal
     * @throws Refusal if the client may not publish to the partition
     */
    public CompletableFuture<NumberedPublisher> open(
            String topic, int partition, String producerName, Predicate<Refusal> isSentAgain) {
        sender.checkPublish(topic);
        TopicRow row = router.node.state().topic(topic);
        GroupId group = router.node.state().group(row, partition);
        if (!row.getConfig().getDeduplicate()) {
            return CompletableFuture.completedFuture(
                    new NumberedPublisher(router, this, row, partition, isSentAgain, null));
        }
        OpenProducerRequest request = OpenProducerRequest.newBuilder()
                .setName("$gateway-"
                        + NamedProducers.id(contexts.get().principal().name() + '\0' + producerName))
                .setPartition(TopicPartition.newBuilder()
                        .setTopic(topic)
                        .setTopicId(group.topicId())
                        .setPartition(partition))
                .build();
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(router.openProducer, router.node.executor())
                .thenApply(opened -> new NumberedPublisher(router, this, row, partition, isSentAgain, opened));
    }

    /** Counts a message that is not stored for the rate limits of the user. */
    public void count(int messageBytes) {
        sender.count(messageBytes);
    }

    /** Null if the client may publish now. Otherwise its connection reads nothing until the future completes. */
    public @Nullable CompletableFuture<Void> pause() {
        return sender.pause();
    }

    /** Completes when all records so far have their results. */
    public CompletableFuture<Void> stored() {
        return sender.stored();
    }
}
