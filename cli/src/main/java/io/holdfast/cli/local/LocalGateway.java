package io.holdfast.cli.local;

import io.holdfast.node.config.Setting;
import java.util.function.Consumer;

/** The protocols whose ports a local node chooses at each start, because another broker on this machine may have them. */
public enum LocalGateway {
    KAFKA(Setting.LISTEN_KAFKA_PORT, 9092, "Kafka's clients"),
    NATS(Setting.LISTEN_NATS_PORT, 4222, "NATS clients"),
    AMQP(Setting.LISTEN_AMQP_PORT, 5672, "AMQP clients"),
    STOMP(Setting.LISTEN_STOMP_PORT, 61613, "STOMP clients"),
    MQTT(Setting.LISTEN_MQTT_PORT, 1883, "MQTT clients"),
    RABBITMQ_HTTP(Setting.LISTEN_RABBITMQ_HTTP_PORT, 15672, "RabbitMQ's management API"),
    OPENWIRE(Setting.LISTEN_OPENWIRE_PORT, 61616, "ActiveMQ's clients"),
    NSQ(Setting.LISTEN_NSQ_PORT, 4150, "NSQ clients"),
    NSQ_HTTP(Setting.LISTEN_NSQ_HTTP_PORT, 4151, "NSQ's HTTP API and lookup"),
    ROCKETMQ(Setting.LISTEN_ROCKETMQ_PORT, 9876, "RocketMQ's clients"),
    PULSAR(Setting.LISTEN_PULSAR_PORT, 6650, "Pulsar's clients"),
    /** Not Pulsar's 8080, which the application under development often needs. */
    PULSAR_HTTP(Setting.LISTEN_PULSAR_HTTP_PORT, 6680, "Pulsar's admin API"),
    SCHEMA(Setting.LISTEN_SCHEMA_PORT, 8081, "Schema Registry clients");

    private static final int USUAL_API_PORT = 7400;
    private static final int UNPRIVILEGED_PORT_MIN = 1_024;
    private static final int PORT_MAX = 65_535;

    private final Setting setting;
    private final int usualPort;
    private final String clients;

    LocalGateway(Setting setting, int usualPort, String clients) {
        this.setting = setting;
        this.usualPort = usualPort;
        this.clients = clients;
    }

    public Setting setting() {
        return setting;
    }

    /** Such as "NATS clients". */
    public String clients() {
        return clients;
    }

    /** That of {@link #port}, or 0 if another program has it. */
    public int freePort(int apiPort, String node, Consumer<String> warn) {
        int port = port(apiPort);
        if (port == 0 || LocalCluster.isFree(port)) {
            return port;
        }
        warn.accept("port " + port + " is taken: " + node + " does not serve " + clients);
        return 0;
    }

    /** Its port beside an API port: the usual one for 7400. 0 if there is no such port. */
    public int port(int apiPort) {
        int port = apiPort - USUAL_API_PORT + usualPort;
        return port < UNPRIVILEGED_PORT_MIN || port > PORT_MAX ? 0 : port;
    }
}
