package io.holdfast.node.subject.service;

import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The subjects that a subscriber gets from one topic: those that it has asked for, and whose home the topic is. A topic can hold others,
 * which permissions on subjects do not open: its own name, and whatever it stored while it listed nothing. When a claim ends, the records
 * that were stored until then still count, and so do writes that were on their way. One thread at a time claims; any thread asks.
 */
public final class HomeSubjects {
    /** By which the clocks of nodes may differ. */
    public static final long CLOCK_MARGIN_MS = 5_000;

    public static final long ALWAYS = Long.MAX_VALUE;
    public static final long NEVER = Long.MIN_VALUE;

    private final List<SubjectFilter> filters;
    /** The append time up to which the records of each claim count. */
    private volatile Map<SubjectFilter, Long> claimedUntilMs = Map.of();

    public HomeSubjects(List<SubjectFilter> filters) {
        this.filters = filters;
    }

    /** @param claims null if the topic has none that the subscriber may read */
    public void update(HomeAccess.@Nullable Claims claims, long nowMs) {
        Map<SubjectFilter, Long> next = new HashMap<>(claimedUntilMs);
        next.replaceAll((claim, untilMs) -> Math.min(untilMs, nowMs + CLOCK_MARGIN_MS));
        if (claims != null) {
            claims.endedMs()
                    .forEach((claim, endedMs) -> next.merge(claim, endedMs + HomeOrder.LATE_WRITES_MS, Math::max));
            for (SubjectFilter claim : claims.filters()) {
                if (filters.stream().anyMatch(claim::overlaps)) {
                    next.put(claim, ALWAYS);
                }
            }
        }
        claimedUntilMs = next;
    }

    /** All filters of the subscriber: the topic may have a claim that this node does not know yet. */
    List<String> toRead() {
        return filters.stream().map(Object::toString).toList();
    }

    public boolean has(Subject subject, long appendMs) {
        return appendMs <= untilMs(subject);
    }

    /** The append time up to which the records of a subject count: {@link #ALWAYS}, {@link #NEVER}, or the end of its claims. */
    public long untilMs(Subject subject) {
        long untilMs = NEVER;
        for (Map.Entry<SubjectFilter, Long> claim : claimedUntilMs.entrySet()) {
            if (claim.getValue() > untilMs && claim.getKey().matches(subject)) {
                untilMs = claim.getValue();
            }
            if (untilMs == ALWAYS) {
                break;
            }
        }
        return untilMs != NEVER && filters.stream().anyMatch(filter -> filter.matches(subject)) ? untilMs : NEVER;
    }
}
