package io.holdfast.consensus.raft;

import java.util.List;

/**
 * The state of a closed replica.
 *
 * @param term Raft's current term when the replica was closed
 * @param end of its log
 * @param members of the group at that time
 */
public record ClosedState(long term, EntryId end, List<Peer> members) {
    /** The state of a group that was never opened. */
    public static ClosedState neverOpened(List<Peer> founders) {
        return new ClosedState(0, EntryId.NONE, List.copyOf(founders));
    }
}
