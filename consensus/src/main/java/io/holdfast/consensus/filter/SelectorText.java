package io.holdfast.consensus.filter;

import com.google.common.base.Ascii;
import com.google.common.primitives.UnsignedLongs;
import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the tokens of a {@link Selector}. A refusal names the position, and repeats nothing of the text. One thread. */
final class SelectorText {
    private static final Pattern INTEGER = Pattern.compile("(0[xX]\\p{XDigit}++|\\d++(?![.eEfFdD]))[lL]?");
    private static final Pattern DECIMAL = Pattern.compile("(\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?[fFdD]?");
    private static final Set<String> KEYWORDS = Set.of("NOT", "AND", "OR", "BETWEEN", "IN", "IS", "NULL");

    private final String text;
    private int at;

    SelectorText(String text) {
        this.text = text;
        if (text.length() > Selector.CHARACTERS_MAX) {
            at = Selector.CHARACTERS_MAX;
            throw expected("at most " + Selector.CHARACTERS_MAX + " characters");
        }
    }

    /** Skips white space and comments. */
    boolean isAtEnd() {
        while (at < text.length()) {
            if (Character.isWhitespace(text.charAt(at))) {
                at++;
            } else if (!skipComment("--", "\n") && !skipComment("/*", "*/")) {
                return false;
            }
        }
        return true;
    }

    private boolean skipComment(String start, String end) {
        int last = text.startsWith(start, at) ? text.indexOf(end, at + start.length()) : -1;
        at = last < 0 ? at : last + end.length();
        return last >= 0;
    }

    /** Reads the symbol if it comes next. */
    boolean take(String symbol) {
        boolean isNext = !isAtEnd() && text.startsWith(symbol, at);
        at += isNext ? symbol.length() : 0;
        return isNext;
    }

    /** Reads the first of the symbols that comes next. */
    @Nullable
    String takeAny(String... symbols) {
        return Stream.of(symbols).filter(this::take).findFirst().orElse(null);
    }

    /** Reads the keyword if it comes next, in any case. */
    boolean takeWord(String keyword) {
        boolean isNext = Ascii.equalsIgnoreCase(word(), keyword);
        at += isNext ? keyword.length() : 0;
        return isNext;
    }

    private String word() {
        if (isAtEnd() || !Character.isJavaIdentifierStart(text.charAt(at))) {
            return "";
        }
        int end = at;
        while (end < text.length() && Character.isJavaIdentifierPart(text.charAt(end))) {
            end++;
        }
        return text.substring(at, end);
    }

    /** @param reserved further words that are no names */
    String identifier(Set<String> reserved) {
        if (take("\"")) {
            return untilQuote('"');
        }
        String word = word();
        String upper = Ascii.toUpperCase(word);
        check(!word.isEmpty() && !KEYWORDS.contains(upper), "a name or a value");
        check(
                !reserved.contains(upper),
                upper.startsWith("X")
                        ? "a condition on headers: XPATH and XQUERY are not supported"
                        : "a name or a value");
        at += word.length();
        return word;
    }

    String string() {
        check(take("'"), "a text in single quotes");
        return untilQuote('\'');
    }

    /** A quote within the text is doubled. */
    private String untilQuote(char quote) {
        StringBuilder value = new StringBuilder();
        while (true) {
            int end = text.indexOf(quote, at);
            check(end >= 0, "a closing quote");
            value.append(text, at, end);
            at = end + 1;
            if (at == text.length() || text.charAt(at) != quote) {
                return value.toString();
            }
            value.append(text.charAt(at++));
        }
    }

    /** Reads a text, boolean or number if one comes next. */
    @Nullable
    Object literal() {
        if (take("'")) {
            return untilQuote('\'');
        }
        boolean isTrue = takeWord("TRUE");
        if (isTrue || takeWord("FALSE")) {
            return isTrue;
        }
        return number();
    }

    private @Nullable Object number() {
        Matcher number = INTEGER.matcher(text).region(at, text.length());
        if (number.lookingAt()) {
            try {
                long value = UnsignedLongs.decode(number.group(1));
                // The lowest number has no positive counterpart, and stays the same when it is negated.
                check(value >= 0 || (value == Long.MIN_VALUE && text.startsWith("-", at - 1)), "an integer of 64 bits");
                at = number.end();
                return value;
            } catch (NumberFormatException e) {
                throw expected("an integer of 64 bits");
            }
        }
        if (!number.usePattern(DECIMAL).lookingAt()) {
            return null;
        }
        at = number.end();
        return Double.parseDouble(number.group());
    }

    void check(boolean isThere, String what) {
        if (!isThere) {
            throw expected(what);
        }
    }

    private Refusal expected(String what) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                "correct the selector at character " + (at + 1) + ": expected " + what,
                Map.of(Selector.INVALID, "true"));
    }
}
