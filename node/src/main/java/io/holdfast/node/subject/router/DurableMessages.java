package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.stream.StreamRefusals;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RelayedDelays;
import io.holdfast.node.log.producer.PublisherOrder;
import io.holdfast.node.log.producer.SessionWrites;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.node.subject.router.SubjectDestinations.Destination;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.PublishResult;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The messages of one session that are stored even without a home: then in the {@link FallbackTopic}. Its owner takes the steps one by one,
 * because it has work of its own between them. One thread at a time, the one that publishes for the session.
 */
public final class DurableMessages {
    private final Router router;
    private final RouterSession sender;
    private final SubjectDestinations destinations;
    private final SessionWrites writes;
    private final SessionStores stores;
    private final PublisherBackpressure pauses;

    DurableMessages(
            Router router,
            RouterSession sender,
            SubjectDestinations destinations,
            SessionWrites writes,
            SessionStores stores,
            PublisherBackpressure pauses) {
        this.router = router;
        this.sender = sender;
        this.destinations = destinations;
        this.writes = writes;
        this.stores = stores;
        this.pauses = pauses;
    }

    /** Throws a refusal if the user may not publish to the subject. */
    public boolean hasHome(Subject subject) {
        return destinations.of(subject).home() != null;
    }

    /**
     * Returns the size of a record. Throws a refusal if the user may not publish it, or its size or delay is above the limit.
     *
     * @param stored with the headers of its subjects
     */
    public int check(Subject subject, LogRecord stored) {
        Destination destination = destinations.of(subject);
        RelayedDelays.check(destinations.image(), stored);
        TopicRow fallback = destination.home() == null
                ? FallbackTopic.of(router.node.state().image())
                : null;
        return fallback == null ? destination.check(stored) : destinations.checkForFallback(fallback, stored);
    }

    /** As {@link #check}, for a message whose sender will not learn the result. It also applies the fixed rules of a stream. */
    public void checkForLater(Subject subject, LogRecord stored) {
        check(subject, stored);
        TopicRow home = destinations.of(subject).home();
        if (home != null && home.getConfig().hasStream()) {
            StreamRefusals.checkPossible(home.getName(), home.getConfig().getStream(), stored);
        }
    }

    /** Counts a checked message for the rate limits of the user. */
    public void count(Subject subject, int bytes) {
        pauses.count(destinations.of(subject).limited(), bytes);
    }

    /** Stores the messages of one connection. */
    public interface OrderedStore {
        /**
         * Stores a checked message after the earlier ones, in the topic and in its bound queues. Live subscribers get it when the topic has it.
         *
         * @param topic from {@link FallbackTopic#topicOf}
         */
        CompletableFuture<Void> store(LiveMessage message, TopicRow topic);
    }

    /** See {@link PublisherOrder}. */
    public OrderedStore ordered(Supplier<ConnectionEpoch> connection, Predicate<Refusal> isSentAgain) {
        PublisherOrder order = new PublisherOrder(connection, isSentAgain);
        return (message, topic) -> store(message, topic, order.next());
    }

    private CompletableFuture<Void> store(LiveMessage message, TopicRow topic, PublisherOrder.Ticket ticket) {
        Subject subject = message.subject();
        LogRecord record = RecordSubjects.with(message.record(), subject, message.replyTo());
        LiveMessage live =
                new LiveMessage(subject, message.replyTo(), message.record(), topic.getName(), Origin.PUBLISHER);
        CompletableFuture<Void> stored = stores.inOrder(
                CompletableFuture.completedFuture(null),
                () -> stores.toAll(
                        live,
                        topic,
                        record,
                        router.queues().route(live),
                        ticket,
                        result -> router.bus.publish(placed(live, topic, result), sender)));
        writes.await(stored);
        pauses.forMemory(writes.room());
        return stored;
    }

    private LiveMessage placed(LiveMessage live, TopicRow topic, PublishResult result) {
        return result.hasOffset()
                ? live.at(new RecordLocation(topic.getTopicId(), result.getPartition(), result.getOffset()))
                : live;
    }

    /** Completes when the live messages so far have reached the subscribers of other nodes. Never fails. */
    public CompletableFuture<Void> delivered() {
        return router.bus.delivered();
    }

    /** As {@link OrderedStore#store}, but the caller has its own way to store and deliver the message. Only its memory is counted here. */
    public CompletableFuture<Void> hold(LogRecord stored, Supplier<CompletableFuture<Void>> way) {
        CompletableFuture<Void> ended = writes.hold(stored, way);
        pauses.forMemory(writes.room());
        return ended;
    }

    /** Completes when the messages that the session has given to topics so far have their results. Never fails. */
    public CompletableFuture<Void> stored() {
        return writes.stored();
    }
}
