package io.holdfast.chaos.memory;

import io.holdfast.chaos.RunningCluster;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The protocols of a node. Except for gRPC, each has the name of its package in the gateways. */
enum ServedProtocol {
    GRPC(SlowGrpc::new, 17),
    HTTP(SlowHttp::new, 4),
    KAFKA(SlowKafka::new, 17),
    AMQP(SlowAmqp::new, 16),
    STOMP(SlowStomp::new, 16),
    OPENWIRE(SlowOpenWire::new, 16),
    AMQP10(SlowAmqp10::new, 16),
    NSQ(SlowNsq::new, 1),
    ROCKETMQ(SlowRocketMq::new, 4),
    PULSAR(SlowPulsar::new, 5),
    MQTT(SlowMqtt::new, 1),
    NATS(SlowNats::new, 1),
    JETSTREAM(SlowJetStream::new, 1),
    PUBSUB(SlowPubSub::new, 10);

    /** The limits include names and headers. */
    private static final int ENVELOPE_BYTES = 1 << 10;

    final BiFunction<RunningCluster, String, ProtocolClients> clients;
    final int bodyBytesMax;

    ServedProtocol(BiFunction<RunningCluster, String, ProtocolClients> clients, int limitMebibytes) {
        this.clients = clients;
        this.bodyBytesMax = (limitMebibytes << 20) - ENVELOPE_BYTES;
    }

    String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The gateways that its clients use. */
    Stream<String> gateways() {
        return switch (this) {
            case HTTP -> Stream.of(label(), "rabbitmq-http", "schema");
            case NSQ -> Stream.of(label(), "nsq-http");
            case PULSAR -> Stream.of(label(), "pulsar-http");
            default -> Stream.of(label());
        };
    }
}
