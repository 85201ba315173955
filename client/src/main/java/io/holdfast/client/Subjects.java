package io.holdfast.client;

import io.grpc.StatusRuntimeException;
import io.holdfast.client.grpc.CommonMessages;
import io.holdfast.client.grpc.GrpcErrors;
import io.holdfast.client.grpc.SubjectMessages;
import io.holdfast.record.LogRecord;
import io.holdfast.v1.Record;
import io.holdfast.v1.RequestReplyRequest;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Publish and subscribe, request and reply. A subject has at most one home: the topic that stores its messages. Without a home, only the
 * present subscribers get a message. Thread-safe.
 *
 * <pre>{@code
 * try (Subscription orders = client.subjects().subscribe("orders.>")) {
 *     client.subjects().publish(Message.of("orders.eu.created", "17")).join();
 *     for (ReceivedMessage message : orders) { ... }
 * }
 * }</pre>
 */
public final class Subjects {
    private static final int PENDING_BYTES_MAX = 32 << 20;
    private static final Duration REPLY_TIMEOUT_MAX = Duration.ofMinutes(10);
    /** The node ends a request at its timeout. The client waits so much longer for that answer. */
    private static final Duration ANSWER_TIME = Duration.ofSeconds(3);

    private final UnaryCalls calls;
    private final RoutingCache routes;
    private final ScheduledExecutorService timer;
    private final Callbacks callbacks;
    private final SendLedger ledger;
    private final OpenParts consumers;
    private final MessageSender messages;
    /** Replies do not wait behind messages that a home must store. */
    private final MessageSender replies;

    Subjects(
            UnaryCalls calls,
            RoutingCache routes,
            ScheduledExecutorService timer,
            Callbacks callbacks,
            SendLedger ledger,
            OpenParts consumers) {
        this.ledger = ledger;
        this.calls = calls;
        this.routes = routes;
        this.timer = timer;
        this.callbacks = callbacks;
        this.consumers = consumers;
        messages = new MessageSender(calls, callbacks, ledger, PENDING_BYTES_MAX);
        replies = new MessageSender(calls, callbacks, ledger, PENDING_BYTES_MAX);
    }

    /**
     * Publishes a message. Messages share calls, and those with the same subject and key keep their order. If 32 MiB of messages are not
     * acknowledged yet, this method waits, at most for {@link ClientSettings#requestTimeout}.
     *
     * @return where the message was stored; empty if its subject has no home. It fails with a {@link HoldfastException}. A message whose
     *     {@link HoldfastException#outcome} is unknown is never sent again: it may have been stored and delivered
     * @throws HoldfastException if the message is too large, the wait is over, or the client is closed
     */
    public CompletableFuture<Optional<RecordPosition>> publish(Message message) {
        return publish(message, calls.timeout());
    }

    /** The same as {@link #publish(Message)}, but it waits for earlier messages for at most this time. */
    public CompletableFuture<Optional<RecordPosition>> publish(Message message, Duration timeout) {
        return messages.send(checked(message), Timeouts.limited(timeout));
    }

    /** The node knows the limit of the home. A message that no home accepts would break the call. */
    private Record checked(Message message) {
        SizeLimits limits = routes.limits();
        limits.raisedBy(limits.batchBytes()).check(new LogRecord(0, message.key(), message.value(), message.headers()));
        return SubjectMessages.toProto(message);
    }

    /**
     * Waits until all earlier messages and replies are acknowledged or have failed.
     *
     * @throws HoldfastException as {@link Producer#flush()} does
     */
    public void flush() {
        flush(Timeouts.FOR_EVER);
    }

    /**
     * The same as {@link #flush()}, but it waits for at most this time.
     *
     * @throws HoldfastException DEADLINE_EXPIRED if messages are left. The client continues to send them
     */
    public void flush(Duration timeout) {
        long deadline = Timeouts.deadline(timeout);
        messages.flush(deadline);
        replies.flush(deadline);
        ledger.failures().report(sender -> sender == messages || sender == replies);
    }

    /** Subscribes to new messages; see {@link #subscribe(SubscriptionSettings, SubscriptionListener)}. */
    public Subscription subscribe(String... filters) {
        return subscribe(SubscriptionSettings.of(filters));
    }

    /** Subscribes with a listener that writes to the log. */
    public Subscription subscribe(SubscriptionSettings settings) {
        return subscribe(settings, new SubscriptionListener() {});
    }

