package io.holdfast.storage.journal;

import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log and the vote of one group in a {@link Journal}. Changes are visible at once, and on disk after {@link Journal#flush}. Only
 * for the thread of the journal.
 */
public final class GroupLog {
    private static final long UNKNOWN = -1;

    private final UUID group;
    private final Journal journal;
    private final EntryIndex entries = new EntryIndex();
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
     * @throws DamagedLogException if the entry after the checkpoint is missing although later ones are here
     */
    public void open(long checkpointIndex, long checkpointTerm) throws DamagedLogException {
        long needs = start == UNKNOWN ? droppedTo : start;
        if (needs > checkpointIndex) {
            throw new DamagedLogException("the log of group " + group + " begins after " + needs
                    + ", but the last checkpoint has only the entries up to " + checkpointIndex);
        }
        if (start == UNKNOWN) {
            start = checkpointIndex;
            startTerm = checkpointTerm;
        }
        checkpointed(checkpointIndex);
        isOpen = true;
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

    private void append(long itsTerm, boolean isMembers, boolean lacksPayload, ByteBuffer data) throws IOException {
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
        }
    }

    // ---- recovery

    void replayEntry(
            long index,
            long itsTerm,
            long previousTerm,
            boolean isMembers,
            boolean lacksPayload,
            EntryIndex.Place place)
            throws DamagedLogException {
        if (start == UNKNOWN) { // the entries before are in files that were dropped
            start = index - 1;
            startTerm = previousTerm;
        }
        if (index != last() + 1 || previousTerm != termAt(last())) {
            throw new DamagedLogException("the journal has entry " + index + " of group " + group + " after entry "
                    + last() + " of term " + termAt(last()));
        }
        add(index, itsTerm, isMembers, place, null);
        entries.setLacksPayload(index, lacksPayload);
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
        if (from <= start) { // in recovery, if the entries before are in files that were dropped
            start = UNKNOWN;
            startTerm = UNKNOWN;
            droppedTo = from - 1;
        }
    }

    void replayReset(long index, long itsTerm) {
        replayTruncate(start + 1);
        start = index;
        startTerm = itsTerm;
    }

    void replayEnd(long index, long itsTerm) {
        if (start == UNKNOWN) { // the entries up to here are in files that were dropped
            start = index;
            startTerm = itsTerm;
        }
    }

    void replayVote(long newTerm, @Nullable String candidate) {
        term = newTerm;
        votedFor = candidate;
    }
}
