package io.holdfast.node.subject.live;

import io.holdfast.internal.v1.InterestChange;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.subject.SubjectFilter;
import org.jspecify.annotations.Nullable;

/**
 * The messages that subscribers want. Nodes announce each interest once, however many subscribers have it.
 *
 * @param group the live group; null if each subscriber gets each message
 * @param coversNames whether it matches records whose subject is the name of their topic
 */
record Interest(SubjectFilter filter, @Nullable String group, boolean wantsLogs, boolean coversNames) {
    /** @throws IllegalArgumentException if the filter is invalid */
    static Interest of(InterestChange change) {
        return new Interest(
                SubjectFilter.parse(change.getFilter()),
                change.getGroup().isEmpty() ? null : change.getGroup(),
                change.getWantsLogs(),
                change.getCoversNames());
    }

    InterestChange change(int members) {
        return InterestChange.newBuilder()
                .setFilter(filter.toString())
                .setGroup(group == null ? "" : group)
                .setWantsLogs(wantsLogs)
                .setCoversNames(coversNames)
                .setMembers(members)
                .build();
    }

    boolean accepts(Origin origin) {
        return origin == Origin.PUBLISHER || (wantsLogs && (origin == Origin.LOG || coversNames));
    }
}
