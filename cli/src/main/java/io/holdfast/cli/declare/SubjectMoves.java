package io.holdfast.cli.declare;

import io.holdfast.node.config.ConfigException;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Orders the changes of topics, so that a topic gives up its subjects before another one lists them. */
final class SubjectMoves {
    private final Map<String, List<SubjectFilter>> wanted = new HashMap<>();
    /** What each topic lists after the steps so far. */
    private final Map<String, List<SubjectFilter>> held = new HashMap<>();

    private final FilterMap<String> holders = new FilterMap<>();
    private final Set<String> begun = new HashSet<>();
    private final List<Step> steps = new ArrayList<>();

    /**
     * A change of a topic.
     *
     * @param kept null if the topic gets its wanted settings. Otherwise it only drops all other filters, because topics exchange subjects
     * @param obstacle another topic that keeps some of the wanted subjects; null if there is none
     */
    record Step(
            String topic,
            @Nullable List<String> kept,
            @Nullable String obstacle) {}

    private SubjectMoves() {}

    /**
     * Each wanted topic has one step without {@code kept}. The order is that of {@code wanted}, unless subjects move.
     *
     * @param present the filters of each topic of the cluster
     * @throws ConfigException if a filter is invalid
     */
    static List<Step> between(Map<String, List<String>> present, Map<String, List<String>> wanted) {
        SubjectMoves moves = new SubjectMoves();
        present.forEach((topic, texts) -> moves.hold(topic, parse(topic, texts)));
        wanted.forEach((topic, texts) -> moves.wanted.put(topic, parse(topic, texts)));
        wanted.keySet().forEach(moves::change);
        return moves.steps;
    }

    private static List<SubjectFilter> parse(String topic, List<String> texts) {
        try {
            return texts.stream().map(SubjectFilter::parse).toList();
        } catch (InvalidSubjectException e) {
            throw new ConfigException("topic " + topic + ": subjects: " + e.getMessage());
        }
    }

    private void change(String topic) {
        List<SubjectFilter> filters = wanted.get(topic);
        if (filters == null || !begun.add(topic)) {
            return;
        }
        for (String other : rivals(topic, filters)) {
            change(other);
        }
        SortedSet<String> rivals = rivals(topic, filters);
        String obstacle = rivals.stream()
                .filter(other -> keeps(other, filters))
                .findFirst()
                .orElse(null);
        if (obstacle == null) {
            rivals.forEach(other -> release(other, filters));
            hold(topic, filters);
        } else {
            wanted.remove(topic); // it keeps what it has
        }
        steps.add(new Step(topic, null, obstacle));
    }

    /** The other topics that list some of these subjects now. */
    private SortedSet<String> rivals(String topic, List<SubjectFilter> filters) {
        SortedSet<String> rivals = new TreeSet<>();
        filters.forEach(filter -> holders.forEachOverlap(filter, (theirs, other) -> rivals.add(other)));
        rivals.remove(topic);
        return rivals;
    }

    private boolean keeps(String topic, List<SubjectFilter> contested) {
        List<SubjectFilter> later = wanted.get(topic);
        return later == null || later.stream().anyMatch(filter -> overlaps(filter, contested));
    }

    private void release(String topic, List<SubjectFilter> contested) {
        List<SubjectFilter> kept = held.getOrDefault(topic, List.of()).stream()
                .filter(filter -> !overlaps(filter, contested))
                .toList();
        hold(topic, kept);
        steps.add(new Step(topic, kept.stream().map(SubjectFilter::toString).toList(), null));
    }

    private static boolean overlaps(SubjectFilter filter, List<SubjectFilter> others) {
        return others.stream().anyMatch(filter::overlaps);
    }

    private void hold(String topic, List<SubjectFilter> filters) {
        held.getOrDefault(topic, List.of()).forEach(holders::remove);
        filters.forEach(filter -> holders.put(filter, topic));
        held.put(topic, filters);
    }
}
