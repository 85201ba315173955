package io.holdfast.chaos.copies;

import io.holdfast.record.WallClock;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;

/** Lets hours pass, so that limits of age apply and scheduled records fall due. */
final class ClockPart implements Part {
    /** Half a leap away from each age that a record can have, so nothing expires while the test looks. */
    static final Duration AGE = Duration.ofMinutes(90);

    @Override
    public Set<String> components() {
        return Set.of();
    }

    @Override
    public int weight() {
        return 1;
    }

    @Override
    public void change(Step step) {
        step.say("an hour passes");
        leap(Duration.ofHours(1));
    }

    static void leap(Duration time) {
        WallClock.setOffset(Duration.between(Instant.now(), WallClock.now()).plus(time));
    }
}
