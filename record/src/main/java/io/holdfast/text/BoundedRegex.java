package io.holdfast.text;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/**
 * A user's regular expression that cannot occupy a thread of the node for long. A match ends when it has read too many characters. An
 * expression that could take many steps without reading any is refused at once. For one request; one thread at a time.
 */
public final class BoundedRegex {
    /** For one text. An expression such as {@code .*a.*b} needs about 100,000 for the longest reason of a dead letter. */
    private static final int READS_MAX = 5_000_000;

    /** For one text, because many steps can lie between two reads. */
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    private static final int CLOCK_EVERY = 256;
    private static final int EMPTY_PATHS_MAX = 1 << 16;

    /** A quantifier, unless it is escaped or certainly follows something that reads a character. */
    private static final Pattern QUANTIFIER =
            Pattern.compile("(?<![.\\](\\\\]|\\\\[dDsSwW]|(?<!\\\\)[a-zA-Z])(?:[?*+]|\\{(?<least>\\d+)(?<end>[,}])?)");

    /** The start of a further alternative, unless that certainly reads a character. */
    private static final Pattern BAR =
            Pattern.compile("\\|(?!(?:\\w|\\\\[dsw.]|\\[[\\w+-]++])(?![?*#\\s]|\\{0|\\\\Q))");

    private final Pattern pattern;
    private final Supplier<RuntimeException> tooComplex;
    private long reads;
    private long deadlineNanos;

    /**
     * Compiles an expression.
     *
     * @param tooComplex is thrown here or by a match
     * @throws PatternSyntaxException if the expression is invalid
     */
    public BoundedRegex(String regex, Supplier<RuntimeException> tooComplex) {
        this.pattern = Pattern.compile(regex);
        this.tooComplex = tooComplex;
        if (emptyPaths(regex) > EMPTY_PATHS_MAX) {
            throw tooComplex.get();
        }
    }

    /** An upper estimate of the ways through an expression that read no character. */
    private static double emptyPaths(String regex) {
        long bars = BAR.matcher(regex).results().count();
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

    public boolean isFoundIn(String text) {
        reads = 0;
        deadlineNanos = System.nanoTime() + NANOS_MAX;
        try {
            return pattern.matcher(new WatchedText(text, this::countRead)).find();
        } catch (StackOverflowError e) {
            throw tooComplex.get();
        }
    }

    private void countRead() {
        if (++reads > READS_MAX || (reads % CLOCK_EVERY == 0 && System.nanoTime() - deadlineNanos > 0)) {
            throw tooComplex.get();
        }
    }
}
