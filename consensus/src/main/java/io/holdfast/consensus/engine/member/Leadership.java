package io.holdfast.consensus.engine.member;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What a member does while it leads: it writes entries, brings them to the others, commits them, and changes the members. */
final class Leadership {
    /** A learner with at most this many entries left to copy may become a voter. */
    private static final long ENTRIES_BEHIND_MAX = 100;

    private final String self;
    private final long term;
    private final LocalLog log;
    private final MemberOutput out;
    private final Rules rules;
    private final Timing timing;
    private final ReadConfirmations reads;
    private final Map<String, Follower> followers = new TreeMap<>();
    /** Not looked up in the log: a replica that stops drops the entries that are only in memory, also committed ones. */
    private boolean isReady;

    private long retryAt;
    /** Since when entries wait for a majority that is not there. */
    private long stuckSinceMs = Long.MAX_VALUE;
    /**
     * The voters that the current change of members leads to; null if there is none. A new leader finishes a joint change that it finds in
     * its log. Nobody knows the goal of a change whose new members were still learning, so it ends this change without them.
     */
    private @Nullable SortedSet<String> desired;
    /** The member that should take over; null if there is none. */
    private @Nullable String successor;

    private long successorUntil;

    Leadership(String self, long term, LocalLog log, MemberOutput out, Rules rules, Timing timing) {
        this.self = self;
        this.term = term;
        this.log = log;
        this.out = out;
        this.rules = rules;
        this.timing = timing;
        this.reads = new ReadConfirmations(rules);
        this.desired = members().voters();
        write(Entry.ofNewLeader(log.last() + 1, term));
    }

    private Members members() {
        return log.members().latest();
    }

    /** Whether everything that earlier terms committed is known as committed here. */
    boolean isReady() {
        return isReady;
    }

    // ---- entries

    /** Writes the first entry of the term, or one that changes the members. */
    private void write(Entry entry) {
        log.append(entry);
        SortedSet<String> others = members().all();
        others.remove(self);
        followers.keySet().retainAll(others);
        others.forEach(name -> followers.computeIfAbsent(name, added -> new Follower(entry.index())));
    }

    /** Returns the entry's index, or 0 while another member is taking over. */
    long propose(ByteBuffer command) {
        if (successor != null) {
            return 0;
        }
        Entry entry = new Entry(log.last() + 1, term, null, command);
        log.append(entry);
        return entry.index();
    }

    /** Sends to each follower what it lacks, as much as its connection takes. */
    void replicate() {
        if (reads.isRoundDue()) {
            confirm(reads.nextRound());
        }
        followers.forEach((name, follower) -> {
            if (follower.isProbeDue) {
                follower.isProbeDue = false;
                send(name, follower, List.of(), true);
            }
            if (!follower.isProbing) {
                while (follower.next <= log.last() && follower.next > log.start() && out.accepts(name)) {
                    send(name, follower, log.read(follower.next), false);
                }
                if (follower.commitSent < log.commit() && follower.next > log.start()) {
                    send(name, follower, List.of(), false);
                    if (follower.awaitsCommits) {
                        out.expedite(name);
                    }
                }
            }
        });
    }

    private void send(String name, Follower follower, List<Entry> entries, boolean isProbe) {
        long previous = follower.next - 1;
        if (previous < log.start()) {
            out.send(name, new Message.CheckpointOffer(term, log.start()));
            return;
        }
        out.send(name, new Message.Append(term, previous, log.termAt(previous), log.commit(), isProbe, entries));
        follower.next += entries.size();
        follower.commitSent = log.commit();
    }

    // ---- answers

