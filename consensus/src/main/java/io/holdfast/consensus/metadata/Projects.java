package io.holdfast.consensus.metadata;

import com.google.protobuf.util.Durations;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.ProjectNames;
import io.holdfast.v1.TopicEntry;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds topics and queue groups by their names in the projects of Google Pub/Sub. A project stores nothing of its own: each entry is in
 * the row of its topic or group, so one command creates, changes or deletes both. Any thread.
 */
public final class Projects {
    private Projects() {}

    /** Null if the project has no such topic. A topic without an entry counts if it has the name that follows from the id. */
    public static @Nullable TopicRow topic(MetadataImage image, String project, String id) {
        String first = ProjectNames.topic(project, id);
        String later = ProjectNames.laterTopics(first);
        for (TopicRow row :
                image.topics().subMap(later, later + Character.MAX_VALUE).values()) {
            if (row.hasEntry() && isListed(row) && ProjectNames.isTopic(row.getName(), project, id)) {
                return row;
            }
        }
        TopicRow row = image.topic(first);
        return row != null && isListed(row) ? row : null;
    }

    /** The name of the topic that was created again while the deleted one still had this name; otherwise the same name. */
    public static String successor(MetadataImage image, String name) {
        TopicRow row = name.isEmpty() ? null : topic(image, ProjectNames.PLAIN, name);
        return row != null
                        && row.hasEntry()
                        && ProjectNames.topic(
                                        row.getEntry().getProject(),
                                        row.getEntry().getId())
                                .equals(name)
                ? row.getName()
                : name;
    }

    /** Whether any project has the topic. */
    private static boolean isListed(TopicRow topic) {
        return !topic.getEntry().getDeleted() && TopicRole.permits(topic, TopicUse.LIST);
    }

    /** Whether the list of a project's topics can show it. */
    public static boolean isShown(TopicRow topic) {
        return isListed(topic) && TopicRole.permits(topic, TopicUse.MATCH);
    }

    /** The name for a new topic. It is in use if the project has this topic already. */
    public static String newTopicName(MetadataImage image, String project, String id) {
        TopicRow present = topic(image, project, id);
        if (present != null) {
            return present.getName();
        }
        String first = ProjectNames.topic(project, id);
        String name = first;
        for (int generation = 2; image.topic(name) != null; generation++) {
            name = ProjectNames.laterTopic(first, generation);
        }
        return name;
    }

    /**
     * The groups that the name of a subscription can mean. There are several only if groups of several topics have the name, and none has
     * an entry. In the plain project, {@code TOPIC~GROUP} chooses one of them.
     *
     * @param isVisible other groups count as absent
     */
    public static List<GroupRow> subscription(
            MetadataImage image, String project, String id, Predicate<GroupRow> isVisible) {
        QueueGroups groups = image.groups();
        String name = ProjectNames.group(project, id);
        GroupRow entered = withEntry(groups, name);
        if (entered != null && isVisible.test(entered)) {
            return List.of(entered);
        }
        int tilde = project.equals(ProjectNames.PLAIN) ? id.indexOf('~') : -1;
        GroupRow chosen = tilde < 0 ? null : groups.get(id.substring(0, tilde), id.substring(tilde + 1));
        return chosen != null && isVisible.test(chosen)
                ? List.of(chosen)
                : groups.named(name).stream().filter(isVisible).toList();
    }

    /** The id that reaches a group in the plain project. */
    public static String plainId(MetadataImage image, GroupRow group) {
        return group.hasEntry() || image.groups().named(group.getName()).size() == 1
                ? group.getName()
                : group.getTopic() + "~" + group.getName();
    }

    /** How long a topic with a {@code retain_for} keeps its records: the subscriptions of a topic with an entry can ask for more. */
    public static long retainMs(MetadataImage image, TopicRow topic) {
        long ms = Durations.toMillis(topic.getConfig().getRetainFor());
        if (topic.hasEntry()) {
            for (GroupRow group : image.groups().of(topic.getName())) {
                if (!group.getEntry().getDetached()) {
                    ms = Math.max(ms, Durations.toMillis(group.getEntry().getRetention()));
                }
            }
        }
        return ms;
    }

    /** Of the groups with one name, at most one has an entry. */
    static @Nullable GroupRow withEntry(QueueGroups groups, String name) {
        for (GroupRow group : groups.named(name)) {
            if (group.hasEntry()) {
                return group;
            }
        }
        return null;
    }

    /** Only a deletion changes whether the topic is deleted. */
    static TopicRow withEntry(TopicRow topic, TopicEntry entry) {
        return topic.toBuilder()
                .setEntry(entry.toBuilder().setDeleted(topic.getEntry().getDeleted()))
                .build();
    }

    /** The topic after it has left its project. */
    static TopicRow asDeleted(TopicRow topic) {
        TopicEntry.Builder entry = topic.hasEntry()
                ? topic.getEntry().toBuilder()
                : TopicEntry.newBuilder().setProject(ProjectNames.PLAIN).setId(topic.getName());
        return topic.toBuilder().setEntry(entry.setDeleted(true)).build();
    }
}
