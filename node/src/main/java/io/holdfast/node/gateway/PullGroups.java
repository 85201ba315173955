package io.holdfast.node.gateway;

import io.holdfast.node.consumer.ForwardedGroups;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.Record;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What a gateway sees of {@link ForwardedGroups}. Each call checks its permissions, and throws a {@link Refusal}. Any thread. */
public final class PullGroups {
    private final GatewayContext gateway;
    private final ForwardedGroups groups;
    private final PullMembers members;

    /**
     * @param owner the group whose members may use the topic without a permission on it, such as for retries; empty for none
     * @param prefix what comes before the owner in the names of such topics
     */
    public record Source(String topic, String owner, String prefix) {}

    public PullGroups(GatewayContext gateway, ForwardedGroups groups) {
        this.gateway = gateway;
        this.groups = groups;
        this.members = new PullMembers(groups);
        groups.setMembers(members, members::subscriptions);
    }

    public PullMembers members() {
        return members;
    }

    /** A partition whose bounds the caller asks for. */
    public PulledPartition partition(RequestContext context, Source source, int number) {
        boolean isByGroup = !source.owner.isEmpty() && !groups.mayRead(context, source.topic);
        return new PulledPartition(
                gateway,
                groups,
                isByGroup ? forOwnTopic(context, "Read", source.owner) : context,
                isByGroup,
                source.topic,
                number);
    }

    /** A partition that the caller reads as a member of a group. */
    public PulledPartition partition(RequestContext context, String group, Source source, int number) {
        groups.admit(context, "Read", group);
        checkRead(context, source);
        return partition(context, source, number);
    }

    private RequestContext forOwnTopic(RequestContext context, String call, String group) {
        return groups.forOwnTopic(context, call, group, () -> members.subscriptions(group));
    }

    public void checkRead(RequestContext context, Source source) {
        if (source.owner.isEmpty() || groups.mayRead(context, source.topic)) {
            groups.checkRead(context, "Read", source.topic);
        } else {
            groups.admit(context, "Read", source.owner);
        }
    }

    /** Appends to a topic that belongs to a group, and creates it if it does not exist. */
    public CompletableFuture<PublishResult> append(
            RequestContext context, Source target, TopicConfig config, Record record) {
        RequestContext owner = forOwnTopic(context, "Publish", target.owner);
        if (gateway.catalog().find(owner, target.topic) == null) {
            groups.checkNewOwnTopic(context, target.owner, target.prefix);
        }
        PublishRequest request = PublishRequest.newBuilder()
                .setTopic(target.topic)
                .setPartition(0)
                .addRecords(record)
                .build();
        return gateway.operations()
                .admit(context)
                .thenCompose(ok -> gateway.createIfAbsent(owner, target.topic, config))
                .thenComposeAsync(
                        ok -> gateway.operations().call(owner, LogServiceGrpc.getPublishMethod(), request),
                        gateway.executor())
                .thenApply(response -> {
                    PublishResult result = response.getResults(0);
                    if (result.hasError()) {
                        throw Errors.refusal(result.getError());
                    }
                    return result;
                });
    }

    /** See {@link ForwardedGroups#flush}. */
    public CompletableFuture<?> flush(String group) {
        return groups.flush(group);
    }

    /** Takes or renews locks, and completes with the granted partitions. */
    public CompletableFuture<List<PulledPartition>> lock(
            RequestContext context,
            String group,
            String member,
            Collection<PulledPartition> partitions,
            Duration duration) {
        return groups.lock(context, group, member, names(partitions), duration)
                .thenApply(Set::copyOf)
                .thenApply(granted -> partitions.stream()
                        .filter(one -> granted.contains(one.name()))
                        .toList());
    }

    /** Tells the members afterwards, because one of them may wait for a lock. */
    public CompletableFuture<Void> unlock(
            RequestContext context, String group, String member, Collection<PulledPartition> partitions) {
        return groups.unlock(context, group, member, names(partitions))
                .thenRun(() -> members.announce(group, other -> !other.equals(member)));
    }

    private static List<TopicPartition> names(Collection<PulledPartition> partitions) {
        return partitions.stream().map(PulledPartition::name).toList();
    }

    public CompletableFuture<Boolean> hasLocks(RequestContext context, String group) {
        return groups.hasLocks(context, group);
    }
}
