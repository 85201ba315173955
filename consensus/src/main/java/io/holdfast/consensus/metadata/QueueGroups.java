package io.holdfast.consensus.metadata;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSortedMap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.queue.BacklogPolicy;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.QueueGroupsSection;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The queue groups of all topics. Immutable. Ids increase and are never reused. */
public final class QueueGroups implements MetadataSection {
    public static final QueueGroups EMPTY = new QueueGroups(Collections.emptyNavigableMap(), 1);

    /** By topic name, '/' and group name. Neither name contains a '/'. */
    private final NavigableMap<String, GroupRow> byName;

    private final Map<Long, GroupRow> byId;
    private final ListMultimap<Long, GroupRow> withBacklogRules;
    private final Supplier<ListMultimap<String, GroupRow>> byOwnName =
            Suppliers.memoize(() -> Multimaps.index(all(), GroupRow::getName));
    private final Supplier<Set<String>> deadLetterTopics = Suppliers.memoize(() ->
            all().stream().map(group -> group.getConfig().getDeadLetterTopic()).collect(Collectors.toSet()));
    private final long nextId;

    private QueueGroups(NavigableMap<String, GroupRow> byName, long nextId) {
        this.byName = byName;
        this.nextId = nextId;
        byId = ImmutableMap.copyOf(
                byName.values().stream().collect(Collectors.toMap(GroupRow::getGroupId, group -> group)));
        withBacklogRules = Multimaps.index(
                byName.values().stream()
                        .filter(group -> BacklogPolicy.of(group.getConfig()).isSwept())
                        .iterator(),
                GroupRow::getTopicId);
    }

    static QueueGroups of(MetadataImageRow snapshot) {
        QueueGroupsSection section = snapshot.getQueueGroups();
        NavigableMap<String, GroupRow> byName = new TreeMap<>();
        section.getGroupsList().forEach(row -> byName.put(key(row.getTopic(), row.getName()), row));
        return new QueueGroups(ImmutableSortedMap.copyOf(byName), Math.max(EMPTY.nextId, section.getNextId()));
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getQueueGroupsBuilder().addAllGroups(byName.values()).setNextId(nextId);
    }

    @Override
    public QueueGroups formedAt(long formedMs) {
        return new QueueGroups(byName, Math.max(nextId, formedMs));
    }

    private static String key(String topic, String name) {
        return topic + "/" + name;
    }

    public @Nullable GroupRow get(String topic, String name) {
        return byName.get(key(topic, name));
    }

    public @Nullable GroupRow get(long groupId) {
        return byId.get(groupId);
    }

    /** All groups, sorted by topic and name. */
    public Collection<GroupRow> all() {
        return byName.values();
    }

    /** The groups of a topic, sorted by name. */
    public Collection<GroupRow> of(String topic) {
        return byName.subMap(key(topic, ""), true, topic + (char) ('/' + 1), false)
                .values();
    }

    /** The groups of all topics that have this name. */
    public List<GroupRow> named(String name) {
        return byOwnName.get().get(name);
    }

    /** The groups of a topic whose records expire on time, whose backlog is limited, or that compare all priorities. A cheap lookup. */
    public List<GroupRow> withBacklogRules(long topicId) {
        return withBacklogRules.get(topicId);
    }

    /** Whether the settings of a group name this topic for its dead letters. A cheap lookup. */
    boolean sendLettersTo(String topic) {
        return deadLetterTopics.get().contains(topic);
    }

    public boolean hasBacklogRules() {
        return !withBacklogRules.isEmpty();
    }

    /** The id of the next group. If a lower id does not exist, its group was deleted. */
    public long nextId() {
        return nextId;
    }

    QueueGroups with(GroupRow row) {
        NavigableMap<String, GroupRow> changed = new TreeMap<>(byName);
        changed.put(key(row.getTopic(), row.getName()), row);
        return new QueueGroups(changed, Math.max(nextId, row.getGroupId() + 1));
    }

    QueueGroups without(String topic, String name) {
        NavigableMap<String, GroupRow> changed = new TreeMap<>(byName);
        changed.remove(key(topic, name));
        return new QueueGroups(changed, nextId);
    }

    QueueGroups withoutTopic(String topic) {
        NavigableMap<String, GroupRow> changed = new TreeMap<>(byName);
        changed.values().removeIf(group -> group.getTopic().equals(topic));
        return new QueueGroups(changed, nextId);
    }

    /** Says which records a group delivers, for error messages. */
    public static String describeFilter(GroupRow group) {
        GroupFilter filter = GroupFilter.of(group.getConfig());
        return "group '" + group.getName() + "' of topic '" + group.getTopic() + "' delivers "
                + (filter.isSelective() ? "only " + filter.text() : "all records");
    }
}
