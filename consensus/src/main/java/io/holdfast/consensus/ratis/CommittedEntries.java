package io.holdfast.consensus.ratis;

import io.holdfast.consensus.InlineApplier;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Snapshot;
import org.apache.ratis.server.raftlog.RaftLogIndex;

/**
 * Applies the committed entries of a group in a {@link LoopTurn}, with the steps of Ratis' own thread. That thread gets each entry that could
 * block, and takes the checkpoints. Any thread.
 */
final class CommittedEntries implements InlineApplier.Portion {
    private final RaftServer.Division division;
    private final RatisMachine machine;
    private final JournalLog log;
    private final Object updater;
    private final ApplySignal signal;
    private final RaftLogIndex applied;
    private final RaftLogIndex checkpointed;
    private final long checkpointEntries;

    CommittedEntries(RaftServer.Division division, JournalLog log, Object updater, ApplySignal signal) {
        this.division = division;
        this.machine = RatisMachine.of(division);
        this.log = log;
        this.updater = updater;
        this.signal = signal;
        this.applied = (RaftLogIndex) RatisMember.UPDATER_APPLIED.get(updater);
        this.checkpointed = (RaftLogIndex) RatisMember.UPDATER_CHECKPOINTED.get(updater);
        this.checkpointEntries =
                Snapshot.autoTriggerThreshold(division.getRaftServer().getProperties());
    }

    /** Called when the commit index has risen. */
    void added() {
        if (LoopTurn.isWorking()) {
            signal.ignoreNext();
            LoopTurn.add(this);
        }
    }

    @Override
    public boolean isAwaited() {
        return division.getInfo().isLeader();
    }

    @Override
    public boolean tryApply(BooleanSupplier hasTime) {
        if (!InlineCommit.isSteadyMember(division) || !signal.tryExclude()) {
            return false;
        }
        try {
            while (applied.get() < log.getLastCommittedIndex()) {
                LogEntryProto entry = log.inMemory(applied.get() + 1);
                if (entry == null || !hasTime.getAsBoolean() || !machine.tryApply(entry)) {
                    return false;
                }
                RatisMember.DIVISION_APPLY.call(division, entry);
                RatisMember.UPDATER_NOTIFY_APPLIED.call(updater, applied.incrementAndGet(change -> {}));
            }
            // Ratis' shouldTakeSnapshot would consume a request for a checkpoint, which then never ends.
            return applied.get() - checkpointed.get() < checkpointEntries;
        } catch (RuntimeException | Error e) {
            machine.failNextApply(e);
            return false;
        } finally {
            signal.admit();
        }
    }

    @Override
    public void handOver() {
        signal.wake();
    }
}
