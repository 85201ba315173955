package io.holdfast.bench.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.net.HostAndPort;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import io.holdfast.client.ClientSettings;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/** The load of bench/logins.sh. Arguments are KEY=VALUE: api, http, certificates, keys (a file that it writes), logins. */
final class LoginLoad {
    private static final String PASSWORD = "correct horse battery";

    private LoginLoad() {}

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        RSAKey key = new RSAKeyGenerator(2048).keyID("bench").generate();
        Files.writeString(Path.of(given.get("keys")), new JWKSet(key).toString());
        HostAndPort http = HostAndPort.fromString(given.get("http"));
        int logins = Integer.parseInt(given.get("logins"));
        Map<String, List<Double>> times = new LinkedHashMap<>();
        try (HoldfastClient admin = HoldfastClient.connect(ClientSettings.builder(given.get("api"))
                .certificates(Path.of(given.get("certificates")))
                .build())) {
            admin.security()
                    .grant(List.of(new Permission(
                            "role:sso.readers", Permission.Action.CONSUME, Permission.ResourceType.TOPIC, "*")));
            for (int i = 0; i < 2 * logins; i++) {
                if (i == logins) {
                    times.clear(); // the warm-up
                }
                String user = "user" + i;
                admin.security().createUser(user, PASSWORD, List.of());
                String basic = "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
                String next = bearer(key, user);
                for (Map.Entry<String, String> login : List.of(
                        Map.entry("a password that the node does not remember", basic),
                        Map.entry("the same password again", basic),
                        Map.entry("the first token of a user, which creates it", bearer(key, user)),
                        Map.entry("a new token", next),
                        Map.entry("the same token again", next))) {
                    times.computeIfAbsent(login.getKey(), name -> new ArrayList<>())
                            .add(millis(http, login.getValue()));
                }
            }
        }
        System.out.println("| login with | median, ms |\n|---|--:|");
        times.forEach((name, ms) -> System.out.printf(
                Locale.ROOT, "| %s | %.2f |%n", name, Results.median(ms.stream().mapToDouble(one -> one))));
    }

    private static String bearer(RSAKey key, String user) throws Exception {
        SignedJWT token = new SignedJWT(
                new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(key.getKeyID()).build(),
                new JWTClaimsSet.Builder()
                        .issuer("bench")
                        .audience("holdfast")
                        .subject(user)
                        .jwtID(UUID.randomUUID().toString())
                        .claim("groups", List.of("readers"))
                        .issueTime(Date.from(Instant.now()))
                        .expirationTime(Date.from(Instant.now().plusSeconds(600)))
                        .build());
        token.sign(new RSASSASigner(key));
        return "Bearer " + token.serialize();
    }

    /** One request on a new connection. */
    private static double millis(HostAndPort http, String authorization) throws IOException {
        long began = System.nanoTime();
        try (Socket socket = new Socket(http.getHost(), http.getPort())) {
            socket.getOutputStream()
                    .write(("GET /v1/session HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: "
                                    + authorization + "\r\n\r\n")
                            .getBytes(UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            if (!response.matches("(?s).*\"user\":\"(sso\\.)?user.*")) {
                throw new IOException(response);
            }
        }
        return (System.nanoTime() - began) / 1e6;
    }
}
