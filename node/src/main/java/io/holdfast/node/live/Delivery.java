package io.holdfast.node.live;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Takes one message to its targets. One thread. */
final class Delivery {
    private final LiveMessage message;
    private final @Nullable Object sender;

    /** Subscriptions of this node that took the message. */
    int taken;

    /** How long the publisher should pause. */
    int pauseMs;

    Delivery(LiveMessage message, @Nullable Object sender) {
        this.message = message;
        this.sender = sender;
    }

    void toAll(FilterTargets[] filters) {
        LiveGroup[] groups = {};
        for (FilterTargets filter : filters) {
            Audience audience = filter.audience();
            for (LiveSubscription subscription : audience.subscriptions) {
                offer(subscription);
            }
            groups = merge(groups, audience.groups);
        }
        for (LiveGroup group : groups) {
            toMember(group);
        }
    }

    private static LiveGroup[] merge(LiveGroup[] some, LiveGroup[] others) {
        if (some.length == 0 || others.length == 0) {
            return some.length == 0 ? others : some;
        }
        Map<String, LiveGroup> byName = new HashMap<>();
        for (LiveGroup group : some) {
            byName.put(group.name, group);
        }
        for (LiveGroup group : others) {
            byName.merge(group.name, group, LiveGroup::with);
        }
        return byName.values().toArray(new LiveGroup[0]);
    }

    /** Offers the message to the members on this node until one takes it. Those that are far behind come last. */
    private boolean toMember(LiveGroup group) {
        return group.members.length > 0 && (toMember(group, true) || toMember(group, false));
    }

    private boolean toMember(LiveGroup group, boolean mustKeepUp) {
        LiveSubscription[] members = group.members;
        int first = group.nextTurn(members.length);
        for (int i = 0; i < members.length; i++) {
            LiveSubscription member = members[(first + i) % members.length];
            Backlog backlog = member.receiver.backlog();
            if (!(mustKeepUp && backlog != null && backlog.isBehind()) && offer(member)) {
                group.skip(i);
                return true;
            }
        }
        return false;
    }

    private boolean offer(LiveSubscription subscription) {
        if (subscription.isClosed()
                || !subscription.interest.accepts(message.origin())
                || !subscription.receiver.receive(message, sender)) {
            return false;
        }
        taken++;
        Backlog backlog = subscription.receiver.backlog();
        if (backlog != null) {
            pauseMs = Math.max(pauseMs, backlog.pauseMs());
        }
        return true;
    }
}
