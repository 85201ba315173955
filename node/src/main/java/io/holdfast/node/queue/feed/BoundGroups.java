package io.holdfast.node.queue.feed;

import com.google.common.collect.Lists;
import com.google.protobuf.FieldMask;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.QueuePolicy;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.message.PartitionTerms;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.queue.QueueOperations;
import io.holdfast.node.request.ApiCalls;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.Outcome;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueOrder;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.UpdateQueueGroupRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What consumers with {@link PartitionTerms} ask of their queue groups, with the permissions of their users. Any thread; no method blocks. */
final class BoundGroups {
    private final ClusterState state;
    private final ApiCalls api;
    private final LoggedQueues logged;

    BoundGroups(ClusterState state, ApiCalls api, LoggedQueues logged) {
        this.state = state;
        this.api = api;
        this.logged = logged;
    }

    /** Checks the terms, and gives an unused group their order. A consumer that joins between the count and the change is ended by its feed. */
    CompletableFuture<?> prepare(RequestContext context, DeclaredQueue queue, PartitionTerms terms) {
        GroupRow group = state.queueGroup(queue.getLogged().getGroupId());
        state.group(group, terms.partition());
        String name = "group '" + group.getName() + "' of topic '" + group.getTopic() + "'";
        boolean isDeclared = state.image().namespaces().queueOf(group) != null;
        if (terms.partition() > 0 && (isDeclared || group.getConfig().getEphemeral())) {
            throw Refusal.invalid("use another group: " + name + " can end when its first partition has no consumer");
        }
        QueueOrder order = group.getConfig().getOrder();
        if (order == terms.order()) {
            return CompletableFuture.completedFuture(null);
        }
        if (isDeclared || QueuePolicy.isKeyed(order)) {
            throw Refusal.invalid("use another group: a consumer cannot change the order of " + name);
        }
        UpdateQueueGroupRequest update = UpdateQueueGroupRequest.newBuilder()
                .setTopic(group.getTopic())
                .setName(group.getName())
                .setConfig(QueueConfig.newBuilder().setOrder(terms.order()))
                .setUpdateMask(FieldMask.newBuilder().addPaths("order"))
                .build();
        return logged.counts(context, queue, false).thenCompose(counts -> {
            if (state.queueGroup(group.getGroupId()).getConfig().getOrder() == terms.order()) {
                return CompletableFuture.completedFuture(null); // the consumer of another partition was faster
            }
            if (counts.getConsumers() > 0 || counts.getHeld() > 0) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE,
                        "try again when the other consumers have left: they use " + name + " with another order");
            }
            return api.call(context, QueueGroupServiceGrpc.getUpdateQueueGroupMethod(), update);
        });
    }

    CompletableFuture<Void> accept(
            RequestContext context, DeclaredQueue queue, int partition, List<Long> offsets, boolean isCumulative) {
        CompletableFuture<Void> accepted = CompletableFuture.completedFuture(null);
        for (List<Long> some : Lists.partition(offsets, QueueOperations.SETTLEMENTS_MAX)) {
            SettleRequest.Builder request = SettleRequest.newBuilder()
                    .setTopic(queue.getLogged().getTopic())
                    .setGroup(queue.getLogged().getGroup());
            some.forEach(offset -> request.addSettlementsBuilder()
                    .setPartition(partition)
                    .setOffset(offset)
                    .setCumulative(isCumulative)
                    .setOutcome(Outcome.OUTCOME_ACCEPT));
            accepted = accepted.thenCompose(
                            ok -> api.call(context, QueueServiceGrpc.getSettleMethod(), request.build()))
                    .thenAccept(response -> response.getResultsList().forEach(result -> {
                        if (result.hasError()) {
                            throw Errors.refusal(result.getError());
                        }
                    }));
        }
        return accepted;
    }
}
