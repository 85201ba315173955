package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.ConfigSource;
import io.holdfast.node.config.NodeConfig;
import io.holdfast.node.message.DeadLetterRoute;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProtocolPluginsTest {
    private final ProtocolPlugins none = new ProtocolPlugins(List.of());

    @Test
    void shouldRefuseOnlyAnOpenPortOfAMissingProtocol() {
        none.checkPorts(ConfigSource.load(null, Map.of(), List.of("listen.mqtt-port=0")));
        NodeConfig open = ConfigSource.load(null, Map.of(), List.of("listen.mqtt-port=1883"));

        assertThatThrownBy(() -> none.checkPorts(open))
                .isInstanceOf(ConfigException.class)
                .hasMessageContainingAll("listen.mqtt-port", "holdfast-protocols");
    }

    @Test
    void shouldRouteNoDeadLettersWithoutExchanges() {
        DeadLetterRoute route = none.deadLetterRoute(null);

        assertThat(route.send("/", "orders", "failed", null, null, DeadLetterRoute.Cause.REJECTED, null))
                .isCompletedWithValue(DeadLetterRoute.Result.UNROUTED);
    }
}
