package io.holdfast.node.subject.live;

import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The targets that have one filter. A change takes constant time, and the next message builds the new {@link Audience}. Any thread. */
final class FilterTargets {
    private @Nullable Target first;
    private volatile @Nullable Audience audience;

    synchronized void add(Target target) {
        target.next = first;
        if (first != null) {
            first.previous = target;
        }
        first = target;
        audience = null;
    }

    /** Returns whether it was the last target. */
    synchronized boolean remove(Target target) {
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
        audience = null;
        return first == null;
    }

    Audience audience() {
        Audience known = audience;
        return known != null ? known : build();
    }

    private synchronized Audience build() {
        Audience built = audience;
        if (built == null) {
            built = new Audience(first);
            audience = built;
        }
        return built;
    }

    synchronized boolean any(Predicate<Interest> condition) {
        for (Target target = first; target != null; target = target.next) {
            if (condition.test(target.interest)) {
                return true;
            }
        }
        return false;
    }
}
