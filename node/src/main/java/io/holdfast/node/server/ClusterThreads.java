package io.holdfast.node.server;

import io.grpc.MethodDescriptor;
import io.holdfast.internal.v1.NodeServiceGrpc;
import java.util.concurrent.Executor;

/**
 * The threads for the calls that keep the cluster running. No request of a client may run on them.
 *
 * @param pings never wait for the disk, so that a node whose disk hangs can say so
 */
public record ClusterThreads(Executor pings, Executor others) {
    Executor of(MethodDescriptor<?, ?> method) {
        return method.equals(NodeServiceGrpc.getHelloMethod()) ? pings : others;
    }
}
