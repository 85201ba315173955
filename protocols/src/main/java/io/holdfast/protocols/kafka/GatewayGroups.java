package io.holdfast.protocols.kafka;

import io.grpc.MethodDescriptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.consumer.ConsumerGroupServices;
import io.holdfast.node.consumer.GatewayMembers;
import io.holdfast.node.consumer.GatewaySubscription;
import io.holdfast.node.consumer.GroupAccess;
import io.holdfast.node.gateway.Catalog;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.TopicNames;
import io.holdfast.v1.ConsumerGroup;
import io.holdfast.v1.DescribeConsumerGroupResponse;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The members of consumer groups, for Kafka's clients, which find the coordinator of a group themselves. Changes are not forwarded: they fail
 * with NOT_LEADER on another node. Any thread.
 */
public final class GatewayGroups {
    private static final String PROTOCOL = "Kafka's classic protocol";
    private static final int TOPICS_MAX = 10_000;

    private final AccessControl control;
    private final Catalog catalog;
    private final ConsumerGroupServices services;

    GatewayGroups(AccessControl control, Catalog catalog, ConsumerGroupServices services) {
        this.control = control;
        this.catalog = catalog;
        this.services = services;
    }

    private GroupAccess access() {
        return services.coordinated().access();
    }

    // ---- coordination

    /** The node that coordinates a group; null if none does right now. */
    public CompletableFuture<@Nullable NodeView> coordinator(RequestContext context, String group) {
        return services.offsets().coordinator(context, group).thenApply(catalog::node);
    }

    /** Whether this node coordinates a group, as far as it knows. */
    public boolean isCoordinatedHere(String group) {
        return services.offsets().isCoordinatedHere(group);
    }

    // ---- members that only the gateway knows

    /** Makes topics keep their records for the group of a member. */
    public static final class Interest {
        private final GatewaySubscription subscription;

        private Interest(GatewaySubscription subscription) {
            this.subscription = subscription;
        }

        /** See {@link GatewaySubscription#readTopics}. */
        public List<String> readTopics() {
            return subscription.readTopics();
        }

        /** See {@link GatewaySubscription#store}. */
        public CompletableFuture<Void> store() {
            return subscription.store();
        }
    }

    /**
     * Keeps other members out of the groups whose members the gateway has in memory.
     *
     * @param hasMembers whether a group has such members. Must not block
     * @param subscriptions those of all such members. Must not block
     */
    public void setOutsideMembers(Members members, Supplier<List<Interest>> subscriptions) {
        services.coordinated()
                .setOutsideMembers(
                        PROTOCOL,
                        members,
                        () -> GrpcFutures.all(subscriptions.get().stream()
                                .map(Interest::store)
                                .toList()));
    }

    /** The members that the gateway keeps. */
    public interface Members extends GatewayMembers {}

    /** Shows operators the connection of such a member. If they close it, {@code leave} runs. */
    public void heard(RequestContext context, String group, String member, Runnable leave) {
        context.client().consumers().heartbeat(group, member, leave);
    }

    /** The subscription of such a member, after {@link #admit}. Store it before the member joins. */
    public Interest interest(RequestContext context, String group, Supplier<Set<String>> topics) {
        return new Interest(services.offsets().subscription(context, group, topics));
    }

    /** The same for a member that another coordinator has admitted, with its {@link Interest#readTopics}. */
    public Interest interest(String group, List<String> readTopics) {
        Set<String> topics = Set.copyOf(readTopics);
        return interest(RequestContext.ofNode(catalog.nodeId()), group, () -> topics);
    }

    /** The ids of the members that exclude those of the gateway; none if this node does not coordinate the group. Not for responses. */
    public Set<String> storedMembers(String group) {
        return services.coordinated().members(PROTOCOL, group);
    }

    /** Whether a group is stored; false if this node does not coordinate it. Not for responses. */
    public boolean isStored(String group) {
        return services.coordinated().isStored(group);
    }

    /**
     * Admits a request of a member, before the gateway changes what it remembers of the group.
     *
     * @param call that the request stands for, for the audit log
     * @throws Refusal if the caller may not be in the group; otherwise INVALID_REQUEST if its name is invalid
     */
    public void admit(RequestContext context, MethodDescriptor<?, ?> call, String group) {
        access().checkMember(context, call.getBareMethodName(), group);
        GroupNames.checkGroup(group);
    }

