package io.holdfast.protocols.jms.amqp10;

import java.lang.reflect.Field;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.engine.impl.ProtonOutgoingDelivery;
import org.apache.qpid.protonj2.engine.impl.ProtonSender;
import org.apache.qpid.protonj2.engine.impl.ProtonSession;
import org.apache.qpid.protonj2.engine.impl.ProtonSessionOutgoingWindow;
import org.apache.qpid.protonj2.engine.util.UnsettledMap;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the maps in which a session and a link of protonj2 1.5.0 keep the deliveries that they have sent. The engine adds a delivery again
 * with each piece of its message, and its map takes that for an overflow of the ids. Each piece would then keep 2 KB in each map for good,
 * and the settlement of a range would stop at the first such message. The engine has no API for this. On the event loop.
 */
final class UnsettledDeliveries extends UnsettledMap<ProtonOutgoingDelivery> {
    private static final Field WINDOW = field(ProtonSession.class, "outgoingWindow");
    private static final Field OF_WINDOW = field(ProtonSessionOutgoingWindow.class, "unsettled");
    private static final Field OF_SENDER = field(ProtonSender.class, "unsettled");
    private static final Field ID = field(ProtonOutgoingDelivery.class, "deliveryId");

    private UnsettledDeliveries() {
        super(delivery -> ((Long) read(ID, delivery)).intValue());
    }

    /** Call it before the first delivery. */
    static void install(Session session) {
        replace(OF_WINDOW, read(WINDOW, session));
    }

    static void install(Sender sender) {
        replace(OF_SENDER, sender);
    }

    /** Otherwise the session keeps the unsettled deliveries of an ended link, and with them the link. */
    static void forget(Sender sender) {
        UnsettledDeliveries ofSession = (UnsettledDeliveries) read(OF_WINDOW, read(WINDOW, sender.getSession()));
        ((UnsettledDeliveries) read(OF_SENDER, sender)).forEach((id, delivery) -> ofSession.remove(id));
    }

    @Override
    public @Nullable ProtonOutgoingDelivery put(int id, ProtonOutgoingDelivery delivery) {
        return delivery.getTransferCount() == 0 ? super.put(id, delivery) : delivery;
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
