package io.holdfast.cli;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.holdfast.client.SchemaDefinition;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The reads of Confluent's REST API. It lists two subjects at a time, and throttles the first request. */
final class FakeRegistry implements AutoCloseable {
    private final ObjectMapper json = new ObjectMapper();
    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final Map<String, List<ObjectNode>> subjects = new ConcurrentSkipListMap<>();
    private final Map<String, Object> pages = new ConcurrentSkipListMap<>();
    private final AtomicBoolean throttles = new AtomicBoolean(true);

    FakeRegistry() throws IOException {
        server.createContext("/", this::answer);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    ObjectNode add(String subject, int version, int id, SchemaDefinition definition) {
        ObjectNode one =
                json.createObjectNode().put("version", version).put("id", id).put("schema", definition.text());
        one.set("references", json.valueToTree(definition.references()));
        subjects.computeIfAbsent(subject, name -> new CopyOnWriteArrayList<>()).add(one);
        pages.put("/subjects/" + subject + "/versions/" + version, one);
        return one;
    }

    void setLevel(String path, String level) {
        pages.put(path, Map.of("compatibilityLevel", level));
    }

    private void answer(HttpExchange call) throws IOException {
        Object page = page(
                call.getRequestURI().getPath(),
                String.valueOf(call.getRequestURI().getQuery()));
        try (call) {
            call.sendResponseHeaders(throttles.getAndSet(false) ? 429 : page == null ? 404 : 200, 0);
            json.writeValue(call.getResponseBody(), page);
        }
    }

    private @Nullable Object page(String path, String query) {
        if (path.equals("/subjects")) {
            return subjects.keySet().stream()
                    .skip(Long.parseLong("0" + query.replaceAll("\\D", "")))
                    .limit(2)
                    .toList();
        }
        List<Integer> numbers =
                subjects.getOrDefault(path.replaceFirst("^/subjects/(.*)/versions$", "$1"), List.of()).stream()
                        .filter(one -> query.contains("deleted") || !one.has("deleted"))
                        .map(one -> one.path("version").asInt())
                        .toList();
        return numbers.isEmpty() ? pages.get(path) : numbers;
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
