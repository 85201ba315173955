package io.holdfast.consensus.ratis;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.AwaitForSignal;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.Timestamp;

/** Changes private parts of an open group, for which Ratis 3.3 has no setting. Any thread. */
public final class DivisionInternals {
    private static final long CENTURY_MS = TimeUnit.DAYS.toMillis(36_500);
    private static final Class<?> COMPLETION = completionClass();

    private DivisionInternals() {}

    /**
     * Lets a follower answer an append on the thread that completes it, which saves a thread for each group. Ratis gives its executor one other
     * task, the call that hands over the leadership. That call blocks, and keeps its thread.
     */
    public static void answerDirectly(RaftServer.Division division) {
        ThreadPoolExecutor direct =
                new ThreadPoolExecutor(
                        0,
                        1,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        ConcurrentUtils.newThreadFactory("raft-transfer")) {
                    @Override
                    public void execute(Runnable task) {
                        if (COMPLETION.isInstance(task) && !isShutdown()) {
                            task.run();
                        } else {
                            super.execute(task);
                        }
                    }
                };
        RatisMember.DIVISION_EXECUTOR.set(division, direct);
    }

    /** The class of the tasks of {@link CompletableFuture#whenCompleteAsync}. */
    private static Class<?> completionClass() {
        Class<?>[] found = new Class<?>[1];
        CompletableFuture.completedFuture(0)
                .whenCompleteAsync((result, failure) -> {}, task -> found[0] = task.getClass());
        return found[0];
    }

    /**
     * Turns off Ratis' check for a lost majority until the leadership ends, because it counts a pause of this process as silence of the
     * followers. Ratis skips the check for a new leader, so the start of the role moves to the future.
     */
    @SuppressWarnings("unchecked")
    public static void skipMajorityCheck(RaftServer.Division leader) {
        ((AtomicReference<Timestamp>) RatisMember.ROLE_START.get(RatisMember.DIVISION_ROLE.get(leader)))
                .set(Timestamp.currentTime().addTimeMs(CENTURY_MS));
    }

    /** Lets the thread that applies entries sleep until it has work that no {@link LoopTurn} does. */
    public static void stopPolling(RaftServer.Division division) {
        Object updater = updater(division);
        AwaitForSignal old = (AwaitForSignal) RatisMember.UPDATER_SIGNAL.get(updater);
        ApplySignal signal = new ApplySignal();
        RatisMember.UPDATER_SIGNAL.set(updater, signal);
        if (division.getRaftLog() instanceof JournalLog log) {
            log.whenCommitted(new CommittedEntries(division, log, updater, signal)::added);
        }
        old.signal();
    }

    /** Whether the leader waits for a follower to catch up, which is to take over. */
    public static boolean isHandingOver(RaftServer.Division leader) {
        return (Boolean) RatisMember.DIVISION_IS_HANDING_OVER.call(leader);
    }

    /** For a commit index that was raised in the log, without Ratis' server. */
    public static void wakeApplier(RaftServer.Division division) {
        ((AwaitForSignal) RatisMember.UPDATER_SIGNAL.get(updater(division))).signal();
    }

    private static Object updater(RaftServer.Division division) {
        return ((Supplier<?>) RatisMember.STATE_UPDATER.get(RatisMember.DIVISION_STATE.get(division))).get();
    }
}
