package io.holdfast.node.gateway;

import io.holdfast.consensus.Refusal;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** A regular expression for names, from a client. Matching takes a bounded time, whatever the expression is. */
public final class NamePattern {
    private static final int CHARACTERS_MAX = 1_000;
    /** Far more than an expression takes that does not backtrack without end. */
    private static final int STEPS_MAX = 200_000;

    private final Pattern pattern;

    /** @throws Refusal if the expression is not valid */
    public NamePattern(String expression) {
        if (expression.length() > CHARACTERS_MAX) {
            throw Refusal.invalid("use a regular expression of at most " + CHARACTERS_MAX + " characters");
        }
        try {
            pattern = Pattern.compile(expression);
        } catch (PatternSyntaxException e) {
            throw Refusal.invalid("correct the regular expression: " + e.getDescription());
        }
    }

    /** Of the expression, in characters. */
    public int length() {
        return pattern.pattern().length();
    }

    /** What is wrong with an expression; null if it is valid. */
    public static @Nullable String problem(String expression) {
        try {
            new NamePattern(expression);
            return null;
        } catch (Refusal e) {
            return e.message();
        }
    }

    /** @throws Refusal if the expression takes too long */
    public boolean matches(String name) {
        return test(name, Matcher::matches);
    }

    /** As {@link #matches}, for any part of the name. */
    public boolean isFoundIn(String name) {
        return test(name, Matcher::find);
    }

    private boolean test(String name, Predicate<Matcher> how) {
        try {
            return how.test(pattern.matcher(new Counted(name, 0, name.length(), new AtomicInteger())));
        } catch (StackOverflowError e) {
            throw tooComplex();
        }
    }

    private static Refusal tooComplex() {
        return Refusal.invalid("simplify the regular expression: it takes too long to match a name");
    }

    /** A text that counts how often its characters are read. */
    private record Counted(String text, int from, int to, AtomicInteger steps) implements CharSequence {
        @Override
        public char charAt(int index) {
            if (steps.incrementAndGet() > STEPS_MAX) {
                throw tooComplex();
            }
            return text.charAt(from + index);
        }

        @Override
        public int length() {
            return to - from;
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return new Counted(text, from + start, from + end, steps);
        }

        @Override
        public String toString() {
            return text.substring(from, to);
        }
    }
}
