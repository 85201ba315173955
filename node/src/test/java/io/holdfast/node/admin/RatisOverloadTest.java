package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.admin.RatisOverload.Sample;
import org.junit.jupiter.api.Test;

class RatisOverloadTest {
    private static final Sample CALM = new Sample(20, 20, 0);
    private static final Sample WAITING = new Sample(20, 20, 4);
    private static final Sample CROWDED = new Sample(160, 100, 0);

    private final RatisOverload overload = new RatisOverload(192);

    @Test
    void shouldReportWritesThatWaitForMinutes() {
        add(WAITING, RatisOverload.OVERLOADED_MIN - 1);
        assertThat(overload.sign()).isEmpty();

        add(CALM, 5);
        add(WAITING, 1);

        assertThat(overload.sign()).isEqualTo("writes wait for their turn, with up to 20 busy partitions");
    }

    @Test
    void shouldReportPartitionsThatStayNearTheirLimit() {
        add(CROWDED, RatisOverload.SAMPLES);

        assertThat(overload.sign()).isEqualTo("up to 160 partitions are active, and partitions.open-max allows 192");
    }

    @Test
    void shouldIgnoreRepeatedBursts() {
        for (int burst = 0; burst < 10; burst++) {
            add(new Sample(192, 192, 50), 24);
            assertThat(overload.sign()).isEmpty();
            add(CALM, 24);
        }
    }

    @Test
    void shouldIgnoreAFewPartitionsThatFillTheProcessors() {
        add(new Sample(8, 8, 3), RatisOverload.SAMPLES);

        assertThat(overload.sign()).isEmpty();
    }

    @Test
    void shouldForgetALoadThatHasEnded() {
        add(CROWDED, RatisOverload.SAMPLES);

        add(CALM, RatisOverload.SAMPLES - RatisOverload.OVERLOADED_MIN + 1);

        assertThat(overload.sign()).isEmpty();
    }

    private void add(Sample sample, int times) {
        for (int i = 0; i < times; i++) {
            overload.add(sample);
        }
    }
}
