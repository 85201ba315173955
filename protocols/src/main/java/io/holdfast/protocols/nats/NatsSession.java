package io.holdfast.protocols.nats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.common.base.Strings;
import com.google.common.primitives.Bytes;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Refusal.Cure;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.OutgoingBytes;
import io.holdfast.node.gateway.ReconnectAnswers;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LiveReceiver;
import io.holdfast.node.subject.live.SubscriberBacklog;
import io.holdfast.node.subject.router.Router;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.node.subject.router.RouterSubscription;
import io.holdfast.protocols.nats.jetstream.JetStream;
import io.holdfast.protocols.nats.jetstream.JetStreamSession;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The messages and subscriptions of a NATS client that has logged in. On the event loop; messages for the client arrive on any thread. */
final class NatsSession {
    private static final Logger LOG = LoggerFactory.getLogger(NatsSession.class);

    private final CommandConnection connection;
    private final OutgoingBytes output;
    private final ClientOptions options;
    private final RouterSession router;
    private final JetStream shared;
    private final ReconnectAnswers reconnects;
    private final RecentRequests requests = new RecentRequests();
    private final Map<String, Subscription> bySid = new HashMap<>();
    /** A report of {@link #notStored} is among the many answers that wait for the client. */
    private volatile boolean hasUnreadReport;
    /** It has lost a message, and gets no later ones. Guarded by the output. */
    private boolean isSlow;

    /** Null until the client uses JetStream, like {@link #inboxes}. */
    private @Nullable JetStreamSession jetStream;

    private @Nullable SubscribedInboxes inboxes;

    NatsSession(CommandConnection connection, ClientOptions options, Router subjects, JetStream shared) {
        this.shared = shared;
        this.connection = connection;
        this.output = connection.output();
        this.options = options;
        this.reconnects = shared.reconnectAnswers();
        this.router = subjects.open(connection::context, this::notStored);
    }

    /** Any thread. No command of the client waits for this, so reports are left out while the client has not read the earlier ones. */
    private void notStored(Subject subject, Refusal why) {
        boolean isBehind = output.hasManyAnswers();
        if (!isBehind || !hasUnreadReport) {
            hasUnreadReport = isBehind;
            String reason = "storing the message has failed: " + why.message();
            output.answer(NatsErrors.line(NatsErrors.ofPublish(subject.toString(), reason)));
        }
    }

    void publish(LiveMessage message) {
        connection.socket().countPublished(1);
        if (hasUnreadReport && !output.hasManyAnswers()) {
            hasUnreadReport = false;
        }
        Subject replyTo = message.replyTo();
        RouterSession.HomeStream stream =
                replyTo == null && message.record().headers().isEmpty() ? null : router.streamOf(message.subject());
        if (replyTo != null && stream == null && options.wantsNoResponders()) {
            requests.add(replyTo);
        }
        if (stream != null) {
            jetStream().publish(stream, message);
        } else {
            router.publish(message);
        }
        CompletableFuture<Void> pause = router.pause();
        if (pause != null) {
            connection.holdUntil(pause, message.record().sizeInBytes());
            connection.pauseUntil(pause);
        }
    }

    JetStreamSession jetStream() {
        if (jetStream == null) {
            inboxes = new SubscribedInboxes(options.headers(), this::refuse);
            bySid.values().forEach(inboxes::add);
            jetStream = new JetStreamSession(shared, connection, inboxes, router);
        }
        return jetStream;
    }

    void findPushConsumers() {
        bySid.values().stream()
                .map(one -> one.filter.toString())
                .filter(shared::deliversTo)
                .distinct()
                .toList()
                .forEach(subject -> jetStream().subscribed(subject));
    }

    /** Has no effect if the id is in use, as in nats-server. */
    void subscribe(SubjectFilter filter, @Nullable String group, String sid) {
        Subscription known = bySid.get(sid);
        if (known != null && known.hasEnded()) {
            end(known);
        }
        if (!bySid.containsKey(sid)) {
            Subscription subscription = new Subscription(sid, filter, group);
            subscription.routed = router.subscribe(
                    filter,
                    group,
                    true,
                    subscription,
                    why -> connection.execute(() -> revoked(subscription, filter, group, why)));
            bySid.put(sid, subscription);
            reconnects
                    .take(connection.context().principal(), subscription.name())
                    .ifPresent(frame -> output.answer(frame.toByteArray()));
            if (inboxes != null) {
                inboxes.add(subscription);
            }
            if (filter.isExact() && (jetStream != null || shared.deliversTo(filter.toString()))) {
                jetStream().subscribed(filter.toString());
            }
        }
    }

    private void revoked(Subscription subscription, SubjectFilter filter, @Nullable String group, Refusal why) {
        end(subscription);
        refuse(why, NatsErrors.ofSubscribe(filter.toString(), group, why));
    }

