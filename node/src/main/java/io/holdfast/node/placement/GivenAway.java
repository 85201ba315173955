package io.holdfast.node.placement;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Remembers which replicas nodes have given away, so that the rules for room and for balance do not undo each other's moves. It forgets a
 * move after an hour, and all moves when nodes join, leave or change their rack. In memory only. One thread.
 */
final class GivenAway {
    static final Duration REMEMBERED = Duration.ofHours(1);

    private final Map<KnownDisks.Replica, Long> givenNanos = new HashMap<>();
    private List<Place> places = List.of();

    private record Place(int node, String rack, boolean stays) {}

    void add(PlannedChange change, long nowNanos) {
        change.givenAway().ifPresent(replica -> givenNanos.put(replica, nowNanos));
    }

    Set<KnownDisks.Replica> current(List<PlannedNode> nodes, long nowNanos) {
        List<Place> now = nodes.stream()
                .map(node -> new Place(node.id(), node.rack(), node.stays()))
                .toList();
        if (!now.equals(places)) {
            places = now;
            givenNanos.clear();
        }
        givenNanos.values().removeIf(at -> nowNanos - at > REMEMBERED.toNanos());
        return Set.copyOf(givenNanos.keySet());
    }
}
