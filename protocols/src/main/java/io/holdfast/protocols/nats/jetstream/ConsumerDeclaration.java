package io.holdfast.protocols.nats.jetstream;

import com.google.common.base.CharMatcher;
import com.google.common.primitives.Ints;
import com.google.common.primitives.Longs;
import com.google.protobuf.util.Durations;
import io.holdfast.record.DeclaredNames;
import io.holdfast.subject.Subject;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.SettledRetention;
import io.holdfast.v1.StreamConsumerConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The configuration of a consumer, as clients see it. Nobody may change the JSON.
 *
 * @param json with the defaults, so that equal declarations are equal objects
 */
record ConsumerDeclaration(ObjectNode json) {
    private static final long ACK_WAIT_NANOS_DEFAULT = Duration.ofSeconds(30).toNanos();
    private static final long INACTIVE_NANOS_DEFAULT = Duration.ofSeconds(5).toNanos();
    private static final long PENDING_DEFAULT = 1_000;
    private static final long WAITING_DEFAULT = 512;
    private static final int PENDING_MAX = 100_000;
    private static final long LEASE_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final long LEASE_NANOS_MAX = Duration.ofHours(12).toNanos();
    private static final long LEASE_TOTAL_NANOS = Duration.ofDays(30).toNanos();

    /** @param limits the {@code consumer_limits} of the stream */
    static ConsumerDeclaration complete(JsonNode request, String name, JsonNode limits) {
        ObjectNode json = ApiJson.object().put("name", name);
        ApiJson.copy(limits, json, JsonNode::isIntegralNumber, "inactive_threshold");
        ApiJson.copy(
                request,
                json,
                JsonNode::isString,
                "durable_name",
                "description",
                "filter_subject",
                "deliver_subject",
                "deliver_group",
                "sample_freq",
                "opt_start_time");
        ApiJson.copy(
                request,
                json,
                JsonNode::isIntegralNumber,
                "opt_start_seq",
                "ack_wait",
                "rate_limit_bps",
                "max_waiting",
                "max_ack_pending",
                "idle_heartbeat",
                "max_batch",
                "max_expires",
                "max_bytes",
                "inactive_threshold");
        ApiJson.copy(request, json, JsonNode::isBoolean, "flow_control", "headers_only", "mem_storage");
        ApiJson.copy(request, json, JsonNode::isArray, "backoff");
        ApiJson.copy(request, json, ApiJson::isTextList, "filter_subjects");
        ApiJson.copy(request, json, ApiJson::isTextMap, "metadata");
        json.put(
                        "deliver_policy",
                        ApiJson.choice(
                                request,
                                "deliver_policy",
                                "all",
                                "last",
                                "new",
                                "by_start_sequence",
                                "by_start_time",
                                "last_per_subject"))
                .put("ack_policy", ApiJson.choice(request, "ack_policy", "none", "all", "explicit"))
                .put("replay_policy", ApiJson.choice(request, "replay_policy", "instant", "original"))
                .put(
                        "max_deliver",
                        ApiJson.number(request, "max_deliver") > 0 ? ApiJson.number(request, "max_deliver") : -1)
                .put("num_replicas", ApiJson.number(request, "num_replicas"));
        ApiJson.numbers(json, "backoff").stream().findFirst().ifPresent(first -> json.put("ack_wait", first));
        ConsumerDeclaration declared = new ConsumerDeclaration(json);
        if (declared.hasAcks()) {
            json.putIfAbsent("ack_wait", json.numberNode(ACK_WAIT_NANOS_DEFAULT));
            json.putIfAbsent(
                    "max_ack_pending",
                    json.numberNode(limits.path("max_ack_pending").asLong(PENDING_DEFAULT)));
        }
        if (!declared.isPush()) {
            json.putIfAbsent("max_waiting", json.numberNode(WAITING_DEFAULT));
        }
        if (!declared.isDurable() && declared.number("inactive_threshold") <= 0) {
            json.put("inactive_threshold", INACTIVE_NANOS_DEFAULT);
        }
        return declared;
    }

