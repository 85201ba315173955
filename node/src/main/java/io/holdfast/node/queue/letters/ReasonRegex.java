package io.holdfast.node.queue.letters;

import io.holdfast.consensus.Refusal;
import io.holdfast.text.WatchedText;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A user's regular expression that cannot occupy a thread of the node for long. A match ends when it has read too many characters. An
 * expression that could take many steps without reading any is refused at once. For one request; one thread at a time.
 */
final class ReasonRegex {
    /** For one reason. An expression such as {@code .*a.*b} needs about 100,000 for the longest one. */
    private static final int READS_MAX = 5_000_000;

    /** For one reason, because many steps can lie between two reads. */
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final int CLOCK_EVERY = 256;
    private static final int EMPTY_PATHS_MAX = 1 << 16;

    /** A quantifier, unless it is escaped or certainly follows something that reads a character. */
    private static final Pattern QUANTIFIER =
            Pattern.compile("(?<![.\\](\\\\]|\\\\[dDsSwW]|(?<!\\\\)[a-zA-Z])(?:[?*+]|\\{(?<least>\\d+)(?<end>[,}])?)");

    private final Pattern pattern;
    private long reads;
    private long deadlineNanos;

    /** @throws Refusal if the expression is invalid or too complex */
    ReasonRegex(String regex) {
        try {
            pattern = Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw Refusal.invalid("correct the regular expression of the filter: " + e.getDescription());
        }
        if (emptyPaths(regex) > EMPTY_PATHS_MAX) {
            throw tooComplex();
        }
    }

    /** An upper estimate of the ways through an expression that read no character. */
    private static double emptyPaths(String regex) {
        long bars = regex.chars().filter(one -> one == '|').count();
        long groups = regex.chars().filter(one -> one == '(').count();
        double paths = Math.min(Math.pow(2, bars), Math.pow(bars + 1, groups + 1));
        Matcher quantifier = QUANTIFIER.matcher(regex);
        while (quantifier.find()) {
            String least = quantifier.group("least");
            if (least != null && quantifier.group("end") == null) {
                return Double.POSITIVE_INFINITY; // a comment can hide further digits
            }
            paths *= least == null ? 2 : 2 + Double.parseDouble(least);
        }
        return paths;
    }

    /** @throws Refusal if the match takes too many steps */
    boolean isFoundIn(String reason) {
        reads = 0;
        deadlineNanos = System.nanoTime() + NANOS_MAX;
        try {
            return pattern.matcher(new WatchedText(reason, this::countRead)).find();
        } catch (StackOverflowError e) {
            throw tooComplex();
        }
    }

    private static Refusal tooComplex() {
        return Refusal.invalid("use a simpler regular expression in the filter: this one can take too many steps");
    }

    private void countRead() {
        if (++reads > READS_MAX || (reads % CLOCK_EVERY == 0 && System.nanoTime() - deadlineNanos > 0)) {
            throw tooComplex();
        }
    }
}
