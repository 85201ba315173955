package io.holdfast.protocols.nats.jetstream;

import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.RateLimiter;
import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.gateway.TopicView;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PublishRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/** Publishes the events of {@code $JS.EVENT.>}, each at most once. Callers {@link #store} those that end a message first. Thread-safe. */
final class Advisories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Advisories.class);
    private static final int SAMPLES_MAX = 10_000;

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(5);
    private static final String PREFIX = "$JS.EVENT.";
    private static final String MAX_DELIVERIES = "ADVISORY.CONSUMER.MAX_DELIVERIES.";

    private final GatewayContext gateway;
    private final Supplier<RequestContext> contexts;
    private final RouterSession router;
    private final RateLimiter warnings = RateLimiter.create(0.1);

    /** When each sampled delivery was sent. */
    private final Map<AckSubject, Long> sampledNanos = CacheBuilder.newBuilder()
            .maximumSize(SAMPLES_MAX)
            .<AckSubject, Long>build()
            .asMap();

    /** @param subject without {@link #PREFIX} */
    record Event(String subject, String json) {
        static Event of(String subject, String type, ObjectNode fields) {
            return new Event(
                    subject,
                    fields.put("type", "io.nats.jetstream." + type)
                            .put("id", UUID.randomUUID().toString())
                            .put("timestamp", ApiJson.now())
                            .toString());
        }
    }

    /** The name is a token of the subject. */
    enum Change {
        CREATED("create"),
        UPDATED("modify"),
        DELETED("delete");

        private final String action;

        Change(String action) {
            this.action = action;
        }
    }

    /** @param contexts of the node itself */
    Advisories(GatewayContext gateway, Supplier<RequestContext> contexts) {
        this.gateway = gateway;
        this.contexts = contexts;
        router = gateway.subjects()
                .open(
                        contexts,
                        (subject, why) -> LOG.warn("an advisory to {} is not stored: {}", subject, why.message()));
    }

    void stream(String name, Change change) {
        publish(
                "ADVISORY.STREAM." + change + "." + name,
                "advisory.v1.stream_action",
                ApiJson.object().put("stream", name).put("action", change.action));
    }

    void consumer(ConsumerName name, Change change) {
        publish(
                "ADVISORY.CONSUMER." + change + "." + name.tokens(),
                "advisory.v1.consumer_action",
                about(name).put("action", change.action));
    }

    static Event maxDeliveries(ConsumerName name, long sequence, int deliveries) {
        return Event.of(
                MAX_DELIVERIES + name.tokens(),
                "advisory.v1.max_deliver",
                about(name).put("stream_seq", sequence).put("deliveries", deliveries));
    }

    void naked(AckSubject delivery) {
        publish("ADVISORY.CONSUMER.MSG_NAKED." + delivery.name().tokens(), "advisory.v1.nak", about(delivery));
    }

    /** @param reason empty for none */
    static Event terminated(AckSubject delivery, String reason) {
        return Event.of(
                "ADVISORY.CONSUMER.MSG_TERMINATED." + delivery.name().tokens(),
                "advisory.v1.terminated",
                reason.isEmpty() ? about(delivery) : about(delivery).put("reason", reason));
    }

    /** The acknowledgement of this delivery is to be reported. */
    void sample(AckSubject delivery) {
        sampledNanos.put(delivery, System.nanoTime());
    }

    void acknowledged(AckSubject delivery) {
        Long sentNanos = sampledNanos.remove(delivery);
        if (sentNanos != null) {
            publish(
                    "METRIC.CONSUMER.ACK." + delivery.name().tokens(),
                    "metric.v1.consumer_ack",
                    about(delivery).put("ack_time", System.nanoTime() - sentNanos));
        }
    }

    private static ObjectNode about(ConsumerName name) {
        return ApiJson.object().put("stream", name.stream()).put("consumer", name.consumer());
    }

    private static ObjectNode about(AckSubject delivery) {
        return about(delivery.name())
                .put("consumer_seq", delivery.consumerSequence())
                .put("stream_seq", delivery.streamSequence())
                .put("deliveries", delivery.deliveries());
    }

    private void publish(String subject, String type, ObjectNode fields) {
        publish(Event.of(subject, type, fields));
    }

    synchronized void publish(Event event) {
        try {
            router.publish(Replies.of(Subject.parse(PREFIX + event.subject), event.json));
        } catch (Refusal | InvalidSubjectException e) {
            LOG.warn("cannot publish the event {}: {}", event.subject, e.getMessage());
        }
    }

    boolean storesMaxDeliveries(ConsumerName name) {
        return home(MAX_DELIVERIES + name.tokens()) != null;
    }

    boolean stores(Event event) {
        return home(event.subject) != null;
    }

    /** Null if no topic stores the subject. A sealed stream never will again. */
    private @Nullable TopicView home(String subject) {
        try {
            TopicView home = gateway.catalog().findHome(contexts.get(), Subject.parse(PREFIX + subject));
            return home == null || home.config().getStream().getSealed() ? null : home;
        } catch (InvalidSubjectException tooLong) {
            return null;
        }
    }

    /**
     * Writes to the home as a producer does, so subscribers and bound queues get the events from its log. Completes with how many of the first
     * events are stored, and fails if none is known to be.
     *
     * @param events at least one, all with the same subject
     */
    CompletableFuture<Integer> store(List<Event> events) {
        String subject = events.get(0).subject;
        TopicView home = home(subject);
        if (home == null) {
            events.forEach(this::publish);
            return CompletableFuture.completedFuture(events.size());
        }
        PublishRequest.Builder request =
                PublishRequest.newBuilder().setTopic(home.name()).setTopicId(home.id());
        events.forEach(event ->
                request.addRecordsBuilder().setSubject(PREFIX + subject).setValue(ByteString.copyFromUtf8(event.json)));
        return gateway.operations()
                .call(contexts.get().withDeadline(STORE_TIMEOUT), LogServiceGrpc.getPublishMethod(), request.build())
                .thenApply(stored -> events.size())
                .exceptionallyCompose(failure -> {
                    Refusal why = Errors.refusal(failure);
                    boolean mayTakeFewer = why.reason() == ErrorReason.ERROR_REASON_TOPIC_FULL
                            || why.reason() == ErrorReason.ERROR_REASON_RECORD_TOO_LARGE;
                    if (mayTakeFewer && events.size() > 1) {
                        return store(events.subList(0, events.size() / 2));
                    }
                    if (warnings.tryAcquire()) {
                        LOG.warn(
                                "messages cannot end until topic {} stores their events {}: {}",
                                home.name(),
                                subject,
                                why.message());
                    }
                    throw why;
                });
    }

    @Override
    public void close() {
        router.close();
    }
}
