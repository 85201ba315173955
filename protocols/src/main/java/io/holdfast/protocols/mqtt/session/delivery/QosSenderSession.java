package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.protocols.mqtt.session.delivery.InFlightPackets.Packet;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a {@link QosSender} to the other parts of its MQTT session. Only on the thread of the session. */
record QosSenderSession(
        DeliveryContext resources,
        SessionConnection client,
        MessageSources sources,
        InFlightPackets inFlight,
        ProgressWriter progressWriter,
        Supplier<LiveReleases> releases)
        implements QosSender.Session {
    @Override
    public @Nullable OutgoingMessage poll() {
        return sources.poll();
    }

    @Override
    public CompletableFuture<Optional<OutgoingMessage>> find(Packet unacked) {
        return sources.find(unacked, inFlight.recordsToRepeat());
    }

    @Override
    public CompletableFuture<Void> save() {
        return progressWriter.save();
    }

    @Override
    public void sending(LiveMessage message) {
        RecordLocation place = message.place();
        if (place != null) {
            releases.get().releaseBefore(message.subject(), place);
        }
    }

    @Override
    public void sentAll() {
        sources.readAhead.sent();
        releases.get().release();
    }

    @Override
    public CompletableFuture<Void> consumed(int bytes) {
        return resources.node().access().isEnforced()
                ? resources.rates().deliver(client.context(), bytes, false)
                : CompletableFuture.completedFuture(null);
    }
}
