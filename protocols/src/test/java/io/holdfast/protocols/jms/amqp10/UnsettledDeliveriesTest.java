package io.holdfast.protocols.jms.amqp10;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.MAP;

import io.holdfast.protocols.jms.AmqpValues;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.qpid.protonj2.engine.Connection;
import org.apache.qpid.protonj2.engine.Engine;
import org.apache.qpid.protonj2.engine.EngineFactory;
import org.apache.qpid.protonj2.engine.IncomingDelivery;
import org.apache.qpid.protonj2.engine.OutgoingDelivery;
import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.engine.Session;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An engine sends to another one, which settles nothing by itself. */
class UnsettledDeliveriesTest {
    private static final int PIECES = 5;

    private final Queue<Runnable> wire = new ArrayDeque<>();
    private final List<IncomingDelivery> received = new ArrayList<>();
    private Session session;

    @BeforeEach
    void connect() {
        Engine node = EngineFactory.PROTON.createNonSaslEngine();
        Engine client = EngineFactory.PROTON.createNonSaslEngine();
        start(client, node)
                .openHandler(Connection::open)
                .sessionOpenHandler(Session::open)
                .receiverOpenHandler(receiver -> receiver.open()
                        .addCredit(10)
                        .deliveryReadHandler(received::add)
                        .deliveryAbortedHandler(aborted -> {}));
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

    @Test
    void shouldForgetAReceivedMessageThatWasAborted() {
        Sender sender = open("link");
        for (int i = 0; i < 2; i++) {
            sender.next()
                    .setTag(new byte[1])
                    .streamBytes(AmqpValues.buffer(new byte[1]), false)
                    .abort();
        }
        flush();

        received.get(0).settle();
        UnsettledDeliveries.settle(received.get(1), null);

        assertReceiverKeepsOnly(received.get(0)); // if it keeps none, the engine needs no help
    }

    @Test
    void shouldForgetOnlyTheReceivedMessagesOfTheEndedLink() {
        Sender ended = open("ended");
        send(ended);
        send(open("other"));
        send(ended);
        ended.close();
        flush();

        UnsettledDeliveries.forget(received.get(0).getLink());

        assertReceiverKeepsOnly(received.get(PIECES));
    }

    private static void assertReceiverKeepsOnly(IncomingDelivery delivery) {
        assertThat(delivery.getLink().getSession())
                .extracting("incomingWindow.unsettled", MAP)
                .hasSize(1)
                .containsValue(delivery);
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
        flush();
        return sender;
    }

    private void flush() {
        while (!wire.isEmpty()) {
            wire.remove().run();
        }
    }

    private static OutgoingDelivery send(Sender sender) {
        OutgoingDelivery delivery = sender.next().setTag(new byte[1]);
        for (int piece = 1; piece <= PIECES; piece++) {
            delivery.streamBytes(AmqpValues.buffer(new byte[1]), piece == PIECES);
        }
        return delivery;
    }
}
