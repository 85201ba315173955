package io.holdfast.node.admin;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.AbortForgottenResponse;
import io.holdfast.internal.v1.ListSurvivorsRequest;
import io.holdfast.internal.v1.ListSurvivorsResponse;
import io.holdfast.internal.v1.NodeRow;
import io.holdfast.internal.v1.RecoveryNodeServiceGrpc;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.node.replica.GapRepairs;
import io.holdfast.node.replica.ReplicaRecoveries;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.transaction.ForgottenTransactions;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.Objects;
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
            GapRepairs gaps,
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
                                        .thenApplyAsync(ok -> survivors(node.state(), replicas, request), workers))
                        .unary(
                                RecoveryNodeServiceGrpc.getCopyEntriesMethod(),
                                (context, request) -> CompletableFuture.supplyAsync(() -> gaps.copy(request), workers))
                        .unary(
                                RecoveryNodeServiceGrpc.getAbortForgottenMethod(),
                                (context, request) -> opened.thenCompose(ok -> transactions.abortAll())
                                        .thenApply(ok -> AbortForgottenResponse.newBuilder()
                                                .addAllDropped(replicas.dropped())
                                                .build()))
                        .build());
    }

    private static ListSurvivorsResponse survivors(
            ClusterState state, ReplicaRecoveries replicas, ListSurvivorsRequest request) {
        state.image().topicsIncludingDeleted().values().stream()
                .filter(topic -> topic.getVersion() <= request.getMetadataVersion())
                .forEach(topic -> checkAdded(state, topic));
        ListSurvivorsResponse.Builder response = ListSurvivorsResponse.newBuilder();
        try {
            for (PartitionReplica replica : asked(state, request)) {
                replicas.describe(replica).ifPresent(one -> {
                    if (one.getStoppedBy().isEmpty()) {
                        response.addReplicas(one);
                    } else {
                        response.addStopped(one);
                    }
                });
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return response.build();
    }

    private static Collection<PartitionReplica> asked(ClusterState state, ListSurvivorsRequest request) {
        return request.getPartitionsCount() == 0
                ? state.replicas().values()
                : request.getPartitionsList().stream()
                        .map(name -> state.replica(GroupId.ofPartition(name.getTopicId(), name.getPartition())))
                        .filter(Objects::nonNull)
                        .toList();
    }

    /** The replicas of a new topic are added a moment after the metadata name them. They must not look lost. */
    private static void checkAdded(ClusterState state, TopicRow topic) {
        for (int p = 0; p < topic.getAssignmentsCount(); p++) {
            if (topic.getAssignments(p).getReplicaNodesList().contains(state.nodeId())
                    && state.replica(MetadataImage.group(topic, p)) == null) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "it has not added its replicas of '" + topic.getName() + "' yet");
            }
        }
    }
}
