package io.holdfast.node.gateway.kafka.transaction;

import com.google.common.primitives.Ints;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.NamePattern;
import io.holdfast.node.gateway.NodeView;
import io.holdfast.node.gateway.kafka.wire.KafkaErrors;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.record.WallClock;
import io.holdfast.v1.DescribeTransactionRequest;
import io.holdfast.v1.DescribeTransactionResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ListTransactionsRequest;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.Transaction;
import io.holdfast.v1.TransactionServiceGrpc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;

/** Shows transactional ids to Kafka's tools, and to Flink, which looks for the transactions of an earlier run. Any thread. */
public final class KafkaTransactionViews {
    private static final Set<String> IDLE_STATES = Set.of("Empty", "CompleteCommit", "CompleteAbort");
    /** The last two do not occur here. */
    private static final Set<String> OTHER_STATES =
            Set.of("Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence", "Dead");

    /** The answer has no pages, and is built in the heap. */
    private static final int LISTED_MAX = 250_000;

    private final GatewayContext gateway;
    private final GatewayOperations operations;

    public KafkaTransactionViews(GatewayContext gateway) {
        this.gateway = gateway;
        this.operations = gateway.operations();
    }

    public CompletableFuture<DescribeTransactionsResponseData> describe(
            RequestContext context, DescribeTransactionsRequestData request) {
        DescribeTransactionsResponseData response = new DescribeTransactionsResponseData();
        CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);
        for (String id : request.transactionalIds()) { // one after the other, because a request can name very many
            done = done.thenCompose(ok -> describe(context, id)).thenApply(response.transactionStates()::add);
        }
        return done.thenApply(ok -> response);
    }

    private CompletableFuture<TransactionState> describe(RequestContext context, String id) {
        return operations
                .call(
                        context,
                        TransactionServiceGrpc.getDescribeTransactionMethod(),
                        DescribeTransactionRequest.newBuilder().setId(id).build())
                .thenApply(KafkaTransactionViews::description)
                .exceptionally(failure -> new TransactionState()
                        .setTransactionalId(id)
                        .setErrorCode(
                                Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_TRANSACTION_NOT_FOUND
                                        ? KafkaErrors.TRANSACTIONAL_ID_NOT_FOUND
                                        : KafkaErrors.ofCoordinator(failure, KafkaErrors.NOT_COORDINATOR)));
    }

    private static TransactionState description(DescribeTransactionResponse found) {
        Transaction one = found.getTransaction();
        TransactionState description = new TransactionState()
                .setTransactionalId(one.getId())
                .setTransactionState(state(one))
                .setProducerId(one.getProducerId())
                .setProducerEpoch((short) one.getEpoch())
                .setTransactionTimeoutMs(Ints.saturatedCast(Durations.toMillis(one.getTimeout())))
                .setTransactionStartTimeMs(one.hasBeginTime() ? Timestamps.toMillis(one.getBeginTime()) : -1);
        for (TopicPartition partition : found.getPartitionsList()) {
            TopicData topic = description.topics().find(partition.getTopic());
            if (topic == null) {
                topic = new TopicData().setTopic(partition.getTopic());
                description.topics().add(topic);
            }
            topic.partitions().add(partition.getPartition());
        }
        return description;
    }

    private static String state(Transaction one) {
        return switch (one.getState()) {
            case TRANSACTION_STATE_OPEN -> "Ongoing";
            case TRANSACTION_STATE_COMMITTING -> "PrepareCommit";
            case TRANSACTION_STATE_ABORTING -> "PrepareAbort";
            default ->
                switch (one.getLastResult()) {
                    case TRANSACTION_RESULT_COMMITTED -> "CompleteCommit";
                    case TRANSACTION_RESULT_ABORTED, TRANSACTION_RESULT_EXPIRED -> "CompleteAbort";
                    default -> "Empty";
                };
        };
    }

    /** A client asks all nodes and joins their answers. So only one node lists each id. */
    public CompletableFuture<ListTransactionsResponseData> list(
            RequestContext context, ListTransactionsRequestData request) {
        String expression = Objects.requireNonNullElse(request.transactionalIdPattern(), "");
        if (NamePattern.problem(expression) != null) {
            return CompletableFuture.completedFuture(
                    new ListTransactionsResponseData().setErrorCode(KafkaErrors.INVALID_REGULAR_EXPRESSION));
        }
        ListTransactionsResponseData response = new ListTransactionsResponseData()
                .setUnknownStateFilters(new ArrayList<>(request.stateFilters().stream()
                        .filter(state -> !IDLE_STATES.contains(state) && !OTHER_STATES.contains(state))
                        .toList()));
        boolean onlyActive = request.durationFilter() >= 0
                || (!request.stateFilters().isEmpty() && Collections.disjoint(IDLE_STATES, request.stateFilters()));
        ListTransactionsRequest first = ListTransactionsRequest.newBuilder()
                .setActive(onlyActive)
                .addAllProducerIds(request.producerIdFilters())
                .build();
        return addPages(context, first, filter(request, expression), response)
                .exceptionally(failure -> new ListTransactionsResponseData()
                        .setErrorCode(KafkaErrors.ofCoordinator(failure, KafkaErrors.COORDINATOR_LOAD_IN_PROGRESS)));
    }

    private Predicate<Transaction> filter(ListTransactionsRequestData request, String expression) {
        IntPredicate isListed =
                listedBy(gateway.catalog().nodeId(), gateway.catalog().nodes());
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        NamePattern pattern = new NamePattern(expression);
        long begunBeforeMs = WallClock.millis() - request.durationFilter();
        return one -> isListed.test(one.getCoordinatorNode())
                && (states.isEmpty() || states.contains(state(one)))
                && (producers.isEmpty() || producers.contains(one.getProducerId()))
                && (request.durationFilter() < 0
                        || (one.hasBeginTime() && Timestamps.toMillis(one.getBeginTime()) < begunBeforeMs))
                && (expression.isEmpty() || pattern.matches(one.getId()));
    }

    /** The coordinators whose ids a node lists: itself, and for the first node that clients can ask, also those that they cannot ask. */
    static IntPredicate listedBy(int nodeId, List<NodeView> nodes) {
        SortedSet<Integer> asked = nodes.stream()
                .filter(node -> !node.kafkaAddress().isEmpty() && (node.id() == nodeId || !node.isDown()))
                .map(NodeView::id)
                .collect(Collectors.toCollection(TreeSet::new));
        boolean isFirst = asked.headSet(nodeId).isEmpty();
        return coordinator -> coordinator == nodeId || (isFirst && !asked.contains(coordinator));
    }

    private CompletableFuture<ListTransactionsResponseData> addPages(
            RequestContext context,
            ListTransactionsRequest request,
            Predicate<Transaction> filter,
            ListTransactionsResponseData response) {
        return operations
                .call(context, TransactionServiceGrpc.getListTransactionsMethod(), request)
                .thenComposeAsync(
                        page -> {
                            page.getTransactionsList().stream()
                                    .filter(filter)
                                    .map(one -> new ListTransactionsResponseData.TransactionState()
                                            .setTransactionalId(one.getId())
                                            .setProducerId(one.getProducerId())
                                            .setTransactionState(state(one)))
                                    .forEach(response.transactionStates()::add);
                            if (response.transactionStates().size() > LISTED_MAX) {
                                return CompletableFuture.completedFuture(
                                        new ListTransactionsResponseData().setErrorCode(KafkaErrors.POLICY_VIOLATION));
                            }
                            ListTransactionsRequest next = request.toBuilder()
                                    .setPageToken(page.getNextPageToken())
                                    .build();
                            return next.getPageToken().isEmpty()
                                    ? CompletableFuture.completedFuture(response)
                                    : addPages(context, next, filter, response);
                        },
                        gateway.executor());
    }
}
