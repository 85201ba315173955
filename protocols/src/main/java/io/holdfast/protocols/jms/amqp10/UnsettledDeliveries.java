package io.holdfast.protocols.jms.amqp10;

import io.holdfast.protocols.jms.LibraryField;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.Receiver;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.engine.impl.ProtonIncomingDelivery;
import org.apache.qpid.protonj2.engine.impl.ProtonOutgoingDelivery;
import org.apache.qpid.protonj2.engine.impl.ProtonSender;
import org.apache.qpid.protonj2.engine.impl.ProtonSession;
import org.apache.qpid.protonj2.engine.impl.ProtonSessionIncomingWindow;
import org.apache.qpid.protonj2.engine.impl.ProtonSessionOutgoingWindow;
import org.apache.qpid.protonj2.engine.util.UnsettledMap;
import org.apache.qpid.protonj2.types.transport.DeliveryState;
import org.jspecify.annotations.Nullable;

/**
 * Removes the deliveries that a session or a link of protonj2 1.5.0 would keep for good. The engine has no API for this. On the event loop.
 *
 * <p>An instance replaces a map of sent deliveries. The engine adds a delivery again with each piece of its message, and its map takes that
 * for an overflow of the ids. Each piece would then keep 2 KB in each map, and the settlement of a range would stop at the first such message.
 */
final class UnsettledDeliveries extends UnsettledMap<ProtonOutgoingDelivery> {
    private static final LibraryField OUTGOING = new LibraryField(ProtonSession.class, "outgoingWindow");
    private static final LibraryField OF_OUTGOING = new LibraryField(ProtonSessionOutgoingWindow.class, "unsettled");
    private static final LibraryField OF_SENDER = new LibraryField(ProtonSender.class, "unsettled");
    private static final LibraryField SENT_ID = new LibraryField(ProtonOutgoingDelivery.class, "deliveryId");
    private static final LibraryField INCOMING = new LibraryField(ProtonSession.class, "incomingWindow");
    private static final LibraryField OF_INCOMING = new LibraryField(ProtonSessionIncomingWindow.class, "unsettled");
    private static final LibraryField RECEIVED_ID = new LibraryField(ProtonIncomingDelivery.class, "deliveryId");

    private UnsettledDeliveries() {
        super(delivery -> id(SENT_ID, delivery));
    }

    /** Fails unless this version of protonj2 has the fields. */
    static void checkLibrary() {
        // The first call of a method initializes the class.
    }

    /** Call it before the first delivery. */
    static void install(Session session) {
        OF_OUTGOING.set(OUTGOING.get(session), new UnsettledDeliveries());
    }

    static void install(Sender sender) {
        OF_SENDER.set(sender, new UnsettledDeliveries());
    }

    /** Otherwise the session keeps the unsettled deliveries of an ended link, and with them the link. */
    static void forget(Sender sender) {
        UnsettledDeliveries ofSession = (UnsettledDeliveries) OF_OUTGOING.get(OUTGOING.get(sender.getSession()));
        ((UnsettledDeliveries) OF_SENDER.get(sender)).forEach((id, delivery) -> ofSession.remove(id));
    }

    static void forget(Receiver receiver) {
        receiver.unsettled().forEach(UnsettledDeliveries::forget);
    }

    /** The session would keep a delivery that its sender has aborted or settled with a later frame than the first. */
    static void settle(IncomingDelivery delivery, @Nullable DeliveryState outcome) {
        delivery.disposition(outcome, true);
        if (delivery.isRemotelySettled()) {
            forget(delivery);
        }
    }

    private static void forget(IncomingDelivery delivery) {
        Object ofSession = OF_INCOMING.get(INCOMING.get(delivery.getLink().getSession()));
        ((UnsettledMap<?>) ofSession).remove(id(RECEIVED_ID, delivery));
    }

    @Override
    public @Nullable ProtonOutgoingDelivery put(int id, ProtonOutgoingDelivery delivery) {
        return delivery.getTransferCount() == 0 ? super.put(id, delivery) : delivery;
    }

    private static int id(LibraryField id, Object delivery) {
        return ((Long) id.get(delivery)).intValue();
    }
}
