package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** The connection to which an MQTT session delivers. Any thread. */
record SessionConnection(String id, Supplier<RequestContext> contexts, RouterSession router, SessionListener listener) {
    RequestContext context() {
        return contexts.get();
    }

    Executor thread() {
        return listener.thread();
    }

    /** Ends the connection. */
    void fail(Refusal why) {
        listener.end(
                switch (why.reason()) {
                    case ERROR_REASON_PERMISSION_DENIED, ERROR_REASON_UNAUTHENTICATED -> DisconnectReason.NOT_PERMITTED;
                    default -> DisconnectReason.UNAVAILABLE;
                },
                why.message());
    }

    boolean hasPublished(LiveMessage message) {
        return id.equals(PublishHeaders.clientId(message.record()));
    }
}
