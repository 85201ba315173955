package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.DivisionInternals;
import io.holdfast.consensus.ratis.InlineCommit;
import io.holdfast.consensus.ratis.JournalLog;
import io.holdfast.consensus.ratis.RatisMachine;
import io.holdfast.consensus.ratis.files.RaftFolder;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.ReadErrors;
import java.io.IOException;
import java.util.Comparator;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.io.CorruptedFileException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a leader's entries to one follower, with several requests in flight. Unlike Ratis' own appender, it has no thread. New entries,
 * answers and due heartbeats request a step. Steps run one at a time, on threads that all appenders of the node share.
 *
 * <p>If a request is lost, the appender sends all entries again from the first unanswered one on; the follower skips those it already has.
 * A successful answer always counts, even if it is late, because it says what the follower's log contains in this term.
 */
final class PipelinedAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(PipelinedAppender.class);
    private static final int DATA_REQUESTS_MAX = 32;
    private static final int SIMPLE_ENTRIES_MAX = 4;
    private static final int QUICK_RETRIES = 20;
    private static final long QUICK_RETRY_MS = 10;
    private static final long LOOK_MS = 500;
    private static final long RETRY_MS = 100;

    private final RaftTransport transport;
    private final PeerLink link;
    private final Timestamp createdAt = Timestamp.currentTime();
    private final AtomicLong callIds = new AtomicLong();
    /** Number of requested steps that are not done. The thread that raises it from 0 makes sure that they run. */
    private final AtomicInteger wanted = new AtomicInteger();
    /** Work that answers leave for the next step. */
    private final Queue<Runnable> events = new ConcurrentLinkedQueue<>();
    /** Unanswered requests with entries, by call. */
    private final Map<Long, Sent> data = new ConcurrentHashMap<>();
    /** Confirmations that wait for an answer of the follower. */
    private final Confirmations confirmations = new Confirmations();

    private final CommitNotices notices = new CommitNotices();

    /** Time of the last answer or of the start, on the {@link SilenceClock}. */
    private volatile long answeredMs;

    private volatile boolean started;
    private volatile boolean stopped;
    /** Whether the follower has answered since the last error, so that several requests may be in flight. Set by steps. */
    private volatile boolean answering;
    /** Whether entries wait until another member has them, or the follower has room. Set by steps. */
    private volatile boolean heldBack;
    /** Used only by the timer thread. */
    private Timestamp lookedAt = Timestamp.currentTime();
    // Only steps use the following fields.
    /** Increased when the answers to earlier requests no longer count, except for successful ones. */
    private int generation;

    private int errors;
    private boolean pausing;
    private final NewMembersFirst newMembersFirst = new NewMembersFirst();
    private final FullFollower fullFollower = new FullFollower();
    private final MissingEntries missing = new MissingEntries(this);
    private final AppendRequests requests = new AppendRequests(this);
    private boolean awaitingLink;
    private boolean installing;

    /**
     * A request in flight.
     *
     * @param previousIndex the entry before its first one
     * @param matchIndex the last entry that the follower had confirmed when the request was sent
     */
    private record Sent(int generation, long previousIndex, long firstIndex, long matchIndex, Timestamp at) {}

    PipelinedAppender(
            RaftServer.Division division, LeaderState leader, FollowerInfo follower, RaftTransport transport) {
        super(division, leader, follower);
        this.transport = transport;
        this.link = transport.links().to(follower.getPeer());
    }

    @Override
    public void start() {
        answeredMs = transport.appenders().clock().nowMs();
        started = true;
        transport.appenders().add(this);
        notifyLogAppender();
    }

    @Override
    public boolean isRunning() {
        return started
                && !stopped
                && getServer().getInfo().isAlive()
                && getServer().getInfo().isLeader()
                && getRaftLog().isOpened();
    }

    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        stopped = true;
        transport.appenders().remove(this);
        confirmations.fail();
        return super.stopAsync();
    }

    @Override
    public void run() {
        throw new UnsupportedOperationException("this appender has no thread of its own");
    }

    @Override
    public long getCallId() {
        return callIds.get();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return Comparator.naturalOrder();
    }

    @Override
    public boolean hasPendingDataRequests() {
        return !data.isEmpty();
    }

    /**
     * Completes when the follower has answered, in this term, a request that was sent after this call. Fails if the term has ended, and when
     * the appender stops. Any thread.
     */
    CompletableFuture<Void> confirm(long term) {
        CompletableFuture<Void> answer = confirmations.add(term, callIds.get());
        if (stopped) {
            confirmations.fail();
        }
        triggerHeartbeat();
        return answer;
    }

    /** Requests a heartbeat if one is due, or if no other message has told the follower of a commit in time. Timer thread. */
    void tick() {
        checkNewMember();
        if (data.isEmpty()
                && getFollower().getCommitIndex() < getRaftLog().getLastCommittedIndex()
                && getFollower().getLastRpcSendTime().elapsedTimeMs() >= CommitNotices.DELAY_MS_MAX) {
            triggerHeartbeat();
        } else if (heldBack || getHeartbeatWaitTimeMs() <= 0) {
            notifyLogAppender();
        }
    }

    /** Whether the follower has answered within this time, or the appender is not that old yet. */
    boolean hasAnsweredWithin(long millis) {
        return transport.appenders().clock().nowMs() - answeredMs <= millis;
    }

    private void noteAnswer() {
        getFollower().updateLastRpcResponseTime();
        answeredMs = transport.appenders().clock().nowMs();
    }

    /**
     * Lets the leader check whether a member that is being added has caught up or does not answer. Ratis itself checks this only when the
     * group is idle. Under constant load, a change of members would otherwise never end if the new member has failed.
     */
    private void checkNewMember() {
        if (lookedAt.elapsedTimeMs() > LOOK_MS && getLeaderState().isFollowerBootstrapping(getFollower())) {
            lookedAt = Timestamp.currentTime();
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    @Override
    public void notifyLogAppender() {
        if (stopped || wanted.getAndIncrement() != 0) {
            return;
        }
        if (isSimple()) {
            steps(true);
        } else {
            stepElsewhere();
        }
    }

    private void stepElsewhere() {
        try {
            transport.execute(() -> steps(false));
        } catch (RejectedExecutionException e) {
            LOG.debug("{}: the transport has stopped", this);
        } catch (OutOfMemoryError e) { // the system starts no more threads now
            wanted.set(0);
            transport.schedule(this::notifyLogAppender, RETRY_MS);
        }
    }

    /**
     * Whether the step sends at most a heartbeat, or the newest entries, which are in memory. If so, the calling thread runs it, which avoids
     * waking another thread.
     */
    private boolean isSimple() {
        if (!started || pausing || installing || !events.isEmpty()) {
            return false;
        }
        long unsent = getRaftLog().getNextIndex() - getFollower().getNextIndex();
        if (getRaftLog() instanceof JournalLog log) {
            return unsent == 0
                    || (unsent <= SIMPLE_ENTRIES_MAX
                            && log.inMemory(getFollower().getNextIndex()) != null);
        }
        return unsent == 0 || (unsent == 1 && data.isEmpty());
    }

    private void leave(Runnable event) {
        events.add(event);
        notifyLogAppender();
    }

    /** @param onlySimple whether the calling thread must not wait */
    private void steps(boolean onlySimple) {
        int done = wanted.get();
        do {
            try {
                step();
            } catch (IOException | RuntimeException | OutOfMemoryError e) { // also if buffers or threads are short
                if (isRunning()) { // otherwise the leader lost its leadership during the step
                    if (!isPurged(e)) {
                        LOG.warn("{}: {}", this, e.toString(), e);
                    }
                    withdrawIfDamaged(e);
                    failed();
                }
            }
            done = wanted.addAndGet(-done);
            if (done != 0 && onlySimple && !isSimple()) {
                stepElsewhere();
                return;
            }
        } while (done != 0);
    }

    /** Whether the log was shortened during the step. The next step lets the follower copy a checkpoint. */
    private boolean isPurged(Throwable failure) {
        return failure instanceof RaftLogIOException
                && getFollower().getNextIndex() < getRaftLog().getStartIndex();
    }

    /** Ratis reads older entries from its files for a follower. If they are damaged, the follower needs another leader. */
    private void withdrawIfDamaged(Throwable failure) {
        GroupMachine machine = RatisMachine.of(getServer()).machine();
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ChecksumException
                    || cause instanceof CorruptedFileException
                    || ReadErrors.isOfTheDisk(cause)) {
                DamagedLogException named = RaftFolder.findDamage(
                        getServer().getRaftStorage().getStorageDir().getRoot().toPath());
                machine.withdraw(named == null ? cause : named);
                return;
            }
        }
    }

    private void step() throws IOException {
        for (Runnable event = events.poll(); event != null; event = events.poll()) {
            event.run();
        }
        if (isNoticeDue()) { // also if entries follow: the follower reads their commit index only after its flush
            notices.sent(committedAtFollower());
            triggerHeartbeat();
        }
        while (isRunning() && !pausing && shouldSendAppendEntries()) {
            if (!link.isReady()) {
                awaitLink();
                return;
            }
            TermIndex firstAvailable = installing ? null : missing.firstAvailable();
            if (firstAvailable != null) {
                notifyInstall(firstAvailable);
            }
            heldBack = isHeldBack() || fullFollower.holdsBack(getFollower().getMatchIndex(), !data.isEmpty());
            boolean dataMayGo =
                    !installing && !heldBack && !isProbing() && data.size() < (answering ? DATA_REQUESTS_MAX : 1);
            boolean heartbeat = getHeartbeatWaitTimeMs() <= 0;
            if (!dataMayGo && !heartbeat) {
                return;
            }
            if (heartbeat) {
                // Before the call gets its number, so that a later request for a heartbeat causes another one.
                resetHeartbeatTrigger();
            }
            long call = callIds.getAndIncrement();
            AppendEntriesRequestProto request = requests.next(call, heartbeat, errors > 0);
            if (request == null) {
                return;
            }
            send(call, request);
        }
    }

    private boolean isNoticeDue() {
        return notices.isDue(committedAtFollower(), getFollower().getCommitIndex());
    }

    private long committedAtFollower() {
        return Math.min(getRaftLog().getLastCommittedIndex(), getFollower().getMatchIndex());
    }

    private boolean isHeldBack() {
        return newMembersFirst.holdBack(
                getServer().getRaftConf(),
                getFollowerId(),
                getFollower().getNextIndex(),
                member -> transport
                        .appenders()
                        .matchIndex(getServer().getMemberId().getGroupId(), member),
                getServer().getId(),
                createdAt.elapsedTimeMs());
    }

    private void awaitLink() {
        if (!awaitingLink) {
            awaitingLink = true;
            link.whenReady(() -> leave(() -> awaitingLink = false));
        }
    }

    private void send(long call, AppendEntriesRequestProto request) {
        int entries = request.getEntriesCount();
        Sent sent = new Sent(
                generation,
                request.hasPreviousLog() ? request.getPreviousLog().getIndex() : RaftLog.INVALID_LOG_INDEX,
                entries > 0 ? request.getEntries(0).getIndex() : RaftLog.INVALID_LOG_INDEX,
                getFollower().getMatchIndex(),
                Timestamp.currentTime());
        if (entries > 0) {
            data.put(call, sent);
            getFollower().updateNextIndex(request.getEntries(entries - 1).getIndex() + 1);
        }
        getFollower().updateLastRpcSendTime(entries == 0);
        link.send(Frame.Kind.APPEND, request, AppendEntriesReplyProto.parser()).whenComplete((reply, failure) -> {
            if (failure != null) {
                leave(() -> lost(call, sent, failure));
            } else {
                answered(call, sent, reply);
            }
        });
    }

    /** Processes an answer. Runs on an event loop. */
    private void answered(long call, Sent sent, AppendEntriesReplyProto reply) {
        FollowerInfo follower = getFollower();
        follower.updateLastRespondedAppendEntriesSendTime(sent.at);
        noteAnswer();
        boolean severalUnderWay = data.size() > 1;
        switch (reply.getResult()) {
            case SUCCESS -> {
                data.remove(call);
                notices.answered(reply);
                getLeaderState().onFollowerCommitIndex(follower, reply.getFollowerCommit());
                if (follower.updateMatchIndex(reply.getMatchIndex())) {
                    follower.updateNextIndex(reply.getMatchIndex() + 1);
                    countCopies();
                }
                if (!answering) {
                    events.add(this::isAnswering);
                }
            }
            case NOT_LEADER ->
                leave(() -> {
                    data.remove(call);
                    onFollowerTerm(reply.getTerm());
                });
            case INCONSISTENCY -> leave(() -> inconsistent(call, sent, reply));
            default -> LOG.warn("{}: unknown answer from a newer version, {}", this, reply.getResult());
        }
        if (reply.getResult() != AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
            confirmations.accepted(reply.getTerm(), call);
        }
        getLeaderState().onAppendEntriesReply(this, reply);
        if (!events.isEmpty() || severalUnderWay || hasAppendEntries() || isNoticeDue()) {
            notifyLogAppender();
        }
    }

    private void countCopies() {
        boolean isPlain = !getLeaderState().isFollowerBootstrapping(getFollower())
                && !DivisionInternals.isHandingOver(getServer());
        if (!isPlain || !InlineCommit.tryCommit(getServer())) {
            getLeaderState().onFollowerSuccessAppendEntries(getFollower());
        }
    }

    private void isAnswering() {
        answering = true;
        errors = 0;
    }

    private void inconsistent(long call, Sent sent, AppendEntriesReplyProto reply) {
        data.remove(call);
        isAnswering();
        if (sent.generation == generation) {
            LOG.info("{}: the follower needs entry {} next", this, reply.getNextIndex());
            startOver();
            if (reply.getNextIndex() <= Math.min(sent.previousIndex, sent.matchIndex)) {
                // A follower that has just replaced its log by a checkpoint lacks the entry too, but has committed it.
                if (reply.getFollowerCommit() < sent.matchIndex) {
                    LOG.warn(
                            "{}: the follower has lost confirmed entries, as with an older copy of its disk: {} to {}",
                            this,
                            reply.getNextIndex(),
                            sent.matchIndex);
                }
                getFollower().setSnapshotIndex(RaftLog.INVALID_LOG_INDEX); // the only way to lower the match index
            }
            getFollower().setNextIndex(getNextIndexForInconsistency(sent.firstIndex, reply.getNextIndex()));
            if (reply.getNextIndex() == sent.previousIndex + 1 && !installing) {
                askAboutInstall();
            }
        }
    }

    /**
     * Asks for the result of a checkpoint copy. The follower has all entries before those it refuses. This means that it was told to copy a
     * checkpoint, and accepts no entries until a leader asks for the result. The leader that told it may have stopped leading, or may have
     * learned that the follower needs no checkpoint, and would then never ask.
     */
    private void askAboutInstall() {
        TermIndex last = getRaftLog().getLastEntryTermIndex();
        if (last != null) {
            notifyInstall(last);
        }
    }

    private void lost(long call, Sent sent, Throwable failure) {
        LOG.debug("{}: request {} failed: {}", this, call, failure.getMessage());
        fullFollower.failed(failure, getFollower().getMatchIndex());
        if (sent.generation == generation) {
            failed();
        } else {
            data.remove(call);
        }
    }

    /** After a pause, sends entries again from the first unanswered one on. */
    private void failed() {
        long previous = Long.MAX_VALUE;
        for (Sent one : data.values()) {
            previous = Math.min(previous, one.previousIndex);
        }
        boolean hadData = !data.isEmpty();
        startOver();
        if (hadData) {
            getFollower().computeNextIndex(getNextIndexForError(previous + 1));
        }
        answering = false;
        errors++;
        pause(isProbing() ? RETRY_MS : QUICK_RETRY_MS);
        if (isProbing()) {
            triggerHeartbeat();
        }
    }

    /** A follower that keeps refusing, as one whose disk hangs does, gets only heartbeats. Each repeated entry would cost a read. */
    private boolean isProbing() {
        return errors >= QUICK_RETRIES;
    }

    private void startOver() {
        generation++;
        data.clear();
    }

    private void pause(long millis) {
        pausing = true;
        transport.schedule(() -> leave(() -> pausing = false), millis);
    }

    // ---- followers that must copy a checkpoint

    private void notifyInstall(TermIndex firstAvailable) {
        installing = true;
        getFollower().updateLastRpcSendTime(false);
        link.send(
                        Frame.Kind.INSTALL,
                        newInstallSnapshotNotificationRequest(firstAvailable),
                        InstallSnapshotReplyProto.parser())
                .whenComplete((reply, failure) -> leave(() -> {
                    installing = false;
                    if (failure == null) {
                        installed(reply);
                    } else {
                        failed();
                    }
                }));
    }

    private void installed(InstallSnapshotReplyProto reply) {
        FollowerInfo follower = getFollower();
        noteAnswer();
        isAnswering();
        switch (reply.getResult()) {
            case SUCCESS, SNAPSHOT_UNAVAILABLE -> {
                follower.setAttemptedToInstallSnapshot();
                if (follower.getNextIndex()
                        < missing.payloadsFrom()) { // the follower has applied these entries, but its answers were lost
                    follower.setNextIndex(missing.payloadsFrom());
                }
            }
            case IN_PROGRESS -> pause(RETRY_MS);
            case ALREADY_INSTALLED, SNAPSHOT_INSTALLED -> {
                long index = reply.getSnapshotIndex();
                LOG.info("{}: the follower has installed a checkpoint of {}", this, index);
                startOver();
                follower.setSnapshotIndex(index);
                follower.setAttemptedToInstallSnapshot();
                getLeaderState().onFollowerCommitIndex(follower, index);
                follower.updateNextIndex(index + 1);
            }
            case NOT_LEADER -> onFollowerTerm(reply.getTerm());
            default -> {
                LOG.warn("{}: the follower cannot install a checkpoint: {}", this, reply.getResult());
                pause(RETRY_MS);
            }
        }
    }
}
