package io.holdfast.node.transaction;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.TopicRole;
import io.holdfast.consensus.metadata.TopicUse;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.transaction.coordinator.TransactionErrors;
import io.holdfast.internal.v1.ActiveTransaction;
import io.holdfast.internal.v1.GetTransactionalIdRequest;
import io.holdfast.internal.v1.ListTransactionalIdsRequest;
import io.holdfast.internal.v1.ListTransactionalIdsResponse;
import io.holdfast.internal.v1.Participant;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.internal.v1.TransactionNodeServiceGrpc;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.Headers;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Page;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.DescribeTransactionRequest;
import io.holdfast.v1.DescribeTransactionResponse;
import io.holdfast.v1.ListTransactionsRequest;
import io.holdfast.v1.ListTransactionsResponse;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.Transaction;
import io.holdfast.v1.TransactionState;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Lists and describes transactional ids, as far as the caller may see them. Any thread. */
final class TransactionViews {
    private final NodeContext node;
    private final TransactionCoordinators coordinators;

    TransactionViews(NodeContext node, TransactionCoordinators coordinators) {
        this.node = node;
        this.coordinators = coordinators;
    }

    CompletableFuture<ListTransactionsResponse> list(RequestContext context, ListTransactionsRequest request) {
        return GrpcFutures.all(coordinators.shards().stream()
                        .map(shard -> listShard(
                                context,
                                ListTransactionalIdsRequest.newBuilder()
                                        .setTopicId(shard.topicId())
                                        .setShard(shard.partition())
                                        .setPage(request)
                                        .build()))
                        .toList())
                .thenApply(shards -> {
                    List<Transaction> all = shards.stream()
                            .flatMap(shard -> shard.getTransactionsList().stream())
                            .sorted(Comparator.comparing(Transaction::getId))
                            .toList();
                    Page<Transaction> page = Page.of(all, Transaction::getId, request.getPageSize(), "");
                    return ListTransactionsResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .addAllTransactions(page.items())
                            .setNextPageToken(page.nextToken())
                            .build();
                });
    }

    /** Answers with one id more than a page has, so that the caller knows whether the page is the last. */
    CompletableFuture<ListTransactionalIdsResponse> listShard(
            RequestContext context, ListTransactionalIdsRequest request) {
        ListTransactionsRequest page = request.getPage();
        Set<Long> producers = Set.copyOf(page.getProducerIdsList());
        return coordinators.run(
                context,
                GroupId.ofPartition(request.getTopicId(), request.getShard()),
                coordinator -> coordinator
                        .list(
                                page.getPageToken(),
                                page.getActive(),
                                row -> (producers.isEmpty()
                                                || producers.contains(
                                                        row.getCurrent().getProducerId()))
                                        && maySee(context, ResourceType.RESOURCE_TYPE_PRODUCER, row.getId()),
                                Page.size(page.getPageSize()) + 1)
                        .thenApply(rows -> ListTransactionalIdsResponse.newBuilder()
                                .addAllTransactions(rows.stream()
                                        .map(row ->
                                                transaction(row, node.state().nodeId()))
                                        .toList())
                                .build()),
                leader -> TransactionNodeServiceGrpc.newFutureStub(leader).listTransactionalIds(request));
    }

    CompletableFuture<DescribeTransactionResponse> describe(
            RequestContext context, DescribeTransactionRequest request) {
        return coordinators
                .get(
                        context,
                        GetTransactionalIdRequest.newBuilder()
                                .setId(request.getId())
                                .build())
                .thenApply(found -> {
                    if (!found.hasRow()) {
                        Refusal unknown = TransactionErrors.notFound(request.getId());
                        throw Refusal.of(
                                unknown.reason(),
                                unknown.message(),
                                Map.of("coordinator_node", Integer.toString(found.getCoordinatorNode())));
                    }
                    DescribeTransactionResponse.Builder response = DescribeTransactionResponse.newBuilder()
                            .setHeader(node.headers().header())
                            .setTransaction(transaction(found.getRow(), found.getCoordinatorNode()));
                    addParticipants(context, found.getRow().getActive(), response);
                    return response.build();
                });
    }

    private void addParticipants(
            RequestContext context, ActiveTransaction active, DescribeTransactionResponse.Builder response) {
        MetadataImage image = node.state().image();
        for (Participant participant : active.getParticipantsList()) {
            TopicRow topic = image.topic(participant.getTopicId());
            if (topic != null
                    && TopicRole.permits(topic, TopicUse.LIST)
                    && maySee(context, ResourceType.RESOURCE_TYPE_TOPIC, topic.getName())) {
                response.addPartitions(MetadataImage.topicPartition(topic, participant.getPartition()));
            }
        }
        active.getConsumerGroupsList().stream()
                .filter(group -> maySee(context, ResourceType.RESOURCE_TYPE_GROUP, group))
                .forEach(response::addConsumerGroups);
    }

    private boolean maySee(RequestContext context, ResourceType type, String name) {
        return node.access().maySee(context.principal(), type, name);
    }

    private static Transaction transaction(TransactionalIdRow row, int coordinatorNode) {
        Transaction.Builder transaction = Transaction.newBuilder()
                .setId(row.getId())
                .setProducerId(row.getCurrent().getProducerId())
                .setEpoch(row.getCurrent().getEpoch())
                .setState(TransactionState.TRANSACTION_STATE_IDLE)
                .setTimeout(Durations.fromMillis(row.getTimeoutMs()))
                .setLastResult(row.getLastResult())
                .setUseTime(Headers.timestamp(row.getUseMs()))
                .setCoordinatorNode(coordinatorNode);
        if (row.hasActive()) {
            ActiveTransaction active = row.getActive();
            transaction
                    .setState(active.getState())
                    .setNumber(active.getStamp().getNumber())
                    .setBeginTime(Headers.timestamp(active.getBeginMs()))
                    .setParticipants(active.getParticipantsCount());
        }
        return transaction.build();
    }
}
