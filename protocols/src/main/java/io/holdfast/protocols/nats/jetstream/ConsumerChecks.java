package io.holdfast.protocols.nats.jetstream;

import static io.holdfast.protocols.nats.jetstream.ApiError.badIf;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.ImmutableMap;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.QueueGroup;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Refuses the declarations of consumers that nats-server refuses, with its codes. Each check throws an {@link ApiError}. */
final class ConsumerChecks {
    private static final long HEARTBEAT_NANOS_MIN = Duration.ofMillis(100).toNanos();
    private static final long EXPIRES_NANOS_MIN = Duration.ofMillis(1).toNanos();
    private static final int DESCRIPTION_CHARACTERS_MAX = 4_096;

    /** Both names together, so that the subject of an acknowledgement has room for its numbers. */
    private static final int NAME_BYTES_MAX = Subject.BYTES_MAX - 112;

    private static final Map<String, String> UNCHANGEABLE = ImmutableMap.of(
            "deliver_policy",
            "deliver policy",
            "opt_start_seq",
            "start sequence",
            "opt_start_time",
            "start time",
            "ack_policy",
            "ack policy",
            "idle_heartbeat",
            "heart beats",
            "flow_control",
            "flow control",
            "max_waiting",
            "max waiting");

    private ConsumerChecks() {}

    static void check(ConsumerDeclaration consumer, StreamDeclaration stream) {
        String name = consumer.name();
        badIf(ApiJson.hasPathSeparator(name), 10127, "Consumer name can not contain path separators");
        badIf(
                (stream.name() + name).getBytes(UTF_8).length > NAME_BYTES_MAX,
                10102,
                "consumer name is too long: with that of its stream, it may have " + NAME_BYTES_MAX + " bytes");
        badIf(!ApiJson.isName(name), 10103, "consumer name may have 255 bytes, and can not contain '.', '*', '>'");
        badIf(
                consumer.text("description").length() > DESCRIPTION_CHARACTERS_MAX,
                10107,
                "consumer description is too long, maximum allowed is " + DESCRIPTION_CHARACTERS_MAX);
        badIf(consumer.number("num_replicas") < 0, 10133, "replicas count cannot be negative");
        badIf(
                consumer.number("num_replicas") > stream.number("num_replicas"),
                10126,
                "consumer config replica count exceeds parent stream");
        badIf(consumer.samplePercent() < 0, 10095, "failed to parse consumer sampling configuration");
        long deliveries = consumer.number("max_deliver");
        badIf(
                deliveries > 0 && deliveries < consumer.json().path("backoff").size(),
                10116,
                "max deliver is required to be > length of backoff values");
        if (consumer.text("replay_policy").equals("original")) {
            throw ApiError.unsupported("replay_policy original");
        }
        if (consumer.isPush()) {
            checkPush(consumer, stream);
        } else {
            checkPull(consumer, stream);
        }
        checkLimit(consumer, stream, "max_ack_pending", 10121);
        checkLimit(consumer, stream, "inactive_threshold", 10153);
        checkFilters(consumer);
        checkStart(consumer, "by_start_sequence", "opt_start_seq");
        checkStart(consumer, "by_start_time", "opt_start_time");
        badIf(
                consumer.starts("last_per_subject") && consumer.filters().isEmpty(),
                10094,
                "the deliver policy last_per_subject needs a filter subject");
    }

    private static void checkPush(ConsumerDeclaration consumer, StreamDeclaration stream) {
        try {
            badIf(
                    !SubjectFilter.parse(consumer.text("deliver_subject")).isExact(),
                    10079,
                    "consumer deliver subject has wildcards");
        } catch (InvalidSubjectException e) {
            throw new ApiError(400, 10112, "invalid push consumer deliver subject");
        }
        badIf(
                SubjectFilter.anyOverlap(stream.subjects(), List.of(consumer.text("deliver_subject"))),
                10081,
                "consumer deliver subject forms a cycle");
        badIf(consumer.number("max_waiting") != 0, 10080, "consumer in push mode can not set max waiting");
        badIf(
                consumer.number("max_ack_pending") > 0 && !consumer.hasAcks(),
                10082,
                "consumer requires ack policy for max ack pending");
        long heartbeat = consumer.number("idle_heartbeat");
        badIf(heartbeat != 0 && heartbeat < HEARTBEAT_NANOS_MIN, 10083, "consumer idle heartbeat needs to be >= 100ms");
        badIf(
                consumer.flag("flow_control") && heartbeat == 0,
                10108,
                "consumer with flow control also needs heartbeats");
    }

