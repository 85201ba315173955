package io.holdfast.node.replica;

import io.holdfast.consensus.raft.GroupId;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The replicas with a blocking operation in progress; at most one per replica. If an operation takes very long, a report shows what the
 * threads are doing. Any thread.
 */
public final class BusyReplicas {
    private static final long LONG_NANOS = 30_000_000_000L;

    private final Map<GroupId, Long> since = new ConcurrentHashMap<>();
    private final Set<GroupId> reported = new HashSet<>();

    /** Returns false if an operation is already in progress. */
    public boolean begin(GroupId group, long nowNanos) {
        return since.putIfAbsent(group, nowNanos) == null;
    }

    public boolean isBusy(GroupId group) {
        return since.containsKey(group);
    }

    public void end(GroupId group) {
        since.remove(group);
    }

    /**
     * Describes the replicas that have been busy for very long, with the threads involved. Reports each operation once. Empty if there is
     * none.
     */
    public synchronized String report(long nowNanos) {
        reported.retainAll(since.keySet());
        Set<GroupId> held = new HashSet<>();
        since.forEach((group, began) -> {
            if (nowNanos - began > LONG_NANOS && reported.add(group)) {
                held.add(group);
            }
        });
        return held.isEmpty() ? "" : held + " busy for very long; threads involved:" + threads(held);
    }

    /** Threads of Ratis have the end of the group id in their names. Blocked threads are included, because they may be the reason. */
    private static String threads(Set<GroupId> groups) {
        StringBuilder text = new StringBuilder();
        for (ThreadInfo thread : ManagementFactory.getThreadMXBean().dumpAllThreads(true, true)) {
            boolean concerns =
                    groups.stream().anyMatch(group -> thread.getThreadName().contains(endOf(group)))
                            || thread.getThreadState() == Thread.State.BLOCKED
                            || Arrays.stream(thread.getStackTrace())
                                    .anyMatch(frame -> frame.getClassName().equals(LocalReplicas.class.getName()));
            if (concerns) {
                append(thread, text);
            }
        }
        return text.toString();
    }

    private static String endOf(GroupId group) {
        String uuid = group.uuid().toString();
        return uuid.substring(uuid.lastIndexOf('-') + 1);
    }

    private static void append(ThreadInfo thread, StringBuilder text) {
        text.append('\n').append(thread.getThreadName()).append(' ').append(thread.getThreadState());
        LockInfo lock = thread.getLockInfo();
        if (lock != null) {
            text.append(" at ").append(lock);
        }
        if (thread.getLockOwnerName() != null) {
            text.append(", which ").append(thread.getLockOwnerName()).append(" holds");
        }
        for (StackTraceElement frame : thread.getStackTrace()) {
            text.append("\n    ").append(frame);
        }
    }
}
