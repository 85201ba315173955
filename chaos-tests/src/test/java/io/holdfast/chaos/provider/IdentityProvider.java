package io.holdfast.chaos.provider;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import tools.jackson.databind.ObjectMapper;

/** An identity provider on loopback, with programs as its clients. The property {@code holdfast.keycloak} names a Keycloak to use. */
public abstract class IdentityProvider implements AutoCloseable {
    /** Of each client. */
    public static final String SECRET = "not-a-secret";

    public static final String PREFIX = "sso.";
    public static final String ADMINISTRATORS = "operators";

    static final ObjectMapper JSON = new ObjectMapper();
    final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public static IdentityProvider start(Path folder) throws Exception {
        String keycloak = System.getProperty("holdfast.keycloak", "");
        return keycloak.isEmpty() ? new MockProvider() : new Keycloak(Path.of(keycloak), folder);
    }

    public abstract String issuer();

    public final String tokenUrl() {
        return issuer() + "/protocol/openid-connect/token";
    }

    /** Of a node, each as {@code key=value}. A client is the user {@link #PREFIX} and its id. */
    public final List<String> settings() {
        return List.of(
                "security.tokens.company.issuer=" + issuer(),
                "security.tokens.company.keys=discover",
                "security.tokens.company.user-claim=azp",
                "security.tokens.company.user-prefix=" + PREFIX,
                "security.tokens.company.roles-claim=groups",
                "security.tokens.company.administrator-role=" + ADMINISTRATORS,
                "security.tokens.company.clock-skew=2s");
    }

    /** @param lifetime of its tokens */
    public abstract void addClient(String id, Duration lifetime, List<String> groups) throws Exception;

    /** Returns when the next token of the client is newer than all earlier ones. */
    public abstract void leaveGroup(String id, String group) throws Exception;

    /** Signs with a new key from now on. */
    public abstract void rotateKey() throws Exception;

    /** By the client credentials grant. */
    public final String token(String id) {
        return grant(tokenUrl(), "grant_type=client_credentials&client_id=" + id + "&client_secret=" + SECRET);
    }

    final String grant(String url, String form) {
        try {
            HttpResponse<String> response = http.send(
                    HttpRequest.newBuilder(URI.create(url))
                            .header("Content-Type", "application/x-www-form-urlencoded")
                            .POST(HttpRequest.BodyPublishers.ofString(form))
                            .build(),
                    HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200) {
                throw new IOException(response.body());
            }
            return JSON.readTree(response.body()).get("access_token").asString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    /** Tokens have their times in whole seconds. */
    static void awaitNextSecond() throws InterruptedException {
        Thread.sleep(1_001 - System.currentTimeMillis() % 1_000);
    }

    @Override
    public abstract void close();
}
