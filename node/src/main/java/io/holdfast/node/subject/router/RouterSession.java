package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.UserIdRules;
import io.holdfast.node.log.producer.SessionWrites;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.PausableSender;
import io.holdfast.node.subject.router.BoundQueues.Routed;
import io.holdfast.node.subject.router.SubjectDestinations.Destination;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes and subscribes to subjects for one connection or call. One thread at a time publishes; any thread may call the other methods. No
 * method blocks. Receivers on this node get the session as the sender of its messages.
 */
public final class RouterSession implements PausableSender, AutoCloseable {
    private final Router router;
    private final Supplier<RequestContext> contexts;
    private final Listener listener;
    private final SessionAccess access;
    private final SubjectDestinations destinations;
    private final SessionWrites writes;
    private final SessionStores stores;
    private final AwaitedMessages awaited;
    private final UnprovenMessages unproven;
    private final SessionSubscriptions subscriptions;
    private final PublisherBackpressure pauses;

    /** Learns what happens to the messages that the session has accepted without a result. */
    public interface Listener {
        /** For a session that awaits all its messages. */
        Listener NONE = (subject, why) -> {};

        /** The home or a bound queue has refused a message, or has not confirmed it. Any thread, also after the session is closed; must not block. */
        void notStored(Subject subject, Refusal why);
    }

    /** A stream that is the home of a subject. */
    public record HomeStream(String topic, TopicConfig config) {}

    RouterSession(Router router, Supplier<RequestContext> contexts, Listener listener) {
        this.router = router;
        this.contexts = contexts;
        this.listener = listener;
        access = new SessionAccess(router.node.access(), contexts, router::period);
        destinations = new SubjectDestinations(router, access);
        writes = new SessionWrites(router.producer(), false);
        pauses = new PublisherBackpressure(router, contexts);
        stores = new SessionStores(router, writes);
        awaited = new AwaitedMessages(router, this, destinations, writes, stores);
        unproven = new UnprovenMessages(router, listener);
        subscriptions = new SessionSubscriptions(router, access);
    }

    /**
     * Delivers a message live, and stores it in its home and its bound queues. Headers cannot set its subject or reply subject. Ask
     * {@link #pause()} afterwards.
     *
     * @throws Refusal if the message is neither delivered nor stored
     */
    public void publish(LiveMessage message) {
        Subject subject = message.subject();
        Destination destination = destinations.of(subject);
        TopicRow home = destination.home();
        LogRecord record = UserIdRules.apply(
                RecordSubjects.without(message.record()), () -> contexts.get().principal());
        LogRecord stored = home == null ? record : RecordSubjects.with(record, subject, message.replyTo());
        int bytes = destination.check(stored);
        LiveMessage live = home == null && record == message.record()
                ? message
                : new LiveMessage(
                        subject, message.replyTo(), record, home == null ? null : home.getName(), Origin.PUBLISHER);
        Routed routed = router.queues().route(live);
        if (home != null || routed != null) {
            CompletableFuture<Void> proof = router.recentMetadata.prove();
            if (!stores.isReady(proof) || !destinations.areCurrent()) {
                storeWhenSure(live, proof);
            } else if (routed != null) {
                report(subject, stores.toAll(live, home, stored, routed, null, result -> {}));
            } else if (home != null) {
                storeInHome(home, subject, stored);
            }
        } else if (!subject.isInbox()) {
            storeIfRoutesWereOld(live);
        }
        pauses.count(destination.limited(), bytes);
        router.bus.publish(live, this, routed != null);
    }

    /** Most stored messages have no queues, and so need no futures. */
    private void storeInHome(TopicRow home, Subject subject, LogRecord stored) {
        writes.add(home, subject, stored, null, result -> {
            if (result.hasError()) {
                listener.notStored(subject, Errors.refusal(result.getError()));
            }
        });
        pauses.forMemory(writes.room());
    }

    /** For a message without a known home or queue. It is never refused, because live messages need no majority. */
    private void storeIfRoutesWereOld(LiveMessage live) {
        CompletableFuture<Boolean> proven = router.recentMetadata.ensure();
        if (stores.isReady(proven) && destinations.areCurrent()) {
            if (!proven.join()) {
                unproven.add(live.subject(), destinations.image());
            }
            return;
        }
        MetadataImage routedBy = destinations.image();
        try {
            storeWhenSure(live, proven);
            writes.await(proven.thenAccept(isProven -> {
                if (!isProven) {
                    unproven.add(live.subject(), routedBy);
                }
            }));
        } catch (Refusal stoppingOrFull) {
            unproven.add(live.subject(), routedBy);
        }
    }

