package io.holdfast.protocols.jms.amqp10;

import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.PartialBody;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.protocols.jms.AmqpValues;
import io.holdfast.protocols.jms.JmsSession;
import io.holdfast.protocols.jms.JmsTransaction;
import io.holdfast.v1.ErrorReason;
import io.netty.buffer.Unpooled;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.types.Binary;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Outcome;
import org.apache.qpid.protonj2.types.messaging.Rejected;
import org.apache.qpid.protonj2.types.transactions.TransactionalState;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/** A link on which the client sends. It joins the frames of each message, and renews the credit as messages get their outcomes. */
abstract class IncomingLink extends ServedLink {
    private static final int CREDIT = 1_000;

    final Receiver receiver;
    private final int bytesMax;
    private @Nullable PartialBody partial;
    private long partialBytes;

    /** Messages without an outcome. */
    private int pending;

    IncomingLink(Amqp10Links context, Receiver receiver, int bytesMax) {
        super(context, receiver);
        this.receiver = receiver;
        this.bytesMax = bytesMax;
        receiver.deliveryReadHandler(this::read).deliveryAbortedHandler(aborted -> {
            count();
            dropPartial();
            settle(aborted, null);
        });
    }

    /** Completes with the outcome. If it fails, the message is rejected. */
    abstract CompletableFuture<DeliveryState> handle(byte[] message, @Nullable JmsTransaction transaction);

    @Override
    void open() {
        receiver.setSource(receiver.getRemoteSource())
                .setSenderSettleMode(receiver.getRemoteSenderSettleMode())
                .setMaxMessageSize(UnsignedLong.valueOf(bytesMax))
                .open()
                .addCredit(CREDIT);
    }

    /** The engine remembers each message until it is settled, also on a link that the node has closed. */
    private void count() {
        if (++pending > 2 * CREDIT) {
            throw Refusal.invalid("send only as many messages as the link has credit for");
        }
    }

    private void read(IncomingDelivery delivery) {
        byte[] piece = AmqpValues.bytes(delivery.readAll());
        partialBytes += piece.length;
        if (!delivery.isPartial()) {
            count();
        }
        if (partialBytes > bytesMax) {
            fail(Refusal.of(
                    ErrorReason.ERROR_REASON_RECORD_TOO_LARGE, "send messages of at most " + bytesMax + " bytes"));
        }
        if (hasEnded()) {
            transactionOf(delivery)
                    .ifPresent(transaction ->
                            transaction.fail(Refusal.invalid("send the messages again: their link has ended")));
        } else if (partial == null && !delivery.isPartial()) {
            accept(delivery, piece);
        } else {
            PartialBody body = partial == null ? context.connection.newBody(bytesMax) : partial;
            body.add(Unpooled.wrappedBuffer(piece));
            partial = delivery.isPartial() ? body : null;
            if (partial == null) {
                body.finish(whole -> accept(delivery, whole));
            }
        }
    }

    private Optional<JmsTransaction> transactionOf(IncomingDelivery delivery) {
        return delivery.getRemoteState() instanceof TransactionalState state
                ? Optional.ofNullable(context.transactions.get(state.getTxnId()))
                : Optional.empty();
    }

    private void accept(IncomingDelivery delivery, byte[] message) {
        partialBytes = 0;
        Binary id = delivery.getRemoteState() instanceof TransactionalState state ? state.getTxnId() : null;
        CompletableFuture<DeliveryState> outcome = FutureFailures.caught(() -> id == null
                ? handle(message, null)
                : context.transaction(id).step(() -> handle(message, context.transaction(id))));
        context.afterwards(outcome, failure -> {
            if (failure != null && (delivery.isRemotelySettled() || JmsSession.isOfThisNode(failure))) {
                fail(failure);
                return;
            }
            DeliveryState own = failure == null ? outcome.join() : new Rejected(Amqp10Errors.of(failure));
            settle(
                    delivery,
                    id == null ? own : new TransactionalState().setTxnId(id).setOutcome((Outcome) own));
        });
    }

    private void settle(IncomingDelivery delivery, @Nullable DeliveryState outcome) {
        if (!hasEnded()) {
            pending--;
            UnsettledDeliveries.settle(delivery, outcome);
            int missing = CREDIT - pending - receiver.getCredit();
            if (missing >= CREDIT / 2) {
                receiver.addCredit(missing);
            }
        }
    }

    private void dropPartial() {
        if (partial != null) {
            partial.finish(dropped -> {});
        }
        partial = null;
        partialBytes = 0;
    }

    @Override
    CompletableFuture<?> release(Verdict unsettled) {
        dropPartial();
        return DONE;
    }

    @Override
    final void detached() {
        UnsettledDeliveries.forget(receiver);
    }
}
