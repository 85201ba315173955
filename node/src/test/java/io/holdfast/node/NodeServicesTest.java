package io.holdfast.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.config.Setting;
import io.holdfast.node.gateway.Gateway;
import org.junit.jupiter.api.Test;

class NodeServicesTest {
    /** Otherwise a node would accept the setting of a port, and not listen on it. */
    @Test
    void shouldHaveAGatewayForEachSettingOfAPort() {
        assertThat(NodeServices.GATEWAYS)
                .extracting(Gateway.Registration::port)
                .containsExactlyInAnyOrderElementsOf(Setting.gatewayPorts());
    }
}
