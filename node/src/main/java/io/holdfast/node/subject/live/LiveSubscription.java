package io.holdfast.node.subject.live;

import com.google.common.base.Strings;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.SessionSubscription;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription on this node. Any thread. */
public final class LiveSubscription extends LiveTarget implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSubscription.class);

    final LiveReceiver receiver;
    /** What other nodes know of it. */
    final Interest announced;

    private final LiveBus bus;
    private volatile boolean isClosed;
    private volatile boolean hasFailed;

    LiveSubscription(LiveBus bus, Interest interest, Interest announced, LiveReceiver receiver) {
        super(interest);
        this.announced = announced;
        this.bus = bus;
        this.receiver = receiver;
    }

    public SessionSubscription describe() {
        SessionSubscription own = receiver.describe();
        String filter = filter().toString();
        return own != null
                ? own
                : SessionSubscription.newBuilder()
                        .setName(filter)
                        .addFilters(filter)
                        .setGroup(Strings.nullToEmpty(interest.group()))
                        .build();
    }

    public SubjectFilter filter() {
        return interest.filter();
    }

    boolean isClosed() {
        return isClosed;
    }

    /** See {@link LiveReceiver#receive}. A receiver that fails loses the message: the thread belongs to a publisher or a link. */
    boolean receive(LiveMessage message, @Nullable Object sender) {
        try {
            return receiver.receive(message, sender);
        } catch (RuntimeException e) {
            lost(e);
            return true;
        }
    }

    void noResponders(Subject replyTo) {
        try {
            receiver.noResponders(replyTo);
        } catch (RuntimeException e) {
            lost(e);
        }
    }

    private void lost(RuntimeException failure) {
        bus.countDropped(receiver.backlog());
        if (!hasFailed) {
            hasFailed = true;
            LOG.warn("a subscriber of {} loses messages after an unexpected failure", filter(), failure);
        }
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
