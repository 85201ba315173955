package io.holdfast.consensus.ratis;

import io.holdfast.consensus.memory.MemoryShare;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Counts the entries that a follower has received and not yet applied. Ratis keeps them in memory, with their payloads. Leaders limit their
 * uncommitted entries, but send committed ones to a follower that is behind as fast as they can. Any thread.
 */
public final class UnappliedEntries {
    private static final int ENTRY_OVERHEAD_BYTES = 600;

    private final MemoryShare share;
    private final AtomicLong committedBytesOfNode;
    private final NavigableMap<Long, Size> byIndex = new TreeMap<>();
    private volatile long leaderCommit = -1;
    private boolean isClosed;

    private record Size(long bytes, long committedBytes) {}

    /** @param committedBytesOfNode counts the entries of all groups that were committed when they arrived */
    public UnappliedEntries(MemoryShare share, AtomicLong committedBytesOfNode) {
        this.share = share;
        this.committedBytesOfNode = committedBytesOfNode;
    }

    /**
     * False if the request has committed entries for which there is no memory. It waits only for other committed entries, because the node
     * can apply those without any further message.
     */
    public boolean admits(AppendEntriesRequestProto request) {
        leaderCommit = request.getLeaderCommit();
        return request.getEntriesCount() == 0
                || request.getEntries(0).getIndex() > request.getLeaderCommit()
                || committedBytesOfNode.get() <= share.guaranteedBytes()
                || share.available() >= request.getSerializedSize();
    }

    synchronized void add(LogEntryProto entry) {
        if (isClosed || byIndex.containsKey(entry.getIndex())) {
            return;
        }
        // The partition's log has its own copy of a payload that is part of the command.
        long bytes = (long) ENTRY_OVERHEAD_BYTES
                + entry.getSerializedSize()
                + entry.getStateMachineLogEntry().getLogData().size();
        Size size = new Size(bytes, entry.getIndex() <= leaderCommit ? bytes : 0);
        byIndex.put(entry.getIndex(), size);
        share.take(size.bytes);
        committedBytesOfNode.addAndGet(size.committedBytes);
    }

    synchronized void removeUpTo(long index) {
        if (!byIndex.isEmpty()) {
            remove(byIndex.headMap(index, true));
        }
    }

    public synchronized void removeFrom(long index) {
        remove(byIndex.tailMap(index, true));
    }

    synchronized void close() {
        isClosed = true;
        remove(byIndex);
    }

    private void remove(Map<Long, Size> some) {
        for (Size size : some.values()) {
            share.release(size.bytes);
            committedBytesOfNode.addAndGet(-size.committedBytes);
        }
        some.clear();
    }
}
