package io.holdfast.protocols.mqtt.session.store;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.AwaitedMessage;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionAnswer;
import io.holdfast.internal.v1.SessionClose;
import io.holdfast.internal.v1.SessionMessage;
import io.holdfast.internal.v1.SessionOperation;
import io.holdfast.internal.v1.SessionReceipt;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SessionSave;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.WaitingWill;
import io.holdfast.node.request.Errors;
import io.holdfast.protocols.mqtt.session.client.DisconnectReason;
import io.holdfast.protocols.mqtt.session.client.Publication;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.WriteOutcome;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * An MQTT session while one connection has it. Operations are stored in the order of the calls, exactly once, and only while no later
 * connection has claimed the session. Any thread; no method blocks. Futures complete on any thread, and fail with a {@link Refusal}.
 */
public final class OwnedSession {
    static final String TAKEN_OVER = "use another client id: a newer connection has this one";

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    private static final int SUBSCRIPTIONS_BYTES_MAX = 256 << 10;
    private static final int PROGRESS_BYTES_MAX = 128 << 10;

    /** Of all compressed pages, so that a request can restore the session. */
    private static final int PAGES_BYTES_MAX = 10 << 20;

    private final ShardLink link;
    private final String clientId;
    private final long epoch;
    private final boolean isResumed;
    private final boolean isPersistent;
    private final SessionRow row;
    private final List<WaitingWill> earlierWills;
    private final BiConsumer<DisconnectReason, String> onLost;
    /** By packet id. Each future completes when the shard has the message, or has refused it. */
    private final Map<Integer, CompletableFuture<Void>> received = new ConcurrentHashMap<>();

    /** By the number of the page. */
    private final Map<Integer, Integer> pageBytes = new ConcurrentHashMap<>(0);

    private final AtomicBoolean isEnded = new AtomicBoolean();
    private final AtomicBoolean isClosing = new AtomicBoolean();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile boolean isHandedOver;
    private volatile CompletableFuture<Void> lastReceipt = DONE;
    private volatile CompletableFuture<Boolean> lastRelease = CompletableFuture.completedFuture(false);

    /** @param row empty unless the session is resumed */
    OwnedSession(
            ShardLink link,
            SessionOperation claim,
            SessionAnswer answer,
            SessionRow row,
            List<WaitingWill> wills,
            BiConsumer<DisconnectReason, String> onLost) {
        this.link = link;
        this.row = row;
        this.onLost = onLost;
        clientId = claim.getClientId();
        epoch = answer.getEpoch();
        earlierWills = wills.stream()
                .filter(will -> will.getClientId().equals(claim.getClientId()))
                .toList();
        isResumed = answer.getExisted();
        isPersistent = claim.getClaim().getExpirySeconds() > 0;
        row.getReceivedList().forEach(packet -> received.put(packet.getPacketId(), DONE));
        row.getPagesList().forEach(page -> pageBytes.put(page.getNumber(), page.getSerializedSize()));
    }

    public String clientId() {
        return clientId;
    }

    /** Higher than that of every earlier connection with this client id. */
    public long epoch() {
        return epoch;
    }

    /** Whether the session was taken from this node without notice. After a handover, the accepted messages are still stored if they come first. */
    public boolean isLost() {
        return !isHandedOver && link.find(epoch) == null;
    }

    /** Whether an earlier connection has begun the session. */
    public boolean isResumed() {
        return isResumed;
    }

    /** Whether the session outlives its connection. */
    public boolean isPersistent() {
        return isPersistent;
    }

    /** Whether the shard has the packet ids of QoS 2: a later connection can repeat the messages, or this one those of an earlier one. */
    public boolean storesPacketIds() {
        return isPersistent || row.getReceivedCount() > 0;
    }

    /** The wills of earlier connections that were not published at the claim, by subject. Each value begins to wait for its will. */
    public Map<Subject, Supplier<CompletableFuture<Void>>> earlierWills() {
        Map<Subject, Supplier<CompletableFuture<Void>>> waits = new HashMap<>();
        earlierWills.forEach(will -> waits.put(Subject.parse(will.getSubject()), () -> published(will.getNumber(), 0)));
        return waits;
    }

    /** As of the claim. See {@link SessionParts#pages}. */
    public Map<Integer, StoredSubscriptions> subscriptions() {
        return SessionParts.pages(row);
    }

    /** As of the claim. */
    public DeliveryProgress progress() {
        return SessionParts.progress(row);
    }

