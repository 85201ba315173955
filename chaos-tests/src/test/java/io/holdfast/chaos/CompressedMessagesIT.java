package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.client.HoldfastClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import jakarta.jms.MessageProducer;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A compressed message of OpenWire can be a thousand times as large as its frame. */
class CompressedMessagesIT {
    private final List<Connection> connections = new ArrayList<>();
    private final CompletableFuture<JMSException> refusal = new CompletableFuture<>();

    @AfterEach
    void disconnect() {
        connections.forEach(JmsServers::closeBroken);
    }

    private Session connect(String address) throws JMSException {
        Connection connection = JmsLibrary.OPENWIRE
                .factory(address + "?jms.useCompression=true&jms.useAsyncSend=true")
                .createConnection();
        connections.add(connection);
        connection.setExceptionListener(refusal::complete);
        connection.start();
        return connection.createSession();
    }

    @Test
    void shouldRefuseThemOnlyWhileMemoryIsShort() throws Exception {
        String large = "x".repeat(3 << 20); // its frame is too small to wait for memory
        try (EmbeddedCluster cluster = EmbeddedCluster.startWith(3, List.of(RunningCluster.OPENWIRE));
                HoldfastClient client = cluster.connect()) {
            Session session = connect(cluster.openWireAddress(1));
            var queue = session.createQueue("large");
            JmsServers.send(session, queue, large);
            assertThat(JmsServers.texts(session.createConsumer(queue), 1).get(0).length())
                    .isEqualTo(large.length());
            List<MessageProducer> producers = new ArrayList<>();
            while (producers.size() < 16) {
                producers.add(connect(cluster.openWireAddress(1)).createProducer(queue));
            }

            List.of(2, 3).forEach(cluster::stop); // so that the first node keeps the messages
            for (MessageProducer producer : producers) {
                producer.send(session.createTextMessage(large));
            }

            assertThat(refusal)
                    .succeedsWithin(RunningCluster.PATIENCE)
                    .isInstanceOf(ResourceAllocationException.class)
                    .asString()
                    .contains("try again in a moment");
            cluster.passed();
        }
    }
}
