package io.holdfast.node.gateway.http;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.gateway.GatewayPort;
import io.holdfast.node.request.Authenticator;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RequestMemory;
import io.holdfast.node.request.UserConnections;
import io.holdfast.node.security.Sessions;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.ssl.SslContext;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The HTTP port of a node. It listens from its construction until it is closed. Health checks are answered from the start, the API once
 * {@link #serve} has been called.
 */
public final class HttpServer implements Closeable {
    /** Enough for the positions in all partitions that a client may follow, see {@link Positions}. */
    private static final int LINE_CHARACTERS_MAX = 8 << 10;

    private static final int HEADER_CHARACTERS_MAX = 32 << 10;

    private final AllPages pages;
    private final GatewayPort port;

    /**
     * @param tls null: connections are not encrypted
     * @param figures supplies further metrics; those of the JVM are added to it
     * @param users counts their connections
     * @param memory for the bodies of all requests
     * @param notReady the reason why the node is not ready; empty if it is
     * @param executor runs everything that takes time; its tasks must not block
     */
    public HttpServer(
            NodeConfig config,
            @Nullable SslContext tls,
            PrometheusRegistry figures,
            MetricRegistry metrics,
            UserConnections users,
            RequestMemory memory,
            Supplier<String> notReady,
            Executor executor)
            throws IOException {
        pages = new AllPages(
                new HealthPages(
                        SiteCheck.of(config),
                        figures,
                        metrics,
                        notReady,
                        config.security().isEnforced(),
                        executor),
                new StaticFiles());
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_CHARACTERS_MAX)
                .setMaxHeaderSize(HEADER_CHARACTERS_MAX);
        port = new GatewayPort(
                "http",
                config,
                config.httpPort(),
                Setting.LISTEN_HTTP_PORT,
                tls,
                channel -> channel.pipeline()
                        .addLast(
                                new HttpServerCodec(limits),
                                new HttpConnection(channel, pages, users.opened(), memory, Timeouts.DEFAULT)));
    }

    /**
     * Answers calls of the API from now on, and checks who reads the metrics.
     *
     * @param sessions null if connections are not encrypted
     */
    public void serve(
            NodeContext node, GatewayOperations operations, Authenticator authenticator, @Nullable Sessions sessions) {
        pages.serve(new ApiPages(node, operations, new Callers(node, authenticator), sessions));
    }

    @Override
    public void close() {
        port.close();
    }
}
