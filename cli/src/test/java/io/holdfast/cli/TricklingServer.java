package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An HTTPS server with a certificate for localhost, whose responses have a body that grows slowly and never ends. */
public final class TricklingServer implements AutoCloseable {
    private final SSLContext tls = SSLContext.getInstance("TLS");
    private final CompletableFuture<Void> dropped = new CompletableFuture<>();
    private final HttpsServer server;

    public TricklingServer(Path folder, int status, int bytesPerStep) throws Exception {
        Path file = folder.resolve("keys.p12");
        ProcessBuilder keytool =
                new ProcessBuilder(System.getProperty("java.home") + "/bin/keytool", "-keystore", file.toString());
        keytool.command()
                .addAll(List.of(
                        "-genkeypair -keyalg EC -storepass secret -dname CN=test -ext san=dns:localhost".split(" ")));
        assertThat(keytool.start().waitFor()).isZero();
        KeyStore keys = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
        KeyManagerFactory identity = KeyManagerFactory.getInstance("PKIX");
        identity.init(keys, "secret".toCharArray());
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(keys);
        tls.init(identity.getKeyManagers(), trust.getTrustManagers(), null);
        server = HttpsServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.createContext("/", exchange -> {
            try {
                exchange.sendResponseHeaders(status, 0);
                while (true) {
                    exchange.getResponseBody().write(new byte[bytesPerStep]);
                    exchange.getResponseBody().flush();
                    LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
                }
            } finally {
                dropped.complete(null);
            }
        });
        server.start();
    }

    public int port() {
        return server.getAddress().getPort();
    }

    /** Trusts this server. */
    public SSLContext tls() {
        return tls;
    }

    /** Waits until a client has closed its connection inside a body. */
    public void awaitDropped() {
        assertThat(dropped).succeedsWithin(Duration.ofMinutes(1));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
