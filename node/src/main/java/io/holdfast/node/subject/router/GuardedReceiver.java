package io.holdfast.node.subject.router;

import io.holdfast.node.request.Principal;
import io.holdfast.node.security.UserRates;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.SessionSubscription;
import org.jspecify.annotations.Nullable;

/** Passes on the messages that a user may get: within the limit for consuming, and from a home by name only with its permission. */
final class GuardedReceiver implements LiveReceiver {
    private final LiveReceiver receiver;
    private final UserRates rates;
    private volatile boolean mayReadByName;
    private volatile @Nullable Principal limited;

    GuardedReceiver(LiveReceiver receiver, UserRates rates) {
        this.receiver = receiver;
        this.rates = rates;
    }

    /** Takes the user's present permissions and limits. Synchronized, so that an earlier answer cannot replace a later one. */
    synchronized void update(SessionAccess access, SubjectFilter filter) {
        mayReadByName = access.mayReadByName(filter);
        limited = access.limited(rates);
    }

    @Override
    public boolean receive(LiveMessage message, @Nullable Object sender) {
        if (message.origin() == LiveMessage.Origin.LOG_BY_NAME && !mayReadByName) {
            return false;
        }
        Principal user = limited;
        if (user == null
                || receiver.ignores(message)
                || rates.countLive(user, (int) message.record().sizeInBytes())) {
            return receiver.receive(message, sender);
        }
        SubscriberBacklog backlog = receiver.backlog();
        if (backlog != null) {
            backlog.countDropped(1);
        }
        return true;
    }

    @Override
    public void noResponders(Subject replyTo) {
        receiver.noResponders(replyTo);
    }

    @Override
    public @Nullable SubscriberBacklog backlog() {
        return receiver.backlog();
    }

    @Override
    public @Nullable SessionSubscription describe() {
        return receiver.describe();
    }
}
