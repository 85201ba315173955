package io.holdfast.node.subject.live;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The targets of one filter at one moment, arranged for delivery. Immutable. */
final class TargetSnapshot {
    private static final LiveSubscription[] NO_SUBSCRIPTIONS = {};
    private static final PeerInterest[] NO_PEERS = {};
    private static final LiveGroup[] NO_GROUPS = {};

    /** The subscriptions without a group. */
    final LiveSubscription[] subscriptions;
    /** The interests of other nodes without a group. */
    final PeerInterest[] peers;

    final LiveGroup[] groups;

    /** @param first of a list of targets */
    TargetSnapshot(@Nullable LiveTarget first) {
        List<LiveTarget> plain = new ArrayList<>();
        Map<String, List<LiveTarget>> byGroup = new HashMap<>();
        for (LiveTarget target = first; target != null; target = target.next) {
            String group = target.interest.group();
            (group == null ? plain : byGroup.computeIfAbsent(group, name -> new ArrayList<>())).add(target);
        }
        subscriptions = select(plain, LiveSubscription.class, NO_SUBSCRIPTIONS);
        peers = select(plain, PeerInterest.class, NO_PEERS);
        List<LiveGroup> found = new ArrayList<>();
        byGroup.forEach((name, members) -> found.add(new LiveGroup(
                name,
                select(members, LiveSubscription.class, NO_SUBSCRIPTIONS),
                select(members, PeerInterest.class, NO_PEERS))));
        groups = found.toArray(NO_GROUPS);
    }

    /** The oldest comes first. */
    private static <T extends LiveTarget> T[] select(List<LiveTarget> newestFirst, Class<T> kind, T[] none) {
        List<T> found = new ArrayList<>();
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            if (kind.isInstance(newestFirst.get(i))) {
                found.add(kind.cast(newestFirst.get(i)));
            }
        }
        return found.toArray(none);
    }
}
