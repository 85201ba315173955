package io.holdfast.node.gateway;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes.Home;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.queue.QueueGroupOperations;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.subject.Subject;
import io.holdfast.v1.Action;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.ResourceType;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The topics and nodes that a caller may see, from this node's copy of the metadata. Changes nothing. The methods {@code find} and the lists
 * leave out what is hidden, and write no audit line. The methods {@code topic} decide about a request. Any thread.
 */
public final class Catalog {
    private final NodeContext node;
    private final ClusterState state;
    private final AccessControl access;
    private final MetadataRefresh refresh;

    Catalog(NodeContext node) {
        this.node = node;
        this.state = node.state();
        this.access = node.access();
        this.refresh = new MetadataRefresh(state, node.metadata(), node.executor());
    }

    // ---- topics

    /** Null if there is no such topic, or the caller may not see it. */
    public @Nullable TopicView find(RequestContext context, String name) {
        return visible(context, state.image().topic(name));
    }

    /** Null if there is no such topic, or the caller may not see it. */
    public @Nullable TopicView find(RequestContext context, long topicId) {
        return visible(context, state.image().topic(topicId));
    }

    /** The topic that stores a subject. Null if there is none, or the caller may not see it. */
    public @Nullable TopicView findHome(RequestContext context, Subject subject) {
        Home home = state.image().homes().of(subject);
        return visible(context, home == null ? null : home.topic());
    }

    private @Nullable TopicView visible(RequestContext context, @Nullable TopicRow row) {
        return row != null && maySee(context, row.getName()) ? new TopicView(row, state) : null;
    }

    private boolean maySee(RequestContext context, String topic) {
        return access.maySee(context.principal(), ResourceType.RESOURCE_TYPE_TOPIC, topic);
    }

    /** The topics that the caller may see, without the cluster's own. */
    public Stream<TopicView> topics(RequestContext context) {
        return state.image().topics().values().stream()
                .filter(row -> TopicRole.permits(row, TopicUse.MATCH) && maySee(context, row.getName()))
                .map(row -> new TopicView(row, state));
    }

    /**
     * Runs the watcher after each change of the topics or of the permissions, on the thread that has made it. The watcher must not block.
     *
     * @return ends the watch
     */
    public Runnable watchTopics(Runnable watcher) {
        AtomicReference<MetadataImage> seen = new AtomicReference<>(state.image());
        Runnable filter = () -> {
            MetadataImage now = state.image();
            if (!now.hasTopicsAndUsersOf(seen.getAndSet(now))) {
                watcher.run();
            }
        };
        state.watch(filter);
        return () -> state.unwatch(filter);
    }

    /**
     * The topic that a request asks for; null if there is none.
     *
     * @throws Refusal if the caller may not see a topic with this name, whether it exists or not
     */
    public @Nullable TopicView topic(RequestContext context, String name) {
        access.check(context, "GetTopic", Need.topic(Action.ACTION_DESCRIBE, name));
        TopicRow row = state.image().topic(name);
        return row == null ? null : new TopicView(row, state);
    }

    /**
     * The topic that a request names by its id; null if there is none.
     *
     * @param call that the request stands for, for the audit log
     * @throws Refusal if the caller may not see the topic. It does not name the topic
     */
    public @Nullable TopicView topic(RequestContext context, MethodDescriptor<?, ?> call, long topicId) {
        TopicRow row = state.image().topic(topicId);
        if (row == null) {
            return null;
        }
        access.checkFound(context, call.getBareMethodName(), row.getName(), "the topic with this id");
        return new TopicView(row, state);
    }

    /** What the caller may do with a resource, for responses that show it. Not for deciding about a request. */
    public Set<Action> actions(RequestContext context, ResourceType type, String name) {
        return EnumSet.complementOf(EnumSet.of(Action.ACTION_UNSPECIFIED, Action.UNRECOGNIZED)).stream()
                .filter(action -> access.may(context.principal(), new Need(action, type, name)))
                .collect(Collectors.toSet());
    }

    // ---- queue groups

    /** Null if there is no such group, or the caller may not see it. */
    public @Nullable QueueGroup findGroup(RequestContext context, String topic, String name) {
        GroupRow row = state.image().groups().get(topic, name);
        return row != null && access.maySeeGroup(context.principal(), topic, name)
                ? QueueGroupOperations.toApi(row)
                : null;
    }

    /** The groups of a topic that the caller may see. */
    public List<QueueGroup> groups(RequestContext context, String topic) {
        return visible(context, state.image().groups().of(topic));
    }

    /** How many offsets its topic had when a group was created, if the group starts at the latest record; otherwise 0. */
    public long offsetsBefore(QueueGroup group) {
        GroupRow row = state.image().groups().get(group.getTopic(), group.getName());
        return row == null || !row.getConfig().getStart().hasLatest()
                ? 0
                : row.getEndsList().stream().mapToLong(Long::longValue).sum();
    }

    /** Also counts the groups that are hidden. Not for responses. */
    public boolean hasGroups(String topic) {
        return !state.image().groups().of(topic).isEmpty();
    }

    /** Those that deliver to the subscribers of a subject. */
    public List<QueueGroup> groupsDeliveringTo(RequestContext context, String subject) {
        return visible(context, state.image().groups().byDeliverSubject().get(subject));
    }

    /** The subjects of all such groups. Not for responses. */
    public Set<String> deliverSubjects() {
        return state.image().groups().byDeliverSubject().keySet();
    }

    /** Is another object after each change of any queue group. */
    public Object groupsVersion() {
        return state.image().groups();
    }

    private List<QueueGroup> visible(RequestContext context, Collection<GroupRow> groups) {
        return groups.stream()
                .filter(row -> access.maySeeGroup(context.principal(), row.getTopic(), row.getName()))
                .map(QueueGroupOperations::toApi)
                .toList();
    }

    // ---- the cluster

    public String clusterId() {
        return state.publicClusterId();
    }

    /** The id of this node. */
    public int nodeId() {
        return state.nodeId();
    }

    /** All nodes. Clients need no permission to find them. */
    public List<NodeView> nodes() {
        return state.image().nodes().values().stream().map(this::view).toList();
    }

    /** Null if there is no such node. */
    public @Nullable NodeView node(int id) {
        NodeRow row = state.image().nodes().get(id);
        return row == null ? null : view(row);
    }

    private NodeView view(NodeRow row) {
        return new NodeView(
                row.getNodeId(),
                row.getRack(),
                row.getKafkaAddress(),
                state.gatewayAddresses(row.getNodeId()),
                state.isDown(row.getNodeId()));
    }

    /** @throws Refusal if the caller may not read the node's metrics, which name all topics and groups */
    public void checkMetrics(RequestContext context) {
        access.check(context, "GetMetrics", Need.cluster(Action.ACTION_DESCRIBE));
    }

    /** Whether so many nodes do not answer that the others may have elected new leaders without this one. */
    public boolean isCutOff() {
        return state.isCutOff();
    }

    /** @throws Refusal UNAVAILABLE if the node has not had the current metadata since its start */
    public void checkLoaded() {
        state.checkLoaded();
    }

    /** Completes when this node knows everything that was decided before the call. Otherwise it fails with UNAVAILABLE. */
    public CompletableFuture<Void> refreshed() {
        return refresh.refreshed();
    }
}
