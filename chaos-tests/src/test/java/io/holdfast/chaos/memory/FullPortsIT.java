package io.holdfast.chaos.memory;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.testing.EmbeddedNode;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** A port that has all its connections refuses clients in their protocol, and still answers health checks. */
class FullPortsIT {
    /** More than a port keeps open beyond its limit. */
    private static final int IDLE_CONNECTIONS = 150;

    private static final int ATTEMPTS = 10;

    private static EmbeddedNode node;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(List.of("limits.connections=8"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void shouldAnswerOnlyHealthChecksOverHttp() throws Throwable {
        String address = URI.create(node.httpUrl()).getAuthority();
        String rest = " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        whileFull(address, () -> {
            assertThat(ask(address, "GET /health/ready" + rest)).startsWith("HTTP/1.1 200");
            assertThat(ask(address, "GET /v1/topics" + rest)).startsWith("HTTP/1.1 429");
        });
    }

    @Test
    void shouldAnswerOnlyHealthChecksOverGrpc() throws Throwable {
        whileFull(node.address(), () -> {
            ManagedChannel channel =
                    NettyChannelBuilder.forTarget(node.address()).usePlaintext().build();
            try {
                assertThat(HealthGrpc.newBlockingStub(channel)
                                .check(HealthCheckRequest.getDefaultInstance())
                                .getStatus())
                        .isEqualTo(ServingStatus.SERVING);
                assertThatThrownBy(() -> TopicServiceGrpc.newBlockingStub(channel)
                                .listTopics(ListTopicsRequest.getDefaultInstance()))
                        .hasMessageContaining("limits.connections");
            } finally {
                channel.shutdownNow();
            }
        });
    }

    @Test
    void shouldRefuseALoginInItsProtocol() throws Throwable {
        String address = node.gatewayAddress("nats");
        whileFull(
                address, () -> assertThat(ask(address, "CONNECT {}\r\n")).containsIgnoringCase("connections exceeded"));
    }

    /** The node closes idle and surplus connections after seconds, so a busy machine can need another attempt. */
    private static void whileFull(String address, Executable check) throws Throwable {
        for (int attempt = 1; ; attempt++) {
            try (Closer idle = Closer.create()) {
                for (int i = 0; i < IDLE_CONNECTIONS; i++) {
                    idle.register(connect(address));
                }
                check.execute();
                return;
            } catch (AssertionError | IOException | StatusRuntimeException e) {
                if (attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private static Socket connect(String address) throws IOException {
        HostAndPort server = HostAndPort.fromString(address);
        return new Socket(server.getHost(), server.getPort());
    }

    private static String ask(String address, String request) throws IOException {
        try (Socket socket = connect(address)) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }
}