    private static void checkPull(ConsumerDeclaration consumer, StreamDeclaration stream) {
        badIf(!consumer.hasAcks() && stream.isWorkQueue(), 10084, "consumer in pull mode requires ack policy");
        badIf(consumer.number("rate_limit_bps") > 0, 10086, "consumer in pull mode can not have rate limit set");
        badIf(consumer.number("max_waiting") < 0, 10087, "consumer max waiting needs to be positive");
        badIf(consumer.number("idle_heartbeat") > 0, 10088, "consumer idle heartbeat requires a push based consumer");
        badIf(consumer.flag("flow_control"), 10089, "consumer flow control requires a push based consumer");
        badIf(consumer.number("max_batch") < 0, 10114, "consumer max request batch needs to be > 0");
        badIf(
                consumer.number("max_expires") != 0 && consumer.number("max_expires") < EXPIRES_NANOS_MIN,
                10115,
                "consumer max request expires needs to be >= 1ms");
    }

    private static void checkLimit(ConsumerDeclaration consumer, StreamDeclaration stream, String field, int code) {
        long limit = ApiJson.number(stream.json().path("consumer_limits"), field);
        badIf(
                limit > 0 && consumer.number(field) > limit,
                code,
                "consumer " + field.replace('_', ' ') + " exceeds system limit of " + limit);
    }

    private static void checkFilters(ConsumerDeclaration consumer) {
        badIf(
                consumer.json().has("filter_subject") && consumer.json().has("filter_subjects"),
                10136,
                "consumer cannot have both FilterSubject and FilterSubjects specified");
        badIf(consumer.filters().contains(""), 10139, "consumer filter in FilterSubjects cannot be empty");
        try {
            List<SubjectFilter> filters = SubjectNames.filters(consumer.filters());
            badIf(
                    filters.stream()
                            .anyMatch(
                                    one -> filters.stream().filter(one::covers).count() > 1),
                    10138,
                    "consumer subject filters cannot overlap");
        } catch (Refusal e) {
            throw ApiError.invalidConfig("invalid subject: " + e.message());
        }
    }

    private static void checkStart(ConsumerDeclaration consumer, String policy, String field) {
        badIf(
                consumer.starts(policy) != consumer.json().has(field),
                10094,
                "set both or neither: the deliver policy " + policy + ", and " + field);
    }

    /** For the codes only: the metadata group decides about the groups of a work queue. */
    static void checkWorkQueue(ConsumerDeclaration consumer, List<QueueGroup> others) {
        badIf(!consumer.text("ack_policy").equals("explicit"), 10098, "workqueue stream requires explicit ack");
        badIf(
                !others.isEmpty() && consumer.filters().isEmpty(),
                10099,
                "multiple non-filtered consumers not allowed on workqueue stream");
        badIf(
                others.stream()
                        .anyMatch(other ->
                                SubjectFilter.anyOverlap(other.getConfig().getSubjectsList(), consumer.filters())),
                10100,
                "filtered consumer not unique on workqueue stream");
        badIf(!consumer.starts("all"), 10101, "consumer must be deliver all on workqueue stream");
    }

    static void checkChange(ConsumerDeclaration before, ConsumerDeclaration after) {
        if (before.isPush() != after.isPush()) {
            throw new ApiError(
                    500,
                    10012,
                    before.isPush()
                            ? "can not update push consumer to pull based"
                            : "can not update pull consumer to push based");
        }
        UNCHANGEABLE.forEach((field, name) -> {
            if (!before.json().path(field).equals(after.json().path(field))) {
                throw new ApiError(500, 10012, name + " can not be updated");
            }
        });
    }
}
