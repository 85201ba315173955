package io.holdfast.consensus.filter;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.holdfast.consensus.Refusal;
import io.holdfast.record.HeaderNames;
import io.holdfast.record.RecordHeader;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A condition on the headers of a record, in the filter language of Google Pub/Sub, or a {@link Selector} after
 * {@value #SQL}. Immutable.
 *
 * <pre>
 * expression = term { "AND" term } | term { "OR" term }
 * term       = ( "NOT" | "-" ) term | "(" expression ")" | condition
 * condition  = headers ":" name | header ( "=" | "!=" ) string | "hasPrefix" "(" header "," string ")"
 * header     = headers "." name
 * headers    = "headers" | "attributes"
 * name       = word | string
 * </pre>
 */
public final class HeaderFilter {
    /** Begins a filter in SQL. */
    public static final String SQL = "sql:";

    static final int BYTES_MAX = 1024;

    /** Of parentheses and negations within each other. */
    static final int DEPTH_MAX = 32;

    private static final byte[] NO_BYTES = {};

    private final Predicate<List<RecordHeader>> condition;

    private HeaderFilter(Predicate<List<RecordHeader>> condition) {
        this.condition = condition;
    }

    /**
     * @param text empty for the filter that all records match
     * @throws Refusal if it is invalid
     */
    public static HeaderFilter parse(String text) {
        if (text.isEmpty()) {
            return new HeaderFilter(headers -> true);
        }
        if (text.startsWith(SQL)) {
            Selector selector = Selector.parse(Selector.CONVERTS + text.substring(SQL.length()));
            return new HeaderFilter(headers -> selector.matches(name -> {
                byte[] value = new Name(name).valueIn(headers);
                return value == null ? null : new String(value, UTF_8);
            }));
        }
        if (text.length() > BYTES_MAX || text.getBytes(UTF_8).length > BYTES_MAX) {
            throw Refusal.invalid("shorten the filter to at most " + BYTES_MAX + " bytes");
        }
        FilterText in = new FilterText(text);
        HeaderFilter filter = new HeaderFilter(expression(in, 0));
        if (!in.isAtEnd()) {
            throw in.expected("AND, OR or the end");
        }
        return filter;
    }

    public boolean matches(List<RecordHeader> headers) {
        return condition.test(headers);
    }

    private static Predicate<List<RecordHeader>> expression(FilterText in, int depth) {
        Predicate<List<RecordHeader>> all = term(in, depth);
        boolean isAnd = in.hasWord("AND");
        while (in.takeWord(isAnd ? "AND" : "OR")) {
            all = isAnd ? all.and(term(in, depth)) : all.or(term(in, depth));
        }
        if (in.hasWord("AND") || in.hasWord("OR")) {
            throw in.invalid("add parentheses, because AND and OR have no precedence");
        }
        return all;
    }

    private static Predicate<List<RecordHeader>> term(FilterText in, int depth) {
        if (depth > DEPTH_MAX) {
            throw in.invalid("nest at most " + DEPTH_MAX + " parentheses and negations");
        }
        if (in.takeWord("NOT") || in.take("-")) {
            return term(in, depth + 1).negate();
        }
        if (in.take("(")) {
            Predicate<List<RecordHeader>> inner = expression(in, depth + 1);
            in.expect(")");
            return inner;
        }
        return in.takeWord("hasPrefix") ? prefix(in) : comparison(in);
    }

    private static Predicate<List<RecordHeader>> prefix(FilterText in) {
        in.expect("(");
        expectHeaders(in);
        in.expect(".");
        Name name = new Name(in.name());
        in.expect(",");
        byte[] prefix = in.string().getBytes(UTF_8);
        in.expect(")");
        return headers -> {
            byte[] value = name.valueIn(headers);
            return value != null
                    && value.length >= prefix.length
                    && Arrays.equals(value, 0, prefix.length, prefix, 0, prefix.length);
        };
    }

    private static Predicate<List<RecordHeader>> comparison(FilterText in) {
        expectHeaders(in);
        if (in.take(":")) {
            Name name = new Name(in.name());
            return headers -> name.valueIn(headers) != null;
        }
        if (!in.take(".")) {
            throw in.expected("'.' or ':'");
        }
        Name name = new Name(in.name());
        boolean isEqual = in.take("=");
        if (!isEqual && !in.take("!=")) {
            throw in.expected("'=' or '!='");
        }
        byte[] wanted = in.string().getBytes(UTF_8);
        return headers -> Arrays.equals(name.valueIn(headers), wanted) == isEqual;
    }

    private static void expectHeaders(FilterText in) {
        if (!in.takeWord("headers") && !in.takeWord("attributes")) {
            throw in.expected("'headers' or 'attributes'");
        }
    }

    /** The name of a header as its sender wrote it, and as a gateway stores it if the name is reserved. */
    private record Name(String plain, String escaped) {
        Name(String plain) {
            this(plain, HeaderNames.ESCAPE_PREFIX + plain);
        }

        /** The value of the last header with this name; null if there is none. */
        byte @Nullable [] valueIn(List<RecordHeader> headers) {
            for (int i = headers.size() - 1; i >= 0; i--) {
                RecordHeader header = headers.get(i);
                if (header.name().equals(plain) || header.name().equals(escaped)) {
                    byte[] value = header.value();
                    return value == null ? NO_BYTES : value;
                }
            }
            return null;
        }
    }
}
