package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the topics that have stopped listing a subject, without deleted ones. Derived from the {@link Topics}. Immutable. */
public final class FormerHomes {
    static final FormerHomes NONE = new FormerHomes(List.of());

    private final FilterMap<List<FormerHome>> byFilter = new FilterMap<>();

    /** A topic that has listed a filter until this time. */
    public record FormerHome(long topicId, SubjectFilter filter, long endedMs) {}

    private FormerHomes(Collection<TopicRow> topics) {
        topics.stream()
                .flatMap(topic -> ended(topic).stream()
                        .map(claim -> new FormerHome(
                                topic.getTopicId(), SubjectFilter.parse(claim.getFilter()), claim.getEndedMs())))
                .collect(Collectors.groupingBy(FormerHome::filter))
                .forEach(byFilter::put);
    }

    /** @param changed the names of the topics that are new, different or gone in {@code next} */
    FormerHomes with(Map<String, TopicRow> before, Map<String, TopicRow> next, Collection<String> changed) {
        return changed.stream().allMatch(name -> ended(before.get(name)).equals(ended(next.get(name))))
                ? this
                : new FormerHomes(next.values());
    }

    private static List<EndedClaim> ended(@Nullable TopicRow topic) {
        return topic == null || Topics.isDraining(topic.getName()) ? List.of() : topic.getEndedClaimsList();
    }

    public List<FormerHome> of(Subject subject) {
        List<FormerHome> found = new ArrayList<>(0);
        byFilter.forEachMatch(subject, (filter, homes) -> found.addAll(homes));
        return found;
    }

    public List<FormerHome> overlapping(SubjectFilter filter) {
        List<FormerHome> found = new ArrayList<>(0);
        byFilter.forEachOverlap(filter, (other, homes) -> found.addAll(homes));
        return found;
    }
}
