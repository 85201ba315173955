package io.holdfast.node.backup;

import io.holdfast.internal.v1.BackupCutNodeServiceGrpc;
import io.holdfast.node.log.LogServices;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.Operation;
import io.holdfast.node.transaction.CommitPauses;
import io.holdfast.v1.BackupCutServiceGrpc;

/** Adds the services with which a backup takes its cut, and puts it back. */
public final class BackupServices implements AutoCloseable {
    private final NodeContext node;
    private final HoldOperations holds;

    public BackupServices(NodeContext node, LogServices log, CommitPauses pauses) {
        this.node = node;
        holds = new HoldOperations(node, log.reads());
        PartitionCuts partitions = new PartitionCuts(node);
        node.api()
                .add(ApiService.of(BackupCutServiceGrpc.getServiceDescriptor())
                        .unary(BackupCutServiceGrpc.getHoldDeletionsMethod(), checked(holds::hold))
                        .unary(
                                BackupCutServiceGrpc.getTakeCutMethod(),
                                checked((context, request) ->
                                        new ClusterCut(node, partitions).take(context, pauses, request)))
                        .unary(BackupCutServiceGrpc.getReadHeldMethod(), checked(holds::read))
                        .unary(
                                BackupCutServiceGrpc.getRestoreProgressMethod(),
                                checked(new ProgressRestore(node, log.appends())::restore))
                        .build());
        node.api()
                .addInternal(ApiService.of(BackupCutNodeServiceGrpc.getServiceDescriptor())
                        .unary(BackupCutNodeServiceGrpc.getCutPositionsMethod(), partitions::positions)
                        .unary(BackupCutNodeServiceGrpc.getCutEndMethod(), partitions::end)
                        .build());
    }

    private <Q, R> Operation<Q, R> checked(Operation<Q, R> operation) {
        return (context, request) -> {
            node.state().checkLoaded();
            return operation.run(context, request);
        };
    }

    @Override
    public void close() {
        holds.close();
    }
}
