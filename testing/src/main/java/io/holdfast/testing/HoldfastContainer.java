package io.holdfast.testing;

import io.holdfast.node.config.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.utility.DockerImageName;

/**
 * A node in a container, for Testcontainers: {@code new HoldfastContainer("holdfast/node:local")}. {@code deploy/build-image.sh} builds the image.
 * Clients connect to {@link #address}, {@link #kafkaAddress} or {@link #httpUrl}.
 */
public final class HoldfastContainer extends GenericContainer<HoldfastContainer> {
    private static final String LOCAL = "localhost";
    private static final int HTTP_PORT = 7402;
    private static final int AMQP_PORT = 5672;
    private static final int STOMP_PORT = 61613;
    private static final int MQTT_PORT = 1883;
    private static final Duration START = Duration.ofMinutes(2);

    private final int port;
    private final int kafkaPort;
    private final int natsPort;
    private boolean servesNats;
    private String host = LOCAL;

    /** @param image of a node */
    public HoldfastContainer(String image) {
        super(DockerImageName.parse(image));
        // The node tells clients its ports, so they are chosen before it starts.
        try {
            List<Integer> free = FreePorts.find(3);
            port = free.get(0);
            kafkaPort = free.get(1);
            natsPort = free.get(2);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        addFixedExposedPort(port, port);
        addFixedExposedPort(kafkaPort, kafkaPort);
        addExposedPort(HTTP_PORT);
        withEnv("HOLDFAST_SECURITY", "insecure");
        withEnv("HOLDFAST_LISTEN_API_PORT", Integer.toString(port));
        withEnv("HOLDFAST_LISTEN_KAFKA_PORT", Integer.toString(kafkaPort));
        withEnv("HOLDFAST_NODE_HOST", LOCAL);
        withEnv("HOLDFAST_CLUSTER_INITIAL_NODES", "1@localhost:7403");
        // A property, because older images refuse cluster.form-after.
        withEnv("HOLDFAST_JAVA_OPTS", "-Xms128m -Xmx512m -XX:MaxDirectMemorySize=2g -Dholdfast.new-cluster=true");
        waitingFor(Wait.forHttp("/health/ready").forPort(HTTP_PORT).withStartupTimeout(START));
    }

    /** Also serves NATS clients, at {@link #natsUrl}. It is not the default, because older images refuse the setting. */
    public HoldfastContainer withNats() {
        if (!servesNats) {
            servesNats = true;
            addFixedExposedPort(natsPort, natsPort);
        }
        return withEnv("HOLDFAST_LISTEN_NATS_PORT", Integer.toString(natsPort));
    }

    /** Also serves clients of AMQP 0-9-1, at {@link #amqpUrl}. It is not the default, because older images refuse the setting. */
    public HoldfastContainer withAmqp() {
        addExposedPort(AMQP_PORT);
        return withEnv("HOLDFAST_LISTEN_AMQP_PORT", Integer.toString(AMQP_PORT));
    }

    /** Also serves STOMP clients, at {@link #stompAddress}. It is not the default, because older images refuse the setting. */
    public HoldfastContainer withStomp() {
        addExposedPort(STOMP_PORT);
        return withEnv("HOLDFAST_LISTEN_STOMP_PORT", Integer.toString(STOMP_PORT));
    }

    /** Also serves MQTT clients, at {@link #mqttAddress}. It is not the default, because older images refuse the setting. */
    public HoldfastContainer withMqtt() {
        addExposedPort(MQTT_PORT);
        return withEnv("HOLDFAST_LISTEN_MQTT_PORT", Integer.toString(MQTT_PORT));
    }

    /** Docker's ports are on another host if its engine is remote, or if the tests run in a container themselves. */
    @Override
    protected void configure() {
        host = getHost();
        if (!host.equals(LOCAL) && !host.equals("127.0.0.1")) {
            withEnv("HOLDFAST_ADVERTISE_API", host);
            withEnv("HOLDFAST_ADVERTISE_KAFKA", host);
            if (servesNats) {
                withEnv("HOLDFAST_ADVERTISE_NATS", host);
            }
        }
    }

    /** host:port for Holdfast's clients and for gRPC. */
    public String address() {
        return host + ":" + port;
    }

    /** host:port for Kafka's clients: their {@code bootstrap.servers}. */
    public String kafkaAddress() {
        return host + ":" + kafkaPort;
    }

    /** The URL for NATS clients. Fails without {@link #withNats}. */
    public String natsUrl() {
        if (!servesNats) {
            throw new IllegalStateException("call withNats() before the container starts");
        }
        return "nats://" + host + ":" + natsPort;
    }

    /** The URL for clients of AMQP 0-9-1. The container must run. Fails without {@link #withAmqp}. */
    public String amqpUrl() {
        if (!getExposedPorts().contains(AMQP_PORT)) {
            throw new IllegalStateException("call withAmqp() before the container starts");
        }
        return "amqp://" + host + ":" + getMappedPort(AMQP_PORT);
    }

    /** host:port for STOMP clients. The container must run. Fails without {@link #withStomp}. */
    public String stompAddress() {
        if (!getExposedPorts().contains(STOMP_PORT)) {
            throw new IllegalStateException("call withStomp() before the container starts");
        }
        return host + ":" + getMappedPort(STOMP_PORT);
    }

    /** host:port for MQTT clients. The container must run. Fails without {@link #withMqtt}. */
    public String mqttAddress() {
        if (!getExposedPorts().contains(MQTT_PORT)) {
            throw new IllegalStateException("call withMqtt() before the container starts");
        }
        return host + ":" + getMappedPort(MQTT_PORT);
    }

    /** The URL of the HTTP API and of the console, without a path. The container must run. */
    public String httpUrl() {
        return "http://" + host + ":" + getMappedPort(HTTP_PORT);
    }
}
