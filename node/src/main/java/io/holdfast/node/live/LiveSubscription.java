package io.holdfast.node.live;

import io.holdfast.subject.SubjectFilter;

/** A subscription on this node. Any thread. */
public final class LiveSubscription extends Target implements AutoCloseable {
    final LiveReceiver receiver;
    /** What other nodes know of it. */
    final Interest announced;

    private final LiveBus bus;
    private volatile boolean isClosed;

    LiveSubscription(LiveBus bus, Interest interest, Interest announced, LiveReceiver receiver) {
        super(interest);
        this.announced = announced;
        this.bus = bus;
        this.receiver = receiver;
    }

    public SubjectFilter filter() {
        return interest.filter();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** Ends the subscription. Further calls do nothing. */
    @Override
    public void close() {
        synchronized (this) {
            if (isClosed) {
                return;
            }
            isClosed = true;
        }
        bus.remove(this);
    }
}