    /** Sends the text, unless the login has ended. Then the client must connect again, with new credentials. */
    void refuse(Refusal why, String text) {
        if (why.reason() == ErrorReason.ERROR_REASON_UNAUTHENTICATED || why.cure() == Cure.NEW_LOGIN) {
            output.answer(NatsErrors.line(NatsErrors.LOGIN_EXPIRED));
            connection.close();
        } else {
            output.answer(NatsErrors.line(text));
        }
    }

    void unsubscribe(String sid, long messagesMax) {
        Subscription subscription = bySid.get(sid);
        if (subscription != null) {
            subscription.limitTo(messagesMax);
            if (subscription.hasEnded()) {
                end(subscription);
            }
        }
    }

    private void end(Subscription subscription) {
        subscription.limitTo(0);
        if (inboxes != null) {
            inboxes.remove(subscription);
            reconnects.withdraw(connection.context().principal(), subscription.name());
        }
        if (bySid.remove(subscription.sid, subscription) && subscription.routed != null) {
            subscription.routed.close();
        }
    }

    /** See {@link RouterSession#flushed}. */
    CompletableFuture<Void> flushed() {
        return jetStream == null ? router.flushed() : CompletableFuture.allOf(router.flushed(), jetStream.synced());
    }

    void close() {
        bySid.values().forEach(subscription -> subscription.limitTo(0));
        bySid.clear();
        router.close();
        if (jetStream != null) {
            jetStream.close();
        }
    }

    /** Without an error line, as in nats-server: Go's client would not reconnect after one. */
    private void closeAsSlow() {
        LOG.info(
                "closing the connection of {}: it is a slow consumer, and has lost a message",
                connection.socket().address());
        connection.close();
    }

    private final class Subscription implements LiveReceiver, SubscribedInboxes.Inbox {
        private final SubjectFilter filter;
        private final String group;
        private final String sid;
        private final byte[] sidBytes;
        private @Nullable RouterSubscription routed;

        // Guarded by the output, so that no message follows the PONG after an UNSUB. Clients that drain rely on that.
        private long delivered;
        private long messagesMax = Long.MAX_VALUE;

        Subscription(String sid, SubjectFilter filter, @Nullable String group) {
            this.filter = filter;
            this.group = Strings.nullToEmpty(group);
            this.sid = sid;
            this.sidBytes = sid.getBytes(ISO_8859_1);
        }

        void limitTo(long maximum) {
            synchronized (output) {
                messagesMax = hasEnded() ? 0 : maximum;
            }
        }

        boolean hasEnded() {
            synchronized (output) {
                return delivered >= messagesMax;
            }
        }

        @Override
        public boolean receive(LiveMessage message, @Nullable Object sender) {
            boolean isWanted = options.wantsEcho() || sender != router;
            return isWanted && deliver(MessageFrame.of(message, options.headers()));
        }

        @Override
        public void noResponders(Subject replyTo) {
            if (requests.contains(replyTo)) {
                deliver(MessageFrame.noResponders(replyTo));
            }
        }

        private boolean deliver(MessageFrame frame) {
            synchronized (output) {
                if (delivered >= messagesMax || isSlow || output.hasEnded()) {
                    return false;
                }
                if (!output.message(frame.head(), sidBytes, frame.tail())) {
                    isSlow = true;
                    connection.execute(NatsSession.this::closeAsSlow);
                } else if (++delivered == messagesMax) {
                    connection.execute(() -> end(this));
                }
                return true;
            }
        }

        @Override
        public boolean send(MessageFrame frame, boolean isAnswer) {
            synchronized (output) {
                if (delivered >= messagesMax || output.hasEnded()) {
                    return false;
                }
                if (isAnswer) {
                    output.answer(Bytes.concat(frame.head(), sidBytes, frame.tail()));
                } else {
                    output.delivery(
                            Bytes.concat(frame.head(), sidBytes),
                            List.of(UnsafeByteOperations.unsafeWrap(frame.tail())));
                }
                if (++delivered == messagesMax) {
                    connection.execute(() -> end(this));
                }
                return true;
            }
        }

        @Override
        public void sendAfterReconnect(MessageFrame frame) {
            reconnects.leave(
                    connection.context().principal(),
                    name(),
                    UnsafeByteOperations.unsafeWrap(Bytes.concat(frame.head(), sidBytes, frame.tail())));
        }

        /** Clients keep the ids of their subscriptions when they reconnect. */
        String name() {
            return "SUB " + filter + " " + sid;
        }

        @Override
        public SubjectFilter filter() {
            return filter;
        }

        @Override
        public String group() {
            return group;
        }

        @Override
        public SubscriberBacklog backlog() {
            return output.backlog();
        }
    }
}
