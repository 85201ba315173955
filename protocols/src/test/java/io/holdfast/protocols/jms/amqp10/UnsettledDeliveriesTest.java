package io.holdfast.protocols.jms.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.holdfast.protocols.jms.AmqpValues;
import java.util.ArrayDeque;
import java.util.Queue;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An engine sends to another one, which settles nothing. */
class UnsettledDeliveriesTest {
    private static final int PIECES = 5;

    private final Queue<Runnable> wire = new ArrayDeque<>();
    private Session session;

    @BeforeEach
    void connect() {
        Engine node = EngineFactory.PROTON.createNonSaslEngine();
        Engine client = EngineFactory.PROTON.createNonSaslEngine();
        start(client, node)
                .openHandler(Connection::open)
                .sessionOpenHandler(Session::open)
                .receiverOpenHandler(receiver -> receiver.open().addCredit(10));
        session = start(node, client).open().session().open();
    }

    /** If a new version of the engine fails this test, its maps need no replacement. */
    @Test
    void shouldBeNeededBecauseTheEngineKeepsAnEntryForEachPiece() {
        send(open("plain")).settle();

        assertSessionKeeps(PIECES - 1);
    }

    @Test
    void shouldKeepOneEntryForAMessageUntilItIsSettled() {
        UnsettledDeliveries.install(session);
        Sender sender = open("link");
        UnsettledDeliveries.install(sender);
        OutgoingDelivery first = send(sender);
        OutgoingDelivery second = send(sender);

        first.settle();

        assertThat(sender.unsettled()).containsExactly(second);
        assertSessionKeeps(1);
    }

    @Test
    void shouldForgetOnlyTheDeliveriesOfTheEndedLink() {
        UnsettledDeliveries.install(session);
        Sender ended = open("ended");
        UnsettledDeliveries.install(ended);
        send(ended);
        send(open("other"));
        send(ended);

        UnsettledDeliveries.forget(ended.close());

        assertSessionKeeps(1);
    }

    private void assertSessionKeeps(int entries) {
        assertThat(session).extracting("outgoingWindow.unsettled", MAP).hasSize(entries);
    }

    private Connection start(Engine engine, Engine peer) {
        return engine.outputConsumer(frame -> {
                    byte[] bytes = AmqpValues.bytes(frame);
                    wire.add(() -> peer.ingest(AmqpValues.buffer(bytes)));
                })
                .start();
    }

    private Sender open(String name) {
        Sender sender = session.sender(name).open();
        while (!wire.isEmpty()) {
            wire.remove().run();
        }
        return sender;
    }

    private static OutgoingDelivery send(Sender sender) {
        OutgoingDelivery delivery = sender.next().setTag(new byte[1]);
        for (int piece = 1; piece <= PIECES; piece++) {
            delivery.streamBytes(AmqpValues.buffer(new byte[1]), piece == PIECES);
        }
        return delivery;
    }
}
