package io.holdfast.storage.journal;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log and the vote of one group in a {@link Journal}. Changes are visible at once, and on disk after {@link Journal#flush}. Only
 * for the thread of the journal.
 *
 * <p>If a start finds that entries are damaged or lost, the log begins after them. It then opens only with a checkpoint that has them. The
 * entries before this <em>gap</em> stay in a log of their own, for a recovery that has no better copy.
 */
public final class GroupLog {
    /** The start of a log that may have lost its last entries or its vote. No checkpoint reaches it. */
    static final long LOST_END = 1L << 62;

    public static final long ANY_TERM = -1;
    private static final long UNKNOWN = -1;

    private final UUID group;
    private final Journal journal;
    private EntryIndex entries = new EntryIndex();
    private final SortedSet<Long> changesOfMembers = new TreeSet<>();
    private long term;
    private @Nullable String votedFor;
    /** The entry before the first one that is here. */
    private long start = UNKNOWN;

    private long startTerm = UNKNOWN;
    /** While the start is unknown: the entries up to here were in files that are gone. */
    private long droppedTo = UNKNOWN;

    private boolean isOpen;
    /** A checkpoint on disk has the entries up to here. */
    private long checkpointed;
    /** The data of entries before this one is not in memory. */
    private long heldFrom;
    /** Size of the records of the entries that no checkpoint has. */
    private long neededBytes;
    /** No file after this one removes entries of this log. */
    private long cutInFile;
    /** The entries before the last gap; null if there are none. */
    private @Nullable GroupLog beforeGap;
    /** Describes the damage that has made that gap; null if its file is gone. */
    private @Nullable String damage;
    /** The checkpoint with which the log has refused to open. */
    private long refusedCheckpoint = UNKNOWN;

    /**
     * An entry of the log.
     *
     * @param isMembers whether the data describes new members
     */
    public record LogEntry(long index, long term, boolean isMembers, ByteBuffer data) {}

    /** A copy of what the log knows about some consecutive entries, for another thread. */
    record Part(GroupLog log, long previousTerm, EntryIndex entries, Set<Long> changesOfMembers) {}

    GroupLog(UUID group, Journal journal) {
        this.group = group;
        this.journal = journal;
    }

    /**
     * Connects the log with the group's checkpoint. Call this before anything else.
     *
     * @throws DamagedLogException as {@link #checkContinues}
     */
    public void open(long checkpointIndex, long checkpointTerm) throws DamagedLogException {
        checkContinues(checkpointIndex);
        if (start == UNKNOWN) {
            start = checkpointIndex;
            startTerm = checkpointTerm;
        }
        checkpointed(checkpointIndex);
        isOpen = true;
    }

    /** Fails if the log lacks an entry after the checkpoint, or may have lost its end. */
    public void checkContinues(long checkpointIndex) throws DamagedLogException {
        refusedCheckpoint = checkpointIndex;
        checkHasEntriesAfter(checkpointIndex);
        refusedCheckpoint = UNKNOWN;
    }

    /** Negative unless the last {@link #checkContinues} has failed. */
    long refusedCheckpoint() {
        return refusedCheckpoint;
    }

    private void checkHasEntriesAfter(long index) throws DamagedLogException {
        if ((start == UNKNOWN ? droppedTo : start) > index) {
            throw new DamagedLogException((hasLostEnd()
                            ? "the Raft log may have lost its last entries: "
                            : "the Raft log lacks entries that no checkpoint has: ")
                    + (damage != null ? damage : "files of " + journal.folder() + " were damaged or lost"));
        }
    }

    /** Fails if the replica may have had an entry after both its checkpoint and the {@link #last} one. */
    public void checkEnd(long checkpointIndex) throws DamagedLogException {
        checkHasEntriesAfter(start == UNKNOWN ? checkpointIndex : LOST_END - 1);
    }

    /** Whether the replica may have had entries after the {@link #last} one, or a later vote. */
    public boolean hasLostEnd() {
        return start == LOST_END;
    }

    /**
     * The intact entries that follow this one, until they have about this size. They can be before a gap. Empty at the end of the log.
     *
     * @param itsTerm negative, such as {@link #ANY_TERM}, if it is unknown
     * @throws DamagedLogException if the next entry is damaged or may be lost
     */
    public List<LogEntry> readAfter(long index, long itsTerm, int bytesMax) throws IOException {
        GroupLog part = parts().filter(one -> one.start <= index && index < one.last())
                .filter(one -> itsTerm < 0 || one.termAt(index) == itsTerm)
                .reduce((earlier, later) -> later)
                .orElse(null);
        if (part == null) {
            checkHasEntriesAfter(index);
            return List.of();
        }
        List<LogEntry> found = new ArrayList<>();
        try {
            for (long next = index + 1, bytes = 0; next <= part.last() && bytes < bytesMax; next++) {
                found.add(part.read(next));
                bytes += Batch.ENTRY_BYTES + part.sizeOf(next);
            }
        } catch (IllegalStateException e) {
            if (found.isEmpty()) {
                throw new DamagedLogException(String.valueOf(e.getMessage()));
            }
        }
        return found;
    }

    /** Whether an entry lacks its payload, also before a gap. */
    public boolean lacksAnyPayload() {
        return parts().anyMatch(part -> part.lastWithoutPayload(0) > 0);
    }

    boolean hasGap() {
        return beforeGap != null || damage != null;
    }

    /** The logs before the gaps, oldest first, and then this one. */
    Stream<GroupLog> parts() {
        if (beforeGap == null) {
            return Stream.of(this);
        }
        Deque<GroupLog> parts = new ArrayDeque<>();
        for (GroupLog part = this; part != null; part = part.beforeGap) {
            parts.addFirst(part);
        }
        return parts.stream();
    }

    /** Whether the group's checkpoint is known. */
    boolean isOpen() {
        return isOpen;
    }

    UUID group() {
        return group;
    }

    public long term() {
        return term;
    }

    /** For whom this node has voted in the {@link #term}; null if for nobody. */
    public @Nullable String votedFor() {
        return votedFor;
    }

    /** Index of the entry before the first one that is here. */
    public long start() {
        return start;
    }

    public long last() {
        return entries.isEmpty() ? start : entries.last();
    }

    /**
     * The term of an entry.
     *
     * @param index from {@link #start} to {@link #last}
     */
    public long termAt(long index) {
        return index == start ? startTerm : entries.termAt(index);
    }

    /** Indexes of the entries that change the members. */
    public SortedSet<Long> changesOfMembers() {
        return changesOfMembers;
    }

    /**
     * Reads an entry, from memory if possible.
     *
     * @throws IllegalStateException if the entry is damaged. The other logs stay usable
     */
    public LogEntry read(long index) throws IOException {
        ByteBuffer held = entries.dataOf(index);
        ByteBuffer data = held != null ? held.duplicate() : journal.read(entries.placeOf(index));
        return new LogEntry(index, entries.termAt(index), changesOfMembers.contains(index), data);
    }

    /** Size of an entry's data in bytes. */
    public int sizeOf(long index) {
        return entries.placeOf(index).length();
    }

    /** Whether the entry was added by {@link #appendWithoutPayload}. */
    public boolean lacksPayload(long index) {
        return entries.lacksPayload(index);
    }

    /** The last entry that lacks its payload; {@code after} if no later one does. */
    public long lastWithoutPayload(long after) {
        for (long index = last(); index > Math.max(after, start); index--) {
            if (lacksPayload(index)) {
                return index;
            }
        }
        return after;
    }

    /** The last entry that a checkpoint is known to have. */
    private long checkpointed() {
        return Math.max(checkpointed, start);
    }

    /** Size of the entries that no checkpoint has. */
    public long neededBytes() {
        return neededBytes;
    }

    /**
     * Whether this log should take no entries until its next checkpoint: it needs more than all logs have left of {@link
     * JournalSettings#neededBytesMax}. One log can thus use half of the limit, two logs a third each, and the others always have room.
     *
     * @param commit the last committed entry. A log is not full if a checkpoint could free nothing, because a new leader needs an entry of
     *     its own to commit the earlier ones
     */
    public boolean isFull(long commit) {
        return neededBytes > room() && commit > checkpointed();
    }

    /** Whether the log has used two thirds of what makes it {@link #isFull full}. Its next checkpoint must not wait. */
    public boolean isNearlyFull() {
        return neededBytes > Math.max(0, room() / 2);
    }

    long indexBytes() {
        return (long) entries.capacity() * EntryIndex.BYTES_PER_ENTRY;
    }

    long room() {
        return journal.room();
    }

    // ---- changes

    /** Adds the next entry. Its data is kept while there is room in memory. */
    public void append(long itsTerm, boolean isMembers, ByteBuffer data) throws IOException {
        append(itsTerm, isMembers, false, data);
    }

    /** Adds the next entry, whose payload is on disk elsewhere. Versions before feature level 2 cannot open the journal afterwards. */
    public void appendWithoutPayload(long itsTerm, ByteBuffer data) throws IOException {
        append(itsTerm, false, true, data);
    }

    void append(long itsTerm, boolean isMembers, boolean lacksPayload, ByteBuffer data) throws IOException {
        long index = last() + 1;
        long previousTerm = termAt(last());
        Batch batch = journal.batch();
        int position = batch.entry(group, index, itsTerm, previousTerm, isMembers, lacksPayload, data);
        boolean isHeld = journal.hold(data.remaining());
        add(index, itsTerm, isMembers, journal.placeInBatch(position, data.remaining()), isHeld ? alone(data) : null);
        entries.setLacksPayload(index, lacksPayload);
    }

    /** The data without the rest of its array, for example the other entries of a message. */
    private static ByteBuffer alone(ByteBuffer data) {
        boolean isSmallPart = data.hasArray() && data.array().length > 2 * data.remaining();
        return isSmallPart
                ? ByteBuffer.allocate(data.remaining()).put(data.duplicate()).flip()
                : data;
    }

    private void add(long index, long itsTerm, boolean isMembers, EntryIndex.Place place, @Nullable ByteBuffer data) {
        entries.add(index, itsTerm, place, data);
        count(index, index, 1);
        if (isMembers) {
            changesOfMembers.add(index);
        }
    }

    /** Adds the needed entries of this range to the needed bytes, or subtracts them. */
    private void count(long from, long to, int sign) {
        long bytes = 0;
        for (long index = Math.max(from, checkpointed() + 1); index <= Math.min(to, last()); index++) {
            bytes += Batch.ENTRY_BYTES + sizeOf(index);
        }
        neededBytes += sign * bytes;
        journal.needs(sign * bytes);
    }

    /** Removes the entries from this index on. */
    public void truncate(long from) throws IOException {
        journal.batch().truncate(group, from);
        replayTruncate(from);
    }

    /** Removes all entries. The next one follows this one, which a checkpoint on disk has. */
    public void reset(long index, long itsTerm) throws IOException {
        journal.batch().reset(group, index, itsTerm);
        replayReset(index, itsTerm);
        checkpointed = index;
    }

    public void vote(long newTerm, @Nullable String candidate) throws IOException {
        journal.batch().vote(group, newTerm, candidate);
        replayVote(newTerm, candidate);
    }

    /** The data of the entries up to this index, which must be here, need not be kept in memory. */
    public void forgetData(long upTo) {
        for (long index = Math.max(heldFrom, start + 1); index <= upTo; index++) {
            journal.release(entries.forgetData(index));
        }
        heldFrom = Math.max(heldFrom, upTo + 1);
    }

    /** A checkpoint on disk has the entries up to this index. The journal may drop them. */
    public void checkpointed(long index) {
        count(0, index, -1);
        checkpointed = Math.max(checkpointed, index);
        if (index >= start) {
            closeGaps();
        }
    }

    private void closeGaps() {
        for (; beforeGap != null; beforeGap = beforeGap.beforeGap) {
            beforeGap.replayTruncate(beforeGap.start + 1);
        }
        damage = null;
    }

    /**
     * The replica is closed with a checkpoint of this entry. If that is the last one, the log is emptied: a start does not know the
     * checkpoint of a replica that stays closed, and would keep its entries for ever.
     */
    public void closed(long checkpointIndex) throws IOException {
        checkpointed(checkpointIndex);
        if (checkpointIndex == last() && !entries.isEmpty()) {
            reset(checkpointIndex, termAt(checkpointIndex));
        }
    }

    // ---- for the journal

    /** Number of the first file that this log needs; {@link Long#MAX_VALUE} if it needs none. */
    long firstNeededFile() {
        long needed = checkpointed() + 1;
        return needed > last() ? Long.MAX_VALUE : entries.placeOf(needed).file();
    }

    /** A rewrite of this log's entries must include this file, because a truncation relies on the entries that it removes. */
    long cutInFile() {
        return cutInFile;
    }

    /** Size of the needed entries in the files up to this one. */
    long neededBytesUpTo(long file) {
        long bytes = 0;
        for (long index = checkpointed() + 1; isIn(index, file); index++) {
            bytes += Batch.ENTRY_BYTES + sizeOf(index);
        }
        return bytes;
    }

    private boolean isIn(long index, long lastFile) {
        return index > start && index <= last() && entries.placeOf(index).file() <= lastFile;
    }

    /** The needed entries in the files up to this one. */
    Part neededUpTo(long file) {
        EntryIndex copy = new EntryIndex();
        for (long index = checkpointed() + 1; isIn(index, file); index++) {
            copy.add(index, entries.termAt(index), entries.placeOf(index), null);
            copy.setLacksPayload(index, lacksPayload(index));
        }
        return new Part(this, termAt(checkpointed()), copy, Set.copyOf(changesOfMembers));
    }

    /** The entries of the part are in a new file, which replaces all files up to its number. The log may have changed since the copy. */
    void rewritten(Part part, long file) {
        EntryIndex moved = part.entries();
        while (start + 1 < moved.first() && isIn(start + 1, file)) {
            dropFirst();
        }
        for (long index = start + 1; isIn(index, file); index++) {
            entries.move(index, moved.placeOf(index));
        }
    }

    /** Forgets the entries in files before this one. */
    void dropFilesBefore(long file) {
        while (isIn(start + 1, file - 1)) {
            dropFirst();
        }
    }

    private void dropFirst() {
        long first = start + 1;
        startTerm = entries.termAt(first);
        start = first;
        journal.release(entries.forgetData(first));
        entries.dropTo(first);
        changesOfMembers.remove(first);
    }

    /** Gives back what the log takes of the journal's limits. */
    void deleted() {
        closeGaps();
        replayTruncate(start + 1);
    }

    /** Also writes that there was no vote yet, because a missing log means that votes were lost. */
    void writeVote(Batch batch) {
        batch.vote(group, term, votedFor);
    }

    /** Writes where the log ends, so that a start notices if earlier files are lost whose entries no checkpoint has. */
    void writeEnd(Batch batch) {
        if (start != UNKNOWN) {
            batch.end(group, last(), termAt(last()));
        } else if (droppedTo != UNKNOWN) { // the term of that entry is unknown
            batch.truncate(group, droppedTo + 1);
        }
    }

    // ---- recovery

    /** The entry follows the last one. */
    void replayEntry(BatchRecords.Entry entry, EntryIndex.Place place) {
        add(entry.index(), entry.term(), entry.isMembers(), place, null);
        entries.setLacksPayload(entry.index(), entry.lacksPayload());
    }

    void replayTruncate(long from) {
        count(from, last(), -1);
        cutInFile = journal.lastFile();
        for (long index = Math.max(from, start + 1); index <= last(); index++) {
            journal.release(entries.forgetData(index));
        }
        heldFrom = Math.min(heldFrom, from);
        entries.truncate(from);
        changesOfMembers.tailSet(from).clear();
        if (from <= start || start == UNKNOWN) { // in recovery, if the entries before are in files that were dropped
            start = UNKNOWN;
            startTerm = UNKNOWN;
            droppedTo = from - 1;
        }
    }

    void replayReset(long index, long itsTerm) {
        closeGaps();
        replayTruncate(start + 1);
        start = index;
        startTerm = itsTerm;
    }

    /**
     * The log ended with this entry at this point of the journal.
     *
     * @param cause describes the damage, in case the entry is not here
     */
    void replayEnd(long index, long itsTerm, @Nullable String cause) {
        if (start != UNKNOWN && start <= index && index <= last() && termAt(index) == itsTerm) {
            if (index < last()) { // a lost batch has removed the later entries
                replayTruncate(index + 1);
            }
            return;
        }
        if (!entries.isEmpty()) {
            beginGap();
        }
        damage = cause != null ? cause : damage;
        start = index; // without damage, the entries up to here are in files that were dropped
        startTerm = itsTerm;
    }

    private void beginGap() {
        GroupLog before = new GroupLog(group, journal);
        before.beforeGap = beforeGap;
        before.start = start;
        before.startTerm = startTerm;
        before.entries = entries;
        before.changesOfMembers.addAll(changesOfMembers);
        before.neededBytes = neededBytes;
        before.cutInFile = cutInFile;
        beforeGap = before;
        entries = new EntryIndex();
        changesOfMembers.clear();
        neededBytes = 0;
    }

    void replayVote(long newTerm, @Nullable String candidate) {
        term = newTerm;
        votedFor = candidate;
    }
}
