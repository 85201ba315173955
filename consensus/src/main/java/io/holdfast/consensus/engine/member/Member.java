package io.holdfast.consensus.engine.member;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One member of a Raft group, as a function of its state and of what happens to it. It has no thread, clock or disk: its owner tells it the
 * time, delivers messages, and reports what is on disk. After each input, or after several, the owner calls {@link #replicate}.
 *
 * <p>It follows the Raft dissertation (Ongaro, 2014), with trial elections, joint changes of members, and without heartbeats per group:
 * nodes tell each other that they live ({@link MemberOutput#heardMs}) and which groups they lead ({@link Message.Leading}).
 *
 * <p>One thread at a time. A crash loses everything but the {@link MemberLog} and the last {@link Checkpoint}.
 */
public final class Member {
    /** What a member currently does. */
    public enum Role {
        FOLLOWER,
        /** Asks whether it would win an election. */
        TRIAL,
        CANDIDATE,
        LEADER
    }

    private final String self;
    private final MemberLog store;
    private final LocalLog log;
    private final MemberOutput out;
    private final Rules rules;
    private final Timing timing;
    private final ElectionTimer timer;

    private long term;
    private @Nullable String votedFor;
    private Role role = Role.FOLLOWER;
    private @Nullable String leader;
    /** The last other member that this one has followed. */
    private @Nullable String lastLeader;
    /** Set while this member leads. */
    private @Nullable Leadership leadership;
    /** Set while this member asks for votes. */
    private @Nullable Candidacy candidacy;

    private boolean mayLead = true;

    /**
     * @param term the last that {@link MemberLog#vote} stored; 0 if none
     * @param votedFor as stored then
     */
    public Member(
            String self,
            MemberLog store,
            Checkpoint checkpoint,
            long term,
            @Nullable String votedFor,
            MemberOutput out,
            Timing timing,
            RandomGenerator random,
            long nowMs) {
        this(self, store, checkpoint, term, votedFor, out, timing, random, nowMs, new Rules());
    }

    Member(
            String self,
            MemberLog store,
            Checkpoint checkpoint,
            long term,
            @Nullable String votedFor,
            MemberOutput out,
            Timing timing,
            RandomGenerator random,
            long nowMs,
            Rules rules) {
        this.self = self;
        this.store = store;
        this.out = out;
        this.rules = rules;
        this.timing = timing;
        this.timer = new ElectionTimer(out, timing, random, nowMs);
        this.log = new LocalLog(store, checkpoint, rules);
        this.term = Math.max(term, log.lastTerm());
        this.votedFor = term == this.term ? votedFor : null;
    }

    // ---- what it knows

    public Role role() {
        return role;
    }

    public long term() {
        return term;
    }

    /** Null if no leader is known. */
    public @Nullable String leader() {
        return leader;
    }

    /** The newest members that this member knows. They may not be committed. */
    public Members members() {
        return log.members().latest();
    }

    /** Index of the entry that defined the {@link #members}. */
    public long membersIndex() {
        return log.members().latestIndex();
    }

    public long commit() {
        return log.commit();
    }

    /** Whether this member leads and knows everything that earlier terms committed as committed. */
    public boolean isReady() {
        return leadership != null && leadership.isReady();
    }

    /** Whether that member lacks at most the last few entries. False if this member does not lead. */
    public boolean isCaughtUp(String member) {
        return leadership != null && leadership.isCaughtUp(member);
    }

    /** For each other member, the last index up to which its log is equal to this one. Empty if this member does not lead. */
    public Map<String, Long> followerEnds() {
        return leadership == null ? Map.of() : leadership.followerEnds();
    }

    /** Whether the node of that member has no open replica. False if this member does not lead. */
    public boolean isAbsent(String member) {
        return leadership != null && leadership.isAbsent(member);
    }

    // ---- what a leader is asked for

    /** Returns the index of the new entry; 0 if this member does not lead, or another one is taking over. */
    public long propose(ByteBuffer command) {
        return leadership == null ? 0 : leadership.propose(command);
    }

    /**
     * Changes the voters. New ones first get all entries, however long that takes. Another call replaces the goal.
     *
     * @return false if this member does not lead
     */
    public boolean changeVoters(Set<String> voters) {
        if (leadership == null) {
            return false;
        }
        leadership.changeTo(voters);
        return true;
    }

    /** Lets another voter take over, if that succeeds within an election timeout. */
    public void transferTo(String member, long nowMs) {
        if (leadership != null) {
            leadership.transferTo(member, nowMs);
        }
    }

    /** Asks for the index that a linearizable read needs. {@link MemberOutput#readable} answers, or nobody if there is no leader. */
    public void read(long ticket) {
        if (leadership != null) {
            leadership.read(self, ticket);
        } else if (leader != null) {
            out.send(leader, new Message.ReadRequest(term, ticket));
        }
    }

    /** Sends what other members lack. */
    public void replicate() {
        if (leadership != null) {
            leadership.replicate();
        }
    }

    // ---- what is on disk

    /** Call this before a flush, and {@link #flushed} after it. */
    public Written written() {
        return log.written();
    }

    /** Everything that was written then is on disk. */
    public void flushed(Written written) {
        if (!log.flushed(written)) {
            return;
        }
        if (leadership != null) {
            progressed(leadership);
        } else if (leader != null) {
            out.sendFlushed(leader, log.appended(term));
        }
    }

    private void progressed(Leadership current) {
        current.progressed();
        if (current.isLeftOut()) {
            current.replicate(); // the others should know that the change is committed
            follow(null);
        }
    }

    /** A checkpoint that {@link MemberOutput#copyCheckpoint} asked for is on disk. */
    public void installed(Checkpoint checkpoint) {
        if (log.install(checkpoint) && leader != null) {
            out.sendFlushed(leader, log.appended(term));
        }
    }

    /** Takes note of an entry that this member had applied before its restart. */
    public void recallCommit(long index, long entryTerm) {
        if (leadership == null && log.recallCommit(index, entryTerm)) {
            out.committed(log.commit());
        }
    }

    // ---- time

    /** The owner calls this several times per {@link Timing#retry}. */
    public void tick(long nowMs) {
        if (leadership != null) {
            if (!leadership.tick(nowMs, timer.graceMs())) {
                follow(null);
                timer.restart(nowMs);
            }
        } else if (timer.hasEnded(leader, nowMs) && mayStand()) {
            stand(true, false, nowMs);
        } else if (candidacy != null) {
            candidacy.ask(members(), nowMs);
        }
    }

    /** The owner has delivered no messages for this time, so the leader could not mention the group. */
    public void excludePause(long pauseMs, long nowMs) {
        timer.excludePause(pauseMs, nowMs);
    }

    /**
     * The leader is known to have failed, or not to lead any more.
     *
     * @param delayMs this member stands after this time if nobody else does
     */
    public void leaderGone(long delayMs, long nowMs) {
        if (leadership == null) {
            leader = null;
            timer.restart(delayMs, nowMs);
        }
    }

    // ---- elections

    /** Stands for election at once, although other members may still hear their leader. For callers that know that it has failed. */
    public void stand(long nowMs) {
        if (leadership == null && mayStand()) {
            stand(false, true, nowMs);
        }
    }

    /**
     * As {@link #stand}, unless a leader is known or an election is under way. For callers that repeat their request: a new term would
     * make the votes of the current one worthless.
     */
    public void standUnlessElecting(long nowMs) {
        if (leader == null && role != Role.CANDIDATE && !timer.isElecting(nowMs)) {
            stand(nowMs);
        }
    }

    /** A member that may not lead steps down, and does not stand for election. It still votes. */
    public void setMayLead(boolean may, long nowMs) {
        mayLead = may;
        if (!may && role != Role.FOLLOWER) {
            follow(null);
            timer.restart(nowMs);
        }
    }

    /** Waits this much longer for leaders, followers and votes. */
    public void setGraceMs(long graceMs) {
        timer.setGraceMs(graceMs);
    }

    private boolean mayStand() {
        return mayLead && log.members().isVoterInAny(self);
    }

    private void stand(boolean isTrial, boolean isTransfer, long nowMs) {
        follow(null);
        role = isTrial ? Role.TRIAL : Role.CANDIDATE;
        if (isTrial) {
            timer.tried(nowMs);
        } else {
            timer.voted(nowMs);
            enterTerm(term + 1, self);
        }
        Message.VoteRequest request =
                new Message.VoteRequest(isTrial ? term + 1 : term, isTrial, isTransfer, log.last(), log.lastTerm());
        candidacy = new Candidacy(self, request, out, timing);
        candidacy.ask(members(), nowMs);
        out.sendFlushed(self, new Message.Vote(request.term(), isTrial, true));
    }

    private void enterTerm(long newTerm, @Nullable String vote) {
        term = newTerm;
        votedFor = vote;
        log.termBegins();
        store.vote(term, vote);
    }

    private void follow(@Nullable String newLeader) {
        role = Role.FOLLOWER;
        leadership = null;
        candidacy = null;
        leader = newLeader;
    }

    private void vote(String from, Message.VoteRequest request, long nowMs) {
        boolean isGranted = rules.isUpToDate(request, log.last(), log.lastTerm())
                && (request.isTrial() ? request.term() > term : rules.isFree(votedFor, from));
        if (isGranted && !request.isTrial()) {
            if (!from.equals(votedFor)) {
                votedFor = from;
                store.vote(term, from);
            }
            timer.voted(nowMs);
        } else if (!request.isTrial() && leader == null && isVoteNeeded() && isBetterCandidate(from, request)) {
            timer.restartForTrial(nowMs);
        }
        out.sendFlushed(from, new Message.Vote(isGranted ? request.term() : term, request.isTrial(), isGranted));
    }

    /** Whether no candidate can win without the vote of this member, if the last leader has failed. */
    private boolean isVoteNeeded() {
        return !rules.isMajority(members(), name -> !name.equals(self) && !name.equals(lastLeader));
    }

    /** Whether this member has not voted for another one, and has a newer log than the sender, or an equal log and a smaller name. */
    private boolean isBetterCandidate(String other, Message.VoteRequest request) {
        boolean isEqual = request.lastIndex() == log.last() && request.lastTerm() == log.lastTerm();
        return (votedFor == null || votedFor.equals(self))
                && (isEqual ? self.compareTo(other) < 0 : !rules.isUpToDate(request, log.last(), log.lastTerm()));
    }

    private void count(String from, Message.Vote vote, long nowMs) {
        if (candidacy == null || !candidacy.count(from, vote) || !rules.isMajority(members(), candidacy::hasVoteOf)) {
            return;
        }
        if (vote.isTrial()) {
            stand(false, false, nowMs);
        } else {
            role = Role.LEADER;
            candidacy = null;
            leader = self;
            leadership = new Leadership(self, term, log, out, rules, timing);
        }
    }

    // ---- messages

    /** Processes a message of another member, or of this one. */
    public void receive(String from, Message message, long nowMs) {
        if (message instanceof Message.VoteRequest request
                && request.term() > term
                && !request.isTransfer()
                && (leadership != null || (leader != null && timer.hears(leader, nowMs)))) {
            return; // the sender was cut off, or is no member any more, and must not depose the leader
        }
        if (message.term() > term && binds(message)) {
            enterTerm(message.term(), null);
            follow(null);
            timer.restart(nowMs);
        }
        if (message.term() < term) {
            if (message instanceof Message.VoteRequest || message instanceof Message.FromLeader) {
                out.send(from, new Message.NewerTerm(term));
            }
            return;
        }
        if (message instanceof Message.FromLeader) {
            hear(from, nowMs);
        }
        if (rules.takesPart(members())) {
            dispatch(from, message, nowMs);
        } else {
            begin(from, message);
        }
    }

    /** A new replica begins with a checkpoint that has everything before the entry that added it. */
    private void begin(String from, Message message) {
        if (message instanceof Message.Append append) {
            out.copyCheckpoint(from, Math.max(1, append.previousIndex()));
            out.sendFlushed(from, log.appended(term)); // it is here, without any entry
        } else if (message instanceof Message.CheckpointOffer offer) {
            out.copyCheckpoint(from, offer.index());
        }
    }

    private static boolean binds(Message message) {
        return !(message instanceof Message.VoteRequest request && request.isTrial())
                && !(message instanceof Message.Vote vote && vote.isTrial() && vote.isGranted());
    }

    private void hear(String from, long nowMs) {
        if (leadership != null) {
            throw new IllegalStateException(from + " and " + self + " both lead in term " + term);
        }
        follow(from);
        lastLeader = from;
        timer.leaderSeen(nowMs);
    }

    private void dispatch(String from, Message message, long nowMs) {
        Leadership current = leadership;
        switch (message) {
            case Message.VoteRequest request -> vote(from, request, nowMs);
            case Message.Vote vote -> count(from, vote, nowMs);
            case Message.Append append -> append(from, append);
            case Message.CheckpointOffer offer -> {
                if (offer.index() <= log.commit()) {
                    out.sendFlushed(from, log.appended(term));
                } else {
                    out.copyCheckpoint(from, offer.index());
                }
            }
            case Message.Leading leading -> {
                // This member has restarted: the leader believes that it knows more.
                if (leading.commit() > log.commit()) {
                    out.sendFlushed(from, log.appended(term));
                }
            }
            case Message.TakeOver _ -> stand(nowMs);
            case Message.Confirm confirm -> out.send(from, new Message.Confirmed(term, confirm.round()));
            case Message.ReadIndex read -> out.readable(read.ticket(), read.index());
            case Message.NewerTerm _ -> {} // only its term counts
            case Message.Appended answer
            when current != null -> {
                current.appended(from, answer);
                progressed(current);
            }
            case Message.Mismatch answer when current != null -> current.mismatched(from, answer);
            case Message.Confirmed confirmed when current != null -> current.confirmed(from, confirmed.round());
            case Message.ReadRequest read when current != null -> current.read(from, read.ticket());
            case Message.Absent _ when current != null -> current.absent(from);
            // They are for a leader, and this member is none.
            case Message.Appended _,
                    Message.Mismatch _,
                    Message.Confirmed _,
                    Message.ReadRequest _,
                    Message.Absent _ -> {}
        }
    }

    private void append(String from, Message.Append message) {
        if (store.isFull(log.commit()) || !store.hasRoomFor(message.entries(), message.commit())) {
            return; // as if the message was lost: the leader asks again
        }
        long hint = log.accept(message);
        if (hint >= 0) {
            out.sendFlushed(from, new Message.Mismatch(term, message.previousIndex(), hint));
            return;
        }
        if (log.learnCommit(message.commit())) {
            out.committed(log.commit());
        }
        Message.Appended answer = log.appended(term);
        boolean isNews = !message.entries().isEmpty() && answer.flushed() == answer.matched();
        if (message.isProbe() || isNews) { // otherwise the flush is the news
            out.sendFlushed(from, answer);
        }
    }
}
