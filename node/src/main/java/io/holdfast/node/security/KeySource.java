package io.holdfast.node.security;

import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.util.JSONObjectUtils;
import io.holdfast.http.BoundedCall;
import io.holdfast.http.BoundedCall.Response;
import io.holdfast.node.config.TokenIssuer;
import io.holdfast.pem.TlsContexts;
import io.holdfast.text.Printable;
import io.holdfast.text.TextFile;
import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Reads the public keys of an identity provider. It calls only the server that the settings name, and follows no redirect. Blocks. */
public final class KeySource {
    private static final Duration CALL_TIME = Duration.ofSeconds(10);
    private static final int BYTES_MAX = 1 << 20;
    private static final int FILE_MEBIBYTES_MAX = 4;

    private KeySource() {}

    /**
     * @param ignored gets a message for operators about each key that is left out
     * @throws IOException with a message for operators
     */
    public static JWKSet read(TokenIssuer settings, Consumer<String> ignored) throws IOException {
        String from = settings.keys();
        try {
            if (from.equals(TokenIssuer.DISCOVER)) {
                from = settings.issuer().replaceFirst("/$", "") + "/.well-known/openid-configuration";
                from = discovered(settings.issuer(), JSONObjectUtils.parse(get(from, settings.authority())));
            }
            String set = TokenIssuer.isAddress(from)
                    ? get(from, settings.authority())
                    : TextFile.read(Path.of(from), FILE_MEBIBYTES_MAX);
            return usable(JSONObjectUtils.parse(set), ignored);
        } catch (IOException | ParseException | GeneralSecurityException | RuntimeException e) {
            throw new IOException("cannot read " + from + ": " + e, e);
        }
    }

    /** A key that cannot be read does not spoil the others (RFC 7517, 5). */
    private static JWKSet usable(Map<String, Object> set, Consumer<String> ignored) throws ParseException {
        List<Object> published = JSONObjectUtils.getJSONArray(set, "keys");
        if (published == null) {
            throw new ParseException("it has no list with the name keys", 0);
        }
        List<JWK> keys = new ArrayList<>();
        for (int i = 0; i < published.size(); i++) {
            try {
                keys.add(key(published.get(i)));
            } catch (ParseException | RuntimeException e) {
                ignored.accept("key " + (i + 1) + " of " + published.size() + ": "
                        + Printable.of(String.valueOf(e.getMessage())));
            }
        }
        return new JWKSet(keys);
    }

    private static JWK key(@Nullable Object published) throws ParseException {
        if (!(published instanceof Map<?, ?> members)) {
            throw new ParseException("it is no JSON object", 0);
        }
        Map<String, Object> byName = new HashMap<>();
        members.forEach((name, value) -> byName.put((String) name, value));
        return JWK.parse(byName);
    }

    /** OpenID Connect Discovery, 4.3. */
    private static String discovered(String issuer, Map<String, Object> configuration)
            throws IOException, ParseException {
        String named = JSONObjectUtils.getString(configuration, "issuer");
        if (!issuer.equals(named)) {
            throw new IOException("set issuer to the name that the provider uses, which is " + named);
        }
        URI keys = JSONObjectUtils.getURI(configuration, "jwks_uri");
        if (keys == null) {
            throw new IOException("it has no jwks_uri");
        }
        URL own = URI.create(issuer).toURL();
        URL other = keys.toURL();
        if (!own.getProtocol().equals(other.getProtocol())
                || !own.getHost().equalsIgnoreCase(other.getHost())
                || port(own) != port(other)) {
            throw new IOException("its keys are on another server. If you trust it, set keys to " + keys);
        }
        return other.toString();
    }

    private static int port(URL address) {
        return address.getPort() < 0 ? address.getDefaultPort() : address.getPort();
    }

    private static String get(String address, @Nullable Path authority) throws IOException, GeneralSecurityException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(address)).build();
        HttpClient client = BoundedCall.client(authority == null ? null : TlsContexts.trusting(authority))
                .build();
        try {
            Response response = BoundedCall.send(client, request, CALL_TIME, BYTES_MAX);
            if (response.status() / 100 != 2) {
                throw new IOException("HTTP status " + response.status());
            }
            return new String(response.body(), StandardCharsets.UTF_8);
        } finally {
            client.shutdownNow();
        }
    }
}
