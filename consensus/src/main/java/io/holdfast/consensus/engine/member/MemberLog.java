package io.holdfast.consensus.engine.member;

import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The log and the vote of one member. A change is visible at once. It is on disk later, but never before an earlier change, except that
 * the entries after {@link #lastWritten} may reach the disk after later votes. After a crash, some of the last changes may be missing.
 */
public interface MemberLog {
    /** The entries after this index are here. Its term is known, too. Entries before it may be dropped at any time if a checkpoint has them. */
    long start();

    /** Index of the last entry; {@link #start} if there is none. */
    long last();

    /** The last entry that is on disk after the next flush. The entries after it wait for something else first. */
    long lastWritten();

    /** @param index from {@link #start} to {@link #last} */
    long termAt(long index);

    /**
     * Reads entries in order: no more than some size, and at least one unless the call finds that {@link #start} has passed it.
     *
     * @param from after {@link #start}, at most {@link #last}
     */
    List<Entry> read(long from);

    /** The changes of members among the entries after this index, by index. */
    SortedMap<Long, Members> membersAfter(long index);

    /** Whether the disk has room for an append of a leader with these entries. */
    default boolean hasRoomFor(List<Entry> entries, long leaderCommit) {
        return true;
    }

    /** Whether the log takes no entries of a leader until the member has a newer checkpoint. */
    default boolean isFull(long commit) {
        return false;
    }

    /** Adds the entry that follows the last one. */
    void append(Entry entry);

    /** Removes the entries from this index on. */
    void truncate(long from);

    /** Removes all entries. The next one follows this one, which a checkpoint has. */
    void reset(long index, long term);

    /** Stores the current term, and for whom this member has voted in it. */
    void vote(long term, @Nullable String votedFor);
}
