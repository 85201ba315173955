package io.holdfast.consensus.engine.member;

import java.util.List;

/** The log of one member, and how much of it is on disk, equal to the leader's, and committed. */
final class LocalLog {
    private final MemberLog entries;
    private final Rules rules;
    private MembersHistory members;
    private long commit;
    /** Entries up to here are on disk. */
    private long flushed;
    /** Entries up to here are equal to those of the current term's leader. */
    private long matched;

    private int truncations;

    LocalLog(MemberLog entries, Checkpoint checkpoint, Rules rules) {
        this.entries = entries;
        this.rules = rules;
        if (checkpoint.index() < entries.start()) {
            throw new IllegalStateException(
                    "the log starts at " + entries.start() + ", after the checkpoint of " + checkpoint.index());
        }
        if (!has(checkpoint.index(), checkpoint.term())) {
            // A copied checkpoint was stored, but the log was not reset before the crash.
            entries.reset(checkpoint.index(), checkpoint.term());
        }
        this.commit = checkpoint.index();
        this.matched = commit;
        this.flushed = entries.last();
        this.members = new MembersHistory(commit, checkpoint.members(), entries.membersAfter(commit));
    }

    private boolean has(long index, long term) {
        return index <= entries.last() && entries.termAt(index) == term;
    }

    long start() {
        return entries.start();
    }

    long last() {
        return entries.last();
    }

    long termAt(long index) {
        return entries.termAt(index);
    }

    long lastTerm() {
        return entries.termAt(entries.last());
    }

    List<Entry> read(long from) {
        return entries.read(from);
    }

    long commit() {
        return commit;
    }

    MembersHistory members() {
        return members;
    }

    // ---- the leader's side

    /** Adds an entry of this member, which leads. */
    void append(Entry entry) {
        entries.append(entry);
        if (entry.members() != null) {
            members.add(entry.index(), entry.members());
        }
    }

    // ---- the follower's side

    /** Another member may lead from now on, with other entries after the committed ones. */
    void termBegins() {
        matched = commit;
    }

    /**
     * Takes over the leader's entries.
     *
     * @return -1, or, if this log does not have the entry before them, the index up to which it may be equal to the leader's
     */
    long accept(Message.Append message) {
        long previous = message.previousIndex();
        if (previous > last()
                || (previous >= start() && !rules.isSameEntry(termAt(previous), message.previousTerm()))) {
            long hint = Math.min(previous - 1, last());
            while (hint > commit && termAt(hint) > message.previousTerm()) {
                hint--;
            }
            return Math.max(hint, commit);
        }
        for (Entry entry : message.entries()) {
            if (entry.index() > start() && !has(entry.index(), entry.term())) {
                if (entry.index() <= last()) {
                    truncate(entry.index());
                }
                append(entry);
            }
        }
        matched = Math.max(matched, previous + message.entries().size());
        return -1;
    }

    private void truncate(long from) {
        if (from <= commit) {
            throw new IllegalStateException(
                    "the leader has another entry " + from + ", but " + commit + " is committed");
        }
        entries.truncate(from);
        members.truncate(from);
        flushed = Math.min(flushed, from - 1);
        truncations++;
    }

    /** Returns whether entries are committed that were not before. */
    boolean learnCommit(long leadersCommit) {
        return commitTo(Math.min(leadersCommit, matched));
    }

    /** Like {@link #learnCommit}, for an entry that every leader has. */
    boolean recallCommit(long index, long term) {
        if (index <= commit || !has(index, term)) {
            return false;
        }
        matched = Math.max(matched, index);
        return commitTo(index);
    }

    boolean commitTo(long index) {
        if (index <= commit) {
            return false;
        }
        commit = index;
        members.committed(index);
        return true;
    }

    /**
     * A copied checkpoint is on disk. It takes the place of the log, unless the log has its last entry.
     *
     * @return false if this member had already committed as much
     */
    boolean install(Checkpoint checkpoint) {
        if (checkpoint.index() <= commit) {
            return false;
        }
        if (!has(checkpoint.index(), checkpoint.term())) {
            entries.reset(checkpoint.index(), checkpoint.term());
            flushed = 0;
            truncations++;
        }
        flushed = Math.max(flushed, checkpoint.index());
        commit = checkpoint.index();
        matched = Math.max(matched, commit);
        members = new MembersHistory(commit, checkpoint.members(), entries.membersAfter(commit));
        return true;
    }

    // ---- what is on disk

    Written written() {
        return new Written(entries.lastWritten(), truncations);
    }

    /** Everything that was written then is on disk. Returns whether more entries are than before. */
    boolean flushed(Written written) {
        // After a truncation, the same indexes may stand for other entries. They are part of a later flush.
        if (written.truncations() != truncations || written.last() <= flushed) {
            return false;
        }
        flushed = written.last();
        return true;
    }

    /** The last of this member's own entries that counts for a majority. */
    long acknowledged() {
        return rules.acknowledged(last(), flushed);
    }

    /** Describes this follower's log to the leader, which relies on what matches even after a crash of this member. */
    Message.Appended appended(long term) {
        long kept = Math.min(matched, Math.max(flushed, entries.lastWritten()));
        return new Message.Appended(term, kept, rules.acknowledged(kept, flushed), commit);
    }
}
