package io.holdfast.node.queue;

import io.holdfast.consensus.queue.NonExpiringLeases;
import io.holdfast.internal.v1.ExplainRequest;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.node.request.AccessControl;
import io.holdfast.node.request.ClusterClients;
import io.holdfast.node.request.Need;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.Action;
import io.holdfast.v1.ClientIdentity;
import io.holdfast.v1.ConsumerStatus;
import io.holdfast.v1.ExplainRecordResponse;
import io.holdfast.v1.HeldRecord;
import io.holdfast.v1.ListConsumersRequest;
import io.holdfast.v1.PeekQueueGroupResponse;
import io.holdfast.v1.QueuedRecord;
import io.holdfast.v1.RecordPhase;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Finds the consumer that has a record which is leased to a node's feed, or those that cannot take a ready one. Any thread; does not block. */
final class LeaseHolders {
    private static final int NAMED_MAX = 10;

    private final AccessControl access;
    private final ClusterClients clients;

    LeaseHolders(NodeContext node) {
        this.access = node.access();
        this.clients = new ClusterClients(node);
    }

    CompletableFuture<PeekQueueGroupResponse.Builder> addTo(
            RequestContext context, GroupRow group, PeekQueueGroupResponse.Builder page) {
        Map<HeldRecord, QueuedRecord.Builder> held = new HashMap<>();
        page.getRecordsBuilderList().stream()
                .filter(one -> isInFeed(one.getPhase(), one.getMember()))
                .forEach(one -> held.put(place(one.getPartition(), one.getOffset()), one));
        return find(context, group, held.keySet()).thenApply(holders -> {
            holders.forEach(
                    (place, holder) -> held.computeIfPresent(place, (same, record) -> record.setHolder(holder)));
            return page;
        });
    }

    CompletableFuture<ExplainRecordResponse> addTo(
            RequestContext context, GroupRow group, ExplainRequest asked, ExplainRecordResponse answer) {
        if (answer.getPhase() == RecordPhase.RECORD_PHASE_READY && maySeeConsumers(context)) {
            return clients.consumers(context, consumersOf(group).build())
                    .thenApply(found -> answer.toBuilder()
                            .addAllExplanation(hindrances(found.getConsumersList(), asked.getPartition()))
                            .build());
        }
        HeldRecord place = place(asked.getPartition(), asked.getOffset());
        return find(context, group, isInFeed(answer.getPhase(), answer.getMember()) ? Set.of(place) : Set.of())
                .thenApply(holders -> {
                    ConsumerStatus holder = holders.get(place);
                    return holder == null
                            ? answer
                            : answer.toBuilder()
                                    .setHolder(holder)
                                    .addExplanation(sentence(holder))
                                    .build();
                });
    }

    private static List<String> hindrances(List<ConsumerStatus> consumers, int partition) {
        return consumers.stream()
                .filter(one -> !one.getCancelled() && (!one.hasPartition() || one.getPartition() == partition))
                .filter(one -> one.getStandby() || one.getOutOfCredit())
                .sorted(Comparator.comparing(ConsumerStatus::getStandby))
                .limit(NAMED_MAX)
                .map(one ->
                        "Consumer '" + one.getName() + "' at " + one.getClient().getAddress()
                                + (one.getStandby()
                                        ? " is on standby: another consumer is active."
                                        : " has no credit (permits or prefetch) left, and holds " + one.getHeld()
                                                + " records."))
                .toList();
    }

    private boolean maySeeConsumers(RequestContext context) {
        return access.may(context.principal(), Need.cluster(Action.ACTION_DESCRIBE));
    }

    private static ListConsumersRequest.Builder consumersOf(GroupRow group) {
        return ListConsumersRequest.newBuilder().setTopic(group.getTopic()).setGroup(group.getName());
    }

    private static String sentence(ConsumerStatus holder) {
        ClientIdentity client = holder.getClient();
        return "Consumer '" + holder.getName() + "' has it, on the "
                + client.getProtocol().toUpperCase(Locale.ROOT) + " connection "
                + (client.getName().isEmpty() ? "" : "'" + client.getName() + "' ") + "from " + client.getAddress()
                + ". If it hangs, run: holdfast connection close " + client.getConnectionId();
    }

    private static boolean isInFeed(RecordPhase phase, String member) {
        return phase == RecordPhase.RECORD_PHASE_LEASED && NonExpiringLeases.isMember(member);
    }

    private static HeldRecord place(int partition, long offset) {
        return HeldRecord.newBuilder().setPartition(partition).setOffset(offset).build();
    }

    private CompletableFuture<Map<HeldRecord, ConsumerStatus>> find(
            RequestContext context, GroupRow group, Set<HeldRecord> places) {
        if (places.isEmpty() || !maySeeConsumers(context)) {
            return CompletableFuture.completedFuture(Map.of());
        }
        ListConsumersRequest request = consumersOf(group).addAllHolding(places).build();
        return clients.consumers(context, request).thenApply(found -> {
            Map<HeldRecord, ConsumerStatus> holders = new HashMap<>();
            for (ConsumerStatus consumer : found.getConsumersList()) {
                ConsumerStatus brief = ConsumerStatus.newBuilder()
                        .setId(consumer.getId())
                        .setKind(consumer.getKind())
                        .setName(consumer.getName())
                        .setClient(consumer.getClient())
                        .build();
                consumer.getHeldRecordsList()
                        .forEach(one -> holders.put(place(one.getPartition(), one.getOffset()), brief));
            }
            return holders;
        });
    }
}
