package io.holdfast.protocols.nats.jetstream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.CacheBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import java.util.Map;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the events of {@code $JS.EVENT.>}, each at most once. Thread-safe. */
final class Advisories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Advisories.class);
    private static final int SAMPLES_MAX = 10_000;

    private final RouterSession router;

    /** When each sampled delivery was sent. */
    private final Map<AckSubject, Long> sampledNanos = CacheBuilder.newBuilder()
            .maximumSize(SAMPLES_MAX)
            .<AckSubject, Long>build()
            .asMap();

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

    void maxDeliveries(ConsumerName name, long sequence, int deliveries) {
        publish(
                "ADVISORY.CONSUMER.MAX_DELIVERIES." + name.tokens(),
                "advisory.v1.max_deliver",
                about(name).put("stream_seq", sequence).put("deliveries", deliveries));
    }

    void naked(AckSubject delivery) {
        publish("ADVISORY.CONSUMER.MSG_NAKED." + delivery.name().tokens(), "advisory.v1.nak", about(delivery));
    }

    /** @param reason empty for none */
    void terminated(AckSubject delivery, String reason) {
        publish(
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

    private synchronized void publish(String subject, String type, ObjectNode event) {
        event.put("type", "io.nats.jetstream." + type)
                .put("id", UUID.randomUUID().toString())
                .put("timestamp", ApiJson.now());
        try {
            router.publish(Replies.of(Subject.parse("$JS.EVENT." + subject), event.toString()));
        } catch (Refusal | InvalidSubjectException e) {
            LOG.warn("cannot publish the event {}: {}", subject, e.getMessage());
        }
    }

    @Override
    public void close() {
        router.close();
    }
}
