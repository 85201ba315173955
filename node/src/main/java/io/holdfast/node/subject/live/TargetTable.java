package io.holdfast.node.subject.live;

import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Predicate;

/**
 * Finds the targets of a subject. Any thread; only changes take the table's lock.
 *
 * <p>A cache of fixed size has the filters of recent subjects. Only a new filter can make an entry wrong, and it invalidates few of them:
 * an exact filter the entry of its subject, and another one the entries with its first token. So requests, which subscribe to reply
 * subjects all the time, leave the other entries valid.
 */
final class TargetTable {
    private static final int SLOTS = 4096;
    private static final int FIRST_TOKENS = 256;
    /** Counts the new filters that begin with a wildcard. */
    private static final int ANY_TOKEN = SLOTS + FIRST_TOKENS;

    private static final int CACHED_FILTERS_MAX = 64;
    private static final FilterTargets[] NONE = {};

    private final FilterMap<FilterTargets> filters = new FilterMap<>();
    /** Read and written without synchronization, since its entries are immutable. */
    private final Match[] cache = new Match[SLOTS];
    /** Counts of new filters: by slot, then by first token, then {@link #ANY_TOKEN}. */
    private final AtomicLongArray additions = new AtomicLongArray(ANY_TOKEN + 1);

    private static final class Match {
        final String subject;
        final int firstToken;
        final long additions;
        final FilterTargets[] filters;

        Match(String subject, int firstToken, long additions, FilterTargets[] filters) {
            this.subject = subject;
            this.firstToken = firstToken;
            this.additions = additions;
            this.filters = filters;
        }
    }

    synchronized void add(LiveTarget target) {
        SubjectFilter filter = target.interest.filter();
        FilterTargets targets = filters.get(filter);
        if (targets == null) {
            targets = new FilterTargets();
            filters.put(filter, targets);
            additions.incrementAndGet(counterOf(filter));
        }
        targets.add(target);
    }

    private static int counterOf(SubjectFilter filter) {
        if (filter.isExact()) {
            return spread(filter.toString(), SLOTS);
        }
        List<String> head = filter.head();
        return head.isEmpty() ? ANY_TOKEN : SLOTS + spread(head.get(0), FIRST_TOKENS);
    }

    private static int spread(String text, int buckets) {
        int hash = text.hashCode();
        return (hash ^ (hash >>> 16)) & (buckets - 1);
    }

    /** The target must be in the table. */
    synchronized void remove(LiveTarget target) {
        FilterTargets targets = filters.get(target.interest.filter());
        if (targets != null && targets.remove(target)) {
            filters.remove(target.interest.filter());
        }
    }

    /** The filters that match. Some may have no targets any more. The caller must not change the array. */
    FilterTargets[] match(Subject subject) {
        String text = subject.toString();
        int slot = spread(text, SLOTS);
        Match cached = cache[slot];
        if (cached != null && cached.subject.equals(text) && cached.additions == additions(slot, cached.firstToken)) {
            return cached.filters;
        }
        int firstToken = SLOTS + spread(subject.tokens().get(0), FIRST_TOKENS);
        long before = additions(slot, firstToken); // first, so that a filter added during the search invalidates it
        List<FilterTargets> found = new ArrayList<>();
        filters.forEachMatch(subject, (filter, targets) -> found.add(targets));
        FilterTargets[] matches = found.toArray(NONE);
        if (matches.length <= CACHED_FILTERS_MAX) {
            cache[slot] = new Match(text, firstToken, before, matches);
        }
        return matches;
    }

    private long additions(int slot, int firstToken) {
        return additions.get(slot) + additions.get(firstToken) + additions.get(ANY_TOKEN);
    }

    /** Whether an interest that overlaps the filter meets the condition. */
    boolean anyOverlaps(SubjectFilter filter, Predicate<Interest> condition) {
        boolean[] isFound = {false};
        filters.forEachOverlap(filter, (other, targets) -> isFound[0] = isFound[0] || targets.any(condition));
        return isFound[0];
    }
}
