package io.holdfast.node.server;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.ClusterIds;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.node.peer.NodeChannels;
import io.holdfast.v1.ErrorReason;

/**
 * Refuses the calls of nodes of another cluster on the node port. Hello passes, because both sides learn from it which cluster the other one
 * has. Any thread.
 */
final class ClusterCheck implements ServerInterceptor {
    private static final String HELLO = NodeServiceGrpc.getHelloMethod().getFullMethodName();

    private volatile String own = "";

    void belongTo(String clusterId) {
        own = clusterId;
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String caller = headers.get(NodeChannels.CLUSTER_ID);
        if (caller == null
                || !ClusterIds.differ(own, caller)
                || call.getMethodDescriptor().getFullMethodName().equals(HELLO)) {
            return next.startCall(call, headers);
        }
        GrpcCalls.refuse(
                call,
                Refusal.of(
                        ErrorReason.ERROR_REASON_UNAVAILABLE,
                        "check the addresses and data directories of the nodes: " + ClusterIds.refusal(own, caller)));
        return new ServerCall.Listener<>() {};
    }
}
