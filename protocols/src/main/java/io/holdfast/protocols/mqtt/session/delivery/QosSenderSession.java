package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.protocols.mqtt.session.delivery.InFlightPackets.Flight;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects a {@link QosSender} to the other parts of its MQTT session. Only on the thread of the session. */
record QosSenderSession(
        DeliveryContext resources,
        SessionConnection client,
        MessageSources supplies,
        ProgressWriter saves,
        Supplier<LiveReleases> releases)
        implements QosSender.Session {
    @Override
    public @Nullable OutgoingMessage poll() {
        return supplies.poll();
    }

    @Override
    public CompletableFuture<Optional<OutgoingMessage>> find(Flight flight) {
        return supplies.find(flight);
    }

    @Override
    public CompletableFuture<Void> save() {
        return saves.save();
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
        supplies.readAhead.sent();
        releases.get().release();
    }

    @Override
    public CompletableFuture<Void> consumed(int bytes) {
        return resources.node().access().isEnforced()
                ? resources.rates().deliver(client.context(), bytes, false)
                : CompletableFuture.completedFuture(null);
    }
}
