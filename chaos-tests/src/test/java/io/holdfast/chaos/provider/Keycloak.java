package io.holdfast.chaos.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.RunningCluster;
import io.holdfast.node.config.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** A real Keycloak, with a realm as docs/operate/identity-provider.md sets it up. */
final class Keycloak extends IdentityProvider {
    private static final Duration START = Duration.ofMinutes(5);

    private final String url = "http://127.0.0.1:" + FreePorts.find(1).get(0);
    private final Process process;
    private final Map<String, String> groupIds = new HashMap<>();
    private final Map<String, String> userIds = new HashMap<>();
    private int keyPriority = 100;

    Keycloak(Path home, Path folder) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(
                        home.resolve("bin/kc.sh").toString(),
                        "start-dev",
                        "--db=dev-mem",
                        "--http-host=127.0.0.1",
                        "--http-port=" + URI.create(url).getPort())
                .redirectErrorStream(true)
                .redirectOutput(folder.resolve("keycloak.log").toFile());
        builder.environment()
                .putAll(Map.of(
                        "KC_BOOTSTRAP_ADMIN_USERNAME", "admin",
                        "KC_BOOTSTRAP_ADMIN_PASSWORD", SECRET,
                        "JAVA_OPTS_APPEND", "-XX:TieredStopAtLevel=1"));
        process = builder.start();
        try {
            RunningCluster.await("Keycloak, whose log is in " + folder, START, this::isReady);
            call("POST", "", Map.of("realm", "company", "enabled", true));
        } catch (Exception | AssertionError e) {
            close();
            throw e;
        }
    }

    private boolean isReady() {
        assertThat(process.isAlive()).as("Keycloak runs").isTrue();
        try {
            return !adminToken().isEmpty();
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    private String adminToken() {
        return grant(
                url + "/realms/master/protocol/openid-connect/token",
                "grant_type=password&client_id=admin-cli&username=admin&password=" + SECRET);
    }

    private HttpResponse<String> call(String method, String path, Object body)
            throws IOException, InterruptedException {
        return call(adminToken(), method, path, body);
    }

    private HttpResponse<String> call(String token, String method, String path, Object body)
            throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url + "/admin/realms" + path))
                        .header("Authorization", "Bearer " + token)
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isLessThan(300);
        return response;
    }

    /** Returns the id. */
    private String create(String token, String kind, Object body) throws IOException, InterruptedException {
        return call(token, "POST", "/company/" + kind, body)
                .headers()
                .firstValue("Location")
                .orElseThrow()
                .replaceFirst(".*/", "");
    }

    @Override
    public String issuer() {
        return url + "/realms/company";
    }

    @Override
    public void addClient(String id, Duration lifetime, List<String> groups) throws Exception {
        String token = adminToken();
        String client = create(
                token,
                "clients",
                Map.of(
                        "clientId",
                        id,
                        "secret",
                        SECRET,
                        "serviceAccountsEnabled",
                        true,
                        "attributes",
                        Map.of("access.token.lifespan", Long.toString(lifetime.toSeconds())),
                        "protocolMappers",
                        List.of(
                                mapper("oidc-audience-mapper", Map.of("included.custom.audience", "holdfast")),
                                mapper(
                                        "oidc-group-membership-mapper",
                                        Map.of("claim.name", "groups", "full.path", "false")))));
        JsonNode user =
                JSON.readTree(call(token, "GET", "/company/clients/" + client + "/service-account-user", Map.of())
                        .body());
        userIds.put(id, user.get("id").asString());
        for (String group : groups) {
            if (!groupIds.containsKey(group)) {
                groupIds.put(group, create(token, "groups", Map.of("name", group)));
            }
            call(token, "PUT", membership(id, group), Map.of());
        }
    }

    private static Map<String, Object> mapper(String kind, Map<String, String> settings) {
        Map<String, String> config = new HashMap<>(settings);
        config.put("access.token.claim", "true");
        return Map.of("name", kind, "protocol", "openid-connect", "protocolMapper", kind, "config", config);
    }

    private String membership(String id, String group) {
        return "/company/users/" + userIds.get(id) + "/groups/" + groupIds.get(group);
    }

    @Override
    public void leaveGroup(String id, String group) throws Exception {
        call("DELETE", membership(id, group), Map.of());
        awaitNextSecond();
    }

    @Override
    public void rotateKey() throws Exception {
        keyPriority++;
        create(
                adminToken(),
                "components",
                Map.of(
                        "name",
                        "key-" + keyPriority,
                        "providerId",
                        "rsa-generated",
                        "providerType",
                        "org.keycloak.keys.KeyProvider",
                        "config",
                        Map.of("priority", List.of(Integer.toString(keyPriority)))));
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
