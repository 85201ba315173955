package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.client.QueueDeclaration;
import jakarta.jms.BytesMessage;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import jakarta.jms.Topic;
import jakarta.jms.XAConnection;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import javax.transaction.xa.XAResource;
import org.apache.activemq.ActiveMQConnection;
import org.apache.activemq.ActiveMQXAConnectionFactory;
import org.apache.activemq.command.ActiveMQMessage;
import org.apache.activemq.command.ConnectionId;
import org.apache.activemq.command.XATransactionId;
import org.apache.activemq.transport.failover.FailoverTransport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.policy.JmsDefaultMessageIDPolicy;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.messaging.Accepted;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.Target;
import org.apache.qpid.protonj2.types.transactions.Coordinator;
import org.apache.qpid.protonj2.types.transport.Attach;
import org.apache.qpid.protonj2.types.transport.Close;
import org.apache.qpid.protonj2.types.transport.Detach;
import org.apache.qpid.protonj2.types.transport.Disposition;
import org.apache.qpid.protonj2.types.transport.Open;
import org.apache.qpid.protonj2.types.transport.Role;
import org.apache.qpid.protonj2.types.transport.Transfer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Connections of JMS in the registry, and after bad input. */
class JmsConnectionsIT extends JmsServers {
    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldListAConnectionAndReturnItsMessageWhenAnOperatorClosesIt(Target target) throws Exception {
        String id = newName() + "-listed";
        Connection connection = target.connect("?jms.clientID=" + id);
        CompletableFuture<JMSException> notice = new CompletableFuture<>();
        connection.setExceptionListener(notice::complete);
        Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        Queue queue = session.createQueue(newName());
        send(session, queue, "held");
        next(session.createConsumer(queue));
        String protocol = target.library == JmsLibrary.QPID ? "amqp10" : "openwire";

        ListedConnections.closeHolderOfOneMessage(client, id, protocol, "it hangs");

        assertThat(notice).succeedsWithin(RunningCluster.PATIENCE);
        assertThat(next(target.session().createConsumer(queue)).getJMSRedelivered())
                .isTrue();
        closeBroken(connection);
    }

    @Test
    void shouldRefuseXaByName() throws Exception {
        XAConnection connection =
                keep(new ActiveMQXAConnectionFactory("tcp://" + cluster.openWireAddress(1)).createXAConnection());
        XAResource resource = connection.createXASession().getXAResource();
        XATransactionId id = new XATransactionId();
        id.setGlobalTransactionId(new byte[1]);
        id.setBranchQualifier(new byte[1]);
        resource.start(id, XAResource.TMNOFLAGS); // it does not wait for an answer

        assertThatThrownBy(() -> resource.end(id, XAResource.TMSUCCESS)).hasMessageContaining("XA transactions");
        assertThatThrownBy(() -> resource.recover(XAResource.TMSTARTRSCAN)).hasMessageContaining("XA transactions");
    }

    @Test
    void shouldEndOnlyTheLinkOfADistributedTransaction() throws Exception {
        Amqp10Wire wire = keep(new Amqp10Wire(cluster.amqpAddress(1), newName()));
        wire.send(Amqp10Frames.sender("xa", null)
                .setTarget(new Coordinator().setCapabilities(Symbol.valueOf("amqp:distributed-transactions"))));

        assertThat(wire.next(Detach.class).getError().getDescription()).contains("XA transactions");
        assertThat(wire.send(Amqp10Frames.receiver("r", new Source().setAddress(newName()))
                                .setHandle(1))
                        .next(Attach.class)
                        .getSource())
                .isNotNull();
    }

    @Test
    void shouldAcceptARangeOfMessagesThatHaveSeveralFramesEach() throws Exception {
        Connection connection =
                keep(JmsLibrary.QPID.factory(cluster.amqpAddress(1)).createConnection());
        connection.start();
        Session session = connection.createSession();
        Queue queue = session.createQueue(newName());
        String large = "x".repeat(100_000);
        send(session, queue, large, large, large, "next");
        Amqp10Wire wire = keep(new Amqp10Wire(cluster.amqpAddress(1), newName()))
                .send(
                        Amqp10Frames.receiver("r", new Source().setAddress(queue.getQueueName())),
                        Amqp10Frames.credit(3));
        for (int whole = 0; whole < 3; ) {
            whole += wire.next(Transfer.class).getMore() ? 0 : 1;
        }

        wire.send(
                        new Disposition()
                                .setRole(Role.RECEIVER)
                                .setFirst(0)
                                .setLast(2)
                                .setSettled(true)
                                .setState(Accepted.getInstance()),
                        new Close())
                .next(Close.class);

        assertThat(texts(session.createConsumer(queue), 1)).map(String::length).containsExactly("next".length());
    }

