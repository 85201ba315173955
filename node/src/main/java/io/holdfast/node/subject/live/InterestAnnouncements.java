package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.InterestChange;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The subscription interests that this node announces, and the changes that each link still has to send. Changes are numbered. Any thread.
 *
 * <p>Beyond a limit, a new interest is announced with a wider filter, which many share. Other nodes then send more than is needed, but
 * keep less. Live groups are always announced exactly, because the publisher's node chooses the member's node.
 */
final class InterestAnnouncements {
    /** A wider filter keeps at most so many tokens. */
    private static final int WIDE_TOKENS_MAX = 2;

    private final int exactMax;
    private final Map<Interest, Integer> subscriptions = new HashMap<>();
    private final List<Reader> readers = new ArrayList<>();
    private int withoutGroup;
    private volatile long lastChange = 1;

    /** @param until the number of the last change that they include */
    record Changes(List<InterestChange> list, long until) {}

    InterestAnnouncements(int exactMax) {
        this.exactMax = exactMax;
    }

    /** Returns the interest that is announced for it, which {@link #remove} needs. */
    synchronized Interest add(Interest wanted) {
        Interest interest = wanted;
        int room = exactMax;
        for (int tokens = WIDE_TOKENS_MAX; tokens >= 0 && !fits(interest, room); tokens--) {
            interest = widened(wanted, tokens);
            room += exactMax / 10;
        }
        count(interest, 1);
        return interest;
    }

    private boolean fits(Interest interest, int room) {
        return interest.group() != null || withoutGroup < room || subscriptions.containsKey(interest);
    }

    private static Interest widened(Interest interest, int tokensMax) {
        List<String> head = interest.filter().head();
        int kept = Math.min(tokensMax, interest.filter().isExact() ? head.size() - 1 : head.size());
        String prefix = kept == 0 ? "" : String.join(".", head.subList(0, kept)) + ".";
        return new Interest(SubjectFilter.parse(prefix + ">"), null, interest.wantsLogs(), interest.coversNames());
    }

    synchronized void remove(Interest announced) {
        count(announced, -1);
    }

    private void count(Interest interest, int change) {
        int before = subscriptions.getOrDefault(interest, 0);
        int after = before + change;
        if (after == 0) {
            subscriptions.remove(interest);
        } else {
            subscriptions.put(interest, after);
        }
        if (interest.group() == null) {
            if (before > 0 && after > 0) {
                return;
            }
            withoutGroup += change;
        }
        lastChange = lastChange + 1;
        readers.forEach(reader -> reader.changed(interest));
    }

    long lastChange() {
        return lastChange;
    }

    /** @param onChange runs with this object's lock */
    synchronized Reader newReader(Runnable onChange) {
        Reader reader = new Reader(onChange);
        readers.add(reader);
        return reader;
    }

    /** Gives one link first all interests, and then those that have changed. Several changes of an interest become one. */
    final class Reader {
        private final Runnable onChange;
        /** Null until the whole set was taken. */
        private @Nullable Set<Interest> changed;

        private volatile boolean hasChanges = true;

        private Reader(Runnable onChange) {
            this.onChange = onChange;
        }

        private void changed(Interest interest) {
            if (changed != null) {
                changed.add(interest);
                hasChanges = true;
                onChange.run();
            }
        }

        /** Null if nothing has changed. */
        @Nullable
        Changes take() {
            if (!hasChanges) {
                return null;
            }
            synchronized (InterestAnnouncements.this) {
                Collection<Interest> interests = changed == null ? subscriptions.keySet() : changed;
                List<InterestChange> list = new ArrayList<>(interests.size());
                for (Interest interest : interests) {
                    int count = subscriptions.getOrDefault(interest, 0);
                    list.add(interest.change(interest.group() == null ? Math.min(1, count) : count));
                }
                changed = new HashSet<>();
                hasChanges = false;
                return new Changes(list, lastChange);
            }
        }

        void close() {
            synchronized (InterestAnnouncements.this) {
                readers.remove(this);
            }
        }
    }
}
