package io.holdfast.testing;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.holdfast.client.HoldfastClient;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Starts a node for a class of JUnit 5 tests, and a client. All tests of the class and of its nested classes share both: give
 * topics and groups names of their own.
 *
 * <pre>{@code
 * @ExtendWith(HoldfastExtension.class)
 * class OrdersTest {
 *     @Test
 *     void shouldPublishOrders(HoldfastClient client) { ... }
 * }
 * }</pre>
 *
 * <p>With settings, or to have the address: {@code @RegisterExtension static final HoldfastExtension HOLDFAST = new
 * HoldfastExtension("limits.record-size=10KiB");}
 */
public final class HoldfastExtension implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
    private final List<String> settings;
    private @Nullable EmbeddedNode node;
    private @Nullable HoldfastClient client;
    private @Nullable ManagedChannel channel;
    /** JUnit calls the extension again for each nested class. */
    private int openClasses;

    public HoldfastExtension() {
        this(new String[0]);
    }

    /** @param settings see {@link EmbeddedNode#start(List)} */
    public HoldfastExtension(String... settings) {
        this.settings = List.of(settings);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (openClasses++ > 0) {
            return;
        }
        EmbeddedNode started = EmbeddedNode.start(settings);
        node = started;
        client = started.connect();
        channel =
                NettyChannelBuilder.forTarget(started.address()).usePlaintext().build();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (--openClasses > 0) {
            return;
        }
        if (client != null) {
            client.close();
        }
        if (channel != null) {
            channel.shutdownNow();
        }
        if (node != null) {
            node.close();
        }
    }

    /** host:port for Holdfast's clients and for gRPC. */
    public String address() {
        return running(node).address();
    }

    /** host:port for Kafka's clients: their {@code bootstrap.servers}. */
    public String kafkaAddress() {
        return running(node).kafkaAddress();
    }

    /** For the serializers of Kafka's clients: their {@code schema.registry.url}. */
    public String schemaRegistryUrl() {
        return running(node).schemaRegistryUrl();
    }

    /** The URL for NATS clients. */
    public String natsUrl() {
        return running(node).natsUrl();
    }

    /** The URL for clients of AMQP 0-9-1, such as those of RabbitMQ. */
    public String amqpUrl() {
        return running(node).amqpUrl();
    }

    /** host:port for STOMP clients. */
    public String stompAddress() {
        return running(node).stompAddress();
    }

    /** host:port for MQTT clients. */
    public String mqttAddress() {
        return running(node).mqttAddress();
    }

    /** The URL of the HTTP API and of the console, without a path. */
    public String httpUrl() {
        return running(node).httpUrl();
    }

    /** A connection for generated gRPC stubs, which all tests of the class share. The extension closes it. */
    public Channel channel() {
        return running(channel);
    }

    /** The client that all tests of the class share. The extension closes it. */
    public HoldfastClient client() {
        return running(client);
    }

    private static <T> T running(@Nullable T part) {
        if (part == null) {
            throw new IllegalStateException(
                    "make the field of the extension static: the node runs while a class is tested");
        }
        return part;
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == HoldfastClient.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        return client();
    }
}
