package io.holdfast.chaos.awkward;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Utf8;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** JSON over HTTP, and the event stream. */
final class HttpDoor implements Door {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final String url;

    HttpDoor(EmbeddedNode node) {
        url = node.httpUrl();
    }

    @Override
    public boolean takesTime(long timestampMs) {
        int year = Instant.ofEpochMilli(timestampMs).atZone(ZoneOffset.UTC).getYear();
        return year >= 1 && year <= 9999;
    }

    @Override
    public void write(String topic, List<Content> records) throws IOException, InterruptedException {
        post("/v1/topics/" + topic + "/records", "", records);
    }

    void publishMessages(String subject, List<Content> records) throws IOException, InterruptedException {
        post("/v1/messages", subject, records);
    }

    private void post(String path, String subject, List<Content> records) throws IOException, InterruptedException {
        ObjectNode request = JSON.createObjectNode();
        for (Content content : records) {
            ObjectNode record = request.withArray("records").addObject().put("subject", subject);
            record.put("eventTime", Instant.ofEpochMilli(content.timestampMs()).toString());
            put(record, "key", content.key());
            put(record, "value", content.value());
            ArrayNode headers = record.putArray("headers");
            for (Content.Attribute attribute : content.headers()) {
                ObjectNode header = headers.addObject().put("name", attribute.name());
                put(header, "value", attribute.value());
                if (attribute.value() == null) {
                    header.put("noValue", true);
                }
            }
        }
        assertThat(call("POST", path, request.toString()).findValues("error")).isEmpty();
    }

    private static void put(ObjectNode object, String name, String hex) {
        byte[] bytes = Content.bytes(hex);
        if (bytes != null && Utf8.isWellFormed(bytes)) {
            object.put(name, new String(bytes, UTF_8));
        } else if (bytes != null) {
            object.put(name + "Base64", bytes);
        }
    }

    /** @param body empty for none */
    JsonNode call(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = http.send(
                request(path)
                        .header("Content-Type", "application/json")
                        .method(method, BodyPublishers.ofString(body))
                        .build(),
                BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + path)).timeout(RunningCluster.PATIENCE);
    }

    @Override
    public Map<String, Reading> readings() {
        return Map.of(
                "HTTP read",
                (count, topic) -> read(topic, "text"),
                "HTTP read in Base64",
                (count, topic) -> read(topic, "base64"),
                "HTTP event stream",
                this::follow,
                "HTTP poll",
                this::poll);
    }

    private List<Content> read(String topic, String format) throws IOException, InterruptedException {
        return call("GET", "/v1/topics/" + topic + "/partitions/0/records?start=earliest&format=" + format, "")
                .path("records")
                .valueStream()
                .map(HttpDoor::content)
                .toList();
    }

    private List<Content> poll(int count, String topic) throws IOException, InterruptedException {
        List<Content> records = new ArrayList<>();
        while (records.size() < count) {
            call(
                            "POST",
                            "/v1/topics/" + topic + "/queueGroups/http:poll",
                            "{\"member\": \"m\", \"createWith\": {\"lease\": \"600s\"}, \"recordsMax\": 100, \"wait\": \"5s\"}")
                    .path("deliveries")
                    .forEach(delivery -> records.add(content(delivery.path("record"))));
        }
        return records;
    }

    private List<Content> follow(int count, String topic) throws IOException, InterruptedException {
        return events(count, "/v1/topics/" + topic + "/records?from=earliest");
    }

    List<Content> subscribe(int count, String filter) throws IOException, InterruptedException {
        return events(count, "/v1/messages?from=earliest&subjects=" + URLEncoder.encode(filter, UTF_8));
    }

    private List<Content> events(int count, String path) throws IOException, InterruptedException {
        List<Content> records = new ArrayList<>();
        HttpRequest request = request(path).build();
        try (Stream<String> lines = http.send(request, BodyHandlers.ofLines()).body()) {
            for (String line : lines.filter(one -> one.startsWith("data: ") && one.contains("\"record\":"))
                    .limit(count)
                    .toList()) {
                records.add(content(JSON.readTree(line.substring("data: ".length()))));
            }
        }
        return records;
    }

    private static Content content(JsonNode stored) {
        JsonNode record = stored.required("record");
        return new Content(
                hex(record, "key"),
                hex(record, "value"),
                record.path("headers")
                        .valueStream()
                        .map(header -> new Content.Attribute(
                                header.path("name").asString(),
                                header.path("noValue").asBoolean() ? null : hex(header, "value")))
                        .toList(),
                Instant.parse(record.path("eventTime").asString()).toEpochMilli());
    }

    private static String hex(JsonNode object, String name) {
        if (object.has(name + "Base64")) {
            return Content.hex(
                    Base64.getDecoder().decode(object.get(name + "Base64").asString()));
        }
        return object.has(name) ? Content.hex(object.get(name).asString().getBytes(UTF_8)) : null;
    }

    @Override
    public void close() {}
}
