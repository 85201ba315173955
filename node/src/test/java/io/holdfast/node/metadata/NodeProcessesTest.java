package io.holdfast.node.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class NodeProcessesTest {
    private final NodeProcesses here = new NodeProcesses(1, 500, () -> {});

    private static String nameOf(int node, long process) {
        return new NodeProcesses(node, process, () -> {}).ownedName("broker-0");
    }

    @Test
    void shouldEndANameOnlyWithItsProcess() {
        here.answered(2, 700);
        here.answered(3, 800);

        here.ended(2, 700);

        assertThat(List.of(nameOf(1, 400), nameOf(2, 700), nameOf(3, 600))).allMatch(here::hasOwnerEnded);
        assertThat(List.of(nameOf(1, 500), nameOf(2, 900), nameOf(3, 800), nameOf(4, 100), "orders@2-700"))
                .noneMatch(here::hasOwnerEnded);
    }
}
