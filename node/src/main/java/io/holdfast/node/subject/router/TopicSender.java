package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.producer.NumberedSender;
import io.holdfast.node.log.producer.PublisherOrder;
import io.holdfast.node.log.producer.SessionWrites;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.PausableSender;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The router's batches, memory and limits, for a publisher whose messages an exchange has routed. Its owner checks the permissions, so
 * gateways must not use it. Any thread; no method blocks.
 */
public final class TopicSender implements PausableSender {
    private final Router router;
    private final SessionAccess access;
    private final SessionWrites writes;
    private final PublisherBackpressure pauses;
    private volatile boolean wasAsked;

    /** @param contexts as for {@link Router#open} */
    public TopicSender(Router router, Supplier<RequestContext> contexts) {
        this.router = router;
        access = new SessionAccess(router.node.access(), contexts, router::period);
        writes = new SessionWrites(router.producer(), true);
        pauses = new PublisherBackpressure(router, contexts);
    }

    /** @throws Refusal if the caller may not publish to the subject, or to this home of it */
    public void checkPublish(Subject subject, @Nullable Home home) {
        access.checkPublish(subject, home);
    }

    void checkPublish(String topic) {
        access.checkPublish(topic);
    }

    public boolean mayPublish(Subject subject, @Nullable Home home) {
        return access.mayPublish(subject, home);
    }

    /** Counts a message for the rate limits of the caller. */
    public void count(int messageBytes) {
        pauses.count(access.limited(router.rates), messageBytes);
    }

    /**
     * Stores a record once, after the earlier ones for this topic. Live subscribers do not get it. See {@link SessionWrites#add} for the parameters.
     *
     * @throws Refusal OVERLOADED if the node has no memory left; UNAVAILABLE if it stops
     */
    public void store(
            TopicRow topic,
            @Nullable Subject subject,
            LogRecord record,
            @Nullable Record scheduled,
            @Nullable String sendId,
            Consumer<PublishResult> onResult,
            boolean isResultQuick) {
        writes.add(topic, subject, record, scheduled, sendId, onResult, isResultQuick, null);
        pauses.forMemory(writes.room());
    }

    /** See {@link SessionWrites#addAll}. */
    CompletableFuture<List<PublishResult>> storeAll(
            TopicRow topic,
            int partition,
            List<LogRecord> records,
            List<Record> sent,
            PublisherOrder.@Nullable Ticket ticket,
            NumberedSender.@Nullable Numbers numbers) {
        CompletableFuture<List<PublishResult>> stored = writes.addAll(topic, partition, records, sent, ticket, numbers);
        pauses.forMemory(writes.room());
        return stored;
    }

    /** Delivers a message live, with this object as its sender. Returns false if no subscriber is interested. */
    public boolean deliver(LiveMessage message) {
        return router.bus.publish(message, this);
    }

    /** See {@link RouterSession#pause()}. It can hold before the first message, because a client can use a new sender for each. */
    public @Nullable CompletableFuture<Void> pause() {
        if (!wasAsked) {
            wasAsked = true;
            pauses.forEarlierUsage();
        }
        return pauses.all();
    }

    /** For the bus. */
    @Override
    public void pause(int millis) {
        pauses.forSubscribers(millis);
    }

    /** Completes when all records so far have their results. */
    public CompletableFuture<Void> stored() {
        return writes.stored();
    }
}
