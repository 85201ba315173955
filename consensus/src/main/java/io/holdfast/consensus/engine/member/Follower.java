package io.holdfast.consensus.engine.member;

/**
 * What a leader knows of another member's log.
 *
 * <p>The leader sends entries without waiting for answers. If the follower lacks an entry before them, the leader probes: it sends only the
 * position, until the follower confirms that the logs are equal there.
 */
final class Follower {
    /** Entries up to here are on the follower's disk. */
    long flushed;
    /** Entries up to here are equal to the leader's. */
    long matched;
    /** The next entry to send. */
    long next;
    /** The last committed entry that the follower has confirmed to know. */
    long commit;
    /** The last committed entry that the leader has sent. */
    long commitSent;
    /** The last {@link Message.Confirm} that the follower has answered. */
    long confirmedRound;

    /** Whether the follower wants to learn of each commit at once. */
    boolean awaitsCommits;

    boolean isProbing = true;
    /** Whether the member's node has said that it has no open replica. */
    boolean isAbsent;
    /** Whether to ask the follower how far it is. */
    boolean isProbeDue = true;

    private long progressAtRetry;

    Follower(long next) {
        this.next = next;
    }

    /** Asks the follower again if it is absent or lacks something, and has made no progress since the previous call. */
    void retry(long last, long leadersCommit) {
        boolean isComplete = !isProbing && !isAbsent && flushed == last && commit == leadersCommit;
        long progress = matched + flushed + commit;
        isProbeDue |= !isComplete && progress == progressAtRetry;
        progressAtRetry = progress;
    }

    void appended(Message.Appended answer) {
        isAbsent = false;
        awaitsCommits = answer.awaitsCommits();
        matched = Math.max(matched, answer.matched());
        flushed = Math.max(flushed, answer.flushed());
        commit = answer.commit(); // a member that restarts has forgotten what is committed
        isProbing = isProbing && answer.matched() < next - 1;
        next = Math.max(next, matched + 1);
    }

    /** Makes the leader probe at an earlier position, unless the answer belongs to an earlier message. */
    void mismatched(Message.Mismatch answer) {
        isAbsent = false;
        boolean wasConfirmed = answer.previousIndex() <= matched;
        if (answer.previousIndex() != next - 1 && (isProbing || wasConfirmed)) {
            return;
        }
        if (wasConfirmed) { // its node has an older copy of its disk. If the answer is only late, this costs a probe
            matched = 0;
            flushed = 0;
        }
        next = Math.max(matched, Math.min(answer.previousIndex() - 1, answer.hint())) + 1;
        isProbing = true;
        isProbeDue = true;
    }
}
