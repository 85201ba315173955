package io.holdfast.chaos.workload;

import io.holdfast.chaos.environment.Environment;
import jakarta.jms.Connection;
import jakarta.jms.ConnectionFactory;
import jakarta.jms.JMSException;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.apache.activemq.ActiveMQConnectionFactory;
import org.apache.activemq.broker.SslContext;
import org.apache.activemq.transport.Transport;
import org.apache.activemq.transport.TransportFactory;
import org.apache.activemq.util.JMSExceptionSupport;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.jspecify.annotations.Nullable;

/** The clients of JMS. */
public enum JmsLibrary {
    OPENWIRE("tcp://", ActiveMQConnectionFactory::new),
    QPID("amqp://", JmsConnectionFactory::new);

    private final String scheme;
    private final Function<String, ConnectionFactory> factories;

    JmsLibrary(String scheme, Function<String, ConnectionFactory> factories) {
        this.scheme = scheme;
        this.factories = factories;
    }

    /** @param address host and port, and then the options of a URL, if any */
    public ConnectionFactory factory(String address) {
        return factories.apply(scheme + address);
    }

    /** Connects with TLS. Without a user, the certificate logs in. */
    public Connection connect(String address, SSLContext tls, @Nullable String user, @Nullable String password)
            throws JMSException {
        if (this == QPID) {
            JmsConnectionFactory factory = new JmsConnectionFactory("amqps://" + address);
            factory.setSslContext(tls);
            return factory.createConnection(user, password);
        }
        SslContext context = new SslContext() {
            @Override
            public SSLContext getSSLContext() {
                return tls;
            }
        };
        return new ActiveMQConnectionFactory("ssl://" + address) {
            @Override
            protected Transport createTransport() throws JMSException {
                try {
                    return TransportFactory.connect(brokerURL, context);
                } catch (Exception e) {
                    throw JMSExceptionSupport.create(e);
                }
            }
        }.createConnection(user, password);
    }

    /** @param options with their question mark, or empty */
    public ConnectionFactory failover(List<String> addresses, String options) {
        return factories.apply(
                addresses.stream().map(scheme::concat).collect(Collectors.joining(",", "failover:(", ")" + options)));
    }

    String address(Environment environment, int node) {
        return this == OPENWIRE ? environment.openWireAddress(node) : environment.amqpAddress(node);
    }

    String label() {
        return this == OPENWIRE ? "openwire" : "amqp10";
    }
}
