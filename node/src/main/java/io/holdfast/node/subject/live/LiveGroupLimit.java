package io.holdfast.node.subject.live;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;

/**
 * Limits the live groups that have members on this node. A message from another node names each group that this node serves, so all names
 * together must fit beside the largest message. Any thread.
 */
final class LiveGroupLimit {
    private static final int NAMES_MAX = 10_000;
    private static final int BYTES_MAX = 256 << 10;

    private final Multiset<String> members = HashMultiset.create();
    private int bytes;

    /** @throws Refusal QUOTA_EXCEEDED if the group is new to this node, and does not fit */
    synchronized void addMember(String group) {
        if (!members.contains(group)) {
            int after = bytes + group.getBytes(UTF_8).length;
            if (members.elementSet().size() >= NAMES_MAX || after > BYTES_MAX) {
                throw Refusal.of(
                        ErrorReason.ERROR_REASON_QUOTA_EXCEEDED,
                        "use fewer live groups, shorter names, or another node: a node serves " + NAMES_MAX
                                + " live groups, whose names have " + BYTES_MAX + " bytes together");
            }
            bytes = after;
        }
        members.add(group);
    }

    synchronized void removeMember(String group) {
        if (members.remove(group, 1) == 1) {
            bytes -= group.getBytes(UTF_8).length;
        }
    }
}
