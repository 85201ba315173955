package io.holdfast.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RocketMqNamesTest {
    @Test
    void shouldPutANamespaceBeforeADot() {
        assertThat(RocketMqNames.topic("shop%jobs")).isEqualTo("shop.jobs");
        assertThat(RocketMqNames.group("shop%workers")).isEqualTo("shop.workers");
    }

    @Test
    void shouldShowOnlyNamesThatLeadToTheSameTopic() {
        for (String name : List.of("a|b", "%", "shop%eu%jobs", "%RETRY%shop%g", "_ns%a%b", "__consumer-groups")) {
            assertThat(RocketMqNames.shown(RocketMqNames.topic(name))).contains(name);
        }
        for (String stored : List.of(".RETRY.g", "a_-25b", "a_-20b", "_ns.a.b")) {
            assertThat(RocketMqNames.shown(stored)).isEmpty();
        }
    }
}
