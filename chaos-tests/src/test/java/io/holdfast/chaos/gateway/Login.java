package io.holdfast.chaos.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.auth.ApiKeyCredentials;
import io.grpc.util.AdvancedTlsX509KeyManager;
import io.holdfast.chaos.AmqpClients;
import io.holdfast.chaos.MqttDialogue;
import io.holdfast.chaos.NatsClients;
import io.holdfast.chaos.PubSubProject;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.SecuredClients;
import io.holdfast.chaos.StompWire;
import io.holdfast.chaos.workload.JmsLibrary;
import io.holdfast.chaos.workload.NsqSocket;
import io.holdfast.chaos.workload.PulsarSocket;
import io.holdfast.chaos.workload.RocketMqSocket;
import io.holdfast.cli.security.CertificateAuthority;
import io.holdfast.client.HoldfastClient;
import jakarta.jms.JMSException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** How a user with {@link #PASSWORD} reaches the only node of a cluster that has certificates. */
record Login(RunningCluster cluster, String user, boolean isEncrypted) {
    static final int NODE = 1;
    static final String ADMINISTRATOR = "boss";
    static final String PASSWORD = "correct horse battery";

    Login ofAdministrator() {
        return new Login(cluster, ADMINISTRATOR, isEncrypted);
    }

    Path authority() {
        return cluster.certificates().resolve("ca.crt");
    }

    /** The value of the header {@code Authorization}. */
    String basic() {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
    }

    com.rabbitmq.client.Connection amqp(AmqpClients clients) throws Exception {
        return amqp(clients, NODE);
    }

    com.rabbitmq.client.Connection amqp(AmqpClients clients, int nodeId) throws Exception {
        return clients.connect(cluster.amqpAddress(nodeId), factory -> {
            factory.useSslProtocol(tls());
            factory.setUsername(user);
            factory.setPassword(PASSWORD);
        });
    }

    StompWire stomp() throws IOException {
        StompWire wire = new StompWire(cluster.stompAddress(NODE), tls().getSocketFactory());
        wire.connect("login:" + user, "passcode:" + PASSWORD);
        return wire;
    }

    MqttDialogue mqtt() throws IOException {
        MqttDialogue device = new MqttDialogue(cluster.mqttAddress(NODE), tls().getSocketFactory());
        device.send("10 'MQTT 05 c2 0000 [ ] ' '" + user + " " + MqttDialogue.string(PASSWORD))
                .expectStart("20 00 00");
        return device;
    }

    io.nats.client.Connection nats(NatsClients clients) throws Exception {
        return clients.connect(
                cluster.natsAddress(NODE), options -> options.sslContext(tls()).userInfo(user, PASSWORD));
    }

    jakarta.jms.Connection jms(JmsLibrary library) throws JMSException {
        return new SecuredClients(cluster, tls()).jms(library, "", user, PASSWORD);
    }

    NsqSocket nsq(HoldfastClient administrator) throws IOException {
        return new SecuredClients(cluster, tls()).nsq(administrator, user);
    }

    PulsarSocket pulsar(HoldfastClient administrator) throws IOException {
        return new SecuredClients(cluster, tls()).pulsar(administrator, user);
    }

    RocketMqSocket rocketMq(HoldfastClient administrator) throws IOException {
        return new SecuredClients(cluster, tls()).rocketMq(administrator, user);
    }

    /** With a new API key of the user. */
    PubSubProject pubSub(HoldfastClient administrator) throws IOException {
        String key =
                administrator.security().createApiKey(user, "for a test", null).secret();
        return PubSubProject.secured(cluster, NODE, "holdfast", ApiKeyCredentials.create(key));
    }

    SSLContext tls() {
        return tls(null);
    }

    /** With a new certificate of the user. */
    SSLContext tlsWithCertificate() throws IOException, GeneralSecurityException {
        Path own = CertificateAuthority.open(cluster.certificates()).createClient(user, Duration.ofDays(1));
        AdvancedTlsX509KeyManager keys = new AdvancedTlsX509KeyManager();
        keys.updateIdentityCredentials(
                own.resolve("client.crt").toFile(), own.resolve("client.key").toFile());
        return tls(new KeyManager[] {keys});
    }

    private SSLContext tls(KeyManager[] keys) {
        try (InputStream in = Files.newInputStream(authority())) {
            KeyStore trusted = KeyStore.getInstance("PKCS12");
            trusted.load(null, null);
            trusted.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(keys, trust.getTrustManagers(), null);
            return tls;
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalStateException("cannot read " + authority(), e);
        }
    }
}
