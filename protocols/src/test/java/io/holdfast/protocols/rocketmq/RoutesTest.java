package io.holdfast.protocols.rocketmq;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class RoutesTest {
    @Test
    void shouldListEachNodeButItsQueuesOnlyOnce() {
        for (int count = 1; count <= 5; count++) {
            List<String> up = List.of("n1", "n2", "n3", "n4", "n5").subList(5 - count, 5);
            List<Routes.Broker> brokers = Routes.brokers(up, 5, -7);

            assertThat(brokers.get(0)).isEqualTo(new Routes.Broker("holdfast-a", up.get(0), true));
            assertThat(brokers)
                    .extracting(Routes.Broker::name)
                    .contains("holdfast-b", "holdfast-c")
                    .doesNotHaveDuplicates();
            assertThat(brokers).extracting(Routes.Broker::address).hasSameElementsAs(up);
            assertThat(brokers)
                    .filteredOn(Routes.Broker::hasQueues)
                    .extracting(Routes.Broker::address)
                    .hasSize(Math.min(3, count))
                    .doesNotHaveDuplicates();
        }
    }
}
