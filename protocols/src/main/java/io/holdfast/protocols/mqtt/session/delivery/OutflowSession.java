package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.LogPlace;
import io.holdfast.protocols.mqtt.session.delivery.Flights.Flight;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects an {@link Outflow} to the other parts of its session. Only on the thread of the session. */
record OutflowSession(
        Resources resources, Client client, Supplies supplies, Saves saves, Supplier<LiveReleases> releases)
        implements Outflow.Session {
    @Override
    public @Nullable Outgoing poll() {
        return supplies.poll();
    }

    @Override
    public CompletableFuture<Optional<Outgoing>> find(Flight flight) {
        return supplies.find(flight);
    }

    @Override
    public CompletableFuture<Void> save() {
        return saves.save();
    }

    @Override
    public void sending(LiveMessage message) {
        LogPlace place = message.place();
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
