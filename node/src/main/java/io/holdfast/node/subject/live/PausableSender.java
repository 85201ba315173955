package io.holdfast.node.subject.live;

/** A sender of {@link LiveBus#publish} that can wait for subscribers that are far behind, but still make progress. */
public interface PausableSender {
    /**
     * Asks the sender to stop reading from its client. Called inside {@code publish}, at most once for each message. The times of
     * consecutive messages do not add up: a sender that pauses already may ignore the call.
     *
     * @param millis from 1 to 100
     */
    void pause(int millis);
}
