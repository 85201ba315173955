package io.holdfast.consensus;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WakeUpsTest {
    private final List<String> events = new ArrayList<>();
    private final Runnable first = () -> events.add("first");
    private final Runnable second = () -> events.add("second");

    @Test
    void shouldWakeEachOnceAfterTheOutermostWork() {
        WakeUps.together(() -> {
            WakeUps.wake(first);
            WakeUps.together(() -> WakeUps.wake(second));
            WakeUps.wake(first);
            events.add("work");
        });

        assertThat(events).containsExactly("work", "first", "second");
    }

    @Test
    void shouldWakeAfterAFailureAndThenAtOnce() {
        assertThatThrownBy(() -> WakeUps.together(() -> {
                    WakeUps.wake(first);
                    throw new IllegalStateException("failed");
                }))
                .hasMessage("failed");
        WakeUps.wake(second);

        assertThat(events).containsExactly("first", "second");
    }
}
