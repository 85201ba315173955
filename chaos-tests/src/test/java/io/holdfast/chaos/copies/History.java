package io.holdfast.chaos.copies;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.HoldfastException;
import io.holdfast.client.WriteOutcome;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Random changes at a source, and the comparison with its copy. */
final class History {
    private static final int STEPS_PER_STAGE = 120;
    private static final int LOOKS_MAX = 30;

    private final List<Part> parts;
    private final List<Part> byWeight;
    private final Site source;
    private final String name;
    private final SplittableRandom random;
    private final boolean hasReplacedRecords;
    private int steps;

    History(Way way, long seed, Site source) {
        parts = Part.all();
        byWeight = parts.stream()
                .flatMap(part -> Collections.nCopies(part.weight(), part).stream())
                .toList();
        this.source = source;
        name = way + " with -Dholdfast.seed=" + seed;
        random = new SplittableRandom(seed);
        System.out.println(name);
        RetentionWitness.create(source);
        hasReplacedRecords = way != Way.RECOVERY;
        if (hasReplacedRecords) {
            ReplacedRecords.create(source);
        }
    }

    /** Makes some more changes. */
    void advance() throws Exception {
        int refused = 0;
        for (int i = 0; i < STEPS_PER_STAGE; i++) {
            Step step = new Step(source, ++steps, random.split());
            try {
                step.pick(byWeight).change(step);
            } catch (Step.NoChoice e) {
                step.say("nothing");
            } catch (HoldfastException | CompletionException e) {
                if (!isRefusal(e instanceof CompletionException ? e.getCause() : e)) {
                    throw e;
                }
                step.say("refused:", e.getMessage());
                refused++;
            }
        }
        assertThat(refused).as("refused steps of %s", name).isLessThan(STEPS_PER_STAGE / 4);
    }

    private static boolean isRefusal(@Nullable Throwable failure) {
        return failure instanceof HoldfastException e && e.outcome() == WriteOutcome.NOT_APPLIED;
    }

    /** Returns what clients see at the end. */
    View finish() throws Exception {
        parts.forEach(Part::finish);
        if (hasReplacedRecords) {
            ReplacedRecords.compact(source);
        }
        return viewAtRest(source);
    }

    void tidy(Site mirror) {
        parts.forEach(part -> part.tidy(source, mirror));
    }

    void compare(View original, Site copy) throws Exception {
        assertThat(original.differences(viewAtRest(copy)))
                .as("the differences after %s", name)
                .isEmpty();
    }

    void use(Site copy) throws Exception {
        for (Part part : parts) {
            try {
                part.use(copy);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(part.getClass().getSimpleName() + " after " + name + ": " + e.getMessage(), e);
            }
        }
    }

    /** The view that two further rounds of retention do not change. The first can have begun before the view. */
    private View viewAtRest(Site site) throws Exception {
        RetentionWitness.awaitRound(site);
        View last = view(site);
        for (int look = 0; look < LOOKS_MAX; look++) {
            RetentionWitness.awaitRound(site);
            RetentionWitness.awaitRound(site);
            View next = view(site);
            List<String> changes = last.differences(next);
            if (changes.isEmpty()) {
                return next;
            }
            System.out.println("not at rest: " + changes);
            last = next;
        }
        throw new AssertionError("a cluster without clients keeps changing: " + name);
    }

    private View view(Site site) throws Exception {
        View view = new View();
        for (Part part : parts) {
            part.see(site, view);
        }
        return view;
    }
}
