package io.holdfast.consensus.engine.member;

import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The members of a group, by name. While voters change, decisions need a majority of the new and of the outgoing voters (joint consensus).
 *
 * @param outgoing the voters before the change that is in progress; empty if there is none
 * @param learners receive entries but do not vote
 */
public record Members(SortedSet<String> voters, SortedSet<String> outgoing, SortedSet<String> learners) {
    public static final Members NONE = of(Set.of());

    public Members {
        voters = copy(voters);
        outgoing = copy(outgoing);
        learners = copy(learners);
    }

    /** Members without a change in progress. */
    public static Members of(Collection<String> voters) {
        return new Members(new TreeSet<>(voters), new TreeSet<>(), new TreeSet<>());
    }

    private static SortedSet<String> copy(SortedSet<String> names) {
        return Collections.unmodifiableSortedSet(new TreeSet<>(names));
    }

    boolean isEmpty() {
        return voters.isEmpty() && outgoing.isEmpty() && learners.isEmpty();
    }

    public boolean isChanging() {
        return !outgoing.isEmpty();
    }

    public boolean isVoter(String name) {
        return voters.contains(name) || outgoing.contains(name);
    }

    /** Everybody who receives entries. */
    public SortedSet<String> all() {
        SortedSet<String> all = new TreeSet<>(voters);
        all.addAll(outgoing);
        all.addAll(learners);
        return all;
    }

    /** Whether these members are enough for a decision. */
    boolean isMajority(Predicate<String> agrees) {
        return majorityHas(name -> agrees.test(name) ? 1 : 0) > 0;
    }

    /** The highest number that enough members for a decision have reached. */
    long majorityHas(ToLongFunction<String> number) {
        long ofVoters = majorityHas(voters, number);
        return outgoing.isEmpty() ? ofVoters : Math.min(ofVoters, majorityHas(outgoing, number));
    }

    private static long majorityHas(SortedSet<String> of, ToLongFunction<String> number) {
        if (of.isEmpty()) {
            return 0; // a replica that has not been added yet decides nothing
        }
        long[] numbers = new long[of.size()];
        int count = 0;
        for (String name : of) {
            numbers[count++] = number.applyAsLong(name);
        }
        Arrays.sort(numbers);
        return numbers[(count - 1) / 2];
    }

    /** The members after the last step of a change. */
    Members settled() {
        return new Members(voters, new TreeSet<>(), learners);
    }

    @Override
    public String toString() {
        return voters
                + (outgoing.isEmpty() ? "" : " from " + outgoing)
                + (learners.isEmpty() ? "" : " learning " + learners);
    }
}
