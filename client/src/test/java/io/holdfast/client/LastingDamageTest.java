package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LastingDamageTest {
    private static final HoldfastException DAMAGED = HoldfastException.notApplied(ErrorReason.DATA_DAMAGED, "damaged");

    private final LastingDamage damage = new LastingDamage();

    @Test
    void shouldReportDamageOnlyWhileItLasts() {
        long now = 0;
        for (; now < LastingDamage.PATIENCE_NANOS; now += LastingDamage.QUIET_NANOS) {
            damage.failed(DAMAGED, now);
            assertThat(damage.failure(now)).isNull();
        }

        damage.failed(DAMAGED, now);
        assertThat(damage.failure(now)).isSameAs(DAMAGED);

        now += 2 * LastingDamage.QUIET_NANOS;
        assertThat(damage.failure(now)).isNull();
        damage.failed(DAMAGED, now);
        assertThat(damage.failure(now)).as("new damage gets its own time").isNull();
    }
}
