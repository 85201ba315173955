package io.holdfast.node.admin;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.internal.v1.AbortForgottenResponse;
import io.holdfast.internal.v1.ListSurvivorsResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.replica.ReplicaRecoveries;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.transaction.ForgottenTransactions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Adds the services of recoveries. */
public final class RecoveryServices {
    private RecoveryServices() {}

    /**
     * @param opened completes when the replicas know their members again, after the start of the node
     * @param workers threads that may block
     */
    public static void add(
            NodeContext node,
            NodeRow self,
            ReplicaRecoveries replicas,
            CompletableFuture<Void> opened,
            ForgottenTransactions transactions,
            NodeChannels channels,
            Executor workers) {
        node.api().add(new RecoveryOperations(node, self, channels).service());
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
}
