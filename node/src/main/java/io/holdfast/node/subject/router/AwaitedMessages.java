package io.holdfast.node.subject.router;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.RecordConversion;
import io.holdfast.node.log.UserIdRules;
import io.holdfast.node.log.producer.SessionWrites;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.node.subject.router.BoundQueues.Routed;
import io.holdfast.node.subject.router.SubjectDestinations.Destination;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Header;
import io.holdfast.v1.MessageResult;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredAt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The messages of one session whose sender waits for the result. One thread at a time publishes. */
final class AwaitedMessages {
    private static final CompletableFuture<Void> AT_ONCE = CompletableFuture.completedFuture(null);

    /** Only the fields of a message set them. */
    private static final Set<String> OWN_HEADERS =
            Set.of(HeaderNames.SUBJECT, HeaderNames.REPLY_TO, HeaderNames.DELIVER_AT_MS);

    private final Router router;
    private final RouterSession sender;
    private final SubjectDestinations destinations;
    private final SessionWrites writes;
    private final SessionStores stores;

    /** @param api the record of a request, which only a due time needs */
    private record Message(Subject subject, @Nullable Subject replyTo, Record api, LogRecord stored) {
        /** A request or its reply. Its caller is present, and waits for the reply, not for an acknowledgement. */
        boolean isOfCall() {
            return subject.isInbox() || (replyTo != null && replyTo.isInbox());
        }

        LiveMessage live(@Nullable String topic) {
            return new LiveMessage(subject, replyTo, RecordSubjects.without(stored), topic, Origin.PUBLISHER);
        }
    }

    AwaitedMessages(
            Router router,
            RouterSession sender,
            SubjectDestinations destinations,
            SessionWrites writes,
            SessionStores stores) {
        this.router = router;
        this.sender = sender;
        this.destinations = destinations;
        this.writes = writes;
        this.stores = stores;
    }

    /** See {@link RouterSession#publishAwaited}. */
    CompletableFuture<MessageResult> publish(RequestContext context, Record record) {
        return publish(context, () -> parse(UserIdRules.apply(record, context.principal())));
    }

    CompletableFuture<MessageResult> publish(RequestContext context, Subject subject, LogRecord record) {
        return publish(
                context,
                () -> new Message(
                        subject,
                        null,
                        Record.getDefaultInstance(),
                        RecordSubjects.with(UserIdRules.apply(record, context::principal), subject, null)));
    }

    private CompletableFuture<MessageResult> publish(RequestContext context, Supplier<Message> parser) {
        Message message;
        CompletableFuture<Boolean> ready;
        try {
            message = parser.get();
            ready = ready(context, message);
        } catch (Refusal refusal) {
            return CompletableFuture.completedFuture(refused(refusal));
        }
        CompletableFuture<MessageResult> result = stores.inOrder(ready, () -> begin(message))
                .thenCombine(ready, AwaitedMessages::confirmed)
                .exceptionally(AwaitedMessages::refused);
        writes.await(result);
        return result;
    }

