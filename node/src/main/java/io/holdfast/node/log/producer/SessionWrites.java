package io.holdfast.node.log.producer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.consensus.dedup.MessageId;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.request.Errors;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The messages of one session that are not stored yet: their memory, and those who wait for them. Any thread. */
public final class SessionWrites {
    private static final Logger LOG = LoggerFactory.getLogger(SessionWrites.class);

    /** A session pauses above it, until half of it is stored. */
    static final int BYTES_MAX = 2 << 20;

    /** The objects of a message and of each header, roughly. */
    private static final int MESSAGE_BYTES = 256;

    private static final int HEADER_BYTES = 64;

    private final NodeProducer producer;
    private final boolean canWait;
    /** Guarded by this object, like all that follows. */
    private Round round = new Round();

    private CompletableFuture<Void> earlierRounds = CompletableFuture.completedFuture(null);
    private long bytes;
    private @Nullable CompletableFuture<Void> room;
    private long roomAtBytes;

    /** The messages between two calls of {@link #stored}. Partitions answer in any order. */
    private static final class Round {
        int open;

        @Nullable
        CompletableFuture<Void> ended;
    }

    /** @param canWait see {@link NodeProducer#reserve} */
    public SessionWrites(NodeProducer producer, boolean canWait) {
        this.canWait = canWait;
        this.producer = producer;
    }

    /**
     * See {@link PendingRecord} for the parameters.
     *
     * @throws Refusal if the node stops, or has no memory left
     */
    public void add(
            TopicRow home,
            @Nullable Subject subject,
            LogRecord record,
            @Nullable Record scheduled,
            Consumer<PublishResult> onResult) {
        add(home, subject, record, scheduled, null, onResult, false, null);
    }

    public void add(
            TopicRow home,
            @Nullable Subject subject,
            LogRecord record,
            @Nullable Record scheduled,
            @Nullable String sendId,
            Consumer<PublishResult> onResult,
            boolean isResultQuick,
            PublisherOrder.@Nullable Ticket ticket) {
        int size = size(record);
        Round mine = reserve(size, ticket);
        producer.add(
                home,
                new PendingRecord(
                        subject,
                        record,
                        scheduled,
                        sendId == null ? MessageId.NONE : MessageId.of(sendId.getBytes(UTF_8)),
                        result -> {
                            (result.hasError() ? producer.notStored : producer.stored).inc();
                            try {
                                onResult.accept(result);
                            } catch (RuntimeException e) { // the messages of other sessions are in the same batch
                                LOG.error("unexpected failure after a message to {} had its result", home.getName(), e);
                            }
                            producer.release(size);
                            ended(
                                    mine,
                                    size,
                                    isResultQuick
                                            ? ThreadPools.untilStopped(producer.resources.executor())
                                            : Runnable::run);
                        },
                        isResultQuick,
                        ticket,
                        null));
    }

    /**
     * Adds records for a partition that their client has chosen. They share one batch.
     *
     * @param sent the same records with their due times
     * @param numbers null if the records share the batches of the node
     * @return fails unless all are stored. It can complete on a thread of Raft
     * @throws Refusal if the node stops, or has no memory left
     */
    public CompletableFuture<List<PublishResult>> addAll(
            TopicRow topic,
            int partition,
            List<LogRecord> records,
            List<Record> sent,
            PublisherOrder.@Nullable Ticket ticket,
            NumberedSender.@Nullable Numbers numbers) {
        int size = records.stream().mapToInt(SessionWrites::size).sum();
        Round mine = reserve(size, ticket);
        CompletableFuture<List<PublishResult>> stored = new CompletableFuture<>();
        PublishResult[] results = new PublishResult[records.size()];
        AtomicInteger open = new AtomicInteger(results.length);
        PendingRecord[] pending = new PendingRecord[results.length];
        for (int i = 0; i < pending.length; i++) {
            int index = i;
            Consumer<PublishResult> onResult = result -> {
                (result.hasError() ? producer.notStored : producer.stored).inc();
                results[index] = result;
                if (result.hasError()) {
                    stored.completeExceptionally(Errors.refusal(result.getError()));
                }
                if (open.decrementAndGet() == 0) {
                    stored.complete(Arrays.asList(results));
                    producer.release(size);
                    ended(mine, size, ThreadPools.untilStopped(producer.resources.executor()));
                }
            };
            Record scheduled = RecordConversion.isScheduled(sent.get(i)) ? sent.get(i) : null;
            pending[i] = new PendingRecord(
                    null,
                    records.get(i),
                    scheduled,
                    MessageId.NONE,
                    onResult,
                    true,
                    ticket,
                    new PendingRecord.Placement(partition, i == 0));
        }
        if (numbers == null) {
            producer.add(topic, pending);
        } else {
            numbers.sender().add(numbers.values(), pending);
        }
        return stored;
    }