    /** Live subscribers do not wait for this. The node may learn of a home or a queue meanwhile. */
    private void storeWhenSure(LiveMessage live, CompletableFuture<?> sure) {
        Subject subject = live.subject();
        Supplier<CompletableFuture<Void>> store = () -> {
            TopicRow home = destinations.decide(subject).home();
            return stores.toAll(
                    live,
                    home,
                    RecordSubjects.with(live.record(), subject, live.replyTo()),
                    router.queues().route(live),
                    null,
                    result -> {});
        };
        report(subject, writes.hold(live.record(), () -> stores.inOrder(sure, store)));
    }

    private void report(Subject subject, CompletableFuture<Void> stored) {
        writes.await(stored.whenComplete((ok, failure) -> {
            if (failure != null) {
                listener.notStored(subject, Errors.refusal(failure));
            }
        }));
        pauses.forMemory(writes.room());
    }

    /**
     * Null if the session may publish more. Otherwise the gateway should stop reading until the future completes: too much is not stored
     * yet, the user has exceeded a limit, or a subscriber is behind. The future never fails.
     */
    public @Nullable CompletableFuture<Void> pause() {
        return PublisherBackpressure.both(pauses.all(), stores.pause());
    }

    /** For the bus. */
    @Override
    public void pause(int millis) {
        pauses.forSubscribers(millis);
    }

    /**
     * Stores a message in all its durable destinations, and delivers it live. Messages begin in the order of the calls. The future never
     * fails: a refusal is the error of the result.
     */
    public CompletableFuture<MessageResult> publishAwaited(Record record) {
        return awaited.publish(contexts.get(), record).thenCompose(result -> {
            CompletableFuture<Void> behind = pauses.ofSubscribers();
            return behind == null ? CompletableFuture.completedFuture(result) : behind.thenApply(over -> result);
        });
    }

    /** The same for a gateway, which asks {@link #pause()} afterwards. The message has no subject for replies. */
    public CompletableFuture<MessageResult> publishAwaited(Subject subject, LogRecord record) {
        CompletableFuture<MessageResult> result = awaited.publish(contexts.get(), subject, record);
        pauses.forMemory(writes.room());
        return result;
    }

    /**
     * The stream that stores a subject; null if there is none.
     *
     * @throws Refusal if the user may not publish to the subject
     */
    public @Nullable HomeStream streamOf(Subject subject) {
        TopicRow home = destinations.of(subject).home();
        return home != null && home.getConfig().hasStream() ? new HomeStream(home.getName(), home.getConfig()) : null;
    }

    /** Whether the subject is an inbox for which the user has no permission. Its messages must be neither stored nor retained. */
    public boolean isOnlyLive(Subject subject) {
        return access.isOnlyLive(subject);
    }

    /** For messages that must be stored even if their subject has no home. */
    public DurableMessages kept() {
        return new DurableMessages(router, this, destinations, writes, stores, pauses);
    }

    /**
     * See {@link LiveBus#subscribe}. Messages above the user's limit for consuming are dropped, and counted in the receiver's backlog.
     *
     * @param onEnded is called once, on any thread, if the user loses the permission or the login
     * @throws Refusal if the user lacks the permission, the session has too many subscriptions, or the node stops
     */
    public RouterSubscription subscribe(
            SubjectFilter filter,
            @Nullable String group,
            boolean wantsLogs,
            LiveReceiver receiver,
            Consumer<Refusal> onEnded) {
        router.checkServing();
        return subscriptions.add(filter, group, wantsLogs, receiver, onEnded, true);
    }

    /** As {@link #subscribe} with logs, for the second filter of what the client sees as one subscription. Only the node's limit counts it. */
    public RouterSubscription subscribeAlso(
            SubjectFilter filter, @Nullable String group, LiveReceiver receiver, Consumer<Refusal> onEnded) {
        return subscriptions.add(filter, group, true, receiver, onEnded, false);
    }

    /** Completes when every reachable node knows the subscriptions so far, and the messages so far are stored or reported. Never fails. */
    public CompletableFuture<Void> synced() {
        return CompletableFuture.allOf(router.bus.announced(), writes.stored());
    }

    /** As {@link #synced}, for a client that takes it as the acknowledgement of its messages: it also reports {@link UnprovenMessages}. */
    public CompletableFuture<Void> flushed() {
        return synced().thenCompose(ok -> unproven.report());
    }

    /** Ends the subscriptions. Messages that were accepted are still stored. */
    @Override
    public void close() {
        subscriptions.close();
    }
}
