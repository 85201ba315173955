package io.holdfast.protocols.queues.relay;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.relay.RelayRange;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.DeadLetterRoute;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.ReplicaRecords;
import io.holdfast.node.task.FutureSequencer;
import io.holdfast.protocols.queues.channel.BrokerContext;
import io.holdfast.protocols.queues.channel.CopySender;
import io.holdfast.protocols.queues.channel.MessageCopy;
import io.holdfast.protocols.queues.channel.MessageSizes;
import io.holdfast.protocols.queues.channel.PublishOutcome;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** One step of a {@link PartitionRelay}: reads some records, and sends their copies to the bound AMQP queues. */
final class RelayPass {
    /** Of the copies. A pass takes at least one record. */
    private static final long BYTES_MAX = 1 << 20;

    /** The answers of a temporary queue can wait for its consumers. */
    private static final Duration TEMPORARY_PATIENCE = Duration.ofSeconds(2);

    private static final String OVERDELAYED = "its delay exceeds " + BrokerMessage.RELAYED_DELAY_MAX.toDays() + " days";

    private final BrokerContext parts;
    private final RelayRoutes routes;
    private final DeadLetterRoute.Direct letters;
    private final PartitionReplica replica;
    /** By {@link #queueOf}. */
    private final LongPredicate isWanted;

    private final CopySender copySender;
    private final FutureSequencer sequencer;
    private final MemoryShare memory;
    /** By {@link #queueOf}. */
    private final Map<Long, List<CompletableFuture<?>>> sent = new HashMap<>();

    private final Set<Long> temporaryQueues = new HashSet<>();

    /** What the pass has taken from {@link #memory}. */
    private long takenBytes;

    private final Map<Long, Miss> misses = new ConcurrentHashMap<>();
    /** For {@link #image}. */
    private final Map<RelayTerms, SubjectRoutes> routesByTerms = new HashMap<>();

    private MetadataImage image;
    private int recordsLeft;
    private long bytesLeft = BYTES_MAX;
    private long firstLeftOut = Long.MAX_VALUE;

    /** Why {@link #firstLeftOut} cannot be sent; null if the pass has only reached its limits. */
    private @Nullable Refusal obstacle;

    /** The first record that a queue has not taken, but may take later. */
    record Miss(String queue, long offset, PublishOutcome outcome) {
        /** Whether the queue has refused it. Otherwise the queue has not answered. */
        boolean isFull() {
            return outcome != PublishOutcome.FAILED;
        }

        String why() {
            return switch (outcome) {
                case REFUSED, NO_ROOM -> "is full";
                case READ_ONLY -> "is read-only";
                case UNFIT -> "refuses the record as too large or invalid";
                default -> "does not take them now";
            };
        }
    }

    /** @param answers by {@link #queueOf}. Each completes when its queue has answered for all its copies */
    record Result(long nextOffset, Map<Long, CompletableFuture<Optional<Miss>>> answers) {}

    RelayPass(
            BrokerContext parts,
            RelayRoutes routes,
            DeadLetterRoute.Direct letters,
            PartitionReplica replica,
            LongPredicate isWanted,
            int recordsMax) {
        this.parts = parts;
        this.routes = routes;
        this.letters = letters;
        this.replica = replica;
        this.isWanted = isWanted;
        recordsLeft = recordsMax;
        image = parts.node().state().image();
        memory = parts.node().memory().share(MemoryUse.RELAYS);
        copySender = parts.newCopySender(parts.node()::ownRequest);
        sequencer = new FutureSequencer(parts.node().executor());
    }

    /** Identifies the queue of a copy: the id of its topic, or the negated id of a temporary queue. */
    private static long queueOf(MessageCopy copy) {
        return copy instanceof MessageCopy.Logged logged
                ? logged.topic().getTopicId()
                : queueOf(((MessageCopy.Temporary) copy).queue());
    }

    private static long queueOf(DeclaredQueue queue) {
        return queue.hasLogged() ? queue.getLogged().getTopicId() : -queue.getQueueId();
    }

    /**
     * Blocks for the disk. Completes when the queues have answered, except for temporary ones that are late. Fails if the records cannot
     * be read, or the first cannot be sent.
     *
     * @param ranges of the records that are due; the first begins below {@code until}
     */
    CompletableFuture<Result> run(List<RelayRange> ranges, long until) {
        // A queue that is late has its copies in its own memory.
        return FutureFailures.caught(() -> sendAll(ranges, until))
                .whenComplete((result, failure) -> memory.release(takenBytes));
    }

