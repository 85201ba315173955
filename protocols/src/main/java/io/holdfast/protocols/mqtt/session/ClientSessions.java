package io.holdfast.protocols.mqtt.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.BoundQueues;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import io.holdfast.protocols.mqtt.session.client.Will;
import io.holdfast.protocols.mqtt.session.delivery.SessionDeliveries;
import io.holdfast.protocols.mqtt.session.publish.PublishContext;
import io.holdfast.protocols.mqtt.session.publish.SessionPublisher;
import io.holdfast.protocols.mqtt.session.store.OwnedSession;
import io.holdfast.protocols.mqtt.session.store.SessionStore;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Opens the MQTT sessions of this node's connections. Any thread. */
public final class ClientSessions {
    private final Router router;
    private final SessionStore store;
    private final PublishContext publishing;
    private final SessionDeliveries deliveries;

    public ClientSessions(Router router, SessionStore store, PublishContext publishing, SessionDeliveries deliveries) {
        this.router = router;
        this.store = store;
        this.publishing = publishing;
        this.deliveries = deliveries;
    }

    /**
     * Begins or resumes a session, and ends the connection that has it. The caller must close the result, also if its connection has ended
     * meanwhile. Fails with a {@link Refusal}.
     *
     * @param contexts the context of a request that the client makes now; called on any thread
     */
    public CompletableFuture<ClientSession> open(
            Supplier<RequestContext> contexts, SessionRequest request, SessionListener listener) {
        return CompletableFuture.completedFuture(contexts)
                .thenCompose(source -> claim(source.get(), request, listener))
                .thenComposeAsync(owned -> join(contexts, owned, request, listener), listener.thread());
    }

    private CompletableFuture<OwnedSession> claim(
            RequestContext context, SessionRequest request, SessionListener listener) {
        Will will = request.will();
        if (will != null) {
            publishing.checkWill(context, request.clientId(), will);
        }
        return store.claim(context, request, listener::end);
    }

    private CompletableFuture<ClientSession> join(
            Supplier<RequestContext> contexts, OwnedSession owned, SessionRequest request, SessionListener listener) {
        RouterSession routed = router.open(contexts, (subject, why) -> {
            if (!why.facts().containsKey(BoundQueues.OVERFLOW)) {
                listener.notStored(why);
            }
        });
        SessionPublisher publisher = publishing.open(routed, listener, owned, request);
        return CompletableFuture.completedFuture(owned)
                .thenCompose(row -> deliveries.open(contexts, routed, stored(row), request, listener))
                .thenApply(delivery -> new ClientSession(owned, routed, publisher, delivery))
                .whenComplete((session, failure) -> {
                    if (failure != null) {
                        routed.close();
                        owned.close(false, request.expirySeconds()); // the will of a refused client does not count
                    }
                });
    }

    private static SessionDeliveries.Stored stored(OwnedSession owned) {
        return new SessionDeliveries.Stored(owned.isPersistent(), owned.subscriptions(), owned.progress(), owned::save);
    }

    /** See {@link SessionStore#drain}. */
    public void drain() {
        store.drain();
    }
}
