package io.holdfast.consensus.raft;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Computes the next step from a group's current members to the desired ones. A pure function.
 *
 * <p>Each step adds at most one member, and always fewer than the number that stays. Ratis requires this, so that members without data
 * cannot outvote the others. If possible, a step that adds a member also removes one, so that the number of members stays odd. The leader
 * carries out the steps and is never removed: it must transfer its leadership first.
 *
 * <p>After each step, a majority of the members works. A new member counts, because it catches up before the step takes effect.
 */
public final class MemberStep {
    private MemberStep() {}

    /**
     * @param leader one of {@code now}
     * @param works whether a member other than the leader answers and has caught up; for a new one, whether its node answers
     * @return the members after the next step; equal to {@code now} if nothing is left to do, only the leader is left to remove, or the
     *     step must wait for a node
     */
    public static List<Peer> next(List<Peer> now, List<Peer> desired, Peer leader, Predicate<Peer> works) {
        Set<Peer> working = Stream.concat(now.stream(), desired.stream())
                .filter(peer -> peer.name().equals(leader.name()) || works.test(peer))
                .collect(Collectors.toSet());
        List<Peer> next = step(now, desired, leader, working);
        return 2 * next.stream().filter(working::contains).count() > next.size() ? next : now;
    }

    private static List<Peer> step(List<Peer> now, List<Peer> desired, Peer leader, Set<Peer> working) {
        Set<String> wanted = Peer.names(desired);
        Set<String> have = Peer.names(now);
        List<Peer> coming = new ArrayList<>(desired);
        coming.removeIf(peer -> have.contains(peer.name()));
        List<Peer> going = new ArrayList<>(now);
        going.removeIf(peer -> wanted.contains(peer.name()) || peer.name().equals(leader.name()));
        List<Peer> next = new ArrayList<>(now);
        if (coming.isEmpty()) {
            next.removeAll(going);
            return next;
        }
        Peer first = coming.stream().filter(working::contains).findFirst().orElse(null);
        if (first == null) {
            return now;
        }
        // Prefers to remove the old incarnation of the node that is added, then a member that does not work.
        going.sort(Comparator.comparing((Peer peer) -> peer.nodeId() != first.nodeId())
                .thenComparing(working::contains));
        boolean enoughStay = now.size() > 2;
        if (!going.isEmpty() && enoughStay) {
            next.remove(going.get(0));
        }
        next.add(first);
        return next;
    }
}
