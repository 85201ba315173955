package io.holdfast.consensus.ratis;

import java.lang.reflect.Field;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.util.ConcurrentUtils;
import org.apache.ratis.util.Timestamp;

/** Changes two private parts of an open group, for which Ratis 3.3 has no setting. Any thread. */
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
        try {
            field(division, "serverExecutor").set(division, direct);
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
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
        try {
            Object role = field(leader, "role").get(leader);
            ((AtomicReference<Timestamp>) field(role, "transitionTime").get(role))
                    .set(Timestamp.currentTime().addTimeMs(CENTURY_MS));
        } catch (ReflectiveOperationException e) {
            throw unsupported(e);
        }
    }

    private static Field field(Object owner, String name) throws NoSuchFieldException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field;
    }

    private static IllegalStateException unsupported(Exception cause) {
        return new IllegalStateException("adapt DivisionInternals to this version of Ratis", cause);
    }
}
