package io.holdfast.node.live;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The targets of one filter at one moment, arranged for delivery. Immutable. */
final class Audience {
    private static final LiveSubscription[] NO_SUBSCRIPTIONS = {};
    private static final LiveGroup[] NO_GROUPS = {};

    /** The subscriptions without a group. */
    final LiveSubscription[] subscriptions;

    final LiveGroup[] groups;

    /** @param first of a list of targets */
    Audience(@Nullable Target first) {
        List<Target> plain = new ArrayList<>();
        Map<String, List<Target>> byGroup = new HashMap<>();
        for (Target target = first; target != null; target = target.next) {
            String group = target.interest.group();
            (group == null ? plain : byGroup.computeIfAbsent(group, name -> new ArrayList<>())).add(target);
        }
        subscriptions = subscriptionsOf(plain);
        List<LiveGroup> found = new ArrayList<>();
        byGroup.forEach((name, members) -> found.add(new LiveGroup(name, subscriptionsOf(members))));
        groups = found.toArray(NO_GROUPS);
    }

    /** The oldest comes first. */
    private static LiveSubscription[] subscriptionsOf(List<Target> newestFirst) {
        List<LiveSubscription> found = new ArrayList<>();
        for (int i = newestFirst.size() - 1; i >= 0; i--) {
            if (newestFirst.get(i) instanceof LiveSubscription subscription) {
                found.add(subscription);
            }
        }
        return found.toArray(NO_SUBSCRIPTIONS);
    }
}
