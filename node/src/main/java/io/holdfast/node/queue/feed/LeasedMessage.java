package io.holdfast.node.queue.feed;

import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.LeaseSettlement;
import io.holdfast.internal.v1.TakenRecord;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageRecords;
import io.holdfast.node.message.QuorumQueues;
import io.holdfast.node.request.Headers;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.Record;
import io.holdfast.v1.TransactionRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A message of a queue group that this node holds for a consumer. Any thread. */
public final class LeasedMessage implements HeldMessage {
    /** About the heap for the objects of a record, and of each header. */
    private static final int RECORD_BYTES = 200;

    private static final int HEADER_BYTES = 100;

    final LeaderClient leaderClient;
    final long offset;
    final long leaseId;
    final int heapBytes;
    final List<Credit> credits;

    private final int delivered;
    private final int failed;
    private final long timestampMs;
    private final long returnsBefore;
    private final QueueName queue;

    /** Null unless it was taken for a consumer. */
    private final @Nullable FeedConsumer consumer;

    private @Nullable Record record;
    private @Nullable BrokerMessage message;

    /** Null if no consumer has got it. */
    private @Nullable DeliveredBatch batch;

    private boolean countsContent = true;
    private boolean isPassedOn;
    private boolean isSettled;

    /** Whether a transaction has accepted it. */
    private volatile boolean isFrozen;

    LeasedMessage(
            LeaderClient leaderClient,
            TakenRecord taken,
            QueueName queue,
            List<Credit> credits,
            @Nullable FeedConsumer consumer) {
        this.consumer = consumer;
        this.leaderClient = leaderClient;
        this.queue = queue;
        this.credits = credits;
        offset = taken.getOffset();
        leaseId = taken.getLeaseId();
        returnsBefore = leaderClient.returnsBeforeTake;
        delivered = taken.getDelivered();
        failed = taken.getFailed();
        record = taken.getRecord();
        heapBytes = heapBytes(record);
        timestampMs = Headers.millis(record.getEventTime());
    }

    static int heapBytes(Record record) {
        return RECORD_BYTES + record.getSerializedSize() + HEADER_BYTES * record.getHeadersCount();
    }

    synchronized void countIn(DeliveredBatch delivered) {
        batch = delivered;
    }

    /** After {@link #passedOn}, it can be called only if it was not called before, and only once. */
    @Override
    public synchronized BrokerMessage message() {
        if (record != null) {
            BrokerMessage stored = MessageRecords.toMessage(record, queue.name());
            message = queue.hasQuorumRules() ? QuorumQueues.withDeliveryCount(stored, delivered) : stored;
            record = null;
        }
        BrokerMessage read = message;
        if (read == null) {
            throw new IllegalStateException("the message at offset " + offset + " was passed on, and is not kept");
        }
        if (isPassedOn) {
            message = null;
        }
        return read;
    }

    @Override
    public synchronized int bodyBytes() {
        return (record == null ? message().body() : record.getValue()).size();
    }

    @Override
    public synchronized Record takeRecord() {
        Record taken = record;
        if (taken == null) {
            throw new IllegalStateException("the record at offset " + offset + " was taken, and is not kept");
        }
        record = null;
        return taken;
    }

    /** Drops the content as soon as it was read, because a consumer can hold very many messages for hours. */
    @Override
    public void passedOn() {
        DeliveredBatch counted;
        synchronized (this) {
            counted = record == null && endCounting() ? batch : null; // a consumer that has ended reads nothing

            isPassedOn = true;
            message = null;
        }
        if (counted != null) {
            counted.contentDropped();
        }
    }

    /** Returns true only once. */
    private synchronized boolean endCounting() {
        boolean isFirst = countsContent;
        countsContent = false;
        return isFirst;
    }

    @Override
    public HeldRecords.Place place() {
        return new HeldRecords.Place(0, feed().groupId, leaderClient.partition, offset);
    }

    @Override
    public int deliveryCount() {
        return delivered;
    }

    @Override
    public void settle(Verdict verdict) {
        settle(
                verdict,
                switch (verdict) {
                    case ACCEPT -> as(Outcome.OUTCOME_ACCEPT);
                    case REJECT -> as(Outcome.OUTCOME_REJECT).setReason("its consumer rejected it");
                    case UNSEEN -> as(Outcome.OUTCOME_RELEASE).setUnseen(true);
                    case REQUEUE -> failure("its consumer put it back");
                    case RELEASE ->
                        queue.isDeclared()
                                ? failure("its consumer left without settling it")
                                : as(Outcome.OUTCOME_RELEASE);
                });
    }

    /** Releases a message that no consumer has seen. */
    public void giveBack() {
        synchronized (this) {
            record = null;
        }
        settle(Verdict.UNSEEN);
    }

    @Override
    public void reject(String reason) {
        settle(Verdict.REJECT, as(Outcome.OUTCOME_REJECT).setReason(reason));
    }

    @Override
    public void retryAfter(Duration delay) {
        settle(Verdict.REQUEUE, failure("its consumer put it back").setDelay(Durations.fromMillis(delay.toMillis())));
    }

    @Override
    public int failureCount() {
        return failed;
    }

    @Override
    public long timestampMs() {
        return timestampMs;
    }

    @Override
    public boolean mayOvertake() {
        return consumer != null && consumer.hasReturnedAfter(leaderClient.partition, returnsBefore);
    }

    void countReturn(Verdict verdict) {
        long number = leaderClient.returns.incrementAndGet();
        if (consumer != null && verdict.keepsOrder(feed().keepsOrder())) {
            consumer.returned(leaderClient.partition, number);
        }
    }

    private LeaseSettlement.Builder failure(String reason) {
        return as(Outcome.OUTCOME_RETRY).setDelay(Durations.ZERO).setReason(reason);
    }

    LeaseSettlement.Builder as(Outcome outcome) {
        return LeaseSettlement.newBuilder()
                .setOffset(offset)
                .setLeaseId(leaseId)
                .setOutcome(outcome);
    }

    private void settle(Verdict verdict, LeaseSettlement.Builder how) {
        DeliveredBatch counted;
        boolean hadContent;
        synchronized (this) {
            if (isSettled) {
                return;
            }
            isSettled = true;
            counted = batch;
            hadContent = endCounting();
        }
        if (counted != null) {
            counted.settled();
            if (hadContent) {
                counted.contentDropped();
            }
        }
        feed().settle(new Settling(this, verdict, how.build()));
    }

    boolean isFrozen() {
        return isFrozen;
    }

    /** The source of the message. */
    public Feed feed() {
        return leaderClient.feed();
    }

    /**
     * Accepts messages in a transaction of this node. When it has ended, the caller settles each: with ACCEPT if it has committed.
     *
     * @return fails if one of the leases has ended; the transaction must then be aborted
     */
    public static CompletableFuture<Void> acceptIn(TransactionRef transaction, List<LeasedMessage> messages) {
        Map<LeaderClient, List<LeasedMessage>> byClient =
                messages.stream().collect(Collectors.groupingBy(one -> one.leaderClient));
        return CompletableFuture.allOf(byClient.entrySet().stream()
                .map(some -> some.getKey()
                        .settlements()
                        .acceptIn(transaction, some.getValue())
                        .thenRun(() -> some.getValue().forEach(one -> one.isFrozen = true)))
                .toArray(CompletableFuture[]::new));
    }

    /** A settlement on its way to the leader. */
    record Settling(LeasedMessage message, Verdict verdict, LeaseSettlement settlement) {
        /** Whether the message becomes ready again. */
        boolean returns() {
            return verdict.returns();
        }
    }
}
