package io.holdfast.protocols.nats.jetstream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.GatewayContext;
import io.holdfast.node.request.RequestContext;
import io.holdfast.node.subject.router.RouterSession;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.Subject;
import io.holdfast.v1.QueueGroup;
import java.util.UUID;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the advisory for a message that has had its last delivery. Thread-safe. */
public final class Advisories implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Advisories.class);

    private final JetStream jetStream;
    private final Supplier<RequestContext> contexts;
    private final RouterSession router;

    /** @param contexts of the node itself */
    public Advisories(GatewayContext gateway, Supplier<RequestContext> contexts) {
        this.contexts = contexts;
        jetStream = new JetStream(gateway);
        router = gateway.subjects()
                .open(
                        contexts,
                        (subject, why) -> LOG.warn("an advisory to {} is not stored: {}", subject, why.message()));
    }

    public synchronized void maxDeliveries(QueueGroup group, long offset, int deliveries) {
        ConsumerName name = jetStream.nameOf(contexts.get(), group);
        if (name == null) {
            return;
        }
        ObjectNode advisory = ApiJson.object()
                .put("type", "io.nats.jetstream.advisory.v1.max_deliver")
                .put("id", UUID.randomUUID().toString())
                .put("timestamp", ApiJson.now())
                .put("stream", name.stream())
                .put("consumer", name.consumer())
                .put("stream_seq", offset + 1)
                .put("deliveries", deliveries);
        try {
            router.publish(Replies.of(
                    Subject.parse("$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES." + name.tokens()), advisory.toString()));
        } catch (Refusal | InvalidSubjectException e) {
            LOG.warn("cannot publish an advisory for {}: {}", name.tokens(), e.getMessage());
        }
    }

    @Override
    public void close() {
        router.close();
    }
}
