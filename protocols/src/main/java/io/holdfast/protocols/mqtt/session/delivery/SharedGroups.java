package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.hash.Hashing;
import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.Mirrors;
import io.holdfast.consensus.metadata.QueueGroups;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.message.ConsumerConnection;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.feed.LoggedQueues;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.MetadataRefresh;
import io.holdfast.node.request.NodeContext;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DeleteQueueGroupResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LoggedPlace;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueDeclaration;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.Start;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queue groups of MQTT's shared subscriptions: one for each filter, in each topic that it touches. The leader of the metadata deletes
 * those that have no consumer and that no stored session uses. Any thread.
 */
public final class SharedGroups {
    /** Leaves room for the groups of the topic's own users. */
    static final int GROUPS_PER_TOPIC_MAX = 500;

    static final Duration UNUSED_MAX = Duration.ofSeconds(20);

    private static final Logger LOG = LoggerFactory.getLogger(SharedGroups.class);
    private static final String PREFIX = "share.";
    private static final Pattern NAME = Pattern.compile("share\\.[a-zA-Z0-9_-]*\\.[0-9a-f]{20}");
    private static final int READABLE_CHARACTERS_MAX = 40;
    private static final int HASH_CHARACTERS = 20;

    private final NodeContext node;
    private final ApiCalls api;
    private final LoggedQueues queues;
    private final MetadataRefresh refresh;
    private final Supplier<CompletableFuture<Set<String>>> storedNames;

    /** By the id of the topic and the name of the group. Many members can subscribe at once. */
    private final Map<String, CompletableFuture<GroupRow>> creations = new ConcurrentHashMap<>();

    private final AtomicBoolean isSweeping = new AtomicBoolean();

    /** @param storedNames of the shared subscriptions of all stored sessions */
    SharedGroups(
            NodeContext node,
            ApiCalls api,
            LoggedQueues queues,
            MetadataRefresh refresh,
            Supplier<CompletableFuture<Set<String>>> storedNames) {
        this.node = node;
        this.api = api;
        this.queues = queues;
        this.refresh = refresh;
        this.storedNames = storedNames;
    }

    /** The name of a subscription's live group, and of the queue groups of its first filter. */
    static String name(String subscription) {
        return name(subscription, subscription);
    }

    /** The name of the queue groups for the subject {@code a} of {@code a/#}. Members that may not consume it do not join them. */
    static String parentName(String subscription) {
        return name(subscription, subscription + '\0');
    }

    private static String name(String subscription, String hashed) {
        String readable = subscription.substring(subscription.indexOf('/') + 1).replaceAll("[^a-zA-Z0-9_]+", "-");
        return PREFIX + readable.substring(0, Math.min(readable.length(), READABLE_CHARACTERS_MAX)) + "."
                + Hashing.sha256()
                        .hashString(hashed, StandardCharsets.UTF_8)
                        .toString()
                        .substring(0, HASH_CHARACTERS);
    }

    /** The groups of one filter of a subscription. They have the same name in all topics. */
    record Share(String name, SubjectFilter filter) {
        static Share of(ClientSubscription subscription, SubjectFilter filter) {
            boolean isFirst = filter.equals(subscription.filters().get(0));
            return new Share(
                    isFirst ? SharedGroups.name(subscription.name()) : parentName(subscription.name()), filter);
        }
    }

    /** A group would change when such a topic deletes its records. */
    static boolean mayHaveGroups(TopicRow topic) {
        SettledRetention settled = topic.getConfig().getSettled();
        return settled != SettledRetention.SETTLED_RETENTION_INTEREST
                && settled != SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }

    /** @param start of the group, if it does not exist yet */
    CompletableFuture<QueueConsumer> join(
            TopicRow topic,
            Share share,
            Start start,
            ConsumerOptions options,
            MessageReceiver receiver,
            ConsumerConnection connection) {
        return group(topic, share, start)
                .thenCompose(group -> queues.consume(queue(group), options, receiver, connection));
    }

    private CompletableFuture<GroupRow> group(TopicRow topic, Share share, Start start) {
        String name = share.name;
        GroupRow known = node.state().image().groups().get(topic.getName(), name);
        if (known != null) {
            return CompletableFuture.completedFuture(known);
        }
        String key = topic.getTopicId() + " " + name;
        CompletableFuture<GroupRow> created = creations.computeIfAbsent(key, first -> create(topic, share, start));
        return created.whenComplete((group, failure) -> creations.remove(key, created));
    }