    /**
     * Replaces some pages of subscriptions, and the progress. Call it only when the call before has its result.
     *
     * @param shares whether any subscription of the session is shared
     */
    public CompletableFuture<Void> save(
            Map<Integer, StoredSubscriptions> pages, boolean shares, DeliveryProgress progress) {
        SessionSave.Builder save = SessionSave.newBuilder().setShares(shares).setProgress(progress.toByteString());
        pages.forEach((number, subscriptions) -> {
            if (number == 0) {
                save.setSubscriptions(subscriptions.toByteString());
            } else {
                save.addPages(SessionParts.page(number, subscriptions));
            }
        });
        save.getPagesList().forEach(page -> pageBytes.put(page.getNumber(), page.getSerializedSize()));
        if (save.getSubscriptions().size() > SUBSCRIPTIONS_BYTES_MAX
                || save.getProgress().size() > PROGRESS_BYTES_MAX
                || pages.values().stream().anyMatch(page -> page.getSerializedSize() > SessionParts.PAGE_BYTES_MAX)
                || pageBytes.values().stream().mapToLong(bytes -> bytes).sum() > PAGES_BYTES_MAX) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "use fewer subscriptions: a session stores at most " + (PAGES_BYTES_MAX >> 20)
                            + " MiB of them, and " + (PROGRESS_BYTES_MAX >> 10) + " KiB of positions"));
        }
        CompletableFuture<Void> saved = DONE;
        for (SessionSave part : SessionWriteParts.of(save.build(), link.settings.operationBytesMax())) {
            saved = saved.thenCompose(ok -> submit(operation().setSave(part))).thenAccept(done -> {});
        }
        return saved;
    }

    /** Whether a message with this packet id would be a duplicate, as far as this connection knows. */
    public boolean hasReceived(int packetId) {
        return received.containsKey(packetId);
    }

    /**
     * Publishes a message, unless the session has its packet id. Completes when the message is in its topic. If the outcome is unknown,
     * the connection is ended: a client that got a refusal would use the packet id for its next message.
     */
    public CompletableFuture<Void> receive(int packetId, Publication publication) {
        CompletableFuture<Void> written = new CompletableFuture<>();
        boolean isNew = received.putIfAbsent(packetId, written) == null;
        SessionReceipt.Builder receipt = SessionReceipt.newBuilder().setPacketId(packetId);
        // Callers check no permission for a repeated message, so it must not be published if its first copy was
        // refused.
        if (isNew) {
            receipt.setMessage(message(link.settings.homes(), clientId, publication));
        }
        SessionOperation.Builder operation = operation().setReceive(receipt);
        lastReceipt = written;
        return link.outbox
                .admit(
                        operation.getReceive().getSerializedSize(),
                        () -> submit(operation)
                                .whenComplete((answer, failure) -> written.complete(null))
                                .thenCompose(answer -> published(answer.getMessage(), packetId)))
                .whenComplete((ok, failure) -> {
                    Refusal refusal = failure == null ? null : Errors.refusal(failure);
                    if (refusal != null && !isNew) {
                        end(
                                DisconnectReason.UNAVAILABLE,
                                "connect and send the message again: its first copy is not stored");
                    } else if (refusal != null && refusal.outcome() != WriteOutcome.WRITE_OUTCOME_NOT_APPLIED) {
                        end(DisconnectReason.UNAVAILABLE, refusal.message());
                    } else if (refusal != null) {
                        received.remove(packetId);
                    }
                });
    }

    static SessionMessage.Builder message(MessageHomes homes, String clientId, Publication publication) {
        return SessionMessage.newBuilder()
                .setRecord(homes.record(clientId, publication))
                .setQos(publication.qos().level())
                .setRetain(publication.retain());
    }

    /** @param number in the outbox; 0 if the message has left it */
    CompletableFuture<Void> published(long number, int packetId) {
        return number == 0
                ? CompletableFuture.completedFuture(null)
                : link.outbox.published(AwaitedMessage.newBuilder()
                        .setNumber(number)
                        .setClientId(clientId)
                        .setPacketId(packetId)
                        .build());
    }

    /** Completes when the client can use the packet id for a new message; with false if the id was not in use. */
    public CompletableFuture<Boolean> release(int packetId) {
        CompletableFuture<Void> written = received.remove(packetId);
        if (written == null) { // the row has the id at most until an earlier release is written
            return lastRelease.thenApply(earlier -> false);
        }
        CompletableFuture<Boolean> released = written.thenCompose(
                        ok -> submit(operation().setRelease(packetId)))
                .thenApply(SessionAnswer::getExisted);
        lastRelease = released;
        return released;
    }

    /**
     * The connection has ended. The future completes when the shard knows, or cannot be reached, and never fails.
     *
     * @param expirySeconds replaces that of the claim
     */
    public CompletableFuture<Void> close(boolean publishWill, long expirySeconds) {
        isEnded.set(true);
        if (isClosing.compareAndSet(false, true)) {
            SessionOperation close = operation()
                    .setClose(SessionClose.newBuilder()
                            .setPublishWill(publishWill)
                            .setExpirySeconds(expirySeconds))
                    .build();
            // Messages may still wait for room in the outbox.
            lastReceipt.thenCompose(ok -> link.submit(close)).whenComplete((answer, failure) -> closed.complete(null));
        }
        return closed;
    }

    /** Ends the connection, because a newer one asks for the session. */
    void handOver() {
        isHandedOver = true;
        end(DisconnectReason.TAKEN_OVER, TAKEN_OVER);
    }

    /** Ends the connection, which then closes the session. */
    void end(DisconnectReason why, String message) {
        if (isEnded.compareAndSet(false, true)) {
            onLost.accept(why, message);
        }
    }

    CompletableFuture<Void> closed() {
        return closed;
    }

    private SessionOperation.Builder operation() {
        return SessionOperation.newBuilder().setClientId(clientId).setEpoch(epoch);
    }

    private CompletableFuture<SessionAnswer> submit(SessionOperation.Builder operation) {
        return link.submit(operation.build()).thenApply(answer -> {
            SessionErrors.check(answer.getVerdict(), clientId);
            return answer;
        });
    }
}
