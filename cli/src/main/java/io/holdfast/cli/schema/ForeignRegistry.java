package io.holdfast.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Enums;
import io.holdfast.client.SchemaCompatibility;
import io.holdfast.client.SchemaDefinition;
import io.holdfast.client.SchemaFormat;
import io.holdfast.client.SchemaReference;
import io.holdfast.client.SchemaSettings;
import io.holdfast.client.SchemaVersion;
import io.holdfast.http.BoundedCall;
import io.holdfast.http.BoundedCall.Response;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.MissingNode;

/** Reads a registry that has Confluent's REST API. It follows no redirect and prints no response, so its login stays secret. */
final class ForeignRegistry implements AutoCloseable {
    static final Duration CALL_TIME = Duration.ofSeconds(60);

    private static final int RESPONSE_BYTES_MAX = 32 << 20;
    private static final int ATTEMPTS = 8;
    private static final Duration FIRST_PAUSE = Duration.ofMillis(100);
    private static final Set<Integer> TEMPORARY = Set.of(429, 502, 503, 504);
    private static final List<String> UNSUPPORTED =
            List.of("ruleSet", "defaultRuleSet", "overrideRuleSet", "alias", "compatibilityGroup");

    private final ObjectMapper json = new ObjectMapper();
    private final String url;
    private final @Nullable String authorization;
    private final HttpClient client;
    private final Duration callTime;

    /**
     * @param name empty for the registry itself
     * @param obstacle why it cannot be imported; empty if it can
     */
    record Subject(
            String name, SchemaSettings settings, List<SchemaVersion> versions, boolean hasMetadata, String obstacle) {}

    /** @param url without a slash at its end */
    ForeignRegistry(String url, @Nullable String authorization, @Nullable SSLContext tls, Duration callTime) {
        this.url = url;
        this.authorization = authorization;
        this.client = BoundedCall.client(tls).build();
        this.callTime = callTime;
    }

    /** Some registries end a long list silently, and others ignore the offset. */
    Set<String> subjects() throws IOException {
        Set<String> names = new TreeSet<>();
        JsonNode page;
        do {
            page = get("/subjects?deleted=true" + (names.isEmpty() ? "" : "&offset=" + names.size()));
            if (!page.isArray()) {
                throw unexpected("/subjects");
            }
        } while (names.addAll(page.valueStream().map(name -> name.asString("")).toList()));
        return names;
    }

    Subject registry() throws IOException {
        return subject("", get("/config"), List.of(), List.of());
    }

    Subject subject(String name) throws IOException {
        String encoded = URLEncoder.encode(name, UTF_8).replace("+", "%20");
        String path = "/subjects/" + encoded + "/versions";
        List<Integer> all = numbers(path + "?deleted=true"); // first, so that a new version does not count as deleted
        List<Integer> live = numbers(path);
        List<JsonNode> versions = new ArrayList<>();
        for (int number : all) {
            JsonNode one = get(path + "/" + number + "?deleted=true");
            if (!one.path("schema").isString()
                    || one.path("id").asInt(0) < 1
                    || one.path("version").asInt(0) != number) {
                throw unexpected(path + "/" + number);
            }
            versions.add(one);
        }
        if (versions.isEmpty()) {
            return refused(name, "the source lists it, but returns no version");
        }
        return subject(name, get("/config/" + encoded), versions, live);
    }

    private static Subject subject(String name, JsonNode config, List<JsonNode> versions, List<Integer> live) {
        try {
            checkSupported(config, "its configuration");
            SchemaSettings settings = new SchemaSettings(
                    config.hasNonNull("compatibilityLevel")
                            ? known(
                                    SchemaCompatibility.class,
                                    config.path("compatibilityLevel").asString(""))
                            : null,
                    config.hasNonNull("normalize") ? config.path("normalize").asBoolean(false) : null,
                    null);
            return new Subject(
                    name,
                    settings,
                    versions.stream().map(one -> version(name, one, live)).toList(),
                    versions.stream().anyMatch(one -> hasContent(one.path("metadata"))),
                    "");
        } catch (UnsupportedOperationException e) {
            return refused(name, String.valueOf(e.getMessage()));
        }
    }

    private static Subject refused(String name, String why) {
        return new Subject(name, new SchemaSettings(null, null, null), List.of(), false, why);
    }

    private static SchemaVersion version(String subject, JsonNode one, List<Integer> live) {
        int number = one.path("version").asInt(0);
        checkSupported(one, "version " + number);
        SchemaDefinition definition = new SchemaDefinition(
                known(SchemaFormat.class, one.path("schemaType").asString("AVRO")),
                one.path("schema").asString(""),
                one.path("references")
                        .valueStream()
                        .map(to -> new SchemaReference(
                                to.path("name").asString(""),
                                to.path("subject").asString(""),
                                to.path("version").asInt(0)))
                        .toList());
        return new SchemaVersion(subject, number, one.path("id").asInt(0), definition, !live.contains(number));
    }

    private static void checkSupported(JsonNode object, String what) {
        for (String field : UNSUPPORTED) {
            if (hasContent(object.path(field))) {
                throw new UnsupportedOperationException(what + " has '" + field + "', which Holdfast does not support");
            }
        }
    }

    private static boolean hasContent(JsonNode value) {
        return value.isContainer()
                ? value.valueStream().anyMatch(ForeignRegistry::hasContent)
                : !value.asString("").isEmpty();
    }

    private static <E extends Enum<E>> E known(Class<E> type, String name) {
        return Enums.getIfPresent(type, name)
                .toJavaUtil()
                .orElseThrow(() -> new UnsupportedOperationException("Holdfast does not support '" + name + "'"));
    }

    private List<Integer> numbers(String path) throws IOException {
        return get(path).valueStream().map(number -> number.asInt(0)).sorted().toList();
    }

    /** A missing node for the status 404. */
    private JsonNode get(String path) throws IOException {
        Response response = send(path);
        for (int i = 1; i < ATTEMPTS && TEMPORARY.contains(response.status()); i++) {
            LockSupport.parkNanos(FIRST_PAUSE.toNanos() << i);
            response = send(path);
        }
        int status = response.status();
        return switch (status) {
            case HttpURLConnection.HTTP_OK -> parse(path, response.body());
            case HttpURLConnection.HTTP_NOT_FOUND -> MissingNode.getInstance();
            case HttpURLConnection.HTTP_UNAUTHORIZED, HttpURLConnection.HTTP_FORBIDDEN ->
                throw new IOException(
                        "check HOLDFAST_SOURCE_USER and HOLDFAST_SOURCE_PASSWORD, or HOLDFAST_SOURCE_TOKEN: " + url
                                + path + " answers with status " + status);
            default -> throw new IOException("check the source: " + url + path + " answers with status " + status);
        };
    }

    private Response send(String path) throws IOException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .header("Accept", "application/vnd.schemaregistry.v1+json, application/json");
        if (authorization != null) {
            request.header("Authorization", authorization);
        }
        try {
            return BoundedCall.send(client, request.build(), callTime, RESPONSE_BYTES_MAX);
        } catch (IOException e) {
            throw new IOException(
                    (e instanceof SSLException ? "check --from-ca" : "check the URL") + ": cannot read " + url + ": "
                            + e.getMessage(),
                    e);
        }
    }

    private JsonNode parse(String path, byte[] body) throws IOException {
        try {
            return json.readTree(body);
        } catch (JacksonException e) {
            throw unexpected(path);
        }
    }

    private IOException unexpected(String path) {
        return new IOException("check the URL: " + url + path + " does not answer as a schema registry does");
    }

    @Override
    public void close() {
        client.shutdownNow();
    }
}
