package example;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.testing.EmbeddedNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrdersTest {
    @Test
    void shouldPrintTenOrdersInEachRun() {
        try (EmbeddedNode node = EmbeddedNode.start()) {
            for (int run = 0; run < 2; run++) {
                List<String> printed = new ArrayList<>();

                Orders.run(Map.of("HOLDFAST_ADDRESS", node.address()), printed::add);

                assertThat(printed)
                        .hasSize(10)
                        .doesNotHaveDuplicates()
                        .containsSubsequence("customer-0 order 0", "customer-0 order 9");
            }
        }
    }
}
