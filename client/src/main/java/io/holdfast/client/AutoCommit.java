package io.holdfast.client;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Commits what the application of a {@link GroupConsumer} has processed, unless the application does that itself. Polls continue while a
 * regular commit waits for the results of its records. Not thread-safe.
 */
final class AutoCommit {
    private final Duration every;
    private final GroupOffsets offsets;
    private final GroupResults results;
    private final Warning uncommitted = new Warning("records may come again, because their offsets were not committed");
    private long committedNanos = System.nanoTime();
    private @Nullable Planned planned;

    private record Planned(Map<GroupReading, Long> offsets, GroupResults.Check check) {}

    /** @param every zero if the application commits */
    AutoCommit(Duration every, GroupOffsets offsets, GroupResults results) {
        this.every = every;
        this.offsets = offsets;
        this.results = results;
    }

    /** Notes the processed offsets for {@link #commitIfStored}. */
    void planIfDue(Collection<GroupReading> readings) {
        if (planned == null && !every.isZero() && System.nanoTime() - committedNanos >= every.toNanos()) {
            Map<GroupReading, Long> processed = readings.stream()
                    .filter(reading -> !reading.isCommitted(reading.processed()))
                    .collect(Collectors.toMap(reading -> reading, GroupReading::processed));
            planned = processed.isEmpty() ? null : new Planned(processed, results.check());
            committedNanos = System.nanoTime();
        }
    }

    void commitIfStored(Supplier<List<GroupReading>> readings) {
        Planned ready = planned;
        if (ready != null && ready.check.results().isDone()) {
            planned = null;
            List<GroupReading> kept =
                    readings.get().stream().filter(ready.offsets::containsKey).toList();
            logFailure(() -> offsets.commit(
                    kept, reading -> ready.offsets.getOrDefault(reading, GroupReading.EARLIEST), () -> ready.check));
            committedNanos = System.nanoTime();
        }
    }

    /** Waits for the results of the records. */
    void commit(Collection<GroupReading> readings) {
        if (!every.isZero()) {
            logFailure(() -> offsets.commit(readings, GroupReading::processed, results::check));
        }
    }

    /** Offsets that cannot be committed now are committed later, or the next owner gets their records again. */
    private void logFailure(Supplier<@Nullable HoldfastException> commit) {
        try {
            uncommitted.log(commit.get());
        } catch (HoldfastException e) {
            uncommitted.log(e);
        }
    }

    /** The consumer reads the records of the planned commit again. */
    void dropPlan() {
        planned = null;
    }
}
