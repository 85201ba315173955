package io.holdfast.node.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.util.X509CertUtils;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.holdfast.node.config.TokenIssuer;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeySourceTest {
    private static final String CONFIGURATION = "/.well-known/openid-configuration";

    private final List<String> asked = new CopyOnWriteArrayList<>();
    private final List<String> ignored = new ArrayList<>();
    private final CompletableFuture<Void> dropped = new CompletableFuture<>();
    private HttpServer server;
    private String url;
    private volatile String configuration;

    @BeforeEach
    void start() throws Exception {
        serve(HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), "http");
    }

    private void serve(HttpServer created, String scheme) throws Exception {
        String keys = new JWKSet(new ECKeyGenerator(Curve.P_256).generate()).toString();
        server = created;
        url = scheme + "://127.0.0.1:" + server.getAddress().getPort();
        server.createContext("/", exchange -> {
            String path = exchange.getRequestURI().getPath();
            asked.add(path);
            if (path.equals("/trickles")) {
                trickle(exchange);
            }
            byte[] body = (path.equals(CONFIGURATION) ? configuration : keys).getBytes(UTF_8);
            exchange.getResponseHeaders().add("Location", url + "/keys");
            exchange.sendResponseHeaders(path.equals("/moved") ? 302 : 200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
    }

    /** Ends only when the client closes the connection. */
    private void trickle(HttpExchange exchange) throws IOException {
        try {
            exchange.sendResponseHeaders(200, 0);
            while (true) {
                exchange.getResponseBody().write(' ');
                exchange.getResponseBody().flush();
                LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
            }
        } finally {
            dropped.complete(null);
        }
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private JWKSet discover(String issuer, String named, String keys) throws IOException {
        configuration = "{\"issuer\": \"" + named + "\", \"jwks_uri\": \"" + keys + "\"}";
        return read(issuer, TokenIssuer.DISCOVER, null);
    }

    private JWKSet read(String issuer, String keys, Path authority) throws IOException {
        return KeySource.read(
                new TokenIssuer(issuer, keys, authority, "holdfast", "aud", "sub", "", "", "", Duration.ZERO),
                ignored::add);
    }

    @Test
    void shouldDiscoverTheKeysOfAnIssuerWithAFinalSlash() throws IOException {
        assertThat(discover(url + "/", url + "/", url + "/keys").size()).isOne();
        assertThat(asked).containsExactly(CONFIGURATION, "/keys");
    }

    /** Returns the file with the server's certificate. */
    private Path serveWithTls(Path folder) throws Exception {
        File store = folder.resolve("provider.p12").toFile();
        String keytool = System.getProperty("java.home") + "/bin/keytool";
        String options = "-genkeypair -keyalg EC -dname CN=provider -ext san=ip:127.0.0.1 -storepass secret -keystore";
        ProcessBuilder generate = new ProcessBuilder(keytool);
        generate.command().addAll(List.of(options.split(" ")));
        generate.command().add(store.getPath());
        assertThat(generate.start().waitFor()).isZero();
        KeyStore identity = KeyStore.getInstance(store, "secret".toCharArray());
        Path authority = Files.writeString(folder.resolve("ca.crt"), X509CertUtils.toPEMString((X509Certificate)
                identity.getCertificate("mykey")));
        KeyManagerFactory managers = KeyManagerFactory.getInstance("PKIX");
        managers.init(identity, "secret".toCharArray());
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(managers.getKeyManagers(), null, null);
        HttpsServer secured = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        secured.setHttpsConfigurator(new HttpsConfigurator(tls));
        server.stop(0);
        serve(secured, "https");
        return authority;
    }

    @Test
    void shouldGiveUpOnKeysThatTrickle(@TempDir Path folder) throws Exception {
        Path authority = serveWithTls(folder);

        assertThat(CompletableFuture.supplyAsync(() -> catchThrowable(() -> read(url, url + "/trickles", authority))))
                .succeedsWithin(Duration.ofMinutes(1), InstanceOfAssertFactories.THROWABLE)
                .hasMessageContaining("no complete response within 10000 ms");
        assertThat(dropped).succeedsWithin(Duration.ofMinutes(1));
    }

    @Test
    void shouldTrustTheAuthorityOfTheSettings(@TempDir Path folder) throws Exception {
        Path authority = serveWithTls(folder);

        assertThat(read(url, url + "/keys", authority).size()).isOne();
        assertThatThrownBy(() -> read(url, url + "/keys", null)).hasMessageContaining("SSLHandshakeException");
    }

    @Test
    void shouldReportTheKeysThatItIgnores(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("keys.json"), "{\"keys\": [7]}");
        assertThat(read(url, file.toString(), null).size()).isZero();
        assertThat(ignored).containsExactly("key 1 of 1: it is no JSON object");

        Files.writeString(file, "{\"error\": \"try later\"}");
        assertThatThrownBy(() -> read(url, file.toString(), null)).hasMessageContaining("no list with the name keys");
    }

    @Test
    void shouldCallOnlyTheServerOfTheSettings() {
        String sameServer = url.replace("127.0.0.1", "localhost") + "/keys";
        assertThatThrownBy(() -> discover(url, url, sameServer)).hasMessageContaining("set keys to " + sameServer);
        assertThatThrownBy(() -> discover(url, url, "file:///keys.json")).hasMessageContaining("on another server");
        assertThatThrownBy(() -> discover(url, url, url + "/moved")).hasMessageContaining("302");
        assertThatThrownBy(() -> discover(url, "https://other.example", url + "/keys"))
                .hasMessageContaining("the name that the provider uses, which is https://other.example");
        assertThat(asked).doesNotContain("/keys");
    }
}
