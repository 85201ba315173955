package io.holdfast.protocols.pubsub.project;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Projects;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.ProjectNames;
import io.holdfast.v1.Action;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.SubscriptionEntry;
import io.holdfast.v1.TopicEntry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics and queue groups that a caller may see, by their names in Pub/Sub projects. Answers from this node's copy of the metadata, and
 * changes nothing. Any thread.
 */
public final class GatewayProjects {
    private final ClusterState state;
    private final AccessControl access;

    public GatewayProjects(NodeContext node) {
        this.state = node.state();
        this.access = node.access();
    }

    /**
     * Null if the project has no such topic.
     *
     * @throws Refusal if the caller may not see it, whether it exists or not
     */
    public @Nullable ProjectTopic topic(RequestContext context, String project, String id) {
        TopicRow row = Projects.topic(state.image(), project, id);
        String name = row == null ? ProjectNames.topic(project, id) : row.getName();
        access.check(context, "GetTopic", Need.topic(Action.ACTION_DESCRIBE, name));
        return row == null ? null : view(row, project);
    }

    /** The topic that the settings of a group name; null if it does not exist. The caller has been allowed to see these settings. */
    public @Nullable ProjectTopic namedBy(String project, String topic) {
        MetadataImage image = state.image();
        TopicRow row = image.topic(Projects.successor(image, topic));
        return row == null ? null : view(row, project);
    }

    /** The name to create a topic with. It is in use if the project has this topic already. */
    public String newTopicName(String project, String id) {
        return Projects.newTopicName(state.image(), project, id);
    }

    /** The topics of a project that the caller may see. Only the plain project lists dead-letter topics. */
    public Stream<ProjectTopic> topics(RequestContext context, String project) {
        String prefix = ProjectNames.prefix(project);
        return state.image().topics().subMap(prefix, prefix + Character.MAX_VALUE).values().stream()
                .filter(row -> Projects.isShown(row) && (prefix.isEmpty() || row.getDeadLettersOf() == 0))
                .filter(row -> access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, row.getName()))
                .map(row -> view(row, project))
                .filter(topic -> topic.entry().getProject().equals(project));
    }

    /**
     * Null if the project has no such subscription.
     *
     * @throws Refusal if the caller may not see it, whether it exists or not, or if the name is ambiguous
     */
    public @Nullable ProjectSubscription subscription(RequestContext context, String project, String id) {
        MetadataImage image = state.image();
        List<GroupRow> rows = Projects.subscription(image, project, id, row -> maySee(context, row));
        String name =
                rows.isEmpty() ? ProjectNames.group(project, id) : rows.get(0).getName();
        access.check(context, "DescribeQueueGroup", Need.group(Action.ACTION_DESCRIBE, name));
        if (rows.isEmpty()) {
            image.groups()
                    .named(name)
                    .forEach(hidden -> access.checkFound(
                            context, "DescribeQueueGroup", hidden.getTopic(), "the topic of group '" + name + "'"));
        }
        if (rows.size() > 1) {
            throw Refusal.invalid("use the subscription TOPIC~" + name + " of the project " + ProjectNames.PLAIN
                    + ": several topics have a queue group '" + name + "'");
        }
        return rows.isEmpty() ? null : shown(context, image, rows.get(0), project);
    }

    /** The current state of a subscription that the caller has been allowed to see; null if it was deleted. Not for responses. */
    public @Nullable ProjectSubscription again(ProjectSubscription seen) {
        MetadataImage image = state.image();
        GroupRow row = image.groups().get(seen.groupId());
        return row == null ? null : view(image, row, seen.entry().getProject());
    }

    /** The subscriptions of a project that the caller may see. */
    public Stream<ProjectSubscription> subscriptions(RequestContext context, String project) {
        MetadataImage image = state.image();
        String prefix = ProjectNames.prefix(project);
        return visible(
                        context,
                        image,
                        image.groups().all().stream()
                                .filter(row -> row.getName().startsWith(prefix)),
                        project)
                .filter(subscription -> subscription.entry().getProject().equals(project));
    }

    /** The subscriptions of a topic that the caller may see, from all projects. */
    public Stream<ProjectSubscription> subscriptions(RequestContext context, ProjectTopic topic) {
        MetadataImage image = state.image();
        return visible(
                context,
                image,
                image.groups().of(topic.name()).stream(),
                topic.entry().getProject());
    }

    private Stream<ProjectSubscription> visible(
            RequestContext context, MetadataImage image, Stream<GroupRow> rows, String project) {
        return rows.filter(row -> maySee(context, row)).map(row -> shown(context, image, row, project));
    }

    private ProjectSubscription shown(RequestContext context, MetadataImage image, GroupRow row, String project) {
        return view(image, access.shown(context.principal(), row), project);
    }

    private boolean maySee(RequestContext context, GroupRow group) {
        return access.maySeeGroup(context.principal(), group.getTopic(), group.getName());
    }

    /** @param project in which a topic without an entry appears, if its name fits */
    private static ProjectTopic view(TopicRow row, String project) {
        TopicEntry entry = row.getEntry();
        if (!row.hasEntry()) {
            String id = idIn(project, row.getName());
            boolean fits = id != null && ProjectNames.topic(project, id).equals(row.getName());
            entry = TopicEntry.newBuilder()
                    .setProject(fits ? project : ProjectNames.PLAIN)
                    .setId(fits ? id : row.getName())
                    .setShowsRetention(row.getConfig().hasRetainFor())
                    .build();
        }
        return new ProjectTopic(row.getName(), row.getTopicId(), row.getVersion(), row.getConfig(), entry);
    }

    private static ProjectSubscription view(MetadataImage image, GroupRow row, String project) {
        SubscriptionEntry entry = row.getEntry();
        if (!row.hasEntry()) {
            String plainId = Projects.plainId(image, row);
            String id = idIn(project, plainId);
            boolean fits = id != null && ProjectNames.group(project, id).equals(plainId);
            entry = SubscriptionEntry.newBuilder()
                    .setProject(fits ? project : ProjectNames.PLAIN)
                    .setId(fits ? id : plainId)
                    .setRetainsAcked(true)
                    .build();
        }
        return new ProjectSubscription(
                view(Objects.requireNonNull(image.topic(row.getTopicId())), project),
                row.getName(),
                row.getGroupId(),
                row.getVersion(),
                row.getConfig(),
                entry);
    }

    /** Null if the name is not one of the project. */
    private static @Nullable String idIn(String project, String name) {
        String prefix = ProjectNames.prefix(project);
        return name.startsWith(prefix) && name.length() > prefix.length() ? name.substring(prefix.length()) : null;
    }
}
