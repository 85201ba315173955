package io.holdfast.protocols.mqtt.session.publish;

import com.codahale.metrics.Counter;
import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.BoundQueues;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Turn;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import io.holdfast.protocols.mqtt.session.client.Will;
import io.holdfast.protocols.mqtt.session.store.OwnedSession;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The services that the MQTT publishers of a node share. Any thread; no method blocks. */
public final class PublishContext {
    private static final Logger LOG = LoggerFactory.getLogger(PublishContext.class);

    private final Router router;
    private final RetainedMessages retained;
    private final Counter lost;

    public PublishContext(NodeContext node, Router router, RetainedMessages retained) {
        this.router = router;
        this.retained = retained;
        lost = node.metrics().registry().counter("holdfast.retained.failed");
    }

    public SessionPublisher open(
            RouterSession session, SessionListener listener, OwnedSession owned, SessionRequest request) {
        return new SessionPublisher(this, session, listener, owned, request.repeatsRefused());
    }

    /** Throws a refusal if the client may not publish the will, or its topic could not store it even with free room. */
    public void checkWill(RequestContext context, String clientId, Will will) {
        Subject subject = will.publication().message().subject();
        LogRecord stored = PublishHeaders.toStored(will.publication(), clientId);
        try (RouterSession session = router.open(() -> context, RouterSession.Listener.NONE)) {
            session.kept().checkForLater(subject, stored);
            checkRetain(session, subject, will.publication().retain());
        }
    }

    /** Throws a refusal if the user has lost the permission for a will. Returns whether the will may be stored. */
    boolean checkPermission(RequestContext context, Subject subject, boolean retain) {
        try (RouterSession session = router.open(() -> context, RouterSession.Listener.NONE)) {
            session.kept().hasHome(subject);
            checkRetain(session, subject, retain);
            return !session.isOnlyLive(subject);
        }
    }

    static void checkRetain(RouterSession session, Subject subject, boolean retain) {
        if (retain && session.isOnlyLive(subject)) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_PERMISSION_DENIED,
                    "send the reply without the retain flag, or ask an administrator for the permission to publish subject '"
                            + subject + "'");
        }
    }

    BoundQueues queues() {
        return router.queues();
    }

    CompletableFuture<TopicRow> topicOf(Subject subject) {
        return router.fallback().topicOf(subject);
    }

    CompletableFuture<Void> retain(Subject subject, LogRecord stored, Turn turn) {
        long expiresMs = PublishHeaders.expiresMs(stored);
        return retained.retain(subject, stored, expiresMs == PublishHeaders.NEVER ? 0 : expiresMs, turn);
    }

    void delivering(Subject subject, CompletableFuture<Void> delivered) {
        retained.delivering(subject, delivered);
    }

    CompletableFuture<Void> withdraw(Subject subject, Turn turn) {
        return retained.withdraw(subject, turn);
    }

    /** Counts the failure of a message whose client expects no answer. */
    @Nullable
    Void lost(Throwable failure) {
        lost.inc();
        LOG.debug("a message was not retained or not published: {}", failure.getMessage());
        return null;
    }
}