    /** A group that no client of JetStream has declared counts as a durable consumer with explicit acknowledgements. */
    static ConsumerDeclaration of(QueueGroup group) {
        StreamConsumerConfig consumer = group.getConfig().getStreamConsumer();
        try {
            ObjectNode stored = ApiJson.parseStored(consumer.getJetstreamJsonBytes());
            String name = ApiJson.text(stored, "name");
            if (ApiJson.isName(name) && DeclaredNames.ofJetStream(name).equals(group.getName())) {
                return complete(stored.put("deliver_subject", consumer.getDeliverSubject()), name, ApiJson.object());
            }
        } catch (ApiError notOfAClient) {
            // as if there were none
        }
        return complete(
                ApiJson.object()
                        .put("durable_name", group.getName())
                        .put("ack_policy", "explicit")
                        .put("deliver_subject", consumer.getDeliverSubject()),
                group.getName(),
                ApiJson.object());
    }

    /** All but the start. What exceeds the shortest wait for an acknowledgement becomes a delay after the lease. */
    QueueConfig.Builder toGroup(StreamDeclaration stream) {
        List<Long> waits = !hasAcks()
                ? List.of(ACK_WAIT_NANOS_DEFAULT)
                : json.has("backoff") ? ApiJson.numbers(json, "backoff") : List.of(number("ack_wait"));
        long lease = Longs.constrainToRange(Collections.min(waits), LEASE_NANOS_MIN, LEASE_NANOS_MAX);
        StreamConsumerConfig.Builder consumer = StreamConsumerConfig.newBuilder()
                .setJetstreamJson(json.toString())
                .setDeliverSubject(text("deliver_subject"))
                .setParkDead(stream.retention() != SettledRetention.SETTLED_RETENTION_KEEP);
        waits.forEach(wait -> consumer.addExpiryDelays(Durations.fromNanos(Math.max(wait, lease) - lease)));
        if (number("inactive_threshold") > 0) {
            consumer.setIdleMax(Durations.fromNanos(number("inactive_threshold")));
        }
        return QueueConfig.newBuilder()
                .setStreamConsumer(consumer)
                .addAllSubjects(filters())
                .setLease(Durations.fromNanos(lease))
                .setLeaseTotalMax(Durations.fromNanos(LEASE_TOTAL_NANOS))
                .setRetryDelay(Durations.ZERO)
                .setDiscardDead(true)
                .setUnlimitedFailures(number("max_deliver") < 0)
                .setFailuresMax(Ints.saturatedCast(Math.max(0, number("max_deliver"))))
                .setInFlightMax(pendingMax());
    }

    /** How many messages can be unacknowledged. */
    int pendingMax() {
        return number("max_ack_pending") > 0 ? (int) Math.min(number("max_ack_pending"), PENDING_MAX) : PENDING_MAX;
    }

    String name() {
        return text("name");
    }

    boolean isDurable() {
        return json.has("durable_name");
    }

    /**
     * Whether it needs no queue group. nats-server does not replicate a consumer that is not durable, unless it asks for replicas, or its
     * stream keeps messages for it. Acknowledgements and the turns of a deliver group need a queue group too.
     */
    boolean isReaderOf(StreamDeclaration stream) {
        return !isDurable()
                && number("num_replicas") <= 1
                && stream.retention() == SettledRetention.SETTLED_RETENTION_KEEP
                && !hasAcks()
                && !json.has("deliver_group");
    }

    /** Negative if {@code sample_freq} is malformed. */
    long samplePercent() {
        return json.has("sample_freq")
                ? Objects.requireNonNullElse(
                        Longs.tryParse(CharMatcher.is('%').trimTrailingFrom(text("sample_freq"))), -1L)
                : 0;
    }

    boolean isPush() {
        return json.has("deliver_subject");
    }

    Subject deliverSubject() {
        return Subject.parse(text("deliver_subject"));
    }

    boolean hasAcks() {
        return !text("ack_policy").equals("none");
    }

    boolean starts(String policy) {
        return text("deliver_policy").equals(policy);
    }

    List<String> filters() {
        return json.has("filter_subject") ? List.of(text("filter_subject")) : ApiJson.texts(json, "filter_subjects");
    }

    String text(String name) {
        return ApiJson.text(json, name);
    }

    long number(String name) {
        return ApiJson.number(json, name);
    }

    boolean flag(String name) {
        return ApiJson.flag(json, name);
    }
}
