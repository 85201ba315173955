package io.holdfast.protocols.nats.jetstream;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.subject.Subject;

/** The subscriptions of one client, to which JetStream sends without the router. On the event loop. */
public interface ClientInboxes {
    /** Whether a subscription matches the subject. */
    boolean listens(Subject subject);

    /** Whether a subscription has exactly this subject and this queue group, which is empty for none. */
    boolean isSubscribed(Subject subject, String group);

    /** Sends a short message. The connection pauses while many are unread. Returns whether a subscription has taken it. */
    boolean answer(LiveMessage message);

    /** The same for a message of any size, whose memory the caller counts. It can have another subject than the inbox. */
    boolean deliver(Subject inbox, LiveMessage message);

    /** The client gets this message only if it soon renews its subscription in another connection, to any node. */
    void answerAfterReconnect(LiveMessage message);

    /** Reports a request that has no error of its own. */
    void refuse(String subject, Refusal why);
}
