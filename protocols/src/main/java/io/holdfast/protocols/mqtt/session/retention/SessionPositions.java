package io.holdfast.protocols.mqtt.session.retention;

import com.google.common.collect.Maps;
import com.google.common.collect.Streams;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.SlowSession;
import io.holdfast.internal.v1.StoredFlight;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.protocols.mqtt.session.delivery.LoweredQos;
import io.holdfast.protocols.mqtt.session.delivery.SessionOffsets;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/** For each filter, how far all MQTT sessions with it have read some topics. Any thread adds sessions; afterwards one thread asks. */
final class SessionPositions {
    private final Set<Long> topicIds;
    final FilterMap<Slowest> byFilter = new FilterMap<>();

    /** The records that stored sessions have not acknowledged. */
    private final Map<GroupId, NavigableSet<Long>> inFlight = new HashMap<>();

    /**
     * @param clientId of a session that is behind the others in a partition
     * @param offsets by the id of the topic and by partition; a missing one is 0
     */
    record Slowest(String clientId, Map<Long, List<Long>> offsets) {
        long in(GroupId partition) {
            List<Long> ofTopic = offsets.getOrDefault(partition.topicId(), List.of());
            return partition.partition() < ofTopic.size() ? ofTopic.get(partition.partition()) : 0;
        }

        Slowest with(Slowest other) {
            Map<Long, List<Long>> lowest = new HashMap<>(offsets);
            lowest.replaceAll((id, ours) -> Streams.zip(
                            ours.stream(), other.offsets.getOrDefault(id, List.of()).stream(), Long::min)
                    .toList());
            return lowest.equals(offsets) ? this : new Slowest(other.clientId, lowest);
        }
    }

    SessionPositions(Set<Long> topicIds) {
        this.topicIds = topicIds;
    }

    synchronized void add(SessionRow row) {
        DeliveryProgress progress = SessionParts.progress(row);
        Map<Long, List<Long>> positions = SessionOffsets.of(progress.getPositionsList());
        Slowest session = new Slowest(row.getClientId(), Map.copyOf(Maps.filterKeys(positions, topicIds::contains)));
        for (StoredSubscriptions page : SessionParts.pages(row).values()) {
            for (StoredSubscription one : page.getSubscriptionsList()) {
                if (one.getGroup().isEmpty() && (one.getQos() > 0 || LoweredQos.of(one, positions) != null)) {
                    add(one.getFiltersList(), session);
                }
            }
        }
        for (StoredFlight unacked : progress.getFlightsList()) {
            if (!unacked.getReleased() && topicIds.contains(unacked.getTopicId())) {
                inFlight(GroupId.ofPartition(unacked.getTopicId(), unacked.getPartition()))
                        .add(unacked.getOffset());
            }
        }
    }

    synchronized void add(SlowSession session) {
        add(
                session.getFiltersList(),
                new Slowest(session.getClientId(), SessionOffsets.of(session.getPositionsList())));
    }

    private void add(List<String> filters, Slowest session) {
        for (String text : filters) {
            SubjectFilter filter = SubjectFilter.parse(text);
            Slowest known = byFilter.get(filter);
            byFilter.put(filter, known == null ? session : known.with(session));
        }
    }

    NavigableSet<Long> inFlight(GroupId partition) {
        return inFlight.computeIfAbsent(partition, first -> new TreeSet<>());
    }
}
