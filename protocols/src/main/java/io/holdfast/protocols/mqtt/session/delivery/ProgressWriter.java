package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.SharedCall;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.node.request.Errors;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;

/** Stores the subscriptions and the progress of an MQTT session. Callers share writes. Only on the thread of the session. */
final class ProgressWriter {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** After a crash, the client gets again what it has acknowledged at QoS 1 in this time. */
    private static final int TICKS = 3;

    /** For positions that have only passed the records of others. A session that resumes searches these records again. */
    private static final int IDLE_TICKS = 60;

    private final SessionConnection client;
    private final SessionDeliveries.Stored stored;
    private final SubscriptionTable table;
    private final Supplier<DeliveryProgress> progress;
    private final SharedCall<Void> writes;

    /** Not all sessions write in the same tick. */
    private int ticks = ThreadLocalRandom.current().nextInt(IDLE_TICKS);

    private DeliveryProgress written;

    ProgressWriter(
            SessionConnection client,
            SessionDeliveries.Stored stored,
            SubscriptionTable table,
            Supplier<DeliveryProgress> progress) {
        this.client = client;
        this.stored = stored;
        this.table = table;
        this.progress = progress;
        written = stored.progress();
        // In a task of its own, when each message is either in flight or not taken yet.
        writes = new SharedCall<>(() -> DONE.thenComposeAsync(ok -> write(), client.thread()));
    }

    /** Completes when the state as of now is stored. A failure ends the connection. */
    CompletableFuture<Void> save() {
        return stored.isPersistent() ? writes.ask() : DONE;
    }

    void tick() {
        if (stored.isPersistent() && ++ticks % TICKS == 0 && (ticks % IDLE_TICKS == 0 || hasDelivered())) {
            save();
        }
    }

    private boolean hasDelivered() {
        DeliveryProgress now = progress.get();
        return now.getLastPacketId() != written.getLastPacketId()
                || !now.getFlightsList().equals(written.getFlightsList())
                || !now.getScansList().equals(written.getScansList());
    }

    private CompletableFuture<Void> write() {
        DeliveryProgress now = progress.get();
        Map<Integer, StoredSubscriptions> changed = table.pages.takeChanges(SessionOffsets.of(now.getPositionsList()));
        if (changed.isEmpty() && now.equals(written)) {
            return DONE;
        }
        return stored.writer()
                .save(changed, !table.shared().isEmpty(), now)
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (failure == null) {
                                written = now;
                            } else {
                                changed.keySet().forEach(table.pages::changed);
                                client.fail(Errors.refusal(failure));
                            }
                        },
                        client.thread());
    }
}
