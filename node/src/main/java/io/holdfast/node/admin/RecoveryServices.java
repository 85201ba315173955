package io.holdfast.node.admin;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.AbortForgottenResponse;
import io.holdfast.internal.v1.ListSurvivorsResponse;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.metadata.NodeIdentity;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.placement.RecoverySteps;
import io.holdfast.node.replica.ReplicaRecoveries;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.node.transaction.ForgottenTransactions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Adds the services of recoveries, and runs this node's steps in them. */
public final class RecoveryServices implements AutoCloseable {
    private static final long TICK_MS = 500;

    private final RepeatedTask ticks;

    /**
     * @param opened completes when the replicas know their members again, after the start of the node
     * @param workers threads that may be busy for long
     */
    public RecoveryServices(
            NodeContext node,
            NodeIdentity identity,
            ReplicaRecoveries replicas,
            CompletableFuture<Void> opened,
            ForgottenTransactions transactions,
            NodeChannels channels,
            Executor workers) {
        node.api().add(new RecoveryOperations(node, identity.self(), channels).service());
        node.api()
                .addInternal(ApiService.of(RecoveryNodeServiceGrpc.getServiceDescriptor())
                        .unary(
                                RecoveryNodeServiceGrpc.getListSurvivorsMethod(),
                                (context, request) -> opened.thenCompose(ok ->
                                                node.metadata().applied(request.getMetadataVersion(), context.left()))
                                        .thenApplyAsync(ok -> survivors(node.state(), replicas), workers))
                        .unary(
                                RecoveryNodeServiceGrpc.getAbortForgottenMethod(),
                                (context, request) -> opened.thenCompose(ok -> transactions.abortAll())
                                        .thenApply(ok -> AbortForgottenResponse.getDefaultInstance()))
                        .build());
        RecoverySteps steps = new RecoverySteps(replicas, identity, node.state(), node.metadata(), workers);
        ticks = new RepeatedTask(steps::tick, steps::isNeeded, TICK_MS, workers, node.timer());
    }

    private static ListSurvivorsResponse survivors(ClusterState state, ReplicaRecoveries replicas) {
        ListSurvivorsResponse.Builder response = ListSurvivorsResponse.newBuilder();
        try {
            for (PartitionReplica replica : state.replicas().values()) {
                replicas.describe(replica).ifPresent(response::addReplicas);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response.build();
    }

    @Override
    public void close() {
        ticks.close();
    }
}
