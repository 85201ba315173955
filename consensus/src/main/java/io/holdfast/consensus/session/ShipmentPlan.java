package io.holdfast.consensus.session;

import io.holdfast.consensus.metadata.TopicKeys;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.PlacingKey;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Record;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Divides the waiting messages of the MQTT outbox into shipments, which are batches for one partition. The messages of a subject keep their
 * order, also if its home or partition changes.
 */
final class ShipmentPlan {
    /** With the overhead of its records, such a batch is below the smallest limit that a node can have. */
    private static final int BYTES_MAX = 56 << 10;

    /** More than a record needs in a batch, in addition to its size as a message. */
    private static final int RECORD_OVERHEAD_BYTES = 64;

    private final Map<Place, Load> loads = new LinkedHashMap<>();
    private final Set<Place> closed = new HashSet<>();
    /** Subjects that have an earlier message outside this plan. */
    private final Set<String> held = new HashSet<>();
    /** Client ids and subjects of the wills that wait for another attempt. */
    private final Set<List<String>> postponed = new HashSet<>();

    /** Those of shipments that have been under way for too long. */
    private final Set<Place> stuckPlaces = new HashSet<>();

    private final Set<String> stuckSubjects = new HashSet<>();

    /** Where the messages of a subject go in this plan. */
    private final Map<String, Place> places = new HashMap<>();

    /** The first row that the plan has seen of each topic, so that all its messages go by the same keys. */
    private final Map<Long, Layout> layouts = new HashMap<>();

    private record Place(long topicId, int partition) {}

    private record Layout(TopicRow topic, TopicKeys keys) {
        Place place(Record record) {
            byte[] key = PlacingKey.of(
                    record.hasKey() ? record.getKey().toByteArray() : null, Subject.parse(record.getSubject()));
            return new Place(topic.getTopicId(), keys.partition(key));
        }
    }

    private static final class Load {
        final Shipment.Builder shipment = Shipment.newBuilder();
        int bytes;
    }

    /** Call first for each shipment that has not ended. */
    void underWay(Shipment shipment, List<OutboxRow> messages, boolean isStuck) {
        Place place = new Place(shipment.getTopicId(), shipment.getPartition());
        closed.add(place);
        messages.forEach(this::holdBack);
        if (isStuck) {
            stuckPlaces.add(place);
            messages.forEach(message -> stuckSubjects.add(subject(message)));
        }
    }

    /** Whether the message waits for a shipment that is stuck. Ask after all are added. */
    boolean isStuck(OutboxRow message) {
        return stuckSubjects.contains(subject(message));
    }

    boolean isHeldBack(OutboxRow message) {
        return held.contains(subject(message)) || postponed.contains(List.of(message.getClientId(), subject(message)));
    }

    void holdBack(OutboxRow message) {
        held.add(subject(message));
    }

    /** Holds back only the messages of the same client. Other clients must get their own answers from the topic. */
    void postpone(OutboxRow will) {
        postponed.add(List.of(will.getClientId(), subject(will)));
    }

    /**
     * Adds the next message, or holds it back.
     *
     * @param home null if the message is not stored
     * @param isAlone whether it must have a shipment of its own
     */
    void add(OutboxRow message, @Nullable TopicRow home, boolean isAlone) {
        Record record = message.getMessage().getRecord();
        Layout layout = home == null
                ? null
                : layouts.computeIfAbsent(home.getTopicId(), first -> new Layout(home, TopicKeys.of(home)));
        Place place = layout == null ? new Place(0, 0) : layout.place(record);
        if (stuckPlaces.contains(place)) {
            stuckSubjects.add(subject(message));
        }
        if (closed.contains(place) || !place.equals(places.computeIfAbsent(subject(message), first -> place))) {
            holdBack(message);
            return;
        }
        Load load = loads.computeIfAbsent(place, first -> new Load());
        load.bytes += record.getSerializedSize() + RECORD_OVERHEAD_BYTES;
        boolean isFirst = load.shipment.getMessagesCount() == 0;
        if (isAlone || load.bytes > BYTES_MAX) {
            closed.add(place);
            if (!isFirst) {
                holdBack(message);
                return;
            }
        }
        if (layout != null && TopicKeys.hasRanges(layout.topic)) {
            load.shipment.setKeysVersion(
                    layout.topic.getAssignments(place.partition).getKeysVersion());
        }
        load.shipment.setTopicId(place.topicId).setPartition(place.partition).addMessages(message.getNumber());
    }

    private static String subject(OutboxRow message) {
        return message.getMessage().getRecord().getSubject();
    }

    List<Shipment> shipments() {
        return loads.values().stream().map(load -> load.shipment.build()).toList();
    }
}