    /**
     * Returns when every reachable node knows the subscription, so that it gets the messages that are published afterwards.
     *
     * @throws HoldfastException if the cluster refuses it, or does not answer within {@link ClientSettings#requestTimeout}
     */
    public Subscription subscribe(SubscriptionSettings settings, SubscriptionListener listener) {
        SubscribeStream stream = new SubscribeStream(
                SubjectMessages.toProto(settings), settings.bytesAheadMax(), SubscribeStream.SILENCE_MAX, calls, timer);
        Subscription subscription = new Subscription(stream, listener, settings.after());
        consumers.add(subscription::isClosed, left -> subscription.close());
        subscription.open();
        return subscription;
    }

    /**
     * Publishes a message, and waits for the first reply. It does not wait for earlier messages of {@link #publish}. A request that a
     * responder may have received is never sent again.
     *
     * @param message has no {@link Message#replyTo}: the node chooses one
     * @param timeout from 1 ms to 10 minutes
     * @throws HoldfastException with {@link ErrorReason#NO_RESPONDERS} at once if the subject has no home and no subscriber, and with {@link
     *     ErrorReason#DEADLINE_EXPIRED} if no reply arrives in time. Its outcome is {@link WriteOutcome#APPLIED} if the request was published
     */
    public ReceivedMessage request(Message message, Duration timeout) {
        if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(REPLY_TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException("choose a timeout from 1 ms to 10 minutes");
        }
        if (message.replyTo() != null) {
            throw new IllegalArgumentException("remove replyTo from the request: the node chooses that subject");
        }
        Record record = checked(message);
        return calls.waiting()
                .run(timeout, left -> request(record, left))
                .orElseThrow(() -> HoldfastException.notApplied(
                        ErrorReason.DEADLINE_EXPIRED,
                        "look at the responders: " + WaitingCalls.CALLS_MAX
                                + " earlier calls of this client still wait, so the request was not sent"));
    }

    private ReceivedMessage request(Record record, Duration timeout) {
        RequestReplyRequest request = RequestReplyRequest.newBuilder()
                .setRecord(record)
                .setWait(CommonMessages.toProto(timeout))
                .build();
        Record reply = calls.call(false, null, channel -> {
            try {
                return SubjectServiceGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(timeout.plus(ANSWER_TIME).toNanos(), TimeUnit.NANOSECONDS)
                        .requestReply(request)
                        .getReply();
            } catch (StatusRuntimeException e) {
                HoldfastException failure = GrpcErrors.of(e);
                throw failure.reason() == ErrorReason.DEADLINE_EXPIRED
                        ? failure // no second attempt
                        : MessageSender.explained(e, request.getSerializedSize());
            }
        });
        return SubjectMessages.fromProto(
                SubjectMessage.newBuilder().setRecord(reply).build());
    }

    /**
     * Publishes a value to the {@link ReceivedMessage#replyTo} of a request. For a reply with headers, use {@link #publish}.
     *
     * @throws IllegalArgumentException if the message expects no reply
     */
    public CompletableFuture<Optional<RecordPosition>> reply(ReceivedMessage request, byte @Nullable [] value) {
        String replyTo = request.replyTo();
        if (replyTo == null) {
            throw new IllegalArgumentException(
                    "reply only to a message with replyTo: this one to " + request.subject() + " has none");
        }
        return replies.send(checked(Message.of(replyTo, value)), calls.timeout());
    }

    /** Answers requests as a member of {@link Responder#DEFAULT_GROUP}, so that several responders share the work. */
    public Responder serve(String filter, Responder.Handler handler) {
        return serve(
                SubscriptionSettings.builder(filter)
                        .group(Responder.DEFAULT_GROUP)
                        .build(),
                handler);
    }

    /** Answers the requests of a subscription. Returns when it is subscribed. */
    public Responder serve(SubscriptionSettings settings, Responder.Handler handler) {
        Responder responder = new Responder(subscribe(settings), handler, this::reply, callbacks, ledger);
        responder.start();
        consumers.add(responder::isClosed, left -> responder.close(Timeouts.min(left, Responder.CLOSE_PATIENCE)));
        return responder;
    }

    /** Messages that are not sent within this time fail. */
    void close(Duration patience) {
        long begun = System.nanoTime();
        replies.close(patience);
        messages.close(patience.minusNanos(System.nanoTime() - begun));
    }
}
