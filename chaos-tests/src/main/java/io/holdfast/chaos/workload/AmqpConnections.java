package io.holdfast.chaos.workload;

import com.google.common.net.HostAndPort;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.DefaultSaslConfig;
import com.rabbitmq.client.impl.ForgivingExceptionHandler;
import io.holdfast.chaos.environment.Environment;
import java.io.IOException;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLContext;

/** Connects RabbitMQ's Java client to the nodes. A connection that breaks stays broken, so that the history shows it. */
final class AmqpConnections {
    static final int TIMEOUT_MS = 10_000;

    private static final int HEARTBEAT_SECONDS = 5;

    private final Environment environment;

    AmqpConnections(Environment environment) {
        this.environment = environment;
    }

    Connection to(int node) throws IOException, TimeoutException {
        HostAndPort address = HostAndPort.fromString(environment.amqpAddress(node));
        ConnectionFactory factory = new ConnectionFactory();
        factory.setHost(address.getHost());
        factory.setPort(address.getPort());
        factory.setAutomaticRecoveryEnabled(false);
        factory.setConnectionTimeout(TIMEOUT_MS);
        factory.setChannelRpcTimeout(TIMEOUT_MS);
        factory.setRequestedHeartbeat(HEARTBEAT_SECONDS);
        factory.setExceptionHandler(new ForgivingExceptionHandler() {
            @Override
            protected void log(String message, Throwable failure) {
                // Connections break all the time.
            }
        });
        SSLContext tls = WorkloadTls.context(environment);
        if (tls != null) {
            factory.useSslProtocol(tls);
            factory.setSaslConfig(DefaultSaslConfig.EXTERNAL);
        }
        return factory.newConnection();
    }
}
