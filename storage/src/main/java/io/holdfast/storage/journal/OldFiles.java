package io.holdfast.storage.journal;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when files leave the journal: if there are too many, if they are too old or damaged, or for an {@link Erasure}. Files leave oldest first. A file
 * that no group needs is dropped. If a group takes no checkpoint, a {@link JournalRewrite} keeps its entries. Only for the writer of the journal.
 */
final class OldFiles implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(OldFiles.class);
    /** Time for checkpoints, before a file that is too old or damaged is rewritten. */
    private static final long PATIENCE_MS = 7_000;
    /** Pause after a rewrite that has failed, for example because the disk is too full. */
    private static final long RETRY_MS = 30_000;

    private final Path folder;
    private final JournalSettings settings;
    private final NavigableMap<Long, JournalFile> files;
    private final Collection<GroupLog> logs;
    private final SpareFiles spares;
    private final FileWorker work;
    private final AtomicLong damagedFiles = new AtomicLong();
    private final List<Erasure> erasures = new ArrayList<>();
    private @Nullable JournalRewrite rewrite;
    /** Since when a group needs a file that is too old or damaged. */
    private long waitingSinceMs = JournalFile.NEVER;

    private long abandonedAtMs = JournalFile.NEVER;

    OldFiles(
            Path folder,
            JournalSettings settings,
            NavigableMap<Long, JournalFile> files,
            Collection<GroupLog> logs,
            SpareFiles spares,
            FileWorker work) {
        this.folder = folder;
        this.settings = settings;
        this.files = files;
        this.logs = logs;
        this.spares = spares;
        this.work = work;
    }

    /** Returns false if the file has been replaced on disk already. */
    boolean damaged(JournalFile file) {
        if (rewrite != null && rewrite.isComplete() && rewrite.replaced().contains(file)) {
            return false;
        }
        if (!file.isDamaged()) {
            LOG.error("{} is damaged. The node replaces it; check its disk", file);
            damagedFiles.incrementAndGet();
            file.damaged();
        }
        return true;
    }

    long damagedFiles() {
        return damagedFiles.get();
    }

    void add(Erasure erasure) {
        erasures.add(erasure);
    }

    boolean erases(long file) {
        return erasures.stream().anyMatch(erasure -> erasure.lastFile() >= file);
    }

    /** Ends the erasures whose files are gone. The {@link FileWorker} deletes them first. */
    void endErasures() {
        List.copyOf(erasures).stream()
                .filter(erasure -> erasure.lastFile() < files.firstKey())
                .forEach(this::end);
    }

    private void end(Erasure erasure) {
        erasures.remove(erasure);
        work.add(() -> erasure.done().complete(null));
    }

    /** The logs that should get a checkpoint. */
    List<GroupLog> needing() {
        int half = settings.filesMax() / 2;
        long upTo = Math.max(files.size() > half ? files.lastKey() - half : 0, lastUnwanted(settings.nowMs()));
        return logs.stream()
                .filter(log -> log.firstNeededFile() <= upTo || log.isNearlyFull())
                .toList();
    }

    private List<GroupLog> needing(long lastFile) {
        return parts().filter(log -> log.firstNeededFile() <= lastFile).toList();
    }

    private Stream<GroupLog> parts() {
        return logs.stream().flatMap(GroupLog::parts);
    }

    /** Number of the last file that is too old, damaged or to be erased; 0 if there is none. A damaged file stays while a log lacks its entries, because a disk may read it at the next start. */
    private long lastUnwanted(long nowMs) {
        return files.descendingMap().values().stream()
                .filter(file -> (file.isDamaged() && logs.stream().noneMatch(GroupLog::hasGap))
                        || file.isOlder(settings.expiryMs(), nowMs)
                        || erasures.stream().anyMatch(one -> one.isDue(nowMs) && file.number() <= one.lastFile()))
                .mapToLong(JournalFile::number)
                .findFirst()
                .orElse(0);
    }

    /** Returns false if the journal must first begin a new file. */
    boolean shrink(long nowMs) {
        if (!takeRewritten(nowMs)) {
            return true;
        }
        long unwanted = lastUnwanted(nowMs);
        long upTo = Math.max(unwanted, files.lastKey() - settings.filesMax());
        if (upTo < files.firstKey()) {
            return true;
        }
        if (!hasVotesAfter(upTo)) {
            return false;
        }
        dropUnneeded(upTo, unwanted);
        if (abandonedAtMs <= nowMs && nowMs - abandonedAtMs < RETRY_MS) {
            return true;
        }
        boolean isWaiting = unwanted >= files.firstKey();
        waitingSinceMs = isWaiting ? Math.min(waitingSinceMs, nowMs) : JournalFile.NEVER;
        if (isWaiting && nowMs - waitingSinceMs >= PATIENCE_MS) {
            return rewrite(withTruncations(unwanted), nowMs);
        }
        if (files.size() <= 2 * settings.filesMax()) {
            return true;
        }
        long last = withTruncations(upTo);
        return !isWorthRewriting(last) || rewrite(last, nowMs);
    }

    /** A start that could not write leaves a file without votes. */
    private boolean hasVotesAfter(long number) {
        return files.tailMap(number, false).values().stream().anyMatch(file -> file.end() > 0 || logs.isEmpty());
    }

    private void dropUnneeded(long upTo, long unwanted) {
        long needed = parts().mapToLong(GroupLog::firstNeededFile).min().orElse(Long.MAX_VALUE);
        long kept = Math.min(needed, upTo + 1);
        parts().forEach(log -> log.dropFilesBefore(kept));
        while (files.firstKey() < kept) {
            JournalFile file = files.pollFirstEntry().getValue();
            boolean isReusable = file.number() > unwanted && !file.isDamaged() && file.end() < 2 * settings.fileBytes();
            spares.drop(file, isReusable ? 2 * settings.filesMax() - files.size() : 0);
        }
    }

    /** The last file of a rewrite that includes at least this one. */
    private long withTruncations(long number) {
        long last =
                needing(number).stream().mapToLong(GroupLog::cutInFile).max().orElse(0);
        return last <= number ? number : withTruncations(last);
    }

    /**
     * Whether a rewrite would free at least half of these files. A log that has not been opened since the start waits longer, because the
     * group's checkpoint may have all its entries.
     */
    private boolean isWorthRewriting(long last) {
        List<GroupLog> needing = needing(last);
        if (files.size() <= 4 * settings.filesMax() && !needing.stream().allMatch(GroupLog::isOpen)) {
            return false;
        }
        long bytes = files.headMap(last, true).values().stream()
                .mapToLong(JournalFile::end)
                .sum();
        return needing.stream().mapToLong(log -> log.neededBytesUpTo(last)).sum() <= bytes / 2;
    }

    private boolean rewrite(long last, long nowMs) {
        if (!hasVotesAfter(last)) {
            return false;
        }
        long nextSequence = files.higherEntry(last).getValue().firstSequence();
        JournalRewrite begun = new JournalRewrite(
                folder, files.headMap(last, true), nextSequence, 2 * settings.fileBytes(), needing(last));
        rewrite = begun;
        waitingSinceMs = JournalFile.NEVER;
        work.add(() -> begun.run(work));
        takeRewritten(nowMs);
        return true;
    }

    /** Returns false while a rewrite is under way. */
    private boolean takeRewritten(long nowMs) {
        JournalRewrite done = rewrite;
        if (done == null) {
            return true;
        }
        if (done.isAbandoned()) {
            abandonedAtMs = nowMs;
            rewrite = null;
            return true;
        }
        JournalFile file = done.result();
        if (file == null) {
            return false;
        }
        Set<GroupLog> moved = new HashSet<>();
        for (GroupLog.Part part : done.parts()) {
            part.log().rewritten(part, file.number());
            moved.add(part.log());
        }
        parts().filter(log -> !moved.contains(log)).forEach(log -> log.dropFilesBefore(file.number() + 1));
        files.headMap(file.number(), true).clear();
        files.put(file.number(), file);
        file.usedAt(nowMs);
        done.replaced().forEach(replaced -> work.add(replaced::close)); // only this frees their space
        rewrite = null;
        followRewrite(file.number(), moved);
        return true;
    }

    /** The new file has the number of a replaced one, but only the entries of the moved logs. */
    private void followRewrite(long file, Set<GroupLog> moved) {
        for (Erasure erasure : List.copyOf(erasures)) {
            if (moved.stream().anyMatch(log -> erasure.groups().contains(log.group()))) {
                erasures.set(erasures.indexOf(erasure), erasure.upTo(file));
            } else if (erasure.lastFile() <= file) {
                end(erasure);
            }
        }
    }

    /** Call it when the {@link FileWorker} has finished. */
    @Override
    public void close() throws IOException {
        JournalFile file = rewrite == null ? null : rewrite.result();
        if (file != null) {
            file.close();
        }
    }
}
