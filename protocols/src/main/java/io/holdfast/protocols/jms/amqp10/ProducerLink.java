package io.holdfast.protocols.jms.amqp10;

import com.google.common.base.Strings;
import io.holdfast.protocols.jms.JmsDestination;
import io.holdfast.protocols.jms.JmsTransaction;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Released;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** A link that publishes to its target, or without one to the address in each message. */
final class ProducerLink extends IncomingLink {
    private static final String QPID_JMS = "qpid-jms:sender:";

    private final Target target;
    private @Nullable JmsDestination destination;

    ProducerLink(Amqp10Links context, Receiver receiver) {
        super(context, receiver, context.messageBytesMax);
        target = receiver.getRemoteTarget() instanceof Target asked ? asked.copy() : new Target();
    }

    @Override
    CompletableFuture<?> prepare() {
        if (target.isDynamic()) {
            return createDynamic(target.getCapabilities()).thenAccept(created -> {
                destination = created;
                target.setAddress(created.key());
            });
        }
        if (Strings.isNullOrEmpty(target.getAddress())) {
            return DONE;
        }
        destination =
                Amqp10Addresses.parse(target.getAddress(), Amqp10Addresses.has(target.getCapabilities(), "topic"));
        return context.jms.declarations().checkExists(destination);
    }

    @Override
    void open() {
        receiver.setTarget(target);
        super.open();
    }

    @Override
    CompletableFuture<DeliveryState> handle(byte[] message, @Nullable JmsTransaction transaction) {
        SentSections sections = new SentSections(message);
        return context.jms
                .send(
                        destination == null ? sections.to() : destination,
                        sections.toJms(),
                        sendId(sections),
                        transaction)
                .thenApply(isRouted -> isRouted ? Accepted.getInstance() : Released.getInstance());
    }

    /**
     * Qpid JMS makes the id of a message from that of its producer, which the link's name has too, and the number of the send. Any other id can
     * be that of a forwarded message.
     */
    private @Nullable String sendId(SentSections sections) {
        String id = sections.durableId();
        int dash = id == null ? -1 : id.lastIndexOf('-');
        return id != null && dash > 0 && receiver.getName().startsWith(QPID_JMS + id.substring(0, dash) + ":")
                ? id
                : null;
    }
}
