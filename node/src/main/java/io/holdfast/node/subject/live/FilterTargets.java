package io.holdfast.node.subject.live;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The targets that have one filter. A change takes constant time, and the next message builds the new {@link TargetSnapshot}. Any thread. */
final class FilterTargets {
    private @Nullable LiveTarget first;
    private volatile @Nullable TargetSnapshot snapshot;

    synchronized void add(LiveTarget target) {
        target.next = first;
        if (first != null) {
            first.previous = target;
        }
        first = target;
        snapshot = null;
    }

    /** Returns whether it was the last target. */
    synchronized boolean remove(LiveTarget target) {
        if (target.previous == null) {
            first = target.next;
        } else {
            target.previous.next = target.next;
        }
        if (target.next != null) {
            target.next.previous = target.previous;
        }
        target.previous = null;
        target.next = null;
        snapshot = null;
        return first == null;
    }

    TargetSnapshot snapshot() {
        TargetSnapshot known = snapshot;
        return known != null ? known : build();
    }

    private synchronized TargetSnapshot build() {
        TargetSnapshot built = snapshot;
        if (built == null) {
            built = new TargetSnapshot(first);
            snapshot = built;
        }
        return built;
    }

    synchronized boolean any(Predicate<Interest> condition) {
        for (LiveTarget target = first; target != null; target = target.next) {
            if (condition.test(target.interest)) {
                return true;
            }
        }
        return false;
    }
}
