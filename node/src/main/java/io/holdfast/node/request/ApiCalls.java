package io.holdfast.node.request;

import io.grpc.MethodDescriptor;
import java.util.concurrent.CompletableFuture;

/** Makes calls of the API on this node. Every failure is one of the future. */
public interface ApiCalls {
    <Q, R> CompletableFuture<R> call(RequestContext context, MethodDescriptor<Q, R> method, Q request);
}
