package io.holdfast.protocols.mqtt.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.gateway.EmbeddedGateways;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A connection before it has a session, with a clock that the test moves. */
class MqttConnectionTest {
    private final EmbeddedGateways node = new EmbeddedGateways(false);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    @AfterEach
    void close() {
        channel.finishAndReleaseAll();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "10", "102000044d5154540502000000000a61"})
    void shouldCloseAConnectionWhoseConnectDoesNotArriveInTime(String start) {
        channel.freezeTime();
        node.connectCommands(channel, new MqttGateway(node.withRouter(), null));
        pass(MqttConnection.CONNECT_TIME_MAX.minusSeconds(1));
        channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(start)));
        pass(Duration.ZERO);
        assertThat(channel.isActive()).isTrue();

        pass(Duration.ofSeconds(1));

        assertThat(channel.isActive()).isFalse();
    }

    private void pass(Duration time) {
        channel.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        channel.runScheduledPendingTasks();
        channel.runPendingTasks();
    }
}
