package io.holdfast.consensus.metadata;

import com.google.common.base.Suppliers;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Multimaps;
import io.holdfast.consensus.filter.GroupFilter;
import io.holdfast.consensus.queue.BacklogPolicy;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.QueueGroupsSection;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;
import org.pcollections.TreePMap;

/** The queue groups of all topics. Immutable. Ids increase and are never reused. */
public final class QueueGroups implements MetadataSection {
    public static final QueueGroups EMPTY =
            new QueueGroups(TreePMap.empty(), HashTreePMap.empty(), HashTreePMap.empty(), 1);

    /** By topic name, '/' and group name. Neither name contains a '/'. */
    private final TreePMap<String, GroupRow> byName;

    private final PMap<Long, GroupRow> byId;
    private final PMap<Long, List<GroupRow>> withBacklogRules;
    private final Supplier<ListMultimap<String, GroupRow>> byOwnName =
            Suppliers.memoize(() -> Multimaps.index(all(), GroupRow::getName));
    private final Supplier<Set<String>> deadLetterTopics = Suppliers.memoize(() ->
            all().stream().map(group -> group.getConfig().getDeadLetterTopic()).collect(Collectors.toSet()));
    private final Supplier<ListMultimap<String, GroupRow>> byDeliverSubject = Suppliers.memoize(() -> Multimaps.index(
            all().stream().filter(group -> !deliverSubject(group).isEmpty()).iterator(), QueueGroups::deliverSubject));

    private final long nextId;

    private QueueGroups(
            TreePMap<String, GroupRow> byName,
            PMap<Long, GroupRow> byId,
            PMap<Long, List<GroupRow>> withBacklogRules,
            long nextId) {
        this.byName = byName;
        this.byId = byId;
        this.withBacklogRules = withBacklogRules;
        this.nextId = nextId;
    }

    static QueueGroups of(MetadataImageRow snapshot) {
        QueueGroupsSection section = snapshot.getQueueGroups();
        return EMPTY.changed(List.of(), section.getGroupsList(), Math.max(EMPTY.nextId, section.getNextId()));
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getQueueGroupsBuilder().addAllGroups(byName.values()).setNextId(nextId);
    }

    @Override
    public QueueGroups formedAt(long formedMs) {
        return new QueueGroups(byName, byId, withBacklogRules, Math.max(nextId, formedMs));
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
        return of(byName, topic);
    }

    private static Collection<GroupRow> of(NavigableMap<String, GroupRow> byName, String topic) {
        return byName.subMap(key(topic, ""), true, topic + (char) ('/' + 1), false)
                .values();
    }

    /** The groups of all topics that have this name. */
    public List<GroupRow> named(String name) {
        return byOwnName.get().get(name);
    }

    /** The groups of a topic whose records expire on time, whose backlog is limited, or that compare all priorities. A cheap lookup. */
    public List<GroupRow> withBacklogRules(long topicId) {
        return withBacklogRules.getOrDefault(topicId, List.of());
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
        return changed(existing(row.getTopic(), row.getName()), List.of(row), Math.max(nextId, row.getGroupId() + 1));
    }

    QueueGroups without(String topic, String name) {
        return changed(existing(topic, name), List.of(), nextId);
    }

    QueueGroups withoutTopic(String topic) {
        return changed(of(topic), List.of(), nextId);
    }

    private List<GroupRow> existing(String topic, String name) {
        return Stream.ofNullable(get(topic, name)).toList();
    }

    /** Reads only the rows of the topics that change, because there can be thousands of others. */
    private QueueGroups changed(Collection<GroupRow> removed, Collection<GroupRow> added, long newNextId) {
        TreePMap<String, GroupRow> names = byName;
        PMap<Long, GroupRow> ids = byId;
        PMap<Long, List<GroupRow>> swept = withBacklogRules;
        Set<String> topics = new HashSet<>();
        for (GroupRow row : removed) {
            names = names.minus(key(row.getTopic(), row.getName()));
            ids = ids.minus(row.getGroupId());
            swept = swept.minus(row.getTopicId());
            topics.add(row.getTopic());
        }
        for (GroupRow row : added) {
            names = names.plus(key(row.getTopic(), row.getName()), row);
            ids = ids.plus(row.getGroupId(), row);
            topics.add(row.getTopic());
        }
        for (String topic : topics) {
            swept = swept.plusAll(of(names, topic).stream()
                    .filter(group -> BacklogPolicy.of(group.getConfig()).isSwept())
                    .collect(Collectors.groupingBy(GroupRow::getTopicId, Collectors.toUnmodifiableList())));
        }
        return new QueueGroups(names, ids, swept, newNextId);
    }

    /** Says which records a group delivers, for error messages. */
    public static String describeFilter(GroupRow group) {
        GroupFilter filter = GroupFilter.of(group.getConfig());
        return "group '" + group.getName() + "' of topic '" + group.getTopic() + "' delivers "
                + (filter.isSelective() ? "only " + filter.text() : "all records");
    }

    /** The consumers of streams that deliver to the subscribers of a subject. */
    public ListMultimap<String, GroupRow> byDeliverSubject() {
        return byDeliverSubject.get();
    }

    private static String deliverSubject(GroupRow group) {
        return group.getConfig().getStreamConsumer().getDeliverSubject();
    }
}