    private CompletableFuture<Result> sendAll(List<RelayRange> ranges, long until) {
        TopicRow topic = image.topicIncludingDeleted(replica.group().group().topicId());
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
        if (obstacle != null && firstLeftOut == ranges.get(0).from()) {
            throw obstacle;
        }
        Map<Long, CompletableFuture<Optional<Miss>>> answers = new HashMap<>();
        sent.forEach((queue, copies) -> answers.put(
                queue,
                CompletableFuture.allOf(copies.toArray(CompletableFuture[]::new))
                        .thenApply(ok -> Optional.ofNullable(misses.get(queue)))));
        Result result = new Result(Math.min(read, firstLeftOut), answers);
        return CompletableFuture.allOf(answers.entrySet().stream()
                        .map(answer -> temporaryQueues.contains(answer.getKey())
                                ? answer.getValue()
                                        .copy()
                                        .completeOnTimeout(
                                                Optional.empty(), TEMPORARY_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                                : answer.getValue())
                        .toArray(CompletableFuture[]::new))
                .thenApply(ok -> result);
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
        SubjectRoutes.Relayed relayed;
        try {
            relayed = route(message, terms);
        } catch (Refusal invalid) {
            stopAt(offset, invalid);
            return;
        }
        List<MessageCopy> copies = relayed.copies().stream()
                .filter(copy -> isWanted.test(queueOf(copy)))
                .toList();
        List<DeclaredQueue> overdelayed = relayed.overdelayed().stream()
                .filter(queue -> isWanted.test(queueOf(queue)))
                .toList();
        int count = copies.size() + overdelayed.size();
        if (count == 0) {
            return;
        }
        long bytes = MessageSizes.bytes(record, count);
        if (!memory.tryTake(bytes)) {
            stopAt(
                    offset,
                    Refusal.of(
                            ErrorReason.ERROR_REASON_OVERLOADED, "too many records are on their way to bound queues"));
            return;
        }
        takenBytes += bytes;
        bytesLeft -= MessageSizes.bytes(record) * count;
        recordsLeft--;
        CompletableFuture<PublishOutcome> all = CompletableFuture.completedFuture(PublishOutcome.GONE);
        for (MessageCopy copy : copies) {
            CompletableFuture<PublishOutcome> one = send(copy, offset);
            sent.computeIfAbsent(queueOf(copy), first -> new ArrayList<>()).add(one);
            if (copy instanceof MessageCopy.Temporary) {
                temporaryQueues.add(queueOf(copy));
            }
            all = all.thenCombine(one, PublishOutcome::and);
        }
        for (DeclaredQueue queue : overdelayed) {
            sent.computeIfAbsent(queueOf(queue), first -> new ArrayList<>())
                    .add(sendDeadLetter(queue, relayed.message(), offset));
        }
        all.thenAccept(parts.metrics()::fromSubject);
    }

    private void stopAt(long offset, Refusal why) {
        bytesLeft = 0;
        firstLeftOut = offset;
        obstacle = why;
    }

    /** Routes again if a route was removed meanwhile, because the search may have missed it. */
    private SubjectRoutes.Relayed route(LiveMessage message, RelayTerms terms) {
        while (true) {
            SubjectRoutes.Relayed relayed = routesByTerms
                    .computeIfAbsent(
                            terms, absent -> routes.with(image, replica.relay().removedRoutes(image, terms)))
                    .relayed(message);
            MetadataImage now = parts.node().state().image();
            if (now.routesVersion() == image.routesVersion()) {
                return relayed;
            }
            image = now;
            routesByTerms.clear();
        }
    }

    /** A copy that its queue does not take is no loss: a later pass repeats it. */
    private CompletableFuture<PublishOutcome> send(MessageCopy copy, long offset) {
        MessageCopy repeatable = copy instanceof MessageCopy.Logged logged ? logged.withoutOverflow() : copy;
        return copySender.send(sequencer, List.of(repeatable)).thenApply(outcome -> {
            if (outcome == PublishOutcome.STORED || outcome == PublishOutcome.GONE || isFinal(copy, outcome)) {
                return outcome;
            }
            missed(queueOf(copy), new Miss(name(copy), offset, outcome));
            return PublishOutcome.GONE;
        });
    }

    private CompletableFuture<Void> sendDeadLetter(DeclaredQueue queue, BrokerMessage message, long offset) {
        return FutureFailures.caught(() -> letters.store(queue, message, OVERDELAYED))
                .exceptionally(failure -> {
                    missed(queueOf(queue), new Miss(queue.getDeclaration().getName(), offset, PublishOutcome.FAILED));
                    return null;
                });
    }

    private void missed(long queue, Miss miss) {
        misses.merge(queue, miss, (one, other) -> one.offset < other.offset ? one : other);
    }

    /** Whether a copy that a temporary queue has not stored is not repeated. */
    private static boolean isFinal(MessageCopy copy, PublishOutcome outcome) {
        return copy instanceof MessageCopy.Temporary temporary && temporary.isLastAnswer(outcome);
    }

    private static String name(MessageCopy copy) {
        return copy instanceof MessageCopy.Logged logged
                ? logged.topic().getName()
                : ((MessageCopy.Temporary) copy).queue().getDeclaration().getName();
    }
}
