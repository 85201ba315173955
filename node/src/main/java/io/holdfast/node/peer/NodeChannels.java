package io.holdfast.node.peer;

import com.google.common.collect.MapMaker;
import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.internal.v1.NodeServiceGrpc.NodeServiceFutureStub;
import io.holdfast.node.tls.NodeTls;
import io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.io.IOException;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connections to the internal ports of other nodes, created when they are first needed. Each address has two, so that the requests of
 * clients never delay the calls of the cluster itself. Any thread.
 */
public final class NodeChannels implements Closeable {
    private static final int MESSAGE_BYTES_MAX = 80 << 20;
    /** As on the node port. A fixed window needs no pings to measure the connection. */
    private static final int OWN_WINDOW_BYTES = 4 << 20;

    /** Each call names the caller's cluster in this header. */
    public static final Metadata.Key<String> CLUSTER_ID =
            Metadata.Key.of("holdfast-cluster-id", Metadata.ASCII_STRING_MARSHALLER);

    private final Supplier<String> clusterId;
    private final Map<Target, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Map<Target, ManagedChannel> forwarding = new ConcurrentHashMap<>();
    /** Also has the connections that callers own, until the callers drop them. */
    private final Set<ManagedChannel> built =
            Collections.newSetFromMap(new MapMaker().weakKeys().makeMap());

    private final @Nullable NodeTls tls;
    private final @Nullable SslContext context;
    private volatile boolean isCut;

    private record Target(String address, boolean isEncrypted) {}

    /**
     * @param tls null if connections are not encrypted
     * @param clusterId of this node; empty while it has no cluster
     */
    public NodeChannels(@Nullable NodeTls tls, Supplier<String> clusterId) throws IOException {
        this.clusterId = clusterId;
        this.tls = tls;
        this.context = tls == null ? null : tls.toNodes();
    }

    /** For the calls that keep the cluster running: pings, health, metadata, activations and checkpoints. */
    public ManagedChannel to(String address) {
        return channels.computeIfAbsent(target(address), target -> build(builder(target)));
    }

    /** For the requests of clients, and for all others that the services of the API make. */
    public ManagedChannel forRequests(String address) {
        return forwarding.computeIfAbsent(target(address), target -> build(builder(target)));
    }

    /** Lets the connections to this address that have failed try again at once. */
    public void retryNow(String address) {
        to(address).resetConnectBackoff();
        forRequests(address).resetConnectBackoff();
    }

    /** A connection of its own, which the caller must shut down. Its callbacks run on its event loop, and must not block. */
    public ManagedChannel open(String address) {
        return build(builder(target(address)).directExecutor().disableRetry().flowControlWindow(OWN_WINDOW_BYTES));
    }

    private ManagedChannel build(NettyChannelBuilder builder) {
        ManagedChannel channel = builder.build();
        built.add(channel); // before the check, so that either this call or the cut sees the other
        return isCut ? channel.shutdownNow() : channel;
    }

    private Target target(String address) {
        return new Target(address, tls != null && tls.isUsed());
    }

    private NettyChannelBuilder builder(Target target) {
        // Java's proxy is for servers outside the cluster, such as an identity provider.
        NettyChannelBuilder builder =
                NettyChannelBuilder.forTarget(target.address).proxyDetector(node -> null);
        return (target.isEncrypted ? builder.sslContext(context) : builder.usePlaintext())
                .intercept(new ClusterHeader())
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(5, TimeUnit.SECONDS);
    }

    /** For calls while this node starts. Others may start too, so a connection that has failed is tried again at once. */
    public NodeServiceGrpc.NodeServiceBlockingStub node(String address, long timeoutMs) {
        retryNow(address);
        return NodeServiceGrpc.newBlockingStub(to(address)).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Makes a call on this node's own behalf; see {@link GrpcFutures#detached}. */
    public <T> CompletableFuture<T> ask(
            String address, long timeoutMs, Function<NodeServiceFutureStub, ListenableFuture<T>> call) {
        return GrpcFutures.detached(() -> call.apply(
                NodeServiceGrpc.newFutureStub(to(address)).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)));
    }

    /** Ends all present and future connections, also those of {@link #open}. */
    public void cut() {
        isCut = true;
        built.forEach(ManagedChannel::shutdownNow);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        forwarding.values().forEach(ManagedChannel::shutdownNow);
    }

    private final class ClusterHeader implements ClientInterceptor {
        @Override
        public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
                @Override
                public void start(Listener<R> listener, Metadata headers) {
                    headers.put(CLUSTER_ID, clusterId.get());
                    super.start(listener, headers);
                }
            };
        }
    }
}
