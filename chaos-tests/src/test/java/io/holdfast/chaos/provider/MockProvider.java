package io.holdfast.chaos.provider;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/** Has Keycloak's paths, and its claims. */
public final class MockProvider extends IdentityProvider {
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, Client> clients = new ConcurrentHashMap<>();
    /** The newest first. */
    private final List<JWK> keys = new CopyOnWriteArrayList<>();

    private record Client(Duration lifetime, List<String> groups) {}

    public MockProvider() throws IOException, JOSEException {
        rotateKey();
        server.createContext(
                "/.well-known/openid-configuration",
                exchange -> answer(exchange, Map.of("issuer", issuer(), "jwks_uri", issuer() + "/keys")));
        server.createContext("/keys", exchange -> answer(exchange, new JWKSet(keys).toJSONObject(true)));
        server.createContext(
                "/protocol/openid-connect/token",
                exchange -> answer(exchange, Map.of("access_token", withGroups(clientOf(exchange)))));
        server.start();
    }

    private static String clientOf(HttpExchange exchange) throws IOException {
        String form = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String basic = exchange.getRequestHeaders().getFirst("Authorization");
        return basic == null
                ? form.replaceFirst(".*client_id=([^&]+).*", "$1")
                : new String(Base64.getDecoder().decode(basic.substring("Basic ".length())), UTF_8)
                        .replaceFirst(":.*", "");
    }

    private String withGroups(String id) throws IOException {
        return sign(id, Map.of("groups", clients.get(id).groups));
    }

    /** A token with these claims in place of the groups. Works after {@link #close} too. */
    public String sign(String id, Map<String, Object> claims) throws IOException {
        Instant now = Instant.now();
        JWTClaimsSet.Builder all = new JWTClaimsSet.Builder()
                .issuer(issuer())
                .audience("holdfast")
                .subject("subject of " + id)
                .jwtID(UUID.randomUUID().toString())
                .claim("azp", id)
                .issueTime(Date.from(now))
                .expirationTime(Date.from(now.plus(clients.get(id).lifetime)));
        claims.forEach(all::claim);
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256)
                        .keyID(keys.get(0).getKeyID())
                        .build(),
                all.build());
        try {
            token.sign(new RSASSASigner((RSAKey) keys.get(0)));
        } catch (JOSEException e) {
            throw new IOException(e);
        }
        return token.serialize();
    }

    private static void answer(HttpExchange exchange, Object json) throws IOException {
        try (exchange) {
            byte[] body = JSON.writeValueAsBytes(json);
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public String issuer() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    @Override
    public void addClient(String id, Duration lifetime, List<String> groups) {
        clients.put(id, new Client(lifetime, new CopyOnWriteArrayList<>(groups)));
    }

    @Override
    public void leaveGroup(String id, String group) throws InterruptedException {
        clients.get(id).groups.remove(group);
        awaitNextSecond();
    }

    @Override
    public void rotateKey() throws JOSEException {
        keys.add(0, new RSAKeyGenerator(2048).keyID("key-" + keys.size()).generate());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
