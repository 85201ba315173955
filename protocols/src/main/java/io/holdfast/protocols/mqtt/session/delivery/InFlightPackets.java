package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.engine.member.Entry;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.StoredFlight;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.node.connection.SampledCount;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The deliveries that an MQTT client has not finished acknowledging, by packet id. It does not keep their content. One thread at a
 * time, but any thread may look at it for operators. */
final class InFlightPackets implements HeldRecords {
    /** However many the client takes. */
    static final int IN_FLIGHT_MAX = 256;

    private static final int PACKET_ID_MAX = 65_535;

    private final int window;

    /** In the order of their first delivery. */
    private final Map<Integer, Packet> inFlight = new LinkedHashMap<>(2);

    /** Those of earlier connections that this one has not got yet. */
    private final Set<Packet> toRepeat = new LinkedHashSet<>(0);

    private final SampledCount settled = new SampledCount();
    private int lastPacketId;

    static final class Packet {
        final int packetId;
        final Qos qos;
        final OutgoingMessage.Origin origin;
        final long sinceMs = WallClock.millis();

        /** The client has got the message of QoS 2. */
        boolean isReleased;

        Packet(int packetId, Qos qos, OutgoingMessage.Origin origin) {
            this.packetId = packetId;
            this.qos = qos;
            this.origin = origin;
        }
    }

    InFlightPackets(int receiveMax, DeliveryProgress stored) {
        window = Math.min(receiveMax, IN_FLIGHT_MAX);
        lastPacketId = stored.getLastPacketId();
        for (StoredFlight one : stored.getFlightsList()) {
            Packet unacked = new Packet(
                    one.getPacketId(),
                    Qos.of(one.getQos()),
                    one.getRetainedSubject().isEmpty()
                            ? new OutgoingMessage.InLog(one.getTopicId(), one.getPartition(), one.getOffset())
                            : new OutgoingMessage.IsRetained(Subject.parse(one.getRetainedSubject())));
            unacked.isReleased = one.getReleased();
            inFlight.put(unacked.packetId, unacked);
        }
        toRepeat.addAll(inFlight.values());
    }

    /** Whether the client takes another delivery. */
    boolean hasRoom() {
        return inFlight.size() - toRepeat.size() < window;
    }

    /** Null if this connection has got all of the earlier ones. */
    @Nullable
    Packet nextToRepeat() {
        return toRepeat.isEmpty() ? null : toRepeat.iterator().next();
    }

    /** The records of earlier connections that this one has not got yet. */
    List<OutgoingMessage.InLog> recordsToRepeat() {
        return toRepeat.stream()
                .map(packet -> packet.origin)
                .filter(OutgoingMessage.InLog.class::isInstance)
                .map(OutgoingMessage.InLog.class::cast)
                .toList();
    }

    /** Returns false if the client has answered the packet meanwhile, so that it needs no repetition. */
    boolean repeats(Packet unacked) {
        return toRepeat.remove(unacked);
    }

    synchronized Packet add(Qos qos, OutgoingMessage.Origin origin) {
        Packet unacked = new Packet(nextPacketId(), qos, origin);
        inFlight.put(unacked.packetId, unacked);
        return unacked;
    }

    int nextPacketId() {
        do {
            lastPacketId = lastPacketId % PACKET_ID_MAX + 1;
        } while (inFlight.containsKey(lastPacketId));
        return lastPacketId;
    }

    @Nullable
    Packet get(int packetId) {
        return inFlight.get(packetId);
    }

    /** The message is not sent again. */
    void remove(Packet unacked) {
        synchronized (this) {
            inFlight.remove(unacked.packetId, unacked);
        }
        settled.add(1);
        toRepeat.remove(unacked);
        if (unacked.origin instanceof OutgoingMessage.Leased leased) {
            leased.lease().settle(HeldMessage.Verdict.ACCEPT);
        }
    }

    /** Other members of their groups get the messages of shared subscriptions. */
    void releaseLeases() {
        for (Packet unacked : inFlight.values()) {
            if (unacked.origin instanceof OutgoingMessage.Leased leased) {
                leased.lease().settle(HeldMessage.Verdict.RELEASE);
            }
        }
    }

    void addTo(DeliveryProgress.Builder progress) {
        progress.setLastPacketId(lastPacketId);
        for (Packet unacked : inFlight.values()) {
            StoredFlight.Builder stored = StoredFlight.newBuilder()
                    .setPacketId(unacked.packetId)
                    .setQos(unacked.qos.level())
                    .setReleased(unacked.isReleased);
            if (unacked.origin instanceof OutgoingMessage.InLog at) {
                progress.addFlights(stored.setTopicId(at.topicId())
                        .setPartition(at.partition())
                        .setOffset(at.offset()));
            } else if (unacked.origin instanceof OutgoingMessage.IsRetained retained) {
                progress.addFlights(stored.setRetainedSubject(retained.subject().toString()));
            }
        }
    }

    @Override
    public synchronized int count() {
        return inFlight.size();
    }

    @Override
    public synchronized List<Entry> oldest(Predicate<Place> isWanted, int countMax) {
        return inFlight.values().stream()
                .map(one -> new Entry(place(one.origin), one.sinceMs))
                .filter(one -> isWanted.test(one.place()))
                .limit(countMax)
                .toList();
    }

    private static Place place(OutgoingMessage.Origin origin) {
        if (origin instanceof OutgoingMessage.InLog at) {
            return new Place(at.topicId(), 0, at.partition(), at.offset());
        }
        return origin instanceof OutgoingMessage.Leased leased ? leased.lease().place() : Place.NONE;
    }

    @Override
    public SampledCount settled() {
        return settled;
    }
}
