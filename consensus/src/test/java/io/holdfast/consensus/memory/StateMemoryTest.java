package io.holdfast.consensus.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class StateMemoryTest {
    private final MemoryShare share = MemoryShare.of(3_200);
    private final StateMemory memory = new StateMemory(share);

    @Test
    void shouldShareOneLimitAndLetSmallKindsGrow() {
        memory.set(StateKind.SESSIONS, 2_000);
        assertThat(memory.tryGrow(StateKind.CONSUMER_GROUPS, 1_200)).isTrue();
        assertThat(memory.tryGrow(StateKind.CONSUMER_GROUPS, 1)).isFalse();
        assertThat(memory.isFull(StateKind.SESSIONS)).isTrue();
        assertThat(memory.tryGrow(StateKind.METADATA, 100)).isTrue();
        assertThat(memory.tryGrow(StateKind.METADATA, 1)).isFalse();

        memory.set(StateKind.SESSIONS, 0);

        assertThat(share.used()).isEqualTo(1_300);
        assertThat(memory.tryGrow(StateKind.CONSUMER_GROUPS, 1)).isTrue();
    }
}
