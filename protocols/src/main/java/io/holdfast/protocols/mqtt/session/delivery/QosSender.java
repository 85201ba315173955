package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.DeliveryAck;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.protocols.mqtt.session.delivery.InFlightPackets.Packet;
import io.holdfast.record.WallClock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sends stored MQTT messages as fast as the client acknowledges them, and takes its acknowledgements. For QoS 2, the packet id of a message
 * is stored before the client gets the message, and the release before the client gets that. So no connection gets a message again under
 * another id, or after its id was freed. Only on the thread of the session.
 */
final class QosSender {
    /** After so much, it waits for room in the connection. */
    private static final int BATCH_BYTES = 64 << 10;

    private static final int BATCH_MESSAGES_MAX = 500;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final SessionListener listener;
    private final InFlightPackets inFlight;
    private final Session session;
    private final Timer timer;
    private List<Integer> releases = new ArrayList<>();
    private boolean isRunning;

    /** A batch or a repetition is in progress. */
    private boolean isSending;

    /** It has polled messages that it has not sent. */
    private boolean hasBatch;

    private boolean isReleasing;

    /** The calls of the sender to its session. */
    interface Session {
        /** Null if there is none now; the session calls {@link #proceed} when there is. */
        @Nullable
        OutgoingMessage poll();

        /** The message of a packet that an earlier connection left in flight. Empty if it is gone. */
        CompletableFuture<Optional<OutgoingMessage>> find(Packet unacked);

        /** Completes when the packets that are now in flight are stored. If it fails, the connection ends. */
        CompletableFuture<Void> save();

        /** Completes when the user's limit permits more. */
        CompletableFuture<Void> consumed(int bytes);

        /** The client gets this message next. */
        void sending(LiveMessage message);

        /** {@link #hasSentAllTaken} may have become true. */
        void sentAll();
    }

    QosSender(SessionListener listener, InFlightPackets inFlight, Session session, Timer timer) {
        this.listener = listener;
        this.inFlight = inFlight;
        this.session = session;
        this.timer = timer;
    }

    void start() {
        isRunning = true;
        proceed();
    }

    void stop() {
        isRunning = false;
        inFlight.releaseLeases();
    }

    /** Whether the client has got the unacknowledged packets of earlier connections, and all that {@link Session#poll} has returned. */
    boolean hasSentAllTaken() {
        return isRunning && !hasBatch && inFlight.nextToRepeat() == null;
    }

    /** Sends what the client takes now. */
    void proceed() {
        if (!isRunning || isSending || !inFlight.hasRoom()) {
            return;
        }
        isSending = true;
        Packet earlier = inFlight.nextToRepeat();
        if (earlier == null) {
            sendNew();
        } else {
            repeat(earlier);
        }
    }

    private void sendNew() {
        hasBatch = true;
        List<ClientDelivery> batch = new ArrayList<>();
        boolean needsSave = false;
        long bytes = 0;
        long nowMs = WallClock.millis();
        for (int polled = 0; polled < BATCH_MESSAGES_MAX && bytes < BATCH_BYTES && inFlight.hasRoom(); polled++) {
            OutgoingMessage next = session.poll();
            if (next == null && polled == 0) {
                isSending = false;
                endBatch();
                return;
            }
            if (next == null) {
                break;
            }
            ClientDelivery delivery = admit(next, nowMs);
            if (delivery != null) {
                batch.add(delivery);
                bytes += next.message().record().sizeInBytes();
                needsSave |= next.qos() == Qos.EXACTLY_ONCE;
            }
        }
        if (needsSave) {
            after(session.save(), () -> send(batch));
        } else {
            send(batch);
        }
    }

    /** Null if the message has expired. */
    private @Nullable ClientDelivery admit(OutgoingMessage next, long nowMs) {
        boolean isExpired = PublishHeaders.isExpired(next.message().record(), nowMs);
        if (!isExpired && next.qos() != Qos.AT_MOST_ONCE) {
            return next.toDelivery(inFlight.add(next.qos(), next.origin()).packetId, false);
        }
        if (next.origin() instanceof OutgoingMessage.Leased leased) {
            leased.lease().settle(HeldMessage.Verdict.ACCEPT);
        } else if (next.origin() instanceof OutgoingMessage.InLog) {
            inFlight.nextPacketId(); // Mosquitto numbers a message that expires in its queue, too
        }
        return isExpired ? null : next.toDelivery(0, false);
    }

