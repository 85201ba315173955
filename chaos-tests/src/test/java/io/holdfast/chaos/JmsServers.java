package io.holdfast.chaos;

import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.client.HoldfastClient;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.QueueBrowser;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.EnumMap;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.activemq.broker.BrokerService;
import org.apache.activemq.broker.TransportConnector;
import org.apache.activemq.broker.region.policy.PolicyEntry;
import org.apache.activemq.broker.region.policy.PolicyMap;
import org.apache.activemq.broker.region.policy.VMPendingDurableSubscriberMessageStoragePolicy;
import org.apache.activemq.broker.region.policy.VMPendingQueueMessageStoragePolicy;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;

/** An ActiveMQ and three nodes of Holdfast. A test that takes a {@link Target} shows on ActiveMQ that it expects the right things. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class JmsServers {
    static final long PATIENCE_MS = 60_000;
    static final int TEMPORARY_QUEUE_BYTES = 4 << 20;

    EmbeddedCluster cluster;
    HoldfastClient client;
    private BrokerService activeMq;
    private TransportConnector stompConnector;
    private final Map<JmsLibrary, TransportConnector> connectors = new EnumMap<>(JmsLibrary.class);
    private final Deque<AutoCloseable> opened = new ConcurrentLinkedDeque<>();
    private final AtomicInteger numbers = new AtomicInteger();

    /** A library and a server. Each connection to Holdfast uses the next node. */
    final class Target {
        final JmsLibrary library;
        final boolean isHoldfast;
        private int connections;

        Target(JmsLibrary library, boolean isHoldfast) {
            this.library = library;
            this.isHoldfast = isHoldfast;
        }

        String address() throws Exception {
            int node = connections++ % 3 + 1;
            if (!isHoldfast) {
                return "127.0.0.1:" + connectors.get(library).getConnectUri().getPort();
            }
            return library == JmsLibrary.OPENWIRE ? cluster.openWireAddress(node) : cluster.amqpAddress(node);
        }

        StompWire stomp() throws Exception {
            return keep(StompWire.connected(
                    isHoldfast
                            ? cluster.stompAddress(2)
                            : "127.0.0.1:" + stompConnector.getConnectUri().getPort()));
        }

        ConnectionFactory factory() throws Exception {
            return library.factory(address());
        }

        Connection connect(String options) throws Exception {
            Connection connection = keep(library.factory(address() + options).createConnection());
            connection.start();
            return connection;
        }

        Session session(int mode) throws Exception {
            return connect("").createSession(mode);
        }

        Session session() throws Exception {
            return session(Session.AUTO_ACKNOWLEDGE);
        }

        @Override
        public String toString() {
            return library + " on " + (isHoldfast ? "Holdfast" : "ActiveMQ");
        }
    }

    Stream<Target> both() {
        return Stream.of(false, true)
                .flatMap(isHoldfast -> Stream.of(JmsLibrary.values()).map(library -> new Target(library, isHoldfast)));
    }

    Stream<Target> holdfast() {
        return both().filter(target -> target.isHoldfast);
    }

    Stream<Target> amqp() {
        return both().filter(target -> target.library == JmsLibrary.QPID);
    }

    Stream<Target> openWire() {
        return both().filter(target -> target.library == JmsLibrary.OPENWIRE);
    }

    @BeforeAll
    void start() throws Exception {
        activeMq = new BrokerService();
        activeMq.setPersistent(false);
        activeMq.setUseJmx(false);
        activeMq.setUseShutdownHook(false);
        activeMq.setSchedulerSupport(true);
        activeMq.setDestinationPolicy(inOrder());
        connectors.put(JmsLibrary.OPENWIRE, activeMq.addConnector("tcp://127.0.0.1:0"));
        connectors.put(
                JmsLibrary.QPID,
                activeMq.addConnector(
                        "amqp://127.0.0.1:0?wireFormat.allowNonSaslConnections=true&transport.transformer=jms"));
        stompConnector = activeMq.addConnector("stomp://127.0.0.1:0");
        activeMq.start();
        cluster = EmbeddedCluster.startWith(
                3,
                List.of(
                        RunningCluster.OPENWIRE,
                        RunningCluster.AMQP,
                        RunningCluster.STOMP,
                        RunningCluster.NSQ,
                        "temporary.queue-memory=" + (TEMPORARY_QUEUE_BYTES >> 20) + "MiB"));
        client = cluster.connect();
    }

    /** By default, persistent messages and others can overtake each other in ActiveMQ. */
    private static PolicyMap inOrder() {
        PolicyEntry entry = new PolicyEntry();
        entry.setPendingQueuePolicy(new VMPendingQueueMessageStoragePolicy());
        entry.setPendingDurableSubscriberPolicy(new VMPendingDurableSubscriberMessageStoragePolicy());
        PolicyMap policies = new PolicyMap();
        policies.setDefaultEntry(entry);
        return policies;
    }

    <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    @AfterEach
    void closeClients() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @AfterAll
    void stop() throws Exception {
        activeMq.stop();
        client.close();
        cluster.passed();
        cluster.close();
    }

    String newName() {
        return "name" + numbers.incrementAndGet();
    }

    static void send(Session session, Destination to, String... texts) throws JMSException {
        try (MessageProducer producer = session.createProducer(to)) {
            for (String text : texts) {
                producer.send(session.createTextMessage(text));
            }
        }
    }

    static Message with(Session session, String text, String property, Object value) throws JMSException {
        Message message = session.createTextMessage(text);
        message.setObjectProperty(property, value);
        return message;
    }

    static Message next(MessageConsumer consumer) throws JMSException {
        return Objects.requireNonNull(consumer.receive(PATIENCE_MS), "no message has come");
    }

    static String text(Message message) {
        try {
            return ((TextMessage) message).getText();
        } catch (JMSException e) {
            throw new AssertionError(e);
        }
    }

    static List<String> texts(MessageConsumer consumer, int count) throws JMSException {
        List<String> texts = new ArrayList<>();
        while (texts.size() < count) {
            texts.add(text(next(consumer)));
        }
        return texts;
    }

    static String[] numbered(int count) {
        return IntStream.range(0, count).mapToObj(Integer::toString).toArray(String[]::new);
    }

    static List<String> browse(Session session, Queue queue, String selector) throws JMSException {
        try (QueueBrowser browser = session.createBrowser(queue, selector)) {
            Enumeration<?> messages = browser.getEnumeration();
            return Collections.list(messages).stream()
                    .map(message -> text((Message) message))
                    .toList();
        }
    }

    static void closeBroken(Connection connection) {
        try {
            connection.close();
        } catch (JMSException expected) {
            // ActiveMQ's client can report once more that its node has gone.
        }
    }
}
