package io.holdfast.protocols.mqtt.session.client;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.SubscriberBacklog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * The callbacks through which an MQTT session reaches its connection. Any thread may call it, also after it has closed. No method blocks. The
 * client gets all in the order of the calls.
 */
public interface SessionListener {
    /** The one thread on which the connection calls its session. It also runs tasks after the connection has closed. */
    Executor thread();

    /**
     * Sends a message. One at {@link Qos#AT_MOST_ONCE} counts for {@link #backlog}, and is dropped if that is full.
     *
     * @return false if the connection has closed, or the message is larger than the client accepts. No acknowledgement follows then
     */
    boolean deliverLive(ClientDelivery delivery);

    /**
     * Sends a message of any QoS, and never drops it. The caller waits for {@link #whenRoom} after a few.
     *
     * @return false if the message is larger than the client accepts. It then counts as acknowledged
     */
    boolean deliver(ClientDelivery delivery);

    /** The second step of {@link Qos#EXACTLY_ONCE}: the message with this packet id is never sent again. */
    void release(int packetId);

    /** Completes when few bytes of {@link #deliver} wait for the client, or the connection has closed. */
    CompletableFuture<Void> whenRoom();

    SubscriberBacklog backlog();

    ConsumerConnection connection();

    /** What the node says about itself now. Each subject begins with {@code $SYS}. */
    List<LiveMessage> status();

    /** The connection tells its client, closes, and then closes the session. Only the first call counts. */
    void end(DisconnectReason why, String message);

    /** A message at {@link Qos#AT_MOST_ONCE} has no answer, so only the end of the connection can report that it was refused. */
    default void notStored(Refusal why) {
        end(DisconnectReason.UNAVAILABLE, "a message was not stored: " + why.message());
    }
}
