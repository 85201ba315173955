package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.HostAndPort;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.HoldfastClient;
import io.holdfast.node.tls.CertificateFiles;
import io.holdfast.pem.Identity;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.TopicServiceGrpc;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client that connects again resumes its TLS session, and then shows no certificate. */
class ResumedTlsIT {
    private static final String USER = "brief";

    private record Client(JdkSslContext tls, Instant expiry) {}

    @Test
    void shouldRefuseAClientWhoseCertificateHasExpiredSinceItsLastConnection() throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startSecured(1, List.of(RunningCluster.NATS));
                HoldfastClient admin = cluster.connect()) {
            admin.security().createUser(USER, null, List.of("administrator"));
            Client client = Race.win(Duration.ofSeconds(2), time -> {
                Duration life = time.plusSeconds(1); // certificates have whole seconds
                Client created = read(
                        cluster,
                        CertificateAuthority.open(cluster.certificates()).createClient(USER, life));
                assertThat(served(cluster, created)).containsExactly(true, true);
                return created;
            });

            RunningCluster.await("the expiry", PATIENCE, () -> Instant.now().isAfter(client.expiry.plusSeconds(1)));

            assertThat(served(cluster, client)).containsExactly(false, false);
            cluster.passed();
        }
    }

    @Test
    void shouldRefuseAClientWhoseAuthorityWasRemovedSinceItsLastConnection(@TempDir Path other) throws Exception {
        try (EmbeddedCluster cluster = EmbeddedCluster.startSecured(1, List.of(RunningCluster.NATS));
                HoldfastClient admin = cluster.connect()) {
            admin.security().createUser(USER, null, List.of("administrator"));

            Path folder = CertificateAuthority.open(other).createClient(USER, Duration.ofDays(1));
            Path trusted = CertificateFiles.find(
                            cluster.certificates(),
                            HostAndPort.fromString(cluster.address(1)).getHost())
                    .authority();
            String own = Files.readString(trusted);
            Files.writeString(trusted, own + Files.readString(other.resolve("ca.crt")));
            // A client that came too early would resume a session in which it has shown no certificate.
            RunningCluster.await(
                    "the second authority",
                    PATIENCE,
                    () -> !served(cluster, read(cluster, folder)).contains(false));
            Client client = read(cluster, folder);
            assertThat(served(cluster, client)).containsExactly(true, true);

            Files.writeString(trusted, own);
            RunningCluster.await(
                    "the refusal", PATIENCE, () -> !served(cluster, client).contains(true));
            cluster.passed();
        }
    }

    private static Client read(EmbeddedCluster cluster, Path folder) {
        try {
            Identity identity = Identity.read(folder.resolve("client.crt"), folder.resolve("client.key"));
            SslContextBuilder tls = SslContextBuilder.forClient()
                    .keyManager(identity.key(), identity.chain())
                    .trustManager(cluster.certificates().resolve("ca.crt").toFile());
            return new Client(
                    (JdkSslContext)
                            GrpcSslContexts.configure(tls, SslProvider.JDK).build(),
                    identity.certificate().getNotAfter().toInstant());
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    /** Whether a new connection is served, by the port of a gateway and by that of gRPC. */
    private static List<Boolean> served(RunningCluster cluster, Client client) {
        return List.of(isServedByNats(cluster, client), isServedByGrpc(cluster, client));
    }

    private static boolean isServedByNats(RunningCluster cluster, Client client) {
        HostAndPort node = HostAndPort.fromString(cluster.natsAddress(1));
        try (Socket plain = new Socket(node.getHost(), node.getPort())) {
            readLine(plain);
            Socket encrypted =
                    client.tls.context().getSocketFactory().createSocket(plain, node.getHost(), node.getPort(), true);
            encrypted.getOutputStream().write("CONNECT {\"verbose\":false}\r\nPING\r\n".getBytes(US_ASCII));
            return "PONG".equals(readLine(encrypted));
        } catch (IOException e) {
            return false;
        }
    }

    private static String readLine(Socket socket) throws IOException {
        return new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();
    }

    private static boolean isServedByGrpc(RunningCluster cluster, Client client) {
        ManagedChannel channel = NettyChannelBuilder.forTarget(cluster.address(1))
                .sslContext(client.tls)
                .build();
        try {
            TopicServiceGrpc.newBlockingStub(channel).listTopics(ListTopicsRequest.getDefaultInstance());
            return true;
        } catch (StatusRuntimeException e) {
            return false;
        } finally {
            channel.shutdownNow();
        }
    }
}
