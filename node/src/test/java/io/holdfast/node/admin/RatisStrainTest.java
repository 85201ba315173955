package io.holdfast.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.node.admin.RatisStrain.Sample;
import org.junit.jupiter.api.Test;

class RatisStrainTest {
    private static final Sample CALM = new Sample(20, 20, 0);
    private static final Sample WAITING = new Sample(20, 20, 4);
    private static final Sample CROWDED = new Sample(160, 100, 0);

    private final RatisStrain strain = new RatisStrain(192);

    @Test
    void shouldReportWritesThatWaitForMinutes() {
        add(WAITING, RatisStrain.STRAINED_MIN - 1);
        assertThat(strain.sign()).isEmpty();

        add(CALM, 5);
        add(WAITING, 1);

        assertThat(strain.sign()).isEqualTo("writes wait for their turn, with up to 20 busy partitions");
    }

    @Test
    void shouldReportPartitionsThatStayNearTheirLimit() {
        add(CROWDED, RatisStrain.SAMPLES);

        assertThat(strain.sign()).isEqualTo("up to 160 partitions are active, and partitions.open-max allows 192");
    }

    @Test
    void shouldIgnoreRepeatedBursts() {
        for (int burst = 0; burst < 10; burst++) {
            add(new Sample(192, 192, 50), 24);
            assertThat(strain.sign()).isEmpty();
            add(CALM, 24);
        }
    }

    @Test
    void shouldIgnoreAFewPartitionsThatFillTheProcessors() {
        add(new Sample(8, 8, 3), RatisStrain.SAMPLES);

        assertThat(strain.sign()).isEmpty();
    }

    @Test
    void shouldForgetALoadThatHasEnded() {
        add(CROWDED, RatisStrain.SAMPLES);

        add(CALM, RatisStrain.SAMPLES - RatisStrain.STRAINED_MIN + 1);

        assertThat(strain.sign()).isEmpty();
    }

    private void add(Sample sample, int times) {
        for (int i = 0; i < times; i++) {
            strain.add(sample);
        }
    }
}