    void appended(String from, Message.Appended answer) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.appended(answer);
            progressed();
        }
    }

    void mismatched(String from, Message.Mismatch answer) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.mismatched(answer);
        }
    }

    void absent(String from) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.isAbsent = true;
        }
    }

    boolean isAbsent(String name) {
        Follower follower = followers.get(name);
        return follower != null && follower.isAbsent;
    }

    /** Called when more entries are on some disk. */
    void progressed() {
        long index =
                rules.majorityHas(members(), name -> name.equals(self) ? log.acknowledged() : followerOf(name).flushed);
        if (index > log.commit() && rules.isOfOwnTerm(log.termAt(index), term) && log.commitTo(index)) {
            isReady = log.termAt(index) == term;
            out.committed(index);
        }
        changeMembers();
        answerReads();
        handOver();
    }

    private Follower followerOf(String name) {
        Follower follower = followers.get(name);
        if (follower == null) {
            throw new IllegalStateException(name + " is a member without a follower");
        }
        return follower;
    }

    // ---- members

    /** Starts a change to these voters, or replaces the one in progress. */
    void changeTo(Set<String> voters) {
        desired = new TreeSet<>(voters);
        changeMembers();
    }

    /** Takes the next step: new members first learn, then old and new voters decide together, then the new ones alone. */
    private void changeMembers() {
        if (!rules.mayChange(log.members().latestIndex(), log.commit()) || !isReady()) {
            return;
        }
        Members now = members();
        if (now.isChanging()) {
            write(Entry.ofMembers(log.last() + 1, term, now.settled()));
            return;
        }
        SortedSet<String> wanted = desired;
        if (wanted == null) {
            return;
        }
        SortedSet<String> added = new TreeSet<>(wanted);
        added.removeAll(now.voters());
        if (!now.learners().equals(added)) {
            write(Entry.ofMembers(log.last() + 1, term, new Members(now.voters(), new TreeSet<>(), added)));
        } else if (now.voters().equals(wanted)) {
            desired = null;
        } else if (added.stream().allMatch(this::isCaughtUp)) {
            write(Entry.ofMembers(log.last() + 1, term, new Members(wanted, now.voters(), new TreeSet<>())));
        }
    }

    /** Whether a member lacks at most the last few entries, and can get them without a copy of a checkpoint. */
    boolean isCaughtUp(String name) {
        Follower follower = followers.get(name);
        return follower != null
                && !follower.isProbing
                && follower.matched >= log.start()
                && follower.flushed >= log.last() - ENTRIES_BEHIND_MAX;
    }

    Map<String, Long> followerEnds() {
        Map<String, Long> ends = new TreeMap<>();
        followers.forEach((name, follower) -> ends.put(name, follower.matched));
        return ends;
    }

    /** Whether a committed change has left this member out, so that it must not lead any more. */
    boolean isLeftOut() {
        return log.members().latestIndex() <= log.commit() && !members().isVoter(self);
    }

    // ---- reads

    void read(String member, long ticket) {
        reads.add(member, ticket);
        answerReads(); // a single voter needs nobody's answer
    }

    private void confirm(long round) {
        followers.keySet().stream()
                .filter(members()::isVoter)
                .forEach(name -> out.send(name, new Message.Confirm(term, round)));
    }

    void confirmed(String from, long round) {
        Follower follower = followers.get(from);
        if (follower != null) {
            follower.confirmedRound = Math.max(follower.confirmedRound, round);
            answerReads();
        }
    }

    private void answerReads() {
        if (reads.isEmpty() || !isReady()) {
            return;
        }
        long confirmed = rules.majorityHas(
                members(), name -> name.equals(self) ? Long.MAX_VALUE : followerOf(name).confirmedRound);
        for (var read = reads.poll(confirmed); read != null; read = reads.poll(confirmed)) {
            if (read.member().equals(self)) {
                out.readable(read.ticket(), log.commit());
            } else {
                out.send(read.member(), new Message.ReadIndex(term, read.ticket(), log.commit()));
            }
        }
    }

    // ---- transfer

    void transferTo(String name, long nowMs) {
        if (members().voters().contains(name) && !name.equals(self)) {
            successor = name;
            successorUntil = nowMs + timing.electionMin();
            handOver();
        }
    }

    private void handOver() {
        String next = successor;
        if (next != null && followers.containsKey(next) && followerOf(next).flushed == log.last()) {
            out.send(next, new Message.TakeOver(term));
        }
    }

    // ---- time

    /**
     * Returns false if a majority of the voters has not been heard from for too long. Also returns false if entries have waited too long for
     * voters whose nodes live, but have no open replica. Such entries use memory that other groups need.
     */
    boolean tick(long nowMs, long graceMs) {
        if (successor != null && nowMs >= successorUntil) {
            successor = null;
        }
        if (nowMs >= retryAt) {
            retryAt = nowMs + timing.retry();
            followers.values().forEach(follower -> follower.retry(log.last(), log.commit()));
            if (!reads.isEmpty() && reads.round() > 0) {
                confirm(reads.round());
            }
        }
        boolean isStuck = log.commit() < log.last()
                && !members().isMajority(name -> isHeard(name, nowMs - graceMs) && !isAbsent(name));
        stuckSinceMs = isStuck ? Math.min(stuckSinceMs, nowMs) : Long.MAX_VALUE;
        return members().isMajority(name -> isHeard(name, nowMs - graceMs))
                && stuckSinceMs > nowMs - graceMs - timing.leadershipMax();
    }

    private boolean isHeard(String name, long nowMs) {
        return name.equals(self) || nowMs - out.heardMs(name) < timing.electionMax();
    }
}