    private void send(List<ClientDelivery> batch) {
        long bytes = 0;
        for (ClientDelivery delivery : batch) {
            bytes += delivery.message().record().sizeInBytes();
            session.sending(delivery.message());
            Packet tooLarge = listener.deliver(delivery) ? null : inFlight.get(delivery.packetId());
            if (tooLarge != null && delivery.isRepeated()) {
                finishWithoutMessage(tooLarge);
            } else if (tooLarge != null) {
                inFlight.remove(tooLarge);
            }
        }
        endBatch();
        // Never at once, so that a session with many messages leaves the thread to others in between.
        CompletableFuture.allOf(listener.whenRoom(), session.consumed((int) bytes))
                .whenCompleteAsync((ok, failure) -> sent(), listener.thread());
    }

    private void endBatch() {
        hasBatch = false;
        session.sentAll();
    }

    private void sent() {
        isSending = false;
        proceed();
    }

    private void repeat(Packet unacked) {
        CompletableFuture<Optional<OutgoingMessage>> found =
                unacked.isReleased ? CompletableFuture.completedFuture(Optional.empty()) : session.find(unacked);
        found.whenCompleteAsync(
                (message, failure) -> {
                    if (!isRunning) {
                        return;
                    }
                    if (failure != null) {
                        timer.schedule(() -> listener.thread().execute(this::sent), RETRY_NANOS);
                    } else if (!inFlight.repeats(unacked)) {
                        sent();
                    } else if (message.isPresent()) {
                        send(List.of(message.get().toDelivery(unacked.packetId, true)));
                    } else {
                        finishWithoutMessage(unacked);
                        sent();
                    }
                },
                listener.thread());
    }

    /** A client may hold the id of QoS 2, whether or not it has said so. */
    private void finishWithoutMessage(Packet unacked) {
        if (unacked.isReleased) {
            listener.release(unacked.packetId);
        } else if (unacked.qos == Qos.EXACTLY_ONCE) {
            release(unacked);
        } else {
            inFlight.remove(unacked);
        }
    }

    /** See {@link SessionDelivery#answered}. */
    boolean answered(int packetId, DeliveryAck answer) {
        Packet unacked = inFlight.get(packetId);
        if (unacked == null) {
            return false;
        }
        boolean isExact = unacked.qos == Qos.EXACTLY_ONCE;
        boolean fits = switch (answer) {
            case ACKNOWLEDGED -> !isExact;
            case RECEIVED -> isExact;
            case REFUSED -> isExact && !unacked.isReleased;
            case COMPLETED -> unacked.isReleased;
        };
        if (!fits) {
            throw Refusal.invalid("answer packet id " + packetId + " as its QoS " + unacked.qos.level()
                    + " demands: this answer is of another kind, or too early");
        }
        if (answer == DeliveryAck.RECEIVED) {
            inFlight.repeats(unacked);
            release(unacked);
        } else {
            inFlight.remove(unacked);
            proceed();
        }
        return true;
    }

    private void release(Packet unacked) {
        unacked.isReleased = true;
        if (!releases.contains(unacked.packetId)) {
            releases.add(unacked.packetId);
        }
        sendReleases();
    }

    /** One save at a time, which keeps their order. */
    private void sendReleases() {
        if (isReleasing || releases.isEmpty()) {
            return;
        }
        isReleasing = true;
        List<Integer> saved = releases;
        releases = new ArrayList<>();
        after(session.save(), () -> {
            isReleasing = false;
            saved.forEach(listener::release);
            sendReleases();
        });
    }

    private void after(CompletableFuture<Void> save, Runnable step) {
        if (save.isDone() && !save.isCompletedExceptionally()) {
            step.run();
        } else {
            save.thenRunAsync(
                    () -> {
                        if (isRunning) {
                            step.run();
                        }
                    },
                    listener.thread());
        }
    }
}