    @Test
    void shouldNameTheVersionAndTheNodeThatClientsOfRabbitMqNeed() throws Exception {
        Open open = keep(new Amqp10Wire(cluster.amqpAddress(2), newName())).next(Open.class);

        assertThat(open.getProperties())
                .containsEntry(Symbol.valueOf("version"), "4.0.0")
                .containsEntry(Symbol.valueOf("node"), "holdfast-2");
    }

    /** Descriptors of descriptors, an unknown type, and a list, a text and an array that claim 2 GiB. */
    @ParameterizedTest
    @CsvSource({
        "00, 100000",
        "ff, 1",
        "005312d07fffffff7fffffff, 1",
        "005312c00803b17ffffff04342, 1",
        "005301f0000000057ffffff040, 1"
    })
    void shouldEndOnlyTheConnectionWithABadFrame(String hex, int times) throws Exception {
        Amqp10Wire other = keep(new Amqp10Wire(cluster.amqpAddress(1), newName()));
        Amqp10Wire wire = keep(new Amqp10Wire(cluster.amqpAddress(1), newName()))
                .write(Amqp10Frames.frame(ByteString.fromHex(hex.repeat(times))));

        assertThat(wire.next(Close.class).getError().getDescription()).containsPattern("^(send|nest) ");
        assertThat(other.send(new Close()).next(Close.class).getError()).isNull();
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldRefuseATooLargeMessageWithoutAFailover(Target target) throws Exception {
        Connection connection =
                keep(target.library.failover(List.of(target.address()), "").createConnection());
        connection.start();
        Session session = connection.createSession();
        Queue queue = session.createQueue(newName());
        BytesMessage large = session.createBytesMessage();
        large.writeBytes(new byte[17 << 20]);
        MessageProducer producer = session.createProducer(queue);

        assertThatThrownBy(() -> producer.send(large)).isInstanceOf(JMSException.class);

        send(session, queue, "small");
        assertThat(texts(session.createConsumer(queue), 1)).containsExactly("small");
    }

    /** The first connection stays open, as it does for a node that has not noticed a break. */
    @ParameterizedTest
    @MethodSource("openWire")
    void shouldLetOnlyTheSameConnectionTakeOverAClientId(Target target) throws Exception {
        String id = newName();
        ActiveMQConnection first = (ActiveMQConnection) target.connect("?jms.clientID=" + id);
        Session session = first.createSession(Session.CLIENT_ACKNOWLEDGE);
        Queue queue = session.createQueue(newName());
        send(session, queue, "held");
        next(session.createConsumer(queue));

        assertThatThrownBy(() -> reconnect(target, id, "ID:another")).isInstanceOf(InvalidClientIDException.class);
        reconnect(target, id, first.getConnectionInfo().getConnectionId().getValue());

        assertThat(texts(target.session().createConsumer(queue), 1)).containsExactly("held");
        closeBroken(first);
    }

    @ParameterizedTest
    @CsvSource({"false, 0", "false, 1", "true, 0", "true, 1"})
    void shouldStoreARepeatedSendOnceWithinADedupWindow(boolean isTransacted, long delayMs) throws Exception {
        Target target = new Target(JmsLibrary.OPENWIRE, true);
        String name = newName();
        client.exchanges().declare(QueueDeclaration.of(name));
        client.topics().update(name, config -> config.dedupWindow(Duration.ofHours(1)));
        Session session = target.session(isTransacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(name);
        ActiveMQMessage sent = (ActiveMQMessage) with(session, "once", "AMQ_SCHEDULED_DELAY", delayMs);
        send(session, queue, "first");
        session.createProducer(queue).send(sent);
        if (isTransacted) {
            session.commit();
        }

        sent.setTransactionId(null);
        ActiveMQConnection again = (ActiveMQConnection) target.connect("");
        again.syncSendPacket(sent.copy());
        Session later = again.createSession();
        later.createProducer(queue).send(with(later, "last", "AMQ_SCHEDULED_DELAY", delayMs));

        assertThat(texts(later.createConsumer(queue), 3)).containsExactly("first", "once", "last");
    }

    @ParameterizedTest
    @CsvSource({
        "OPENWIRE, queue, 1",
        "OPENWIRE, topic, 1",
        "OPENWIRE, queue, 3000000",
        "OPENWIRE, delayed, 1",
        "QPID, queue, 1",
        "QPID, topic, 1"
    })
    void shouldStoreASendOnceThatTheClientRepeatsAtAnotherNode(JmsLibrary library, String kind, int size)
            throws Exception {
        Session reader =
                new Target(library, true).connect("?jms.clientID=" + newName()).createSession();
        Destination to = kind.equals("topic") ? reader.createTopic(newName()) : reader.createQueue(newName());
        MessageConsumer consumer =
                to instanceof Topic topic ? reader.createDurableSubscriber(topic, "s") : reader.createConsumer(to);
        CuttableLink link = keep(new CuttableLink(new Target(library, true).address()));
        Session session = failingOver(library, link, "").createSession();
        MessageProducer producer = session.createProducer(to);
        Message message = with(session, "x".repeat(size), "AMQ_SCHEDULED_DELAY", kind.equals("delayed") ? 1 : 0);

        link.cutAnswers();
        FutureTask<?> send = new FutureTask<>(() -> {
            producer.send(message);
            return null;
        });
        new Thread(send).start();
        Message first = next(consumer);
        link.close();
        send.get();
        producer.send(message);
        producer.send(first);
        producer.setDisableMessageID(true);
        producer.setDisableMessageTimestamp(true);
        producer.send(message);
        producer.send(message);
        producer.send(with(session, "last", "AMQ_SCHEDULED_DELAY", kind.equals("delayed") ? 1 : 0));

        assertThat(texts(consumer, 5)).map(String::length).containsExactly(size, size, size, size, "last".length());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldStoreTheTrackedSendsOnceThatTheClientRepeats(boolean isTransacted) throws Exception {
        CuttableLink link = keep(new CuttableLink(cluster.openWireAddress(1)));
        ActiveMQConnection connection = (ActiveMQConnection)
                failingOver(JmsLibrary.OPENWIRE, link, "&trackMessages=true&jms.useAsyncSend=true");
        Session session =
                connection.createSession(isTransacted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
        Queue queue = session.createQueue(newName());
        MessageConsumer consumer =
                new Target(JmsLibrary.OPENWIRE, true).session().createConsumer(queue);
        MessageProducer producer = session.createProducer(queue);
        Message message = session.createTextMessage("again");
        if (isTransacted) {
            producer.send(message);
            session.rollback();
        }
        for (int i = 0; i < 40; i++) {
            if (i == 20) {
                link.cut();
            }
            producer.send(message);
        }

        link.close();
        FailoverTransport transport = connection.getTransport().narrow(FailoverTransport.class);
        await(
                "the failover",
                PATIENCE,
                () -> String.valueOf(transport.getConnectedTransportURI()).contains(cluster.openWireAddress(2)));
        session.createProducer(queue).send(session.createTextMessage("last"));
        if (isTransacted) {
            session.commit();
        }

        assertThat(texts(consumer, 41)).containsOnlyOnce("last").endsWith("last");
    }

    /** A client with failover rejects a message whose own id it has had. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeliverAMessageAgainThatAmqpForwardsWithItsId(boolean isHoldfast) throws Exception {
        Target openWire = new Target(JmsLibrary.OPENWIRE, isHoldfast);
        Connection reader = keep(
                JmsLibrary.OPENWIRE.failover(List.of(openWire.address()), "").createConnection());
        reader.start();
        Session session = reader.createSession();
        String queue = newName();
        MessageConsumer consumer = session.createConsumer(session.createQueue(queue));
        send(session, session.createQueue(queue), "first");
        String id = next(consumer).getJMSMessageID();
        JmsConnectionFactory amqp = (JmsConnectionFactory) new Target(JmsLibrary.QPID, isHoldfast).factory();
        ((JmsDefaultMessageIDPolicy) amqp.getMessageIDPolicy()).setMessageIDBuilder((producer, number) -> id);
        Session forwarder = keep(amqp.createConnection()).createSession();

        send(forwarder, forwarder.createQueue(queue), "forwarded");
        send(session, session.createQueue(queue), "last");

        assertThat(next(consumer).getJMSMessageID()).isEqualTo(id);
    }

    /** It uses node 2 after the link. */
    private Connection failingOver(JmsLibrary library, CuttableLink link, String options) throws Exception {
        boolean isQpid = library == JmsLibrary.QPID;
        return keep(library.failover(
                        List.of(link.address(), isQpid ? cluster.amqpAddress(2) : cluster.openWireAddress(2)),
                        (isQpid ? "?failover.randomize=false" : "?randomize=false") + options)
                .createConnection());
    }

    private void reconnect(Target target, String clientId, String connectionId) throws Exception {
        ActiveMQConnection again = (ActiveMQConnection) target.factory().createConnection();
        keep(() -> closeBroken(again));
        again.getConnectionInfo().setConnectionId(new ConnectionId(connectionId));
        again.getConnectionInfo().setFailoverReconnect(true);
        again.getConnectionInfo().setClientId(clientId);
        again.syncSendPacket(again.getConnectionInfo());
    }
}
