package io.holdfast.protocols.rabbitmq.amqp;

import io.holdfast.node.gateway.AutoAck;
import io.holdfast.node.message.BrokerChannel.GetResult;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.UnsentMessages;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Sends messages to an AMQP channel, numbers them, and keeps those that the client has to settle. On the event loop. */
final class AmqpDeliveries {
    /** Frames go to the connection in pieces of about this size. */
    private static final int PIECE_BYTES = 8 << 10;

    private final int number;
    private final AmqpContext context;
    private final NavigableMap<Long, HeldMessage> unsettled = new TreeMap<>();
    private long lastTag;

    AmqpDeliveries(int number, AmqpContext context) {
        this.number = number;
        this.context = context;
    }

    void deliver(String consumerTag, List<HeldMessage> messages, boolean noAck) {
        AmqpFrameWriter out = new AmqpFrameWriter();
        int count = UnsentMessages.send(messages, held -> {
            BrokerMessage message = held.message();
            out.method(number, AmqpMethod.BASIC_DELIVER).shortText(consumerTag);
            context.output().addDelivery(number, envelope(out, held, message), message);
            keep(held, message, noAck);
            if (out.size() >= PIECE_BYTES) {
                context.output().deliver(out);
            }
        });
        context.output().deliver(out);
        context.metrics().delivered(context.connection(), count);
    }

    /** @param got null if the queue was empty */
    void answerGet(@Nullable GetResult got, boolean noAck) {
        if (got == null) {
            context.output()
                    .send(AmqpOutput.method(number, AmqpMethod.BASIC_GET_EMPTY).shortText(""));
            return;
        }
        HeldMessage held = got.message();
        BrokerMessage message = held.message();
        AmqpFrameWriter out = envelope(AmqpOutput.method(number, AmqpMethod.BASIC_GET_OK), held, message);
        out.count(got.remaining());
        if (got.isCounted()) {
            context.output().addDelivery(number, out, message);
            context.output().deliver(out);
        } else {
            context.output().send(number, out, message);
        }
        keep(held, message, noAck);
        context.metrics().delivered(context.connection(), 1);
    }

    private AmqpFrameWriter envelope(AmqpFrameWriter out, HeldMessage held, BrokerMessage message) {
        return out.int64(++lastTag)
                .flag(held.deliveryCount() > 1)
                .shortText(message.exchange())
                .shortText(message.routingKey());
    }

    private void keep(HeldMessage held, BrokerMessage message, boolean noAck) {
        held.passedOn();
        if (noAck) {
            AutoAck.settle(held, message.body().size(), context.connection().output());
        } else {
            unsettled.put(lastTag, held);
        }
    }

    /**
     * Passes on the message with a tag, and forgets it.
     *
     * @param isMultiple also all earlier ones; with the tag 0, all
     */
    void take(long tag, boolean isMultiple, BiConsumer<Long, HeldMessage> taker) {
        boolean isAll = isMultiple && tag == 0;
        HeldMessage named = unsettled.remove(tag);
        if (named == null && !isAll) {
            throw AmqpError.precondition("unknown delivery tag " + Long.toUnsignedString(tag));
        }
        if (isMultiple) {
            Map<Long, HeldMessage> earlier = isAll ? unsettled : unsettled.headMap(tag);
            earlier.forEach(taker);
            earlier.clear();
        }
        if (named != null) {
            taker.accept(tag, named);
        }
    }

    /** Undoes {@link #take}. */
    void restore(long tag, HeldMessage held) {
        unsettled.put(tag, held);
    }
}
