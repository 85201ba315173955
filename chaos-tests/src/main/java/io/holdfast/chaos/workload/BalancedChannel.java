package io.holdfast.chaos.workload;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.holdfast.chaos.environment.Environment;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Sends each call to a random node, like a load balancer without health checks. For clients that know only one address. A shutdown cancels
 * all calls at once. Thread-safe.
 */
final class BalancedChannel extends ManagedChannel {
    private final NodeConnections nodes;
    private final Random random;
    private final ClientInterceptor[] interceptors;
    private volatile boolean isShutdown;

    BalancedChannel(Environment environment, long seed, ClientInterceptor... interceptors) {
        this.interceptors = interceptors;
        nodes = new NodeConnections(environment);
        random = new Random(seed);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        ManagedChannel node = nodes.any(random);
        if (isShutdown) {
            node.shutdownNow(); // the connection may be new
        }
        return ClientInterceptors.intercept(node, interceptors).newCall(method, options);
    }

    @Override
    public String authority() {
        return nodes.any(random).authority();
    }

    @Override
    public ManagedChannel shutdown() {
        return shutdownNow();
    }

    @Override
    public ManagedChannel shutdownNow() {
        isShutdown = true;
        nodes.close();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return isShutdown;
    }

    @Override
    public boolean isTerminated() {
        return isShutdown;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown;
    }
}
