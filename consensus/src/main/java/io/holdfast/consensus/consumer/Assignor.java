package io.holdfast.consensus.consumer;

import com.google.common.collect.Iterables;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Computes which member should own which partition. The numbers of partitions per member differ by at most one, where subscriptions allow
 * it. A partition stays with its owner unless that would unbalance the shares. If there is a choice, a member gets partitions with a
 * replica in its own rack. A pure function, with the goals of KIP-54 and of KIP-848's uniform assignor.
 */
final class Assignor {
    /** @param topics ids of the topics that the member subscribes to */
    record Candidate(String member, String rack, Set<Long> topics) {}

    /**
     * @param owner the current or intended owner; null if there is none
     * @param racks racks that have a replica of the partition
     */
    record Subject(PartitionName name, @Nullable String owner, Set<String> racks) {}

    private static final class Share {
        final Candidate candidate;
        /** Partitions that the member had before. Those in {@link #fresh} are new to it and are given away first. */
        final List<Subject> kept = new ArrayList<>();

        final List<Subject> fresh = new ArrayList<>();

        /** Members that no kept partition is near to. Otherwise each move to them would search all of these again. */
        final Set<Share> farFromKept = new HashSet<>();

        Share(Candidate candidate) {
            this.candidate = candidate;
        }

        int size() {
            return kept.size() + fresh.size();
        }

        boolean takes(Subject subject) {
            return candidate.topics().contains(subject.name().topicId());
        }

        boolean isNear(Subject subject) {
            return subject.racks().contains(candidate.rack());
        }
    }

    private static final Comparator<Share> LEAST =
            Comparator.comparingInt(Share::size).thenComparing(share -> share.candidate.member());

    private final Map<String, Share> shares = new TreeMap<>();

    private Assignor(List<Candidate> candidates) {
        candidates.forEach(candidate -> shares.put(candidate.member(), new Share(candidate)));
    }

    /** The partitions of each member. Partitions without a subscriber are left out. */
    static Map<String, List<PartitionName>> assign(List<Candidate> candidates, List<Subject> subjects) {
        Assignor assignor = new Assignor(candidates);
        assignor.place(subjects);
        assignor.balance();
        Map<String, List<PartitionName>> assigned = new TreeMap<>();
        assignor.shares.forEach((member, share) -> {
            List<PartitionName> names = new ArrayList<>();
            share.kept.forEach(subject -> names.add(subject.name()));
            share.fresh.forEach(subject -> names.add(subject.name()));
            names.sort(null);
            assigned.put(member, names);
        });
        return assigned;
    }

    private void place(List<Subject> subjects) {
        List<Subject> free = new ArrayList<>();
        for (Subject subject : subjects) {
            Share owner = subject.owner() == null ? null : shares.get(subject.owner());
            if (owner != null && owner.takes(subject)) {
                owner.kept.add(subject);
            } else {
                free.add(subject);
            }
        }
        int enough = (subjects.size() + shares.size() - 1) / Math.max(1, shares.size());
        List<Subject> left = new ArrayList<>();
        for (Subject subject : free) {
            Share near = least(subject, share -> share.isNear(subject) && share.size() < enough);
            if (near == null) {
                left.add(subject);
            } else {
                near.fresh.add(subject);
            }
        }
        for (Subject subject : left) {
            Share any = least(subject, share -> true);
            if (any != null) {
                any.fresh.add(subject);
            }
        }
    }

    private interface Wish {
        boolean suits(Share share);
    }

    private @Nullable Share least(Subject subject, Wish wish) {
        Share best = null;
        for (Share share : shares.values()) {
            if (share.takes(subject) && wish.suits(share) && (best == null || LEAST.compare(share, best) < 0)) {
                best = share;
            }
        }
        return best;
    }

    /** Moves partitions from members with more to members with fewer, until no single move would make two shares more equal. */
    private void balance() {
        boolean moved = true;
        while (moved) {
            moved = false;
            List<Share> byMost = new ArrayList<>(shares.values());
            // Among members with equally many, first those that can give away a partition that is new to them.
            byMost.sort(Comparator.<Share>comparingInt(share -> -share.size())
                    .thenComparingInt(share -> share.fresh.isEmpty() ? 1 : 0)
                    .thenComparing(share -> share.candidate.member()));
            List<Share> byLeast = new ArrayList<>(shares.values());
            byLeast.sort(LEAST);
            for (int from = 0; from < byMost.size() && !moved; from++) {
                moved = giveFrom(byMost.get(from), byLeast);
            }
        }
    }

    private static boolean giveFrom(Share from, List<Share> byLeast) {
        Set<Set<Long>> tried = new HashSet<>();
        for (Share to : byLeast) {
            if (from.size() - to.size() < 2) {
                return false;
            }
            // Another member with the same subscription has at least as many partitions, so it cannot take one either.
            if (tried.add(to.candidate.topics()) && give(from, to)) {
                return true;
            }
        }
        return false;
    }

    private static boolean give(Share from, Share to) {
        if (giveNear(from.fresh, to) || giveAny(from.fresh, to)) {
            return true;
        }
        if (!from.farFromKept.contains(to) && giveNear(from.kept, to)) {
            return true;
        }
        from.farFromKept.add(to);
        return giveAny(from.kept, to);
    }

    private static boolean giveNear(List<Subject> from, Share to) {
        int index = from.size() - 1;
        while (index >= 0 && !(to.takes(from.get(index)) && to.isNear(from.get(index)))) {
            index--;
        }
        return index >= 0 && to.fresh.add(from.remove(index));
    }

    private static boolean giveAny(List<Subject> from, Share to) {
        int index = Iterables.indexOf(from, to::takes);
        return index >= 0 && to.fresh.add(from.remove(index));
    }
}