    private Round reserve(int size, PublisherOrder.@Nullable Ticket ticket) {
        try {
            producer.reserve(size, canWait);
        } catch (Refusal refusal) {
            if (ticket != null) {
                ticket.refused(refusal);
            }
            throw refusal;
        }
        return begin(size);
    }

    private synchronized Round begin(int size) {
        round.open++;
        bytes += size;
        return round;
    }

    /**
     * Counts the memory of a message that takes another way to its topic, until that ends. {@link #stored} does not wait for it.
     *
     * @throws Refusal if the node stops, or has no memory left
     */
    public CompletableFuture<Void> hold(LogRecord record, Supplier<CompletableFuture<Void>> way) {
        int size = size(record);
        producer.reserve(size, canWait);
        synchronized (this) {
            bytes += size;
        }
        return CompletableFuture.completedFuture(way).thenCompose(Supplier::get).whenComplete((ok, failure) -> {
            producer.release(size);
            ended(null, size, Runnable::run);
        });
    }

    /** Makes {@link #stored} wait for further work on a message. */
    public void await(CompletableFuture<?> work) {
        if (work.isDone()) {
            return;
        }
        Round mine = begin(0);
        work.whenComplete((ok, failure) -> ended(mine, 0, Runnable::run));
    }

    private static int size(LogRecord record) {
        return (int) record.sizeInBytes()
                + MESSAGE_BYTES
                + HEADER_BYTES * record.headers().size();
    }

    /** @param waiters continues those who wait for the messages, which may block */
    private void ended(@Nullable Round its, int size, Executor waiters) {
        CompletableFuture<Void> roundEnded;
        CompletableFuture<Void> hasRoom;
        synchronized (this) {
            roundEnded = its != null && --its.open == 0 ? its.ended : null;
            bytes -= size;
            hasRoom = bytes <= roomAtBytes ? room : null;
            if (hasRoom != null) {
                room = null;
            }
        }
        if (roundEnded != null) {
            waiters.execute(() -> roundEnded.complete(null));
        }
        if (hasRoom != null) {
            waiters.execute(() -> hasRoom.complete(null));
        }
    }

    /** Null if the session may go on. On a crowded node a session waits for all its messages, but never for those of others. */
    public synchronized @Nullable CompletableFuture<Void> room() {
        boolean isCrowded = producer.isCrowded();
        if (room == null && bytes > (isCrowded ? 0 : BYTES_MAX)) {
            room = new CompletableFuture<>();
            roomAtBytes = isCrowded ? 0 : BYTES_MAX / 2;
        }
        return room;
    }

    /** Completes when all messages so far have their results. */
    public synchronized CompletableFuture<Void> stored() {
        if (round.open > 0) {
            CompletableFuture<Void> ended = new CompletableFuture<>();
            round.ended = ended;
            round = new Round();
            earlierRounds = CompletableFuture.allOf(earlierRounds, ended);
        }
        return earlierRounds;
    }
}
