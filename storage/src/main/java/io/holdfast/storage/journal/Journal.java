package io.holdfast.storage.journal;

import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.FlushedMark;
import io.holdfast.storage.log.Pause;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft logs and the votes of all groups of a node. Groups write into one {@link Batch}, which one flush brings to disk. The next batch is
 * written only after that. So after a crash, at most the last batch is incomplete.
 *
 * <p>The files are the only place where entries are until a checkpoint of their group has them. After that, followers that lag are served
 * from them, until {@link OldFiles} drops them. Each file begins with the votes and ends of all logs, so no file needs an earlier one.
 *
 * <p>One thread at a time, but another may read flushed entries during a {@link #flush}.
 * A thread must not be interrupted, because that would close the files. After an I/O error, the journal accepts nothing
 * any more, and the process must be replaced.
 */
public final class Journal implements Closeable {
    private static final Logger LOG = LoggerFactory.getLogger(Journal.class);
    private static final int FINDINGS_LOGGED = 10;
    /** A file without entries that earlier versions leave if they end during a rewrite. */
    static final String OLD_GUARD = "0000000000-0000000000000000-0000000000000000.journal";

    /** Such batches make their file grow by themselves. To write zeros first would take longer than it saves. */
    private static final int LARGE_BATCH_BYTES = 128 << 10;

    private final Path folder;
    private final JournalSettings settings;
    private final Map<UUID, GroupLog> groups = new HashMap<>();
    private final TreeMap<Long, JournalFile> files = new TreeMap<>();
    private final FileWorker work;
    private final SpareFiles spares;
    private final OldFiles old;
    private final Batch batch = new Batch();
    private final FlushedMark mark;
    private final EndsFile ends;
    private long sequence;
    private long heldBytes;
    private long heldBytesMax = Long.MAX_VALUE;
    private long neededBytes;
    private long flushes;
    private long entriesInFile;
    private long entriesInFileMax = Long.MAX_VALUE;

    /** Also after a start, because the last file may end with an incomplete batch. */
    private boolean beginsNewFile;

    private @Nullable IOException failure;

    private Journal(Path folder, JournalSettings settings, FileWorker work) {
        this.folder = folder;
        this.settings = settings;
        this.mark = new FlushedMark(folder);
        this.work = work;
        this.ends = new EndsFile(folder);
        this.spares = new SpareFiles(folder, settings, work);
        this.old = new OldFiles(folder, settings, files, groups.values(), spares, work);
    }

    /** Opens the journal in a folder, which is created if it does not exist. Logs that are damaged refuse to {@link GroupLog#open open}. */
    public static Journal open(Path folder, JournalSettings settings) throws IOException {
        return open(folder, settings, Journal::inNewThread);
    }

    /** As {@link #open}, for groups that store their votes elsewhere. Their logs do not depend on the votes here. */
    public static Journal openWithoutVotes(Path folder, JournalSettings settings) throws IOException {
        return open(folder, settings, worker(folder, Journal::inNewThread), false);
    }

    private static void inNewThread(Runnable step) {
        Thread thread = new Thread(step, "journal-files");
        thread.setDaemon(true);
        thread.start();
    }

    /** @param executor runs the {@link FileWorker} */
    static Journal open(Path folder, JournalSettings settings, Executor executor) throws IOException {
        return open(folder, settings, worker(folder, executor), true);
    }

    private static FileWorker worker(Path folder, Executor executor) {
        return new FileWorker(executor, () -> Files.getFileStore(folder).getUsableSpace());
    }

    static Journal open(Path folder, JournalSettings settings, FileWorker work, boolean hasVotes) throws IOException {
        DurableDirectory.create(folder);
        Journal journal = new Journal(folder, settings, work);
        boolean isOpen = false;
        try {
            Map<JournalFile, FileTime> written = journal.openFiles();
            journal.recover(hasVotes);
            journal.removeLeftovers(written);
            isOpen = true;
            return journal;
        } finally {
            if (!isOpen) {
                journal.close();
            }
        }
    }

    /** Returns when each file was last written. */
    private Map<JournalFile, FileTime> openFiles() throws IOException {
        for (Path path : list()) {
            if (path.toString().endsWith(JournalRewrite.COMPLETE)) {
                JournalRewrite.finish(folder, path);
            }
        }
        Map<JournalFile, FileTime> written = new HashMap<>();
        for (Path path : list()) {
            if (JournalFile.numberOf(path) > 0) {
                JournalFile file = JournalFile.open(path, path);
                files.put(file.number(), file);
                FileTime time = Files.getLastModifiedTime(path);
                file.usedAt(time.toMillis() - settings.fileAgeMsMax());
                written.put(file, time);
            }
        }
        return written;
    }

    private void recover(boolean hasVotes) throws IOException {
        OptionalLong flushed = FlushedMark.find(folder);
        JournalRecovery.Result found =
                new JournalRecovery(folder, files, ends.read(), new LogReplay(this, hasVotes)).run(flushed);
        sequence = found.next();
        beginsNewFile = true;
        if (!found.findings().isEmpty()) {
            LOG.error(
                    "check the disk: the journal is damaged. Only replicas that need the lost bytes stay closed. {}",
                    String.join(
                            "; ",
                            found.findings().stream().limit(FINDINGS_LOGGED).toList()));
            found.damaged().forEach(old::damaged);
            beginFile(); // before a new mark hides the loss, the journal must say what is known of each log
            flush();
        }
        if (flushed.isEmpty()) {
            mark.create(sequence - 1);
        }
        seal();
    }

    public Path folder() {
        return folder;
    }

    private List<Path> list() throws IOException {
        try (var paths = Files.list(folder)) {
            return paths.toList();
        }
    }

    private void removeLeftovers(Map<JournalFile, FileTime> written) throws IOException {
        for (Path path : list()) {
            if (path.toString().endsWith(SpareFiles.SUFFIX)
                    || path.toString().endsWith(JournalRewrite.INCOMPLETE)
                    || path.endsWith(OLD_GUARD)) {
                spares.delete(path);
            }
        }
        written.forEach((file, time) -> work.add(() -> {
            file.cut();
            if (!Files.getLastModifiedTime(file.path()).equals(time)) { // a start must not make a file younger
                Files.setLastModifiedTime(file.path(), time);
            }
        }));
    }

    /** The log of a group, which is created if it does not exist. */
    public GroupLog group(UUID id) {
        return groups.computeIfAbsent(id, added -> new GroupLog(added, this));
    }

    /** The groups that have a log here. */
    public Collection<UUID> groups() {
        return Collections.unmodifiableSet(groups.keySet());
    }

    /** Deletes the log and the vote of a group. */
    public void delete(UUID id) throws IOException {
        GroupLog log = groups.get(id);
        if (log != null) {
            batch().delete(id);
            replayDelete(id);
        }
    }

    void replayDelete(UUID id) {
        GroupLog log = groups.remove(id);
        if (log != null) {
            log.deleted();
        }
    }

    // ---- writing

    /** The batch for further records. */
    Batch batch() throws IOException {
        checkUsable();
        if (batch.isEmpty() && (beginsNewFile || files.lastEntry().getValue().end() >= settings.fileBytes())) {
            beginFile();
        }
        return batch;
    }

    private void checkUsable() throws IOException {
        failure = failure == null ? work.failure() : failure;
        if (failure != null) {
            throw new IOException("the journal stopped at an earlier I/O error: " + failure.getMessage(), failure);
        }
    }

    private void beginFile() throws IOException {
        if (!files.isEmpty()) {
            work.add(files.lastEntry().getValue()::cut);
        }
        try {
            Path path = JournalFile.newPath(folder, lastFile() + 1, sequence);
            SpareFiles.Spare spare = spares.take();
            if (spare != null) {
                Files.move(spare.path(), path);
            }
            JournalFile file = JournalFile.open(path, path);
            files.put(file.number(), file);
            if (spare != null && spare.hasEntries()) {
                file.usedAt(settings.nowMs());
            }
            DurableDirectory.force(folder);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        beginsNewFile = false;
        entriesInFile = 0;
        groups.values().forEach(log -> log.writeVote(batch));
        groups.values().forEach(log -> log.writeEnd(batch));
    }

    /** Number of the newest file; 0 if there is none. */
    long lastFile() {
        return files.isEmpty() ? 0 : files.lastKey();
    }

    EntryIndex.Place placeInBatch(int position, int length) {
        entriesInFile++;
        JournalFile file = files.lastEntry().getValue();
        if (!file.isUsed()) {
            file.usedAt(settings.nowMs());
        }
        return new EntryIndex.Place(file.number(), file.end() + position, length);
    }

    /** Size in bytes of what the next {@link #flush} writes; 0 if there is nothing to write. */
    public int unflushedBytes() {
        return batch.isEmpty() ? 0 : batch.size();
    }

    /** Returns when everything that was written is on disk. */
    public void flush() throws IOException {
        checkUsable();
        if (batch.isEmpty()) {
            return;
        }
        long began = System.nanoTime();
        try {
            files.lastEntry().getValue().append(batch, sequence);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
        Pause.FLUSH.since(began);
        flushes++;
        sequence++;
    }

    /**
     * Records which batches are flushed, so that a later start can tell a damaged or missing batch from an incomplete one. Call this after a
     * {@link #flush}, before anything relies on it.
     */
    public void seal() throws IOException {
        checkUsable();
        mark.set(sequence - 1);
    }

    public long flushes() {
        return flushes;
    }

    // ---- reading

    ByteBuffer read(EntryIndex.Place place) throws IOException {
        JournalFile file = files.get(place.file());
        if (file == null) {
            throw new IllegalStateException("the journal has dropped file " + place.file());
        }
        ByteBuffer bytes = ByteBuffer.allocate(Batch.CHECKSUM_BYTES + place.length());
        if (file == files.lastEntry().getValue() && place.position() >= file.end()) {
            batch.copy((int) (place.position() - file.end()), bytes);
        } else {
            file.read(bytes, place.position());
        }
        bytes.flip();
        if (bytes.remaining() < Batch.CHECKSUM_BYTES + place.length() || bytes.getInt() != Checksums.crc32c(bytes)) {
            old.damaged(file);
            throw new IllegalStateException(file.damageAt(place.position()) + ": an entry does not match its checksum");
        }
        return bytes.slice();
    }

    /** The data of entries that is in memory. */
    public long heldBytes() {
        return heldBytes;
    }

    /** Keeps no further data in memory beyond this size, even if the settings allow more. */
    public void holdAtMost(long bytes) {
        heldBytesMax = bytes;
    }

    /** Ends files of small entries early, so that {@link #indexBytes} stays near this size. An index is about two thirds full. */
    public void limitIndex(long bytes) {
        entriesInFileMax = Math.max(1, bytes * 2 / 3 / EntryIndex.BYTES_PER_ENTRY / settings.filesMax());
    }

    /** The heap for the terms and places of all entries. */
    public long indexBytes() {
        return groups.values().stream().mapToLong(GroupLog::indexBytes).sum();
    }

    /** Reserves memory for the data of an entry. Returns false if there is no room. */
    boolean hold(int bytes) {
        if (heldBytes + bytes > Math.min(heldBytesMax, settings.heldBytesMax())) {
            return false;
        }
        heldBytes += bytes;
        return true;
    }

    void release(int bytes) {
        heldBytes -= bytes;
    }

    void needs(long moreBytes) {
        neededBytes += moreBytes;
    }

    long room() {
        return settings.neededBytesMax() - neededBytes;
    }

    // ---- damage

    /** What is needed to check the flushed batches on another thread, oldest file first. */
    public List<FileCheck> checks() {
        return files.values().stream().map(FileCheck::new).toList();
    }

    /**
     * Has the file replaced, because its check has failed.
     *
     * @return false if that means nothing, because the file has left the journal or is about to
     */
    public boolean damaged(FileCheck check) {
        return has(check) && old.damaged(check.file());
    }

    /** Whether the file is still a part of the journal. */
    public boolean has(FileCheck check) {
        return check.file().equals(files.get(check.file().number()));
    }

    /** Number of files in which damage was found since the start. Any thread. */
    public long damagedFiles() {
        return old.damagedFiles();
    }

    // ---- size and age

    /** Size of all batches. */
    long bytes() {
        return files.values().stream().mapToLong(JournalFile::end).sum();
    }

    /**
     * The groups whose checkpoints would free the older half of a full journal, or files that are too old or damaged. Also those that will
     * soon be {@link GroupLog#isFull full}.
     */
    public List<UUID> groupsThatNeedOldFiles() {
        return old.needing().stream().map(GroupLog::group).toList();
    }

    /**
     * Has all present files leave the journal, because these groups have erased records. It takes some seconds, and needs a checkpoint
     * of each of these groups. The request does not survive a restart.
     *
     * @return completes when the files are deleted
     */
    public CompletableFuture<Void> erase(Set<UUID> erasing) {
        if (files.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        Erasure erasure = new Erasure(Set.copyOf(erasing), lastFile(), settings.nowMs(), new CompletableFuture<>());
        old.add(erasure);
        spares.erase(lastFile());
        return erasure.done();
    }

    /**
     * Lets files go that are too many, too old or damaged, and prepares the next one. Call this about once a second, after a {@link #flush}.
     * It may flush, too; slow work is done on another thread.
     */
    public void shrink() throws IOException {
        checkUsable();
        if (files.isEmpty()) {
            return;
        }
        long nowMs = settings.nowMs();
        spares.expire(nowMs);
        JournalFile last = files.lastEntry().getValue();
        if (!beginsNewFile
                && (last.isOlder(settings.fileAgeMsMax(), nowMs)
                        || entriesInFile >= entriesInFileMax
                        || old.erases(last.number())
                        || prepare(last))) {
            endFile();
        }
        if (!old.shrink(nowMs)) {
            endFile();
            old.shrink(nowMs);
        }
        old.endErasures();
        storeEnds(write -> work.add(write::run));
    }

    private void storeEnds(Executor writer) {
        if (flushes > 0 && failure == null && batch.isEmpty()) {
            ends.store(sequence - 1, groups.values(), writer);
        }
    }

    /** Has the next file prepared if flushes are small. Returns whether it should replace this one now. */
    private boolean prepare(JournalFile last) {
        long flushesOfFile = sequence - last.firstSequence();
        if (settings.prepareAfterBytes() == 0 || last.end() >= flushesOfFile * LARGE_BATCH_BYTES) {
            return false;
        }
        boolean isDue = last.end() >= (last.hasGrown() ? settings.prepareAfterBytes() : settings.fileBytes() / 2);
        if (isDue) {
            spares.prepareAfter(last);
        }
        return isDue && last.hasGrown() && !spares.isEmpty();
    }

    /** Continues in a new file, and brings the votes there. */
    private void endFile() throws IOException {
        flush();
        beginFile();
        flush();
        seal();
    }

    @Override
    public void close() throws IOException {
        work.finish();
        storeEnds(Runnable::run);
        old.close();
        mark.close();
        for (JournalFile file : files.values()) {
            file.close();
        }
    }
}
