package io.holdfast.chaos.awkward;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** JSON over HTTP. It reads a group by its name in the path where a path can have it, and writes by its name in the body. */
final class HttpAdminDoor implements AdminDoor {
    private static final int NAME_IN_PATH_MAX = 100;

    private final HttpDoor http;

    HttpAdminDoor(EmbeddedNode node) {
        http = new HttpDoor(node);
    }

    private static ObjectNode named(String name) {
        return JsonNodeFactory.instance.objectNode().put("name", name);
    }

    private JsonNode post(String path, ObjectNode body) throws IOException, InterruptedException {
        return http.call("POST", path, body.toString());
    }

    @Override
    public void createTopic(String topic, Settings settings) throws IOException, InterruptedException {
        ObjectNode request = named(topic);
        ObjectNode config = request.putObject("config")
                .put("retainFor", text(settings.retainFor()))
                .put("retainBytes", settings.retainBytes())
                .put("maxMessageBytes", settings.maxMessageBytes())
                .put("stampAppendTime", settings.stampAppendTime())
                .put("timestampAfterMax", text(settings.timestampAfterMax()));
        if (settings.keepTombstones() != null) {
            config.putObject("compaction").put("keepTombstones", text(settings.keepTombstones()));
        }
        if (settings.segmentMs() != null) {
            config.putObject("kafkaSettings").put(Settings.SEGMENT_MS, settings.segmentMs());
        }
        post("/v1/topics", request);
    }

    private static String text(Duration duration) {
        return duration == null ? null : BigDecimal.valueOf(duration.toMillis(), 3) + "s";
    }

    @Override
    public Settings settings(String topic) throws IOException, InterruptedException {
        JsonNode config = http.call("GET", "/v1/topics/" + topic, "").at("/topic/config");
        long retainBytes = config.path("retainBytes").asLong();
        return new Settings(
                duration(config.path("retainFor")),
                retainBytes == 0 ? null : retainBytes,
                duration(config.at("/compaction/keepTombstones")),
                config.has("maxMessageBytes") ? config.get("maxMessageBytes").asInt() : null,
                config.path("stampAppendTime").asBoolean(),
                duration(config.path("timestampAfterMax")),
                config.path("kafkaSettings").path(Settings.SEGMENT_MS).stringValue(null));
    }

    private static Duration duration(JsonNode seconds) {
        return seconds.isMissingNode() ? null : Duration.parse("PT" + seconds.asString());
    }

    @Override
    public void commit(String group, String topic, Committed committed) throws IOException, InterruptedException {
        post("/v1/consumerGroups", named(group));
        ObjectNode seek = named(group);
        seek.putArray("targets")
                .addObject()
                .put("topic", topic)
                .put("metadata", committed.metadata())
                .putObject("to")
                .put("offset", committed.offset());
        post("/v1/consumerGroups:seek", seek);
    }

    @Override
    public Committed committed(String group, String topic) throws IOException, InterruptedException {
        JsonNode description = group.equals("..") || group.length() > NAME_IN_PATH_MAX
                ? post("/v1/consumerGroups:describe", named(group))
                : http.call(
                        "GET",
                        "/v1/consumerGroups/" + URLEncoder.encode(group, UTF_8).replace("+", "%20"),
                        "");
        JsonNode partition = description.requiredAt("/partitions/0");
        return new Committed(
                partition.required("committed").asLong(),
                partition.path("metadata").asString());
    }

    @Override
    public Set<String> groups() throws IOException, InterruptedException {
        return http.call("GET", "/v1/consumerGroups", "")
                .path("groups")
                .valueStream()
                .map(group -> group.path("name").asString())
                .collect(Collectors.toSet());
    }

    @Override
    public void deleteGroup(String group) throws IOException, InterruptedException {
        post("/v1/consumerGroups:delete", named(group));
    }

    @Override
    public void close() {
        http.close();
    }
}