    /** The same for a heartbeat of a member that has chosen its id. */
    public void admitHeartbeat(RequestContext context, String group, String member) {
        GroupNames.checkMember(group, member);
        access().checkMember(context, "Heartbeat", group);
    }

    /**
     * Admits a request that adds or removes a member. Such members assign the partitions to each other, so each can stop all others.
     *
     * @param present the subscriptions of the group's members. The oldest one that reads a topic decides
     * @throws Refusal if the members belong to other users
     */
    public void admitAmong(RequestContext context, MethodDescriptor<?, ?> call, Supplier<List<Interest>> present) {
        access().checkAmong(
                        context,
                        call.getBareMethodName(),
                        () -> present.get().stream()
                                .map(member -> member.subscription)
                                .toList());
    }

    // ---- stored members

    /**
     * The sorted names of the topics that a member subscribes to. They need not exist.
     *
     * @param pattern adds the topics that match, if the caller may read them; null for none
     * @throws Refusal PERMISSION_DENIED if the caller may not read a named topic; INVALID_REQUEST if a limit is exceeded
     */
    public List<String> subscription(RequestContext context, List<String> named, @Nullable Predicate<String> pattern) {
        named.forEach(topic -> TopicReaders.check(control, context, "Heartbeat", topic));
        Set<String> topics = new TreeSet<>(named);
        if (pattern != null) {
            catalog.topics(context)
                    .map(TopicView::name)
                    .filter(topic -> access().mayRead(context, topic) && pattern.test(topic))
                    .forEach(topics::add);
        }
        if (topics.size() > TOPICS_MAX) {
            throw Refusal.invalid("subscribe to at most " + TOPICS_MAX + " topics");
        }
        if (named.stream().anyMatch(topic -> topic.length() > TopicNames.CHARACTERS_MAX)) {
            throw Refusal.invalid(
                    "subscribe to topics by names of at most " + TopicNames.CHARACTERS_MAX + " characters");
        }
        return List.copyOf(topics);
    }

    /**
     * Joins a group or keeps a member alive. Creates the group if it does not exist, and assigns added partitions at once.
     *
     * @throws Refusal if a name is invalid, or a permission is missing
     */
    public CompletableFuture<HeartbeatResponse> heartbeat(
            RequestContext context, HeartbeatRequest request, long waitMs) {
        return services.coordinated().heartbeat(context, request, waitMs);
    }

    /** @param keepPlace the member comes back with the same instance id, and keeps its partitions */
    public CompletableFuture<Void> leave(RequestContext context, String group, String member, boolean keepPlace) {
        return services.coordinated().leave(context, group, member, keepPlace);
    }

    // ---- views

    /** Members, owners of partitions and committed offsets of a group, without its lag. Any node answers. Fails if there is no such group. */
    public CompletableFuture<DescribeConsumerGroupResponse> describe(RequestContext context, String group) {
        return services.coordinated().describe(context, group);
    }

    /** The stored groups that this node coordinates, and that the caller may see. */
    public CompletableFuture<List<ConsumerGroup>> list(RequestContext context) {
        return services.coordinated()
                .list(context)
                .thenApply(all -> all.stream()
                        .filter(group -> access().maySeeGroup(context, group.getName()))
                        .toList());
    }

    /** Whether a response may show a member with this subscription. */
    public boolean maySeeMember(RequestContext context, Collection<String> topics) {
        return access().maySeeMember(context, topics);
    }

    /** The topics of a subscription that a response may show. They need not exist. */
    public List<String> visibleTopics(RequestContext context, Collection<String> topics) {
        return access().visibleTopics(context, topics);
    }

    /** Of the groups that the gateway has in memory, those that the caller may see. Both maps have the names of groups as keys. */
    public <T> Map<String, T> visible(RequestContext context, Map<String, T> groups) {
        Map<String, T> visible = new HashMap<>(groups);
        visible.keySet().removeIf(group -> !access().maySeeGroup(context, group));
        return visible;
    }
}
