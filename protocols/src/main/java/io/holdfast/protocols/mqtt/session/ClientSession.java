package io.holdfast.protocols.mqtt.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.DeliveryAck;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.client.SessionRequest;
import io.holdfast.protocols.mqtt.session.delivery.SessionDelivery;
import io.holdfast.protocols.mqtt.session.publish.SessionPublisher;
import io.holdfast.protocols.mqtt.session.store.OwnedSession;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The operations of one MQTT connection on its session. Only on {@link SessionListener#thread}; no method blocks. Futures complete on any
 * thread, and fail with a {@link Refusal}.
 */
public final class ClientSession {
    private final OwnedSession owned;
    private final RouterSession router;
    private final SessionPublisher publisher;
    private final SessionDelivery delivery;
    private final UnreleasedIds unreleased = new UnreleasedIds();

    ClientSession(OwnedSession owned, RouterSession router, SessionPublisher publisher, SessionDelivery delivery) {
        this.owned = owned;
        this.router = router;
        this.publisher = publisher;
        this.delivery = delivery;
    }

    /** Whether an earlier connection has begun the session. */
    public boolean isResumed() {
        return owned.isResumed();
    }

    /** The client knows that it is connected. Deliveries begin, first those that it has not acknowledged. */
    public void start() {
        delivery.start();
    }

    /**
     * Publishes at most once. Ask {@link #pause} afterwards.
     *
     * @throws Refusal if the message is neither delivered nor stored
     */
    public void publish(Publication publication) {
        publisher.publish(publication);
    }

    /** Publishes at least once. Completes when a majority has flushed the message. Ask {@link #pause} afterwards. */
    public CompletableFuture<Void> store(Publication publication) {
        return publisher.store(publication);
    }

    /** As {@link #store}, but exactly once: until {@link #release}, a message with this packet id is a duplicate. */
    public CompletableFuture<Void> storeOnce(int packetId, Publication publication) {
        if (!owned.storesPacketIds() || router.isOnlyLive(publication.message().subject())) {
            return unreleased.storeOnce(packetId, () -> store(publication));
        }
        return owned.hasReceived(packetId)
                ? publisher.await(publication, owned.receive(packetId, publication))
                : publisher.storeOnce(publication, () -> owned.receive(packetId, publication));
    }

    /** Completes when the client can use the packet id for a new message; with false if the id was not in use. */
    public CompletableFuture<Boolean> release(int packetId) {
        boolean wasInMemory = unreleased.release(packetId);
        return owned.storesPacketIds()
                ? owned.release(packetId).thenApply(wasStored -> wasStored || wasInMemory)
                : CompletableFuture.completedFuture(wasInMemory);
    }

    /** Null if the client may publish more. Otherwise the connection should stop reading until the future completes. It never fails. */
    public @Nullable CompletableFuture<Void> pause() {
        return publisher.pause();
    }

    /** See {@link SessionPublisher#settled}. */
    public CompletableFuture<Void> settled() {
        return publisher.settled();
    }

    /** The QoS that a subscription gets. */
    public static Qos granted(ClientSubscription subscription) {
        return SessionDelivery.granted(subscription);
    }

    /** See {@link SessionDelivery#subscribe}. */
    public List<CompletableFuture<Runnable>> subscribe(List<ClientSubscription> subscriptions) {
        return delivery.subscribe(subscriptions);
    }

    /** See {@link SessionDelivery#unsubscribe}. */
    public List<CompletableFuture<Boolean>> unsubscribe(List<String> names) {
        return delivery.unsubscribe(names);
    }

    public int subscriptions() {
        return delivery.subscriptions();
    }

    /** See {@link SessionDelivery#answered}. */
    public boolean answered(int packetId, DeliveryAck answer) {
        return delivery.answered(packetId, answer);
    }

    /**
     * The connection has ended. Messages that were accepted are still stored, before the will. The future completes when the cluster knows,
     * and never fails.
     *
     * @param expirySeconds replaces {@link SessionRequest#expirySeconds}
     */
    public CompletableFuture<Void> close(boolean publishWill, long expirySeconds) {
        return CompletableFuture.allOf(delivery.close(), publisher.settled()).thenCompose(ok -> {
            router.close();
            return owned.close(publishWill, expirySeconds);
        });
    }
}
