package io.holdfast.node.gateway.http;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayStream;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.MissedRecords;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends the responses of a subscription as server-sent events. The answer begins when the subscription is confirmed, so a refused one gets
 * the status of its error. Any thread.
 */
final class SubjectEvents implements GatewayStream.Receiver<SubscribeResponse> {
    /** The connection takes the stream at once, unless the request asks only for the headers. */
    private static final int TAKEN_WITHIN_SECONDS = 10;

    private final MessageJson json;
    private final CompletableFuture<Answer> answer = new CompletableFuture<>();
    private final CompletableFuture<EventStream> taken = new CompletableFuture<>();

    // Guarded by this object.
    private @Nullable EventStream stream;
    /** Events that wait for the stream. */
    private final EventBatch unsent = new EventBatch();

    private String position = "";
    private String sentPosition = "";
    private boolean hasEnded;

    private SubjectEvents(MessageJson json) {
        this.json = json;
    }

    static CompletableFuture<Answer> subscribe(
            GatewayContext gateway, RequestContext context, SubscribeRequest request, MessageJson json) {
        SubjectEvents events = new SubjectEvents(json);
        GatewayStream<SubscribeRequest, SubscribeResponse> call =
                gateway.operations().open(context, SubjectServiceGrpc.getSubscribeMethod(), gateway.executor(), events);
        call.send(request.toBuilder().setMessagePositions(true).build());
        events.taken.whenComplete((stream, failure) -> {
            if (failure == null) {
                stream.closed().whenComplete((ok, broken) -> call.cancel());
                stream.whenReady(call::resume);
                call.resume();
            } else {
                call.cancel();
                events.ended(null);
            }
        });
        return events.answer;
    }

    private void take(EventStream opened) {
        synchronized (this) {
            stream = opened;
            flush();
        }
        taken.complete(opened);
    }

    @Override
    public synchronized boolean isReady() {
        return stream != null && stream.isReady();
    }

    @Override
    public synchronized void receive(SubscribeResponse response) {
        position = response.getPosition().isEmpty() ? position : response.getPosition();
        if (response.hasSubscribed()) {
            unsent.append(Event.named("subscribed", id(position), json.bytes(response.getSubscribed())));
            taken.orTimeout(TAKEN_WITHIN_SECONDS, TimeUnit.SECONDS);
            answer.complete(Answer.events(this::take));
        }
        if (response.getDropped() > 0) {
            unsent.append(Event.dropped(response.getDropped()));
        }
        for (SubjectMessage message : response.getMessagesList()) {
            unsent.append(
                    id(message.getPosition()),
                    json,
                    message.toBuilder().clearPosition().build());
        }
        for (MissedRecords missed : response.getMissedList()) {
            unsent.append(Event.deleted(id(position), missed));
        }
        if (unsent.size() == 0) {
            unsent.append(position.equals(sentPosition) ? Event.HEARTBEAT : Event.position(id(position)));
        }
        flush();
    }

    /** Remembers the last id of the client. An event without one leaves it as it is. */
    private String id(String next) {
        sentPosition = next.isEmpty() ? sentPosition : next;
        return next;
    }

    @Override
    public synchronized void ended(@Nullable Refusal failure) {
        if (failure != null && answer.completeExceptionally(failure)) {
            return;
        }
        if (failure != null) {
            unsent.append(Event.last(failure));
        }
        hasEnded = true;
        flush();
    }

    private void flush() {
        if (stream == null) {
            return;
        }
        stream.send(unsent.take());
        if (hasEnded) {
            stream.end();
        }
    }
}
