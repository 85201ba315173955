package io.holdfast.protocols.mqtt.session.publish;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ConnectionEpoch;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.router.DurableMessages;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.protocols.mqtt.retained.RetainedMessages;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Turn;
import io.holdfast.protocols.mqtt.session.client.FinalRefusals;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.store.OwnedSession;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the messages of one MQTT connection, in their order. A message is retained before it is stored or delivered, so a new subscriber
 * gets it in one way or the other. In memory only. Only on the connection's thread; no method blocks. Each failure is a {@link Refusal}.
 */
public final class SessionPublisher {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final PublishContext publishing;
    private final RouterSession session;
    private final DurableMessages kept;
    private final DurableMessages.OrderedStore topics;
    private final SessionListener listener;
    private final PublishQueue queue;
    private final String clientId;
    private final long epoch;
    private long sequence;

    SessionPublisher(
            PublishContext publishing,
            RouterSession session,
            SessionListener listener,
            OwnedSession owned,
            boolean repeatsRefused) {
        this.publishing = publishing;
        this.session = session;
        this.kept = session.kept();
        this.listener = listener;
        this.queue = new PublishQueue(
                listener.thread(), new SubjectOrder(owned.earlierWills(), kept::delivered), repeatsRefused);
        this.clientId = owned.clientId();
        this.epoch = owned.epoch();
        ConnectionEpoch connection = ConnectionEpoch.newBuilder()
                .setClient(RetainedMessages.clientHash(clientId))
                .setEpoch(epoch)
                .build();
        this.topics = kept.ordered(
                () -> owned.isLost() ? connection.toBuilder().setLost(true).build() : connection, queue::isSentAgain);
    }

    /** At most once. Throws a refusal that is known at once; the listener gets later ones. A message that cannot be retained is still delivered. */
    public void publish(Publication publication) {
        PublishContext.checkRetain(session, publication.message().subject(), publication.retain());
        Subject subject = publication.message().subject();
        if (!publication.retain() && queue.tryPass(subject)) {
            publishNow(publication);
            return;
        }
        LogRecord stored = PublishHeaders.toStored(publication, clientId);
        int bytes = kept.check(subject, stored);
        CompletableFuture<Void> retained = publication.retain() ? publishing.retain(subject, stored, nextTurn()) : DONE;
        CompletableFuture<Void> delivered = queue.add(
                        subject, Qos.AT_MOST_ONCE, bytes, retained.exceptionally(failure -> null), () -> {
                            publishNow(publication);
                            return retained;
                        })
                .exceptionally(failure -> {
                    listener.notStored(Errors.refusal(failure));
                    return publishing.lost(failure);
                });
        if (publication.retain()) {
            publishing.delivering(subject, delivered);
        }
    }

    private void publishNow(Publication publication) {
        LiveMessage message = publication.message();
        boolean isMarked = kept.hasHome(message.subject()) || PublishHeaders.areNeededLive(publication);
        session.publish(isMarked ? PublishHeaders.mark(publication, clientId) : message);
    }

    /** At least once. Completes when a majority has flushed the message, unless it is a reply that is only live. */
    public CompletableFuture<Void> store(Publication publication) {
        if (session.isOnlyLive(publication.message().subject())) {
            return reply(publication);
        }
        LiveMessage message = PublishHeaders.mark(publication, clientId);
        LogRecord stored = RecordSubjects.with(message.record(), message.subject(), message.replyTo());
        try {
            int bytes = admit(message.subject(), stored);
            CompletableFuture<TopicRow> topic = publishing.topicOf(message.subject());
            return add(publication, stored, bytes, topic, () -> topics.store(message, topic.join()));
        } catch (Refusal refusal) {
            return await(publication, CompletableFuture.failedFuture(refusal));
        }
    }

    private CompletableFuture<Void> reply(Publication publication) {
        try {
            publish(new Publication(publication.message(), Qos.AT_MOST_ONCE, publication.retain()));
            return await(publication, DONE);
        } catch (Refusal refusal) {
            return await(publication, CompletableFuture.failedFuture(refusal));
        }
    }

    /** Exactly once: checks permission, size and rate, and retains the message if it asks for that. Then calls {@code receive}. */
    public CompletableFuture<Void> storeOnce(Publication publication, Supplier<CompletableFuture<Void>> receive) {
        LogRecord stored = PublishHeaders.toStored(publication, clientId);
        try {
            int bytes = admit(publication.message().subject(), stored);
            return add(publication, stored, bytes, DONE, () -> kept.hold(stored, receive));
        } catch (Refusal refusal) {
            return await(publication, CompletableFuture.failedFuture(refusal));
        }
    }

    /** Later messages do not overtake one that needs no step: it is refused, or a duplicate whose first copy may still wait. */
    public CompletableFuture<Void> await(Publication publication, CompletableFuture<Void> result) {
        return queue.addResult(publication.message().subject(), publication.qos(), result);
    }

    private int admit(Subject subject, LogRecord stored) {
        int bytes = kept.check(subject, stored);
        kept.count(subject, bytes);
        return bytes;
    }

    /** Retains the message first if it asks for that, and withdraws it if the step refuses it for good. */
    private CompletableFuture<Void> add(
            Publication publication,
            LogRecord stored,
            int bytes,
            CompletableFuture<?> ready,
            Supplier<CompletableFuture<Void>> step) {
        Subject subject = publication.message().subject();
        if (!publication.retain()) {
            return queue.add(subject, publication.qos(), bytes, ready, step);
        }
        Turn turn = nextTurn();
        CompletableFuture<Void> retained = publishing.retain(subject, stored, turn);
        CompletableFuture<Void> delivered =
                queue.add(subject, publication.qos(), bytes, CompletableFuture.allOf(ready, retained), step);
        CompletableFuture<Void> settled = delivered.exceptionallyCompose(failure -> {
            Refusal refusal = Errors.refusal(failure);
            CompletableFuture<Void> withdrawn = FinalRefusals.isFinal(refusal)
                    ? retained.thenCompose(ok -> publishing.withdraw(subject, turn))
                    : DONE;
            return withdrawn.handle((ok, ignored) -> {
                throw refusal;
            });
        });
        publishing.delivering(subject, settled);
        return settled;
    }

    private Turn nextTurn() {
        return new Turn(clientId, epoch, ++sequence, 0);
    }

    /** Null if the client may publish more. Otherwise stop reading until the future completes. It never fails. */
    public @Nullable CompletableFuture<Void> pause() {
        CompletableFuture<Void> forRouter = session.pause();
        CompletableFuture<Void> forQueue = queue.room();
        if (forQueue == null || forRouter == null) {
            return forQueue == null ? forRouter : forQueue;
        }
        return CompletableFuture.allOf(forRouter, forQueue);
    }

    /**
     * Completes when the messages so far are retained, stored and delivered live, or refused. For those of {@link #storeOnce}, it waits only
     * for the call of {@code receive}. Never fails.
     */
    public CompletableFuture<Void> settled() {
        return queue.afterAll(kept::stored);
    }
}