    private CompletableFuture<GroupRow> create(TopicRow home, Share share, Start start) {
        String name = share.name;
        String topic = home.getName();
        QueueGroups groups = node.state().image().groups();
        if (groups.of(topic).stream().filter(SharedGroups::isShare).count() >= GROUPS_PER_TOPIC_MAX) {
            return CompletableFuture.failedFuture(Refusal.of(
                    ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                    "end other shared subscriptions: topic '" + topic + "' has " + GROUPS_PER_TOPIC_MAX
                            + " groups for them"));
        }
        CreateQueueGroupRequest request = CreateQueueGroupRequest.newBuilder()
                .setTopic(topic)
                .setName(name)
                .setConfig(QueueConfig.newBuilder()
                        .setStart(start.hasLatest() ? startOfNewMember(groups.all(), home, name) : start)
                        .addSubjects(share.filter.toString())
                        .setUnlimitedFailures(true)
                        .setDiscardDead(true))
                .build();
        return api.call(node.ownRequest(), QueueGroupServiceGrpc.getCreateQueueGroupMethod(), request)
                .handle((response, failure) -> {
                    Refusal refusal = failure == null ? null : Errors.refusal(failure);
                    if (refusal != null && refusal.reason() != ErrorReason.ERROR_REASON_GROUP_EXISTS) {
                        throw refusal;
                    }
                    return name;
                })
                .thenCompose(ok -> refresh.refreshed())
                .thenApply(ok -> {
                    GroupRow group = node.state().image().groups().get(topic, name);
                    if (group == null) {
                        throw Refusal.of(
                                ErrorReason.ERROR_REASON_UNAVAILABLE,
                                "subscribe again: group '" + name + "' was deleted at once");
                    }
                    return group;
                });
    }

    /** If the subscription has a group that is older than this home, its absent members are owed the messages that are here already. */
    static Start startOfNewMember(Collection<GroupRow> groups, TopicRow home, String name) {
        return groups.stream()
                .filter(group -> group.getName().equals(name) && group.getVersion() < home.getVersion())
                .map(GroupRow::getCreatedMs)
                .min(Long::compare)
                .map(TopicReads::since)
                .orElse(TopicReads.LATEST);
    }

    public static boolean isShare(GroupRow group) {
        return NAME.matcher(group.getName()).matches();
    }

    private static DeclaredQueue queue(GroupRow group) {
        return DeclaredQueue.newBuilder()
                .setDeclaration(QueueDeclaration.newBuilder().setName(group.getName()))
                .setLogged(LoggedPlace.newBuilder().setGroupId(group.getGroupId()))
                .build();
    }

    /** Deletes the groups of a {@link Share} together, when all have been unused for {@link #UNUSED_MAX}. */
    void sweep() {
        if (!node.metadata().isLeader() || !isSweeping.compareAndSet(false, true)) {
            return;
        }
        MetadataImage image = node.state().image();
        Map<String, List<GroupRow>> byName = image.groups().all().stream()
                .filter(group -> isShare(group) && !Mirrors.pauses(image, group))
                .collect(Collectors.groupingBy(GroupRow::getName));
        GrpcFutures.all(byName.values().stream().map(this::ifUnused).toList())
                .thenApply(
                        all -> all.stream().filter(groups -> !groups.isEmpty()).toList())
                .thenCompose(this::deleteUnlessStored)
                .whenComplete((ok, failure) -> {
                    isSweeping.set(false);
                    if (failure != null) {
                        LOG.debug("could not delete the unused groups of shared subscriptions yet", failure);
                    }
                });
    }

    /** All groups of one share, or none. */
    private CompletableFuture<List<GroupRow>> ifUnused(List<GroupRow> groups) {
        return GrpcFutures.all(groups.stream().map(this::isUnused).toList())
                .thenApply(each -> each.contains(false) ? List.of() : groups);
    }

    /** A group whose leader does not answer counts as used. */
    private CompletableFuture<Boolean> isUnused(GroupRow group) {
        return queues.counts(node.ownRequest(), queue(group), false)
                .handle((counts, failure) -> failure == null
                        && counts.getConsumers() == 0
                        && Durations.toNanos(counts.getUnusedFor()) >= UNUSED_MAX.toNanos());
    }

    /** @param unused the groups of each share */
    private CompletableFuture<Void> deleteUnlessStored(List<List<GroupRow>> unused) {
        if (unused.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return storedNames.get().thenCompose(names -> {
            Set<String> kept = names.stream()
                    .flatMap(one -> Stream.of(name(one), parentName(one)))
                    .collect(Collectors.toSet());
            return CompletableFuture.allOf(unused.stream()
                    .filter(groups -> !kept.contains(groups.get(0).getName()))
                    // A member may have come while the sessions were searched.
                    .map(groups -> ifUnused(groups)
                            .thenCompose(still -> GrpcFutures.all(
                                    still.stream().map(this::delete).toList())))
                    .toArray(CompletableFuture[]::new));
        });
    }

    private CompletableFuture<DeleteQueueGroupResponse> delete(GroupRow group) {
        DeleteQueueGroupRequest request = DeleteQueueGroupRequest.newBuilder()
                .setTopic(group.getTopic())
                .setName(group.getName())
                .build();
        return api.call(node.ownRequest(), QueueGroupServiceGrpc.getDeleteQueueGroupMethod(), request);
    }
}
