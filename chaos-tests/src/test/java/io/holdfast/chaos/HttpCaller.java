package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.util.AdvancedTlsX509KeyManager;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Sends HTTP requests to the nodes of a cluster, as curl would. */
final class HttpCaller {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final RunningCluster cluster;
    private final HttpClient http;
    /** Added to each request: names and values in turn. */
    private final List<String> headers = new ArrayList<>();

    /** @param cluster whose connections are not encrypted */
    HttpCaller(RunningCluster cluster) {
        this(cluster, HttpClient.newHttpClient());
    }

    private HttpCaller(RunningCluster cluster, HttpClient http) {
        this.cluster = cluster;
        this.http = http;
    }

    /** A client that knows the authority of a secured cluster, and has no certificate itself. */
    static HttpCaller trusting(RunningCluster cluster) {
        return trusting(cluster, null);
    }

    /** @param own folder with the certificate of a client */
    static HttpCaller trusting(RunningCluster cluster, @Nullable Path own) {
        try {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            Path authority = cluster.certificates().resolve("ca.crt");
            try (InputStream in = Files.newInputStream(authority)) {
                trusted.setCertificateEntry(
                        "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
            if (own != null) {
                keys.updateIdentityCredentials(
                        own.resolve("client.crt").toFile(),
                        own.resolve("client.key").toFile());
            }
            tls.init(own == null ? null : new KeyManager[] {keys}, trust.getTrustManagers(), null);
            return new HttpCaller(cluster, HttpsClients.builder(tls).build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    SSLContext tls() {
        return http.sslContext();
    }

    /** A client with the same certificates that offers only HTTP/1.1. */
    HttpCaller withoutHttp2() {
        return new HttpCaller(
                cluster,
                HttpsClients.builder(http.sslContext())
                        .version(HttpClient.Version.HTTP_1_1)
                        .build());
    }

    /** The same client, which adds a header to each request. */
    HttpCaller with(String header, String value) {
        HttpCaller other = new HttpCaller(cluster, http);
        other.headers.addAll(headers);
        other.headers.addAll(List.of(header, value));
        return other;
    }

    record Answer(int status, HttpResponse<String> response) {
        JsonNode json() {
            try {
                return JSON.readTree(response.body());
            } catch (JacksonException e) {
                throw new IllegalStateException(response.body(), e);
            }
        }

        String header(String name) {
            return response.headers().firstValue(name).orElse("");
        }
    }

    Answer get(int node, String path) {
        return send("GET", node, path, "", "");
    }

    /** Sends JSON. */
    Answer post(int node, String path, String json) {
        return send("POST", node, path, "application/json", json);
    }

    /** @param type of the body; empty for a request without one */
    Answer send(String method, int node, String path, String type, String body) {
        HttpRequest.Builder request = request(node, path)
                .timeout(RunningCluster.PATIENCE)
                .method(method, type.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body));
        if (!type.isEmpty()) {
            request.header("Content-Type", type);
        }
        try {
            HttpResponse<String> response = HttpsClients.send(http, request.build(), BodyHandlers.ofString());
            return new Answer(response.statusCode(), response);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest.Builder request(int node, String path) {
        HttpRequest.Builder request =
                HttpRequest.newBuilder(URI.create(cluster.metricsUrl(node)).resolve(path));
        for (int i = 0; i < headers.size(); i += 2) {
            request.header(headers.get(i), headers.get(i + 1));
        }
        return request;
    }

    /** Opens a stream of events. */
    Events follow(int node, String path) throws IOException {
        try {
            HttpResponse<InputStream> response = HttpsClients.send(
                    http,
                    request(node, path).header("Accept", "text/event-stream").build(),
                    BodyHandlers.ofInputStream());
            if (response.statusCode() != 200) {
                throw new IOException("status " + response.statusCode() + ": "
                        + new String(response.body().readAllBytes(), UTF_8));
            }
            return new Events(new BufferedReader(new InputStreamReader(response.body(), UTF_8)));
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** @param name empty if the event has none */
    record Event(String name, String id, JsonNode data) {}

    /** Reads events as the standard says. */
    record Events(BufferedReader in) implements AutoCloseable {
        /** The next event; blocks until there is one. */
        Event next() throws IOException {
            String name = "";
            String id = "";
            String data = "";
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                if (line.startsWith("event: ")) {
                    name = line.substring(7);
                } else if (line.startsWith("id: ")) {
                    id = line.substring(4);
                } else if (line.startsWith("data: ")) {
                    data += line.substring(6);
                } else if (line.isEmpty() && !data.isEmpty()) {
                    return new Event(name, id, JSON.readTree(data));
                }
            }
            throw new IOException("the stream has ended");
        }

        @Override
        public void close() throws IOException {
            in.close();
        }
    }
}
