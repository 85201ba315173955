package io.holdfast.node.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import org.junit.jupiter.api.Test;

class RequestMemoryTest {
    private static final int UNIT = 8 << 10;
    private static final MemoryOwner ANNA = MemoryOwner.of(Principal.ofUser("anna"), 1);
    private static final MemoryOwner PORT = MemoryOwner.of(Principal.ANONYMOUS, 2);

    private final RequestMemory memory = new TestInbound(0, 100 * UNIT).memory.requests();

    @Test
    void shouldRefuseWhatOthersLeaveNoMemoryFor() {
        RequestMemory.Request first = memory.take(TestInbound.OTHER_PORT, 60 * UNIT);
        RequestMemory.Request second = memory.take(PORT, 30 * UNIT);

        assertThatThrownBy(() -> second.grow(11 * UNIT))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("too many requests");

        assertThat(memory.used()).isEqualTo(90 * UNIT);
        first.end();
        second.grow(11 * UNIT);
        second.end();
        second.grow(10); // a part that arrives late
        second.end();
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldLeaveHalfToOthersThanOneUser() {
        memory.take(ANNA, 40 * UNIT);

        assertThatThrownBy(() -> memory.take(ANNA, 11 * UNIT))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining("'anna'");

        memory.take(ANNA, 10 * UNIT);
        memory.take(MemoryOwner.of(Principal.ofUser("bert"), 1), 50 * UNIT);
        assertThat(memory.used()).isEqualTo(100 * UNIT);
    }

    @Test
    void shouldLeaveAQuarterToOtherPortsAndAlwaysTakeSmallRequests() {
        for (int i = 0; i < 75; i++) {
            memory.take(PORT, UNIT);
        }

        assertThatThrownBy(() -> memory.take(PORT, UNIT)).isInstanceOf(Refusal.class);
        memory.take(PORT, RequestMemory.SMALL_BYTES);
        memory.take(TestInbound.OTHER_PORT, UNIT);
    }

    /** Otherwise it would be refused forever. */
    @Test
    void shouldAcceptALargeRequestIfThereAreNoOthers() {
        RequestMemory.Request large = memory.take(ANNA, 90 * UNIT);
        large.grow(90 * UNIT);
        large.end();
        assertThat(memory.used()).isZero();
    }
}
