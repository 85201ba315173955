package io.holdfast.node.subject.service;

import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.ResponseStream;
import io.holdfast.v1.SubjectMessage;
import io.holdfast.v1.SubscribeResponse;
import java.util.function.Supplier;

/** Collects the messages for a subscriber in responses, and adds its position to them. One thread at a time. */
final class SubscribeResponses {
    /** A response is full at this size. It then has room for a last message of up to 3.5 MiB in the 4 MiB that gRPC's clients accept. */
    static final int BYTES_MAX = 384 << 10;

    private static final int FIELD_BYTES = 8;

    private final ResponseStream<SubscribeResponse> to;
    private final RequestContext context;
    private final boolean withEachPosition;
    private final Supplier<String> position;
    private SubscribeResponse.Builder next = SubscribeResponse.newBuilder();
    private long bytes;
    private String sentPosition = "";
    private boolean hasSent;

    /** @param position empty if the subscriber has none */
    SubscribeResponses(
            RequestContext context,
            ResponseStream<SubscribeResponse> to,
            boolean withEachPosition,
            Supplier<String> position) {
        this.context = context;
        this.to = to;
        this.withEachPosition = withEachPosition;
        this.position = position;
    }

    /** Of the stream. */
    RequestContext context() {
        return context;
    }

    boolean isReady() {
        return to.isReady();
    }

    /** The response that {@link #send} sends. */
    SubscribeResponse.Builder next() {
        return next;
    }

    /** The position must be past a stored message already. */
    void add(SubjectMessage.Builder message) {
        if (withEachPosition && message.hasStored()) {
            message.setPosition(position.get());
        }
        SubjectMessage added = message.build();
        next.addMessages(added);
        bytes += added.getSerializedSize() + FIELD_BYTES;
    }

    boolean isFull() {
        return bytes >= BYTES_MAX;
    }

    /** Sends what was collected, with the position. */
    void send() {
        String now = position.get();
        if (!now.equals(sentPosition)) {
            next.setPosition(now);
            sentPosition = now;
        }
        sendAsItIs();
    }

    /** Sends live messages, which do not change the position. */
    void sendAsItIs() {
        to.send(next.build());
        next = SubscribeResponse.newBuilder();
        bytes = 0;
        hasSent = true;
    }

    /** Sends an empty response if none was sent since the call before. */
    void keepAlive() {
        if (!hasSent && isReady()) {
            send();
        }
        hasSent = false;
    }
}
