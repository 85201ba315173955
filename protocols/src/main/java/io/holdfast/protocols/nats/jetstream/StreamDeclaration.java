package io.holdfast.protocols.nats.jetstream;

import com.google.common.primitives.Ints;
import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import io.holdfast.record.DeclaredNames;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.StreamConfig;
import io.holdfast.v1.TopicConfig;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The configuration of a stream, as clients see it. Nobody may change the JSON.
 *
 * @param json with the defaults, so that equal declarations are equal objects
 */
record StreamDeclaration(ObjectNode json, String created) {
    private static final long DUPLICATES_NANOS_DEFAULT = Duration.ofMinutes(2).toNanos();
    private static final long TIME_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final int REPLICAS_MAX = 5;
    private static final Map<String, SettledRetention> RETENTIONS = Map.of(
            "limits",
            SettledRetention.SETTLED_RETENTION_KEEP,
            "interest",
            SettledRetention.SETTLED_RETENTION_INTEREST,
            "workqueue",
            SettledRetention.SETTLED_RETENTION_WORK_QUEUE);

    /** @throws ApiError if the request is invalid */
    static StreamDeclaration parse(JsonNode request, String created) {
        ApiJson.refuseIfSet(
                request,
                "mirror",
                "sources",
                "subject_transform",
                "republish",
                "template_owner",
                "allow_msg_ttl",
                "subject_delete_marker_ttl",
                "allow_msg_counter",
                "allow_atomic",
                "allow_msg_schedules",
                "allow_batched");
        StreamDeclaration declared = new StreamDeclaration(complete(request), created);
        declared.check();
        return declared;
    }

    private static ObjectNode complete(JsonNode request) {
        ObjectNode json = ApiJson.object();
        ApiJson.copy(request, json, JsonNode::isString, "name", "description");
        ApiJson.copy(request, json, JsonNode::isBoolean, "no_ack", "discard_new_per_subject");
        ApiJson.copy(request, json, JsonNode::isIntegralNumber, "first_seq");
        ApiJson.copy(request, json, JsonNode::isObject, "placement");
        if (json.has("placement")) {
            ObjectNode placement = json.putObject("placement");
            ApiJson.copy(request.path("placement"), placement, JsonNode::isString, "cluster");
            ApiJson.copy(request.path("placement"), placement, ApiJson::isTextList, "tags");
            if (placement.isEmpty()) {
                json.remove("placement");
            }
        }
        ApiJson.copy(request, json, ApiJson::isTextMap, "metadata");
        ApiJson.copy(
                request.path("consumer_limits"),
                json.putObject("consumer_limits"),
                JsonNode::isIntegralNumber,
                "inactive_threshold",
                "max_ack_pending");
        List<String> subjects = ApiJson.texts(request, "subjects");
        (subjects.isEmpty() ? List.of(ApiJson.text(request, "name")) : subjects)
                .forEach(json.putArray("subjects")::add);
        for (String limit : List.of("max_consumers", "max_msgs", "max_bytes", "max_msgs_per_subject", "max_msg_size")) {
            json.put(limit, ApiJson.number(request, limit) > 0 ? ApiJson.number(request, limit) : -1);
        }
        for (String flag :
                List.of("allow_direct", "mirror_direct", "sealed", "deny_delete", "deny_purge", "allow_rollup_hdrs")) {
            json.put(flag, ApiJson.flag(request, flag));
        }
        long age = ApiJson.number(request, "max_age");
        long duplicates = ApiJson.number(request, "duplicate_window");
        long replicas = ApiJson.number(request, "num_replicas");
        json.put("retention", ApiJson.choice(request, "retention", "limits", "interest", "workqueue"))
                .put("discard", ApiJson.choice(request, "discard", "old", "new"))
                .put("storage", ApiJson.choice(request, "storage", "file", "memory"))
                .put("compression", ApiJson.choice(request, "compression", "none", "s2"))
                .put("num_replicas", replicas == 0 ? 1 : replicas)
                .put("max_age", age)
                .put(
                        "duplicate_window",
                        duplicates != 0
                                ? duplicates
                                : Math.min(DUPLICATES_NANOS_DEFAULT, age > 0 ? age : Long.MAX_VALUE));
        return ApiJson.flag(json, "sealed")
                ? json.put("max_age", 0L)
                        .put("discard", "new")
                        .put("deny_delete", true)
                        .put("deny_purge", true)
                        .put("allow_rollup_hdrs", false)
                : json;
    }

    private void check() {
        ApiError.badIf(ApiJson.hasPathSeparator(name()), 10128, "Stream name can not contain path separators");
        ApiError.badIf(number("num_replicas") < 0, 10133, "replicas count cannot be negative");
        invalidIf(
                !ApiJson.isName(name()),
                "stream name is required, may have 255 bytes, and can not contain '.', '*', '>'");
        invalidIf(number("num_replicas") > REPLICAS_MAX, "maximum replicas is " + REPLICAS_MAX);
        invalidIf(number("max_age") != 0 && number("max_age") < TIME_NANOS_MIN, "max age needs to be >= 100ms");
        invalidIf(number("duplicate_window") < TIME_NANOS_MIN, "duplicates window needs to be >= 100ms");
        invalidIf(
                number("max_age") > 0 && number("duplicate_window") > number("max_age"),
                "duplicates window can not be larger than max age");
        invalidIf(flag("deny_purge") && flag("allow_rollup_hdrs"), "roll-ups require the purge permission");
        invalidIf(
                flag("discard_new_per_subject") && !discardsNew(),
                "discard new per subject requires discard new policy to be set");
        invalidIf(
                flag("discard_new_per_subject") && limit("max_msgs_per_subject") == 0,
                "discard new per subject requires max msgs per subject > 0");
    }

