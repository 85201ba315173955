package io.holdfast.node.transaction;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.EnlistRequest;
import io.holdfast.internal.v1.TransactionEnlist;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.node.config.TransactionLimits;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GroupNames;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.request.SystemShards;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.AbortTransactionResponse;
import io.holdfast.v1.AddParticipantsRequest;
import io.holdfast.v1.AddParticipantsResponse;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.CommitTransactionResponse;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ExpireTransactionRequest;
import io.holdfast.v1.ExpireTransactionResponse;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.OpenTransactionalIdResponse;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The operations of TransactionService. Each runs at the coordinator of its id. Any thread. */
final class TransactionOperations {
    private static final long TIMEOUT_DEFAULT_MS = TimeUnit.SECONDS.toMillis(60);

    private final NodeContext node;
    private final TransactionCoordinators coordinators;
    private final TransactionViews views;
    private final SystemShards groupShards;
    private final TransactionLimits limits;

    TransactionOperations(NodeContext node, TransactionCoordinators coordinators, TransactionViews views) {
        this.node = node;
        this.coordinators = coordinators;
        this.views = views;
        groupShards = new SystemShards(node.state(), node.metadata(), SystemTopics.CONSUMER_GROUPS);
        limits = node.config().transactions();
    }

    ApiService service() {
        return ApiService.of(TransactionServiceGrpc.getServiceDescriptor())
                .unary(TransactionServiceGrpc.getOpenTransactionalIdMethod(), this::open)
                .unary(TransactionServiceGrpc.getAddParticipantsMethod(), this::add)
                .unary(TransactionServiceGrpc.getCommitTransactionMethod(), this::commit)
                .unary(TransactionServiceGrpc.getAbortTransactionMethod(), this::abort)
                .unary(TransactionServiceGrpc.getExpireTransactionMethod(), this::expire)
                .unary(TransactionServiceGrpc.getListTransactionsMethod(), views::list)
                .unary(TransactionServiceGrpc.getDescribeTransactionMethod(), views::describe)
                .build();
    }

    private CompletableFuture<OpenTransactionalIdResponse> open(
            RequestContext context, OpenTransactionalIdRequest request) {
        long timeoutMs = timeoutMs(request);
        TransactionRef caller =
                request.getCurrent().toBuilder().setId(request.getId()).build();
        return coordinators.run(
                context,
                request.getId(),
                (shard, coordinator) -> coordinator
                        .open(caller, terms(context, shard, timeoutMs))
                        .thenApply(opened -> OpenTransactionalIdResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setTransaction(opened.next())
                                .build()),
                leader -> TransactionServiceGrpc.newFutureStub(leader).openTransactionalId(request));
    }

    private long timeoutMs(OpenTransactionalIdRequest request) {
        long mostMs = limits.timeoutMax().toMillis();
        if (!request.hasTimeout()) {
            return Math.min(TIMEOUT_DEFAULT_MS, mostMs);
        }
        long timeoutMs = Durations.isValid(request.getTimeout()) ? Durations.toMillis(request.getTimeout()) : 0;
        if (timeoutMs < 1 || timeoutMs > mostMs) {
            throw Refusal.of(
                    ErrorReason.ERROR_REASON_INVALID_REQUEST,
                    "choose a transaction timeout between 1 ms and " + mostMs
                            + " ms, or raise transactions.timeout-max",
                    Map.of("field", "timeout"));
        }
        return timeoutMs;
    }

    private TransactionOpen terms(RequestContext context, GroupId shard, long timeoutMs) {
        return TransactionOpen.newBuilder()
                .setTimeoutMs(timeoutMs)
                .setShard(shard.partition())
                .setIdleMs(limits.idleExpiry().toMillis())
                .setUser(context.principal().toString())
                .setUserIdsMax(limits.userIdsPerShard())
                .build();
    }

    private CompletableFuture<AddParticipantsResponse> add(RequestContext context, AddParticipantsRequest request) {
        TransactionRef transaction = checked(request.getTransaction());
        coordinators.check(transaction.getId());
        if (request.getPartitionsCount() + request.getConsumerGroupsCount() == 0) {
            throw Refusal.invalid("name at least one partition or consumer group");
        }
        request.getConsumerGroupsList().forEach(GroupNames::checkGroup);
        TransactionEnlist.Builder enlist =
                TransactionEnlist.newBuilder().addAllConsumerGroups(request.getConsumerGroupsList());
        request.getPartitionsList()
                .forEach(partition -> enlist.addParticipants(
                        ParticipantLeaders.participant(node.state().group(partition))));
        List<CompletableFuture<GroupId>> shards = request.getConsumerGroupsList().stream()
                .map(group -> groupShards.findOrCreate(context, group))
                .toList();
        return GrpcFutures.all(shards)
                .thenCompose(found -> {
                    found.forEach(shard -> enlist.addParticipants(ParticipantLeaders.participant(shard)));
                    return coordinators.enlist(
                            context,
                            EnlistRequest.newBuilder()
                                    .setTransaction(transaction)
                                    .setEnlist(enlist)
                                    .build());
                })
                .thenApply(enlisted -> AddParticipantsResponse.newBuilder()
                        .setHeader(node.headers().header())
                        .build());
    }

    private CompletableFuture<CommitTransactionResponse> commit(
            RequestContext context, CommitTransactionRequest request) {
        TransactionRef transaction = checked(request.getTransaction());
        return coordinators.run(
                context,
                transaction.getId(),
                (shard, coordinator) -> coordinator
                        .end(transaction, true)
                        .thenApply(decided -> CommitTransactionResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setNext(decided.next())
                                .setPending(decided.isPending())
                                .build()),
                leader -> TransactionServiceGrpc.newFutureStub(leader).commitTransaction(request));
    }

    private CompletableFuture<AbortTransactionResponse> abort(RequestContext context, AbortTransactionRequest request) {
        TransactionRef transaction = checked(request.getTransaction());
        return coordinators.run(
                context,
                transaction.getId(),
                (shard, coordinator) -> coordinator
                        .end(transaction, false)
                        .thenApply(decided -> AbortTransactionResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setNext(decided.next())
                                .build()),
                leader -> TransactionServiceGrpc.newFutureStub(leader).abortTransaction(request));
    }

    private CompletableFuture<ExpireTransactionResponse> expire(
            RequestContext context, ExpireTransactionRequest request) {
        return coordinators.run(
                context,
                coordinators.existingShard(request.getId()),
                coordinator -> coordinator
                        .expire(request.getId(), request.getNumber())
                        .thenApply(aborted -> ExpireTransactionResponse.newBuilder()
                                .setHeader(node.headers().header())
                                .setAborted(aborted)
                                .build()),
                leader -> TransactionServiceGrpc.newFutureStub(leader).expireTransaction(request));
    }

    /** @throws Refusal if the caller has left out the producer id */
    static TransactionRef checked(TransactionRef transaction) {
        if (transaction.getProducerId() == 0) {
            throw Refusal.invalid(
                    "send the transaction with its producer_id and epoch, as the last open, commit or abort"
                            + " returned it");
        }
        return transaction;
    }
}
