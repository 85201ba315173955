package io.holdfast.consensus.ratis.transport;

import java.util.HashSet;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;

/**
 * Sends a change of members to the new members first. Once a majority has the entry that starts the change, votes of the new members are
 * needed, and a new member votes only if it has that entry in its log (docs/design/raft.md). If the leader failed before a new member
 * received the entry, the group might not be able to elect another one. The existing members therefore receive the entry when the new
 * members have it, or after {@link #PATIENCE_MS}. One instance per follower; not thread-safe.
 */
final class NewMembersFirst {
    static final long PATIENCE_MS = 500;

    private long change = -1;
    private long sinceMs;

    /**
     * Whether to send no entries to this follower now.
     *
     * @param nextIndex the next entry for the follower
     * @param has last index in the log of another member, as far as this leader knows
     * @param nowMs from a monotonic clock
     */
    boolean holdBack(
            RaftConfiguration members,
            RaftPeerId follower,
            long nextIndex,
            ToLongFunction<RaftPeerId> has,
            RaftPeerId self,
            long nowMs) {
        long index = members.getLogEntryIndex();
        if (members.getPreviousPeers().isEmpty() || nextIndex > index) {
            return false;
        }
        Set<RaftPeerId> newMembers = new HashSet<>();
        members.getCurrentPeers().forEach(peer -> newMembers.add(peer.getId()));
        members.getPreviousPeers().stream().map(RaftPeer::getId).forEach(newMembers::remove);
        newMembers.remove(self);
        if (newMembers.contains(follower) || newMembers.stream().allMatch(id -> has.applyAsLong(id) >= index)) {
            return false;
        }
        if (change != index) {
            change = index;
            sinceMs = nowMs;
        }
        return nowMs - sinceMs < PATIENCE_MS;
    }
}
