package io.holdfast.protocols.nats.jetstream;

import com.google.common.primitives.Longs;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Delivery;
import io.holdfast.v1.StoredRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Turns the demand of one connection into calls for one consumer, one at a time, and their records into messages. On the event loop. */
final class ConsumerFeed {
    static final String DELETED = "409 Consumer Deleted";
    private static final long TICK_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long TICK_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(250);

    final ConsumerSource source;
    final Demand demand;
    private final CommandConnection connection;
    private final ClientInboxes inboxes;
    private final ConsumerName name;
    private final String topic;
    private final Runnable onClosed;

    /** Cancels the take that is under way; null without one. */
    private @Nullable CompletableFuture<Void> take;

    /** The messages of that take, until they are offered. The connection can lack the memory for them. */
    private volatile List<Delivery> unsent = List.of();

    private @Nullable ScheduledFuture<?> timer;
    private boolean isInCall;
    private boolean hasFailed;
    private boolean isClosed;
    private long lastNumber;
    private long lastSequence;

    ConsumerFeed(
            CommandConnection connection,
            ClientInboxes inboxes,
            ConsumerName name,
            ConsumerSource source,
            Demand demand,
            Runnable onClosed) {
        this.connection = connection;
        this.inboxes = inboxes;
        this.name = name;
        this.source = source;
        this.demand = demand;
        this.onClosed = onClosed;
        topic = name.topic();
        lastNumber = source.progress().getDeliveries();
        lastSequence = source.progress().getDeliveredUntil();
    }

    /** Call it when the demand, the subscriptions or the consumer have changed. */
    void proceed() {
        ConsumerDeclaration consumer = isClosed ? null : source.declaration();
        if (consumer == null) {
            close(DELETED);
            return;
        }
        long nowNanos = System.nanoTime();
        RecordHeader[] heartbeat = {
            Replies.header("Nats-Last-Consumer", lastNumber), Replies.header("Nats-Last-Stream", lastSequence)
        };
        long dueNanos =
                demand.tick(consumer, hasFailed || connection.output().hasManyAnswers() ? null : heartbeat, nowNanos);
        proceedWithin(Longs.constrainToRange(dueNanos, TICK_NANOS_MIN, TICK_NANOS_MAX));
        source.keepAlive(consumer, isInCall);
        if (demand.isOver()) {
            interrupt();
            if (take == null) {
                close(null);
            }
            return;
        }
        Demand.Limits limits = take == null ? demand.begin(consumer, nowNanos) : null;
        if (limits != null) {
            take(consumer, limits);
        }
    }

    private void proceedWithin(long nanos) {
        if (timer != null && timer.getDelay(TimeUnit.NANOSECONDS) <= nanos) {
            return;
        }
        if (timer != null) {
            timer.cancel(false);
        }
        timer = connection
                .socket()
                .channel()
                .eventLoop()
                .schedule(
                        () -> {
                            timer = null;
                            proceed();
                        },
                        nanos,
                        TimeUnit.NANOSECONDS);
    }

    /** Ends the wait of the take. */
    void interrupt() {
        if (take != null) {
            take.complete(null);
        }
    }

    private void take(ConsumerDeclaration consumer, Demand.Limits limits) {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        take = cancelled;
        // After a failure, heartbeats must resume as soon as the consumer works.
        Demand.Limits asked = hasFailed ? new Demand.Limits(limits.messages(), limits.bytes(), 0) : limits;
        connection
                .deliverResult(
                        context -> {
                            isInCall = true;
                            return source.take(context.until(cancelled), asked).thenApply(taken -> unsent = taken);
                        },
                        taken -> taken.stream()
                                .mapToLong(Delivery::getSerializedSize)
                                .sum(),
                        taken -> send(taken, consumer.flag("headers_only"), cancelled.isDone()))
                .whenComplete((ok, failure) -> {
                    take = null;
                    isInCall = false;
                    if (!unsent.isEmpty()) {
                        source.sent(unsent, 0);
                        unsent = List.of();
                    }
                    hasFailed = false;
                    if (failure != null && !cancelled.isDone()) {
                        failed(Errors.refusal(failure));
                    } else {
                        proceed();
                    }
                });
    }

    private void send(List<Delivery> taken, boolean isHeadersOnly, boolean wasInterrupted) {
        long nowNanos = System.nanoTime();
        unsent = List.of();
        int sent = 0;
        while (!isClosed && sent < taken.size() && demand.offer(message(taken.get(sent), isHeadersOnly), nowNanos)) {
            lastNumber = taken.get(sent).getNumber();
            lastSequence = taken.get(sent++).getRecord().getOffset() + 1;
        }
        connection.socket().countDelivered(sent);
        source.sent(taken, sent);
        demand.end(taken.isEmpty() && !wasInterrupted, nowNanos);
    }

    private LiveMessage message(Delivery delivery, boolean isHeadersOnly) {
        StoredRecord stored = delivery.getRecord();
        ByteString value = stored.getRecord().getValue();
        List<RecordHeader> headers = Replies.headers(stored);
        if (isHeadersOnly) {
            headers.add(Replies.header("Nats-Msg-Size", value.size()));
        }
        return new LiveMessage(
                Subject.parse(Replies.subject(stored, topic)),
                AckSubject.of(name, delivery).toSubject(stored.getAppendTime(), delivery.getPending()),
                new LogRecord(0, null, isHeadersOnly ? null : value.toByteArray(), headers));
    }

    /** After other failures the demand stays, and the next tick asks again. */
    private void failed(Refusal why) {
        switch (why.reason()) {
            case ERROR_REASON_GROUP_NOT_FOUND, ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_TOPIC_DELETED ->
                close(DELETED);
            case ERROR_REASON_PERMISSION_DENIED, ERROR_REASON_UNAUTHENTICATED -> {
                inboxes.refuse(JetStreamSession.PULL + name.tokens(), why);
                close(null);
            }
            // The consumer works, so heartbeats go on, and the next take waits for memory as long.
            case ERROR_REASON_OVERLOADED -> {}
            default -> hasFailed = true;
        }
    }

    /** @param status for the waiting pulls; null for none */
    void close(@Nullable String status) {
        if (!isClosed) {
            isClosed = true;
            interrupt();
            if (timer != null) {
                timer.cancel(false);
            }
            demand.close(status);
            onClosed.run();
        }
    }
}