    /** A request reaches its responders even without a majority, but is not acknowledged then. */
    private static MessageResult confirmed(MessageResult result, boolean knowsDestinations) {
        return knowsDestinations || result.hasError()
                ? result
                : refused(Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "wait for a reply, or use another node: this one has sent the request, but reaches no majority, so it may not know all queues")
                        .withUnknownOutcome());
    }

    private static Message parse(Record record) {
        if (record.getSubject().isEmpty()) {
            throw Refusal.invalid("set the subject of the message");
        }
        if (!record.getPreparedBy().isEmpty()) {
            throw Refusal.invalid("publish a prepared record to its topic, not to a subject");
        }
        Record api = withoutOwnHeaders(record);
        return new Message(
                SubjectNames.subject(api.getSubject()),
                api.getReplyTo().isEmpty() ? null : SubjectNames.subject(api.getReplyTo()),
                api,
                RecordConversion.toLog(api, WallClock.millis()));
    }

    private static Record withoutOwnHeaders(Record record) {
        if (record.getHeadersCount() == 0) {
            return record;
        }
        Record.Builder rest = record.toBuilder().clearHeaders();
        for (Header header : record.getHeadersList()) {
            if (!OWN_HEADERS.contains(header.getName())) {
                rest.addHeaders(header);
            }
        }
        return rest.build();
    }

    /** Checks the message first, so that a refused one does not count for its user's limits. Completes with whether all its destinations are known. */
    private CompletableFuture<Boolean> ready(RequestContext context, Message message) {
        router.checkServing();
        router.queues(); // refuses while the node starts; deliver() would refuse a message that is stored already
        Destination destination = destinations.of(message.subject);
        boolean hasHome = destination.home() != null;
        int bytes = destination.check(hasHome ? message.stored : RecordSubjects.without(message.stored));
        CompletableFuture<Void> turn =
                destination.limited() == null ? AT_ONCE : router.rates.admitMessage(context, bytes);
        if (hasHome || !message.isOfCall()) {
            return turn.thenCompose(ok -> router.recentMetadata.prove()).thenApply(ok -> true);
        }
        return message.subject.isInbox()
                ? turn.thenApply(ok -> true)
                : turn.thenCompose(ok -> router.recentMetadata.ensure());
    }

    /** Decides again, because the metadata may have changed while the message waited. */
    private CompletableFuture<MessageResult> begin(Message message) {
        Destination destination = destinations.decide(message.subject);
        TopicRow home = destination.home();
        boolean isScheduled = message.api.hasDeliverAt();
        if (home == null && isScheduled) {
            throw Refusal.invalid("remove deliver_at, or list the subject in a topic: '" + message.subject
                    + "' has no home that could keep the message");
        }
        TopicRow topic = home != null || message.isOfCall()
                ? home
                : FallbackTopic.forSessions(router.node.state().image(), message.subject);
        if (topic == null) {
            return deliver(message.live(null), false).thenApply(ok -> MessageResult.getDefaultInstance());
        }
        if (home == null) {
            destinations.checkForFallback(topic, RecordSubjects.without(message.stored));
        }
        CompletableFuture<PublishResult> stored = new CompletableFuture<>();
        CompletableFuture<MessageResult> answer = stored.thenCompose(result -> {
            // A repeated batch is a duplicate too, but of itself.
            boolean isDuplicate = result.getDuplicate() && isKnownById(topic, message.stored);
            CompletableFuture<Void> delivered =
                    result.hasError() || isScheduled ? AT_ONCE : deliver(message.live(topic.getName()), isDuplicate);
            return delivered.thenApply(ok -> result(home, result, isDuplicate));
        });
        writes.add(topic, message.subject, message.stored, isScheduled ? message.api : null, stored::complete);
        return answer;
    }

    private static boolean isKnownById(TopicRow home, LogRecord record) {
        return Durations.toMillis(home.getConfig().getDedupWindow()) > 0
                && record.headers().stream().anyMatch(header -> header.name().equals(HeaderNames.MESSAGE_ID));
    }

    /** Queues get a duplicate too, because the first attempt may have ended before they had the message. */
    private CompletableFuture<Void> deliver(LiveMessage live, boolean isDuplicate) {
        Routed routed = router.queues().route(live);
        if (!isDuplicate) {
            router.bus.publish(live, sender, routed != null);
        }
        return routed != null
                ? stores.toQueues(routed).exceptionally(failure -> {
                    throw Errors.refusal(failure).withUnknownOutcome();
                })
                : AT_ONCE;
    }

    private static MessageResult result(@Nullable TopicRow home, PublishResult result, boolean isDuplicate) {
        if (result.hasError()) {
            return MessageResult.newBuilder().setError(result.getError()).build();
        }
        if (home == null) {
            return MessageResult.getDefaultInstance();
        }
        StoredAt.Builder place = StoredAt.newBuilder()
                .setTopic(home.getName())
                .setPartition(result.getPartition())
                .setAppendTime(result.getAppendTime());
        if (result.hasOffset()) {
            place.setOffset(result.getOffset());
        }
        return MessageResult.newBuilder()
                .setStored(place)
                .setDuplicate(isDuplicate)
                .setScheduleId(result.getScheduleId())
                .build();
    }

    private static MessageResult refused(Throwable failure) {
        return MessageResult.newBuilder().setError(Errors.item(failure)).build();
    }
}
