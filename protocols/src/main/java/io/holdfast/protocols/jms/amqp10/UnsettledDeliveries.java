package io.holdfast.protocols.jms.amqp10;

import java.lang.reflect.Field;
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
    private static final Field OUTGOING = field(ProtonSession.class, "outgoingWindow");
    private static final Field OF_OUTGOING = field(ProtonSessionOutgoingWindow.class, "unsettled");
    private static final Field OF_SENDER = field(ProtonSender.class, "unsettled");
    private static final Field SENT_ID = field(ProtonOutgoingDelivery.class, "deliveryId");
    private static final Field INCOMING = field(ProtonSession.class, "incomingWindow");
    private static final Field OF_INCOMING = field(ProtonSessionIncomingWindow.class, "unsettled");
    private static final Field RECEIVED_ID = field(ProtonIncomingDelivery.class, "deliveryId");

    private UnsettledDeliveries() {
        super(delivery -> id(SENT_ID, delivery));
    }

    /** Call it before the first delivery. */
    static void install(Session session) {
        replace(OF_OUTGOING, read(OUTGOING, session));
    }

    static void install(Sender sender) {
        replace(OF_SENDER, sender);
    }

    /** Otherwise the session keeps the unsettled deliveries of an ended link, and with them the link. */
    static void forget(Sender sender) {
        UnsettledDeliveries ofSession = (UnsettledDeliveries) read(OF_OUTGOING, read(OUTGOING, sender.getSession()));
        ((UnsettledDeliveries) read(OF_SENDER, sender)).forEach((id, delivery) -> ofSession.remove(id));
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
        Object ofSession = read(OF_INCOMING, read(INCOMING, delivery.getLink().getSession()));
        ((UnsettledMap<?>) ofSession).remove(id(RECEIVED_ID, delivery));
    }

    @Override
    public @Nullable ProtonOutgoingDelivery put(int id, ProtonOutgoingDelivery delivery) {
        return delivery.getTransferCount() == 0 ? super.put(id, delivery) : delivery;
    }

    private static int id(Field id, Object delivery) {
        return ((Long) read(id, delivery)).intValue();
    }

    private static Field field(Class<?> owner, String name) {
        try {
            Field field = owner.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError("this version of protonj2 is not supported", e);
        }
    }

    private static Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new LinkageError("cannot read " + field, e);
        }
    }

    private static void replace(Field map, Object owner) {
        try {
            map.set(owner, new UnsettledDeliveries());
        } catch (IllegalAccessException e) {
            throw new LinkageError("start Java with --enable-final-field-mutation=ALL-UNNAMED", e);
        }
    }
}
