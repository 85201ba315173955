package io.holdfast.node.compaction;

import io.holdfast.consensus.partition.Erasures;
import io.holdfast.consensus.partition.PartitionHost;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.record.WallClock;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.log.OffsetRange;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the bytes of erased records from the segments and the journals of this node (docs/design/log.md). {@link Erasures} has what is
 * left to do after a restart. Only for the thread of the {@link Compactor}, because two rewrites of a log must not overlap.
 */
public final class Eraser {
    private static final Logger LOG = LoggerFactory.getLogger(Eraser.class);
    /** The erasures of this time share the work. */
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    /** Time for followers to get the last batches of a segment. */
    private static final Duration GRACE = Duration.ofSeconds(5);
    /** Time for a node that has returned to catch up from the journals. */
    private static final Duration CATCH_UP = Duration.ofSeconds(10);
    /** How long erasures wait for a node that is down. Without the journals, it must copy each partition that has changed. */
    private static final Duration ABSENCE_MAX = Duration.ofMinutes(10);

    private final ClusterState state;
    private final PartitionHost partitions;
    private final Erasures erasures;
    private final Supplier<JournalHealth> journals;
    private final Map<GroupId, Work> running = new HashMap<>();
    private long nextNanos = System.nanoTime();
    /** Since when a node is down while erasures wait. */
    private long absenceNanos;

    private boolean isNodeAbsent;

    private static final class Work {
        final OffsetRange offsets;
        final CompletableFuture<Void> inJournals = new CompletableFuture<>();
        boolean areSegmentsDone;

        Work(OffsetRange offsets) {
            this.offsets = offsets;
        }
    }

    public Eraser(ClusterState state, PartitionHost partitions, Supplier<JournalHealth> journals) {
        this.state = state;
        this.partitions = partitions;
        this.erasures = partitions.erasures();
        this.journals = journals;
    }

    /** @param stop called before each piece of a rewrite; it may block, and true ends the rewrite */
    void round(BooleanSupplier stop) {
        Set<GroupId> waiting = erasures.waiting().stream()
                .filter(group -> !running.containsKey(group))
                .collect(Collectors.toSet());
        if (waiting.isEmpty()) {
            isNodeAbsent = isNodeAbsent && hasNodeDown();
        } else if (mayBegin()) {
            begin(waiting);
        }
        for (Map.Entry<GroupId, Work> one : Map.copyOf(running).entrySet()) {
            try {
                advance(one.getKey(), one.getValue(), stop);
            } catch (IOException | RuntimeException e) {
                LOG.info("could not erase records of {} yet: {}", one.getKey(), e.getMessage());
            }
        }
    }

    private boolean mayBegin() {
        long now = System.nanoTime();
        absenceNanos = isNodeAbsent ? absenceNanos : now;
        isNodeAbsent = hasNodeDown();
        if (isNodeAbsent && now - absenceNanos < ABSENCE_MAX.toNanos()) {
            nextNanos = now + CATCH_UP.toNanos();
        }
        return now - nextNanos >= 0;
    }

    private boolean hasNodeDown() {
        return state.image().nodes().keySet().stream().anyMatch(state::isDown);
    }

    private void begin(Set<GroupId> groups) {
        nextNanos = System.nanoTime() + INTERVAL.toNanos();
        groups.forEach(group -> running.put(group, new Work(erasures.take(group))));
        List<Work> begun = groups.stream().map(running::get).toList();
        try {
            journals.get()
                    .erase(groups.stream().map(GroupId::uuid).collect(Collectors.toSet()))
                    .thenRun(() -> begun.forEach(work -> work.inJournals.complete(null)));
        } catch (IOException | RuntimeException e) { // a journal that fails stops the node
            LOG.warn("the journals keep erased records until the next start: {}", e.getMessage());
        }
    }

    private void advance(GroupId group, Work work, BooleanSupplier stop) throws IOException {
        if (!work.areSegmentsDone) {
            PartitionReplica replica = state.replica(group);
            work.areSegmentsDone = replica == null
                    ? partitions.lastWrittenMs(group) == 0
                    : replica.compaction().erase(work.offsets, WallClock.millis() - GRACE.toMillis(), stop);
        }
        if (work.areSegmentsDone && work.inJournals.isDone()) {
            erasures.done(group);
            running.remove(group);
            LOG.debug("{}: no file of this node has the erased records any more", group);
        }
    }
}
