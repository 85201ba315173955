package io.holdfast.cli.mirror;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.holdfast.cli.copy.CopiedTopic;
import io.holdfast.cli.copy.CopyFailures;
import io.holdfast.cli.copy.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;

/** Copies the parts that must be listed in full, beside the rounds of a mirror and less often. For one thread, and one of its own. */
final class SlowCopy implements AutoCloseable {
    static final Set<Part> PARTS = EnumSet.of(
            Part.NUMBERS, Part.SCHEDULED, Part.MESSAGE_IDS, Part.RETAINED, Part.SESSIONS, Part.SNAPSHOTS, Part.USERS);

    private static final Duration PAUSE_MIN = Duration.ofSeconds(30);
    /** So that passes over long lists take a small part of the time. */
    private static final int PAUSE_PER_PASS = 10;

    private final SourceState source;
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new ThreadFactoryBuilder()
            .setDaemon(true)
            .setNameFormat("mirror-state")
            .build());

    private Future<?> pass = CompletableFuture.completedFuture(null);
    private Set<String> passed = Set.of();
    private volatile long dueNanos = System.nanoTime();
    private volatile CopyFailures failures = new CopyFailures();

    SlowCopy(SourceState source) {
        this.source = source;
    }

    /** Begins a pass if one is due, or if a topic is new. Returns the failures of the last one. */
    CopyFailures tick(List<CopiedTopic> topics) {
        Set<String> names = topics.stream().map(CopiedTopic::name).collect(Collectors.toSet());
        if (pass.isDone() && !names.isEmpty() && (System.nanoTime() - dueNanos >= 0 || !passed.containsAll(names))) {
            passed = names;
            pass = thread.submit(() -> copy(topics));
        }
        return failures;
    }

    private void copy(List<CopiedTopic> topics) {
        long began = System.nanoTime();
        CopyFailures found = new CopyFailures();
        try {
            found = source.copy(topics, PARTS);
        } catch (IOException | RuntimeException e) {
            found.add(CopyFailures.NO_TOPIC, Part.text(PARTS), String.valueOf(e.getMessage()));
        }
        failures = found;
        long now = System.nanoTime();
        dueNanos = now + Math.max(found.all().isEmpty() ? PAUSE_MIN.toNanos() : 0, PAUSE_PER_PASS * (now - began));
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
