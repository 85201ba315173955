package io.holdfast.node.gateway.http;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.ClientSocket;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.GatewayPort;
import io.holdfast.node.gateway.GatewayPorts;
import io.holdfast.node.gateway.Logins;
import io.holdfast.node.gateway.WebSocketGateway;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.GrpcDialect;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * The HTTP port of a node. It listens from its construction until it is closed. Health checks are answered from the start, the API once
 * {@link #serve} has been called.
 */
public final class HttpServer implements Closeable {
    private static final String PROTOCOL = "http";

    /** Enough for the positions in all partitions that a client may follow, see {@link Positions}. */
    private static final int LINE_CHARACTERS_MAX = 8 << 10;

    private static final int HEADER_CHARACTERS_MAX = 32 << 10;

    private final GatewayPorts ports;
    private final Executor executor;
    private final AllPages pages;
    private final GatewayPort port;

    /**
     * @param figures supplies further metrics; those of the JVM are added to it
     * @param notReady the reason why the node is not ready; empty if it is
     * @param scrapes collects the metrics
     * @param executor runs everything else that takes time
     */
    public HttpServer(
            GatewayPorts ports,
            PrometheusRegistry figures,
            MetricRegistry metrics,
            Supplier<String> notReady,
            Executor scrapes,
            Executor executor)
            throws IOException {
        this.ports = ports;
        this.executor = executor;
        NodeConfig config = ports.config();
        pages = new AllPages(
                new HealthPages(
                        SiteCheck.of(config),
                        figures,
                        metrics,
                        notReady,
                        config.security().isEnforced(),
                        scrapes),
                new StaticFiles(),
                executor);
        port = ports.open(
                PROTOCOL, config.httpPort(), Setting.LISTEN_HTTP_PORT, socket -> connect(socket, pages, executor));
    }

    /** Serves a new connection of the gRPC port, with the encryption and the limits of this port. On its event loop. */
    public void acceptFromGrpcPort(Channel channel) {
        port.adopt(channel);
        connect(ports.socket(channel, PROTOCOL), new GrpcPortPages(pages), executor);
    }

    static void connect(ClientSocket socket, Pages served, Executor executor) {
        HttpDecoderConfig limits = new HttpDecoderConfig()
                .setMaxInitialLineLength(LINE_CHARACTERS_MAX)
                .setMaxHeaderSize(HEADER_CHARACTERS_MAX);
        HeaderMemory headers = new HeaderMemory(socket::takeMemory);
        socket.channel()
                .pipeline()
                .addLast(
                        new HttpServerCodec(headers.counting(limits)),
                        headers,
                        new HttpConnection(socket, served, Timeouts.DEFAULT, executor));
    }

    /**
     * Answers calls of the API and handshakes of WebSocket from now on, and checks who reads the metrics.
     *
     * @param google services whose paths begin with {@code /v1/projects}
     */
    public void serve(
            GatewayContext gateway,
            Logins logins,
            List<WebSocketGateway> webSockets,
            List<ApiService> google,
            GrpcDialect dialect) {
        ApiPages api = new ApiPages(gateway, logins);
        pages.serve(
                api,
                new ProjectPages(gateway, api.callers(), google, dialect),
                new WebSocketPages(SiteCheck.of(gateway.config()), webSockets));
    }

    @Override
    public void close() {
        port.close();
    }
}
