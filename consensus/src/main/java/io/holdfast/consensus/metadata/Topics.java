package io.holdfast.consensus.metadata;

import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.TopicConfig;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The topics, by name and by id. Immutable.
 *
 * @param undeleted {@code byName} without the deleted topics
 * @param nextId id of the next topic; ids increase and are never reused
 * @param hasDiscardedSchemas whether the topic of a schema registry was deleted
 */
public record Topics(
        NavigableMap<String, TopicRow> byName,
        NavigableMap<String, TopicRow> undeleted,
        Map<Long, TopicRow> byId,
        long nextId,
        SubjectHomes homes,
        boolean hasDiscardedSchemas)
        implements MetadataSection {
    public static final Topics EMPTY = new Topics(
            Collections.emptyNavigableMap(), Collections.emptyNavigableMap(), Map.of(), 1, SubjectHomes.NONE, false);

    /** The system topic of consumer groups. */
    public static final String CONSUMER_GROUPS = "__consumer-groups";

    /** The system topic of MQTT sessions. */
    public static final String SESSIONS = "__holdfast-sessions";

    /** For the other system topics. Users have others that begin with two underscores, as programs for Kafka create them. */
    private static final String RESERVED = "__holdfast";

    private static final String DRAINING = RESERVED + "-deleted-";

    static Topics of(MetadataImageRow snapshot) {
        return new Topics(
                        EMPTY.byName,
                        EMPTY.undeleted,
                        EMPTY.byId,
                        Math.max(EMPTY.nextId, snapshot.getTopics().getNextId()),
                        EMPTY.homes,
                        snapshot.getTopics().getHasDiscardedSchemas())
                .with(snapshot.getTopics().getTopicsList());
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getTopicsBuilder()
                .addAllTopics(byName.values())
                .setNextId(nextId)
                .setHasDiscardedSchemas(hasDiscardedSchemas);
    }

    @Override
    public Topics formedAt(long formedMs) {
        return new Topics(byName, undeleted, byId, Math.max(nextId, formedMs), homes, hasDiscardedSchemas);
    }

    Topics withDiscardedSchemas() {
        return new Topics(byName, undeleted, byId, nextId, homes, true);
    }

    Topics with(TopicRow row) {
        return with(List.of(row));
    }

    /** Adds topics, or replaces existing ones with the same name. */
    Topics with(Collection<TopicRow> rows) {
        NavigableMap<String, TopicRow> names = new TreeMap<>(byName);
        Map<Long, TopicRow> ids = new HashMap<>(byId);
        long next = nextId;
        for (TopicRow row : rows) {
            names.put(row.getName(), row);
            ids.put(row.getTopicId(), row);
            next = Math.max(next, row.getTopicId() + 1);
        }
        return new Topics(
                names,
                undeleted(names),
                ids,
                next,
                homes.with(names, rows.stream().map(TopicRow::getName).toList()),
                hasDiscardedSchemas);
    }

    Topics without(String name) {
        NavigableMap<String, TopicRow> names = new TreeMap<>(byName);
        Map<Long, TopicRow> ids = new HashMap<>(byId);
        TopicRow gone = names.remove(name);
        if (gone != null) {
            ids.remove(gone.getTopicId());
        }
        return new Topics(names, undeleted(names), ids, nextId, homes.with(names, List.of(name)), hasDiscardedSchemas);
    }

    private static NavigableMap<String, TopicRow> undeleted(NavigableMap<String, TopicRow> all) {
        if (deleted(all).isEmpty()) {
            return all;
        }
        NavigableMap<String, TopicRow> rest = new TreeMap<>(all);
        deleted(rest).clear();
        return rest;
    }

    /** A view that visits no other topic. */
    static Map<String, TopicRow> deleted(NavigableMap<String, TopicRow> all) {
        return all.subMap(DRAINING, DRAINING + Character.MAX_VALUE);
    }

    /** Whether the partitions of this topic store the cluster's own state instead of records. */
    static boolean isSystem(String name) {
        return name.equals(CONSUMER_GROUPS) || name.startsWith(RESERVED);
    }

    /** Whether this is the name of a deleted topic that stays for its {@link DrainingGroups}, for the relay, or for {@link BackupHolds}. */
    public static boolean isDraining(String name) {
        return name.startsWith(DRAINING);
    }

    static String drainingName(long topicId) {
        return DRAINING + topicId;
    }

    /** Whether the topic deletes records after its queue group has settled them. */
    static boolean isWorkQueue(TopicConfig config) {
        return config.getSettled() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }
}
