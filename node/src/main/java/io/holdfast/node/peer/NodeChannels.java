package io.holdfast.node.peer;

import com.google.common.util.concurrent.ListenableFuture;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.internal.v1.NodeServiceGrpc;
import io.holdfast.internal.v1.NodeServiceGrpc.NodeServiceFutureStub;
import io.holdfast.node.tls.NodeTls;
import io.netty.handler.ssl.SslContext;
import java.io.Closeable;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connections to the internal ports of other nodes, one per address, created when they are first needed. Any thread. */
public final class NodeChannels implements Closeable {
    private static final int MESSAGE_BYTES_MAX = 80 << 20;

    private final Map<Target, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final @Nullable NodeTls tls;
    private final @Nullable SslContext context;

    private record Target(String address, boolean isEncrypted) {}

    /** @param tls null if connections are not encrypted */
    public NodeChannels(@Nullable NodeTls tls) throws IOException {
        this.tls = tls;
        this.context = tls == null ? null : tls.toNodes();
    }

    public ManagedChannel to(String address) {
        return channels.computeIfAbsent(
                new Target(address, tls != null && tls.isUsed()),
                target -> (target.isEncrypted
                                ? NettyChannelBuilder.forTarget(address).sslContext(context)
                                : NettyChannelBuilder.forTarget(address).usePlaintext())
                        .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                        .keepAliveTime(10, TimeUnit.SECONDS)
                        .keepAliveTimeout(5, TimeUnit.SECONDS)
                        .build());
    }

    /** For calls while this node starts. Others may start too, so a connection that has failed is tried again at once. */
    public NodeServiceGrpc.NodeServiceBlockingStub node(String address, long timeoutMs) {
        ManagedChannel channel = to(address);
        channel.resetConnectBackoff();
        return NodeServiceGrpc.newBlockingStub(channel).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS);
    }

    /** Makes a call on this node's own behalf; see {@link GrpcFutures#detached}. */
    public <T> CompletableFuture<T> ask(
            String address, long timeoutMs, Function<NodeServiceFutureStub, ListenableFuture<T>> call) {
        return GrpcFutures.detached(() -> call.apply(
                NodeServiceGrpc.newFutureStub(to(address)).withDeadlineAfter(timeoutMs, TimeUnit.MILLISECONDS)));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
