package io.holdfast.client;

import java.time.Duration;
import java.util.Collection;

/** Commits what the application of a {@link GroupConsumer} has processed, unless the application does that itself. Not thread-safe. */
final class AutoCommit {
    private final Duration every;
    private final GroupOffsets offsets;
    private final Warning uncommitted = new Warning("records may come again, because their offsets were not committed");
    private long committedNanos = System.nanoTime();

    /** @param every zero if the application commits */
    AutoCommit(Duration every, GroupOffsets offsets) {
        this.every = every;
        this.offsets = offsets;
    }

    void commitIfDue(Collection<GroupReading> readings) {
        if (!every.isZero() && System.nanoTime() - committedNanos >= every.toNanos()) {
            commit(readings);
            committedNanos = System.nanoTime();
        }
    }

    /** Only logs failures. Offsets that cannot be committed now are committed later, or the next owner gets their records again. */
    void commit(Collection<GroupReading> readings) {
        if (every.isZero()) {
            return;
        }
        try {
            uncommitted.log(offsets.commit(readings, GroupReading::processed));
        } catch (HoldfastException e) {
            uncommitted.log(e);
        }
    }
}
