package io.holdfast.chaos.workload;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.holdfast.chaos.environment.Environment;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Session;
import jakarta.jms.TextMessage;
import java.io.IOException;
import javax.net.ssl.SSLContext;

/** The publisher and the durable subscriber of one library of JMS in the matrix. */
record JmsMatrixClients(Environment environment, JmsLibrary library) implements MatrixDestination {
    private Connection connect(int node) throws JMSException, IOException {
        long ms = MatrixWorkload.TIMEOUT.toMillis();
        String address = library.address(environment, node) + "?jms.sendTimeout=" + ms + "&jms.closeTimeout=" + ms;
        SSLContext tls = WorkloadTls.context(environment);
        return tls == null ? library.factory(address).createConnection() : library.connect(address, tls, null, null);
    }

    void publish(int node, MatrixPublisher.Traffic traffic) throws Exception {
        try (Connection connection = connect(node)) {
            Session session = connection.createSession();
            MessageProducer producer = session.createProducer(null);
            traffic.sendWith(
                    (subject, value) -> producer.send(session.createTopic(subject), session.createTextMessage(value)));
        }
    }

    private MessageConsumer subscribe(Connection connection) throws JMSException {
        connection.setClientID("matrix-" + library.label());
        Session session = connection.createSession(Session.CLIENT_ACKNOWLEDGE);
        return session.createDurableSubscriber(
                session.createTopic(MatrixWorkload.TOPIC + ".>"), "all", "absent IS NULL", false);
    }

    @Override
    public void create(int node) throws JMSException, IOException {
        try (Connection connection = connect(node)) {
            subscribe(connection);
        }
    }

    @Override
    public void receive(int node, MatrixDestination.Inbox inbox) throws JMSException, IOException {
        try (Connection connection = connect(node)) {
            MessageConsumer consumer = subscribe(connection);
            connection.start();
            while (inbox.wantsMore()) {
                Message message = consumer.receive(MatrixWorkload.POLL.toMillis());
                if (message != null) {
                    inbox.add(Long.parseLong(
                            message instanceof TextMessage text
                                    ? text.getText()
                                    : new String(message.getBody(byte[].class), US_ASCII)));
                    message.acknowledge();
                }
            }
        }
    }
}
