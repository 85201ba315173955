package io.holdfast.protocols.rabbitmq.channel;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.relay.RelayRange;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.BrokerSession.Published;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.ReplicaRecords;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One step of a {@link PartitionRelay}: reads some records, and sends their copies to the bound AMQP queues. */
final class RelayPass {
    private static final Logger LOG = LoggerFactory.getLogger(RelayPass.class);

    /** Of the copies. A pass takes at least one record. */
    private static final long BYTES_MAX = 1 << 20;

    private final BrokerContext parts;
    private final RelayRoutes routes;
    private final PartitionReplica replica;
    private final Predicate<MessageCopy> isWanted;
    private final CopySender copySender;
    private final FutureSequencer sequencer;
    private final MemoryShare memory;
    private final List<CompletableFuture<?>> sent = new ArrayList<>();
    private final Map<Long, Miss> misses = new ConcurrentHashMap<>();
    /** For {@link #image}. */
    private final Map<RelayTerms, SubjectRoutes> routesByTerms = new HashMap<>();

    private MetadataImage image;
    private int recordsLeft;
    private long bytesLeft = BYTES_MAX;
    private long firstLeftOut = Long.MAX_VALUE;

    /** The first record that a queue has not taken, but may take later. */
    record Miss(String topic, long offset, boolean isFull) {}

    /** @param misses by the id of the queue's topic */
    record Result(long nextOffset, Map<Long, Miss> misses) {}

    RelayPass(
            BrokerContext parts,
            RelayRoutes routes,
            PartitionReplica replica,
            Predicate<MessageCopy> isWanted,
            int recordsMax) {
        this.parts = parts;
        this.routes = routes;
        this.replica = replica;
        this.isWanted = isWanted;
        recordsLeft = recordsMax;
        image = parts.node().state().image();
        memory = parts.node().memory().share(MemoryUse.RELAYS);
        copySender = parts.newCopySender(parts.node()::ownRequest);
        sequencer = new FutureSequencer(parts.node().executor());
    }

    /**
     * Blocks for the disk.
     *
     * @param ranges of the records that are due; the first begins below {@code until}
     * @throws Refusal if the records cannot be read, or the node has no memory for the first
     */
    CompletableFuture<Result> run(List<RelayRange> ranges, long until) {
        TopicRow topic = image.topic(replica.group().group().topicId());
        long end = Math.min(until, ranges.get(ranges.size() - 1).until());
        Deque<RelayRange> ahead = new ArrayDeque<>(ranges);
        long read = topic == null
                ? end
                : ReplicaRecords.read(replica, ranges.get(0).from(), end, (record, offset) -> {
                    while (ahead.element().until() <= offset) {
                        ahead.remove();
                    }
                    if (recordsLeft <= 0 || bytesLeft <= 0) {
                        firstLeftOut = Math.min(firstLeftOut, offset);
                    } else if (offset >= ahead.element().from()) {
                        relay(topic, ahead.element().terms(), record, offset);
                    }
                });
        if (firstLeftOut == ranges.get(0).from()) {
            throw Refusal.of(ErrorReason.ERROR_REASON_OVERLOADED, "too many records are on their way to bound queues");
        }
        Result result = new Result(Math.min(read, firstLeftOut), misses);
        return CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)).thenApply(ok -> result);
    }

    private void relay(TopicRow topic, RelayTerms terms, LogRecord record, long offset) {
        Subject subject = replica.relay().subject(topic, terms, record);
        if (subject == null) {
            return;
        }
        LiveMessage message = new LiveMessage(
                subject,
                RecordSubjects.replyTo(record.headers()),
                RecordSubjects.without(record),
                topic.getName(),
                LiveMessage.Origin.LOG);
        CompletableFuture<PublishOutcome> all = CompletableFuture.completedFuture(PublishOutcome.GONE);
        try {
            List<MessageCopy> copies =
                    copies(message, terms).stream().filter(isWanted).toList();
            if (copies.isEmpty()) {
                return;
            }
            long bytes = MessageSizes.bytes(record, copies.size());
            if (!memory.tryTake(bytes)) {
                bytesLeft = 0;
                firstLeftOut = offset;
                return;
            }
            bytesLeft -= MessageSizes.bytes(record) * copies.size();
            for (MessageCopy copy : copies) {
                all = all.thenCombine(send(copy, offset), PublishOutcome::and);
            }
            all = all.whenComplete((outcome, failure) -> memory.release(bytes));
        } catch (Refusal invalid) {
            all = CompletableFuture.completedFuture(PublishOutcome.UNFIT);
        }
        recordsLeft--;
        sent.add(all.thenAccept(outcome -> {
            parts.metrics().fromSubject(outcome);
            if (outcome == PublishOutcome.UNFIT) {
                LOG.warn(
                        "a bound queue cannot take the record {}/{}@{}, which is too large or invalid for it: read it from its topic",
                        topic.getName(),
                        replica.group().group().partition(),
                        offset);
            }
        }));
    }

    /** Routes again if a route was removed meanwhile, because the search may have missed it. */
    private List<MessageCopy> copies(LiveMessage message, RelayTerms terms) {
        while (true) {
            List<MessageCopy> copies = routesByTerms
                    .computeIfAbsent(
                            terms, absent -> routes.with(image, replica.relay().removedRoutes(image, terms)))
                    .copies(message);
            MetadataImage now = parts.node().state().image();
            if (now.routesVersion() == image.routesVersion()) {
                return copies;
            }
            image = now;
            routesByTerms.clear();
        }
    }

    /** A copy for a logged queue that is full or silent is no dead letter and no loss: a later pass repeats it. */
    private CompletableFuture<PublishOutcome> send(MessageCopy copy, long offset) {
        if (!(copy instanceof MessageCopy.Logged logged)) {
            return copySender.send(sequencer, List.of(copy));
        }
        return copySender.send(sequencer, List.of(logged.withoutOverflow())).thenApply(outcome -> {
            if (outcome.published != Published.NOT_STORED || outcome == PublishOutcome.UNFIT) {
                return outcome;
            }
            misses.merge(
                    logged.topic().getTopicId(),
                    new Miss(
                            logged.topic().getName(),
                            offset,
                            outcome == PublishOutcome.NO_ROOM || outcome == PublishOutcome.READ_ONLY),
                    (one, other) -> one.offset < other.offset ? one : other);
            return PublishOutcome.GONE;
        });
    }
}
