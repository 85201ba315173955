package io.holdfast.node.schema.format;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * One comparison of a reader's types with a writer's. It compares a pair of types once, so types may be shared or
 * recursive. One thread.
 */
public final class TypeComparison<T> {
    private final SchemaWalk walk = new SchemaWalk("the comparison of the schemas");
    private final BiConsumer<T, T> rules;
    private final IdentityHashMap<T, Integer> numbers = new IdentityHashMap<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Deque<Pair> seenInOrder = new ArrayDeque<>();
    private final List<Incompatibility> problems = new ArrayList<>();
    private int openTrials;
    private boolean trialFailed;

    private record Pair(int reader, int writer) {}

    /** @param rules take a reader's and a writer's type, and call this object for their parts and their problems */
    public TypeComparison(BiConsumer<T, T> rules) {
        this.rules = rules;
    }

    public List<Incompatibility> problems(T reader, T writer) {
        compare("", reader, writer);
        return List.copyOf(problems);
    }

    /** Compares two parts. The level is as for {@link SchemaWalk#enter}. */
    public void compare(Object level, T reader, T writer) {
        walk.enter(level);
        Pair pair = new Pair(number(reader), number(writer));
        if (!isDecided() && seen.add(pair)) {
            walk.step(10); // a pair also takes memory
            seenInOrder.push(pair);
            rules.accept(reader, writer);
        }
        walk.leave();
    }

    private int number(T type) {
        return numbers.computeIfAbsent(type, unused -> numbers.size());
    }

    private boolean isDecided() {
        return trialFailed || problems.size() == SchemaLimits.INCOMPATIBILITIES_MAX;
    }

    /** Tries a pair without reporting its problems. */
    public boolean reads(T reader, T writer) {
        if (isDecided()) {
            return true;
        }
        int seenBefore = seenInOrder.size();
        openTrials++;
        compare("", reader, writer);
        openTrials--;
        boolean failed = trialFailed;
        trialFailed = false;
        // Pairs inside a failed trial may have passed only because they lead back to the pair that failed.
        while (failed && seenInOrder.size() > seenBefore) {
            seen.remove(seenInOrder.pop());
        }
        return !failed;
    }

    public void report(Object level, String reason) {
        walk.enter(level);
        if (openTrials > 0) {
            trialFailed = true;
        } else if (!isDecided()) {
            problems.add(new Incompatibility(walk.field(), reason));
        }
        walk.leave();
    }

    /** The failure of the open trial counts as one. */
    public int problemCount() {
        return problems.size() + (trialFailed ? 1 : 0);
    }

    public void step(int count) {
        walk.step(count);
    }
}
