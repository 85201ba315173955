package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.client.HoldfastClient;
import jakarta.jms.Connection;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.util.Map;
import javax.net.ssl.SSLContext;

/** Connects clients of JMS, NSQ, Pulsar and RocketMQ to the first node of a cluster, with TLS. */
public record SecuredClients(RunningCluster cluster, SSLContext tls) {
    /** @param namespace empty for the usual one */
    public Connection jms(JmsLibrary library, String namespace, String user, String password) throws JMSException {
        return library == JmsLibrary.QPID
                ? library.connect(
                        cluster.amqpAddress(1) + (namespace.isEmpty() ? "" : "?amqp.vhost=vhost:" + namespace),
                        tls,
                        user,
                        password)
                : library.connect(
                        cluster.openWireAddress(1),
                        tls,
                        namespace.isEmpty() ? user : namespace + "\\" + user,
                        password);
    }

    /** With a new API key of the user. */
    public RocketMqSocket rocketMq(HoldfastClient administrator, String user) throws IOException {
        return rocketMq(
                administrator.security().createApiKey(user, "for a test", null).secret());
    }

    RocketMqSocket rocketMq(String key) throws IOException {
        return new RocketMqSocket(cluster.rocketMqAddress(1), RunningCluster.PATIENCE).secured(tls, key);
    }

    /** With a new API key of the user. */
    public PulsarSocket pulsar(HoldfastClient administrator, String user) throws IOException {
        return pulsar(
                administrator.security().createApiKey(user, "for a test", null).secret());
    }

    PulsarSocket pulsar(String key) throws IOException {
        return new PulsarSocket(cluster.pulsarAddress(1), RunningCluster.PATIENCE, tls, key);
    }

    public RegistryCaller pulsarAdmin(String authorization) {
        return new RegistryCaller(
                HttpsClients.builder(tls).build(),
                "https://" + cluster.pulsarHttpAddress(1) + "/admin/v2",
                Map.of("Authorization", authorization, "Content-Type", "application/json"));
    }

    /** It has not logged in. */
    public NsqSocket nsq() throws IOException {
        NsqSocket socket = new NsqSocket(cluster.nsqAddress(1), RunningCluster.PATIENCE);
        assertThat(socket.ask("IDENTIFY\n" + NsqSocket.sized("{\"feature_negotiation\":true,\"tls_v1\":true}")))
                .contains("\"tls_v1\":true", "\"auth_required\":true");
        socket.startTls(tls.getSocketFactory());
        socket.confirm("");
        return socket;
    }

    /** With a new API key of the user. */
    public NsqSocket nsq(HoldfastClient administrator, String user) throws IOException {
        NsqSocket socket = nsq();
        assertThat(socket.ask("AUTH\n"
                        + NsqSocket.sized(administrator
                                .security()
                                .createApiKey(user, "for a test", null)
                                .secret())))
                .contains("\"identity\":\"" + user);
        return socket;
    }
}
