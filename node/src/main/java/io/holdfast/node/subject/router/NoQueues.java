package io.holdfast.node.subject.router;

import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.consensus.relay.ReplicaRelay;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.live.LiveMessage;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Stands for the broker in a node that has none. */
final class NoQueues implements BoundQueues {
    private final Executor executor;

    NoQueues(Executor executor) {
        this.executor = executor;
    }

    @Override
    public BoundQueues.@Nullable Routed route(LiveMessage message) {
        return null;
    }

    @Override
    public BoundQueues.Sender open() {
        throw new IllegalStateException("no message has a route");
    }

    /** The records have no queue to wait for, so retention may delete them. */
    @Override
    public void relay(PartitionReplica replica) {
        ReplicaRelay relay = replica.relay();
        executor.execute(() -> relay.finish(relay.end(), RelayProgress.getDefaultInstance(), relay.generation()));
    }

    @Override
    public CompletableFuture<Void> relayed(RequestContext context, GroupId partition) {
        return CompletableFuture.completedFuture(null);
    }
}
