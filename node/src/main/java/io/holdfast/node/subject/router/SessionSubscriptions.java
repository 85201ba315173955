package io.holdfast.node.subject.router;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.connection.ClientConnection;
import io.holdfast.node.connection.SubscriptionList;
import io.holdfast.node.request.OpenCall;
import io.holdfast.node.subject.live.LiveBus;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.LiveSubscription;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.SessionSubscription;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one session. It ends those whose permission or login is gone. Any thread. */
final class SessionSubscriptions implements OpenCall, SubscriptionList {
    private final Router router;
    private final SessionAccess access;
    /** Guarded by this object, like all that follows. */
    private final Set<RouterSubscription> open = new HashSet<>();

    /** Those that do not count for the limit of the connection. */
    private final Set<RouterSubscription> uncounted = new HashSet<>(0);

    private ClientConnection client = ClientConnection.NONE;
    private boolean isClosed;

    SessionSubscriptions(Router router, SessionAccess access) {
        this.router = router;
        this.access = access;
    }

    /** See {@link RouterSession#subscribe}. */
    RouterSubscription add(
            SubjectFilter filter,
            @Nullable String group,
            boolean wantsLogs,
            LiveReceiver receiver,
            Consumer<Refusal> onEnded,
            boolean counts) {
        Object users = users();
        access.checkSubscribe(filter);
        GuardedReceiver guarded =
                router.node.access().isEnforced() ? new GuardedReceiver(receiver, router.rates) : null;
        if (guarded != null) {
            guarded.update(access, filter);
        }
        if (counts) {
            checkRoom();
        }
        int bytes = LiveBus.heapBytes(filter, group) + receiver.heapBytes();
        takeMemory(bytes);
        LiveSubscription live;
        try {
            live = router.bus.subscribe(filter, group, wantsLogs, guarded == null ? receiver : guarded);
        } catch (Refusal refusal) {
            access.connection().release(bytes);
            throw refusal;
        }
        RouterSubscription subscription = new RouterSubscription(this, live, guarded, onEnded, bytes);
        if (!register(subscription, counts)) {
            access.connection().release(bytes);
            subscription.close();
        } else if (guarded != null && users != users()) {
            // The check after that change may have missed the subscription.
            router.node.executor().execute(() -> check(subscription));
        }
        return subscription;
    }

    /** Each protocol has an error for too many subscriptions. */
    private void takeMemory(int bytes) {
        try {
            access.connection().take(bytes);
        } catch (Refusal noMemory) {
            throw Refusal.of(ErrorReason.ERROR_REASON_QUOTA_EXCEEDED, noMemory.message());
        }
    }

    private Object users() {
        return router.node.state().image().users();
    }

    private synchronized void checkRoom() {
        int max = router.node.config().limits().subscriptionsMax();
        if (count() >= max) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "end other subscriptions, or raise limits.subscriptions: this connection has " + max);
        }
    }

    /** Returns false if the session is closed. */
    private synchronized boolean register(RouterSubscription subscription, boolean counts) {
        if (!isClosed) {
            open.add(subscription);
            if (!counts) {
                uncounted.add(subscription);
            }
            router.node.access().openCalls().add(this);
            client = access.client();
            client.consumers().addSubscriptions(this);
        }
        return !isClosed;
    }

    /** Returns false if it had ended before. */
    synchronized boolean remove(RouterSubscription subscription) {
        uncounted.remove(subscription);
        boolean wasOpen = open.remove(subscription);
        if (wasOpen) {
            access.connection().release(subscription.heapBytes);
        }
        return wasOpen;
    }

    @Override
    public synchronized int count() {
        return open.size() - uncounted.size();
    }

    @Override
    public synchronized List<SessionSubscription> describe(int countMax) {
        return open.stream()
                .filter(one -> !uncounted.contains(one))
                .limit(countMax)
                .map(RouterSubscription::describe)
                .toList();
    }

    @Override
    public void checkCredentials() {
        if (!access.isProven()) {
            checkAgain();
        }
    }

    @Override
    public void checkAgain() {
        List<RouterSubscription> all;
        synchronized (this) {
            all = List.copyOf(open);
        }
        all.forEach(this::check);
    }

    private void check(RouterSubscription subscription) {
        try {
            access.checkSubscribe(subscription.filter());
            subscription.update(access);
        } catch (Refusal refusal) {
            subscription.end(refusal);
        }
    }

    void close() {
        List<RouterSubscription> all;
        synchronized (this) {
            isClosed = true;
            router.node.access().openCalls().remove(this);
            client.consumers().removeSubscriptions(this);
            all = List.copyOf(open);
        }
        all.forEach(RouterSubscription::close);
    }
}
