package io.holdfast.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentMaximumTest {
    private final RecentMaximum maximum = new RecentMaximum(100);

    @Test
    void shouldShowAValueForAtLeastOnePeriodAndThenTheSmallerOneAfterIt() {
        maximum.add(70, -101);
        maximum.add(20, -100);

        assertThat(maximum.get(-1)).isEqualTo(70);
        assertThat(maximum.get(0)).isEqualTo(20);
        assertThat(maximum.get(100)).isZero();
    }

    @Test
    void shouldForgetAValueThatNobodyHasReadForLong() {
        maximum.add(70, 0);

        assertThat(maximum.get(200)).isZero();
    }
}