    void checkChangeTo(StreamDeclaration next) {
        invalidIf(
                number("max_consumers") != next.number("max_consumers"),
                "stream configuration update can not change MaxConsumers");
        invalidIf(
                !json.get("storage").equals(next.json.get("storage")),
                "stream configuration update can not change storage type");
    }

    private static void invalidIf(boolean isInvalid, String description) {
        if (isInvalid) {
            throw ApiError.invalidConfig(description);
        }
    }

    /** The settings of the topic count, because operators can change them, and create streams without a declaration. */
    static StreamDeclaration of(String topic, TopicConfig config) {
        StreamConfig stream = config.getStream();
        ObjectNode json;
        String created = "";
        try {
            ObjectNode stored = ApiJson.parseStored(stream.getJetstreamJsonBytes());
            json = complete(stored);
            created = ApiJson.text(stored, "created");
        } catch (ApiError notOfAClient) {
            json = ApiJson.object();
        }
        if (!DeclaredNames.ofJetStream(ApiJson.text(json, "name")).equals(topic)) {
            json.put("name", topic);
        }
        config.getSubjectsList().forEach(json.putArray("subjects")::add);
        json.put("max_msgs", stream.getRecordsMax())
                .put("max_bytes", stream.getBytesMax())
                .put("max_msgs_per_subject", stream.getSubjectRecordsMax())
                .put("max_msg_size", (long) stream.getRecordBytesMax())
                .put(
                        "max_age",
                        TimeUnit.NANOSECONDS.convert(Duration.ofSeconds(
                                stream.getAgeMax().getSeconds(),
                                stream.getAgeMax().getNanos())))
                .put(
                        "retention",
                        RETENTIONS.keySet().stream()
                                .filter(name -> RETENTIONS.get(name) == stream.getSettled())
                                .findAny()
                                .orElse("limits"))
                .put("discard", stream.getRejectWhenFull() ? "new" : "old")
                .put("discard_new_per_subject", stream.getRejectWhenSubjectFull())
                .put("allow_rollup_hdrs", stream.getAllowRollup())
                .put("sealed", stream.getSealed())
                .put("deny_delete", stream.getDenyDelete())
                .put("deny_purge", stream.getDenyPurge());
        return new StreamDeclaration(
                complete(json).put("duplicate_window", Durations.toNanos(config.getDedupWindow())),
                created.isEmpty() ? ApiJson.time(Timestamp.getDefaultInstance()) : created);
    }

    /** A stream reports the replicas that it has, which can be more than it has asked for. */
    StreamDeclaration withReplicas(int replicas) {
        return new StreamDeclaration(json.deepCopy().put("num_replicas", (long) replicas), created);
    }

    /** The replicas that fulfil the request. A topic has an odd number. */
    int replicasNeeded() {
        return (int) number("num_replicas") | 1;
    }

    /** Whether an existing stream is what this one asks for. */
    boolean isFulfilledBy(StreamDeclaration existing) {
        return replicasNeeded() <= existing.number("num_replicas")
                && withReplicas(0).json.equals(existing.withReplicas(0).json);
    }

    TopicConfig.Builder toTopic() {
        StreamConfig.Builder stream = StreamConfig.newBuilder()
                .setRecordsMax(limit("max_msgs"))
                .setBytesMax(limit("max_bytes"))
                .setSubjectRecordsMax(limit("max_msgs_per_subject"))
                .setRecordBytesMax(Ints.saturatedCast(limit("max_msg_size")))
                .setRejectWhenFull(discardsNew())
                .setRejectWhenSubjectFull(flag("discard_new_per_subject"))
                .setSettled(retention())
                .setAllowRollup(flag("allow_rollup_hdrs"))
                .setSealed(flag("sealed"))
                .setDenyDelete(flag("deny_delete"))
                .setDenyPurge(flag("deny_purge"))
                .setFirstOffset(Math.max(0, limit("first_seq") - 1))
                .setJetstreamJson(json.deepCopy()
                        .put("created", created)
                        .without("subjects")
                        .toString());
        if (number("max_age") > 0) {
            stream.setAgeMax(Durations.fromNanos(number("max_age")));
        }
        return TopicConfig.newBuilder()
                .setStream(stream)
                .addAllSubjects(subjects())
                .setDedupWindow(Durations.fromNanos(number("duplicate_window")));
    }

    String name() {
        return ApiJson.text(json, "name");
    }

    String topic() {
        return DeclaredNames.ofJetStream(name());
    }

    List<String> subjects() {
        return ApiJson.texts(json, "subjects");
    }

    SettledRetention retention() {
        return Objects.requireNonNull(RETENTIONS.get(ApiJson.text(json, "retention")));
    }

    boolean isWorkQueue() {
        return retention() == SettledRetention.SETTLED_RETENTION_WORK_QUEUE;
    }

    private boolean discardsNew() {
        return ApiJson.text(json, "discard").equals("new");
    }

    boolean flag(String name) {
        return ApiJson.flag(json, name);
    }

    long number(String name) {
        return ApiJson.number(json, name);
    }

    /** 0 for none. */
    long limit(String name) {
        return Math.max(0, number(name));
    }
}
