package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.copy.Pages;
import io.holdfast.client.BackupCut;
import io.holdfast.client.BackupCuts;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.TopicPartition;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Lets the cluster take the cut, and holds its records until this object is closed. See docs/design/backups.md. */
final class AtomicCut implements CutSource {
    private static final long RENEW_SECONDS = 5;
    private static final Duration COMMIT_WAIT = Duration.ofSeconds(5);
    private static final Duration COMMIT_WAIT_MAX = Duration.ofSeconds(30);

    private final HoldfastClient client;
    private final BackupCuts cuts;
    private final BatchCopier copier;
    private final long holdId = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final ScheduledExecutorService renewals = Executors.newSingleThreadScheduledExecutor();
    private boolean holdsSchedules;
    private long generation;
    private String time = "";

    AtomicCut(HoldfastClient client, BatchCopier copier) {
        this.client = client;
        this.cuts = client.backups().cuts();
        this.copier = copier;
        generation = hold(false);
        renewals.scheduleWithFixedDelay(this::renew, RENEW_SECONDS, RENEW_SECONDS, TimeUnit.SECONDS);
    }

    private synchronized long hold(boolean schedules) {
        holdsSchedules = schedules;
        return cuts.hold(holdId, schedules);
    }

    private synchronized void renew() {
        try {
            if (!renewals.isShutdown()) {
                hold(holdsSchedules);
            }
        } catch (HoldfastException e) {
            // The next renewal can be in time. If not, finish() finds another generation.
        }
    }

    @Override
    public BackupCut take(Schedules schedules) throws IOException {
        hold(true);
        BackupCut cut = ask();
        time = BackupRun.now();
        for (BackupCut.Log log : cut.logs()) {
            long count = log.partitions().stream()
                    .mapToLong(partition -> partition.schedule().records())
                    .sum();
            if (count > 0 && !log.deleted()) {
                storeScheduled(log, count, schedules);
            }
        }
        hold(false);
        for (BackupCut.Log log : cut.logs()) {
            if (!log.deleted() && log.partitions().stream().anyMatch(partition -> partition.skipped() > 0)) {
                Deletions.skipping(() -> copier.checkSkippedOffsets(log.topic()));
            }
        }
        return cut;
    }

    private BackupCut ask() {
        try {
            return cuts.take(COMMIT_WAIT);
        } catch (HoldfastException e) {
            if (!e.isRetryable()) {
                throw e;
            }
            Output.error("no cut yet, so commits may wait up to " + COMMIT_WAIT_MAX.toSeconds()
                    + " s for the next attempt (" + e.getMessage() + ")");
            return cuts.take(COMMIT_WAIT_MAX);
        }
    }

    /** The count finds a record that a leader has appended before it knew of the hold. */
    private void storeScheduled(BackupCut.Log log, long count, Schedules schedules) throws IOException {
        AtomicLong listed = new AtomicLong();
        AtomicLong stored = new AtomicLong();
        Deletions.skipping(() -> {
            schedules.store(
                    log.topic(),
                    Pages.scheduled(client, log.topic())
                            .filter(one -> one.partition() < log.partitions().size()
                                    && log.partitions()
                                            .get(one.partition())
                                            .schedule()
                                            .includes(one))
                            .peek(one -> listed.incrementAndGet()));
            stored.set(listed.get());
        });
        if (stored.get() != count) {
            hold(false);
            throw new StaleCutException(
                    "scheduled records of topic " + log.topic().name() + " left during the backup");
        }
    }

    @Override
    public Range copy(BackupCut.Log log, int partition, String id) throws IOException {
        BackupCut.Partition cut = log.partitions().get(partition);
        TopicPartition source = BatchCopier.partition(log.topic(), partition);
        List<Long> open = cut.uncommitted();
        long end = cut.end();
        // A copy of a stream takes its gaps only if it reaches the end that they name.
        boolean keepsEnd = log.topic().config().stream() != null;
        while (!keepsEnd && !open.isEmpty() && open.get(open.size() - 1) == end) { // only committed records need a tail
            end = open.get(open.size() - 2);
            open = open.subList(0, open.size() - 2);
        }
        Snapshot.Tail tail = open.isEmpty() ? null : new Snapshot.Tail(open.get(0), id);
        Range range = new Range(cut.start(), end, cut.skipped(), tail);
        try {
            copier.copy(cuts::read, source, range.start(), range.sharedEnd());
            if (tail != null) {
                copier.copyTail(cuts::read, source, tail, end, open);
            }
        } catch (HoldfastException e) {
            if (!Deletions.explain(e)) {
                throw e;
            }
            throw new StaleCutException("topic " + source.topic() + " was deleted during the backup");
        }
        return range;
    }

    @Override
    public CutPart finish(BackupCut cut) throws StaleCutException {
        long before = generation;
        generation = hold(false);
        if (generation != before) {
            throw new StaleCutException(
                    "the cluster did not hear from the backup for 30 s, and may have deleted records");
        }
        return CutPart.of(cut, time);
    }

    @Override
    public synchronized void close() {
        renewals.shutdown();
        try {
            cuts.release(holdId);
        } catch (HoldfastException e) {
            // The hold ends by itself.
        }
    }
}
