package io.holdfast.consensus.metadata;

import com.google.protobuf.Duration;
import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the topic that stores the messages of a subject: the one that lists it, or else the one with its name. Derived from the {@link
 * Topics}, and replaced with them. Immutable.
 */
public final class SubjectHomes {
    /** The topic that stores messages which must be stored, but have no home. It is not the home of their subjects. */
    public static final String FALLBACK = "holdfast-mqtt";
    /** The age limit with which nodes create that topic. */
    public static final Duration FALLBACK_AGE = Durations.fromDays(7);

    static final SubjectHomes NONE = new SubjectHomes(Map.of(), new FilterMap<>(), FormerHomes.NONE);

    private final Map<String, TopicRow> topics;
    /** The name of the topic that lists each filter. Never changed, so later instances share it while the lists stay the same. */
    private final FilterMap<String> listed;

    private final FormerHomes former;

    /** @param isByName whether the subject is the topic's name, and no topic lists it */
    public record Home(TopicRow topic, boolean isByName) {}

    private SubjectHomes(Map<String, TopicRow> topics, FilterMap<String> listed, FormerHomes former) {
        this.topics = topics;
        this.listed = listed;
        this.former = former;
    }

    /** @param changed the names of the topics that are new, different or gone in {@code next} */
    SubjectHomes with(Map<String, TopicRow> next, Collection<String> changed) {
        List<String> relisted = changed.stream()
                .filter(name -> !filters(topics, name).equals(filters(next, name)))
                .toList();
        FormerHomes nextFormer = former.with(topics, next, changed);
        if (relisted.isEmpty()) {
            return new SubjectHomes(next, listed, nextFormer);
        }
        FilterMap<String> copy = listed.copy();
        for (String name : relisted) {
            filters(topics, name).forEach(filter -> copy.remove(SubjectFilter.parse(filter)));
        }
        for (String name : relisted) {
            filters(next, name).forEach(filter -> copy.put(SubjectFilter.parse(filter), name));
        }
        return new SubjectHomes(next, copy, nextFormer);
    }

    private static List<String> filters(Map<String, TopicRow> topics, String name) {
        TopicRow topic = topics.get(name);
        return topic == null ? List.of() : topic.getConfig().getSubjectsList();
    }

    /** Whether the records of a topic usually have subjects, so that they are worth an index. */
    public static boolean storesSubjects(TopicRow topic) {
        return topic.getConfig().getSubjectsCount() > 0 || TopicRole.permits(topic, TopicUse.STORE_ANY_SUBJECT);
    }

    List<String> filtersOf(String topic) {
        return filters(topics, topic);
    }

    int filterCount() {
        return listed.size();
    }

    /** Visits the listed filters that overlap this one, each with the name of its topic, in the same order on all nodes. */
    void forEachOverlap(SubjectFilter filter, BiConsumer<SubjectFilter, String> visitor) {
        listed.forEachOverlap(filter, visitor);
    }

    /** Null if the subject has no home. */
    public @Nullable Home of(Subject subject) {
        List<String> names = new ArrayList<>(1);
        listed.forEachMatch(subject, (filter, name) -> names.add(name));
        return names.isEmpty() ? byName(subject.toString()) : listing(names.get(0));
    }

    /** The topics that list a subject of the filter, each once, by name. Only a filter without wildcards finds a home by name. */
    public List<Home> overlapping(SubjectFilter filter) {
        SortedSet<String> names = new TreeSet<>();
        listed.forEachOverlap(filter, (other, name) -> names.add(name));
        Home named = names.isEmpty() && filter.isExact() ? byName(filter.toString()) : null;
        return named == null ? names.stream().map(this::listing).toList() : List.of(named);
    }

    public FormerHomes former() {
        return former;
    }

    private Home listing(String name) {
        return new Home(Objects.requireNonNull(topics.get(name)), false);
    }

    /** The home of the subject with this name while no topic lists it. */
    public @Nullable Home byName(String name) {
        TopicRow topic = topics.get(name);
        return topic == null
                        || topic.getDeadLettersOf() != 0
                        || !TopicRole.permits(topic, TopicUse.ROUTE)
                        || (topic.getConfig().hasStream() && storesSubjects(topic))
                ? null
                : new Home(topic, true);
    }
}
