package io.holdfast.consensus.engine;

import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which loop of a node runs a Raft group. A replica stays with the journal that has its log and its votes, so nothing else is stored.
 * Once a replica has a loop, it has the same one until the node stops. Loops count from 0. Any thread.
 */
public final class LoopAssignment {
    private final int count;

    /** The replicas that the start has found in the journals. */
    private final Map<GroupId, Integer> fixed = new ConcurrentHashMap<>();

    /** @param count number of loops for new replicas */
    public LoopAssignment(int count) {
        this.count = count;
    }

    int count() {
        return count;
    }

    /** Records that the journal of this loop has a log of the group. Call it before any other method. */
    void found(GroupId group, int loop) throws IOException {
        Integer other = fixed.putIfAbsent(group, loop);
        if (other != null) {
            throw new IOException("the journals " + (other + 1) + " and " + (loop + 1) + " both have a log of " + group
                    + ", so they are not of the same time. Run 'holdfast node repair DATA_DIR --rejoin', so that the"
                    + " node copies its replicas from other nodes");
        }
    }

    /** The loop for the replica and the messages of a group. */
    int of(GroupId group) {
        Integer loop = fixed.get(group);
        if (loop != null) {
            return loop;
        }
        // Nodes with the same number of loops agree, so a message arrives on the thread that needs it.
        return Math.floorMod(group.topicId() + group.partition(), count);
    }
}
