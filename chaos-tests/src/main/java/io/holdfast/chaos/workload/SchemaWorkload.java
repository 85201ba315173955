package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import io.holdfast.chaos.history.Event.Type;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Clients of the registry's REST API. At the start of each round, all register an Avro schema, each at another node.
 * The schemas of a round give one field different types. So two clients that choose the same subject race for a
 * version, and two that do not race for an id. Not for a cluster with TLS or a rollback.
 */
public final class SchemaWorkload extends Workload {
    public static final String TOPIC = "holdfast-schemas";

    private static final ObjectMapper JSON = new ObjectMapper();
    /** One for each client. None can read another. */
    private static final List<String> TYPES = List.of("int", "string", "boolean");

    private static final long ROUND_MS = Math.max(300, REST_MS);
    private static final int ROUNDS_PER_SUBJECT = 20;
    private static final int PAGE = 500;
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final long beganNanos;

    public SchemaWorkload(Environment environment, Path folder, long beganNanos, long seed) throws IOException {
        super("schemas", environment, folder, beganNanos, seed);
        this.beganNanos = beganNanos;
    }

    @Override
    public String topic() {
        return TOPIC;
    }

    /** The first registrations race to create the topic. */
    @Override
    public void prepare() {}

    @Override
    public void start() {
        for (String type : TYPES) {
            startClient(type, new Step() {
                @Override
                public void take(Random random) {
                    long elapsedMs = (System.nanoTime() - beganNanos) / 1_000_000;
                    long round = elapsedMs / ROUND_MS + 1;
                    pause(round * ROUND_MS - elapsedMs);
                    register(round, type, random);
                }

                /** After a rest, the clients would be in different rounds. */
                @Override
                public boolean isBehind() {
                    return true;
                }
            });
        }
    }

    private void register(long round, String type, Random random) {
        List<Integer> nodes = environment().nodes();
        // Always the same node, or soon all clients would wait for one that is cut off.
        int node = nodes.get(TYPES.indexOf(type) % nodes.size());
        String subject = "chaos-" + round / ROUNDS_PER_SUBJECT + "-" + random.nextInt(2);
        String schema = """
                {"type":"record","name":"R","fields":[{"name":"f%s","type":["null","%s"],"default":null}]}""".formatted(round, type);
        ObjectNode request = JSON.createObjectNode().put("schema", schema);
        ObjectNode value = JSON.createObjectNode().put("subject", subject).put("schema", "f" + round + ":" + type);
        long process = history().newProcess();
        long began = System.nanoTime();
        history().invoke(process, "register-schema", value);
        try {
            JsonNode answer = send(
                    to(node, "/subjects/" + subject + "/versions")
                            .POST(HttpRequest.BodyPublishers.ofString(request.toString())),
                    409);
            if (answer.has("error_code")) {
                history().complete(process, Type.FAIL, "register-schema", value);
                return;
            }
            value.put("id", answer.required("id").asInt());
            history().complete(process, Type.OK, "register-schema", value);
            succeeded(began);
            int id = value.path("id").asInt();
            get(
                    id,
                    to(
                            random.nextInt(4) == 0 ? environment().anyNode(random) : node,
                            random.nextBoolean() ? "/schemas/ids/" + id : "/subjects/" + subject + "/versions/latest"));
        } catch (IOException e) {
            history().complete(process, Type.INFO, "register-schema", value, error(e));
        }
    }

    private void get(int id, HttpRequest.Builder request) {
        ObjectNode value = JSON.createObjectNode().put("id", id);
        long process = history().newProcess();
        history().invoke(process, "get-schema", value);
        try {
            JsonNode answer = send(request, 404);
            history()
                    .complete(
                            process,
                            Type.OK,
                            "get-schema",
                            answer.has("schema") ? value.setAll(summary(answer)) : value);
        } catch (IOException e) {
            history().complete(process, Type.FAIL, "get-schema", value, error(e));
        }
    }

    @Override
    public void readAll() {
        for (int node : environment().nodes()) {
            repeatUntilDone("list the schemas of node " + node, () -> list(node));
        }
    }

    private boolean list(int node) {
        Map<String, Object> marks = Map.of("final", true, "node", Integer.toString(node));
        List<JsonNode> versions = new ArrayList<>();
        long process = history().newProcess();
        history().invoke(process, "list-schemas", null, marks);
        try {
            for (int offset = 0; offset == versions.size(); offset += PAGE) {
                for (JsonNode version : send(to(node, "/schemas?limit=" + PAGE + "&offset=" + offset), 200)) {
                    versions.add(summary(version));
                }
            }
            history().complete(process, Type.OK, "list-schemas", versions, marks);
            return true;
        } catch (IOException e) {
            history().complete(process, Type.FAIL, "list-schemas", null, error(e));
            return false;
        }
    }

    private static ObjectNode summary(JsonNode answer) throws IOException {
        JsonNode field = JSON.readTree(answer.path("schema").asString()).at("/fields/0");
        return ((ObjectNode) answer)
                .retain("subject", "version", "id")
                .put(
                        "schema",
                        field.path("name").asString() + ":"
                                + field.at("/type/1").asString(""));
    }

    private HttpRequest.Builder to(int node, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + environment().schemaAddress(node) + path))
                .header("Content-Type", "application/json")
                .timeout(TIMEOUT);
    }

    /** Fails unless the status is 200 or {@code alsoExpected}. */
    private JsonNode send(HttpRequest.Builder request, int alsoExpected) throws IOException {
        try {
            HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() != 200 && response.statusCode() != alsoExpected) {
                throw new IOException("HTTP " + response.statusCode() + ": " + response.body());
            }
            return JSON.readTree(response.body());
        } catch (JacksonException e) {
            throw new IOException("the response is not JSON", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }
}
