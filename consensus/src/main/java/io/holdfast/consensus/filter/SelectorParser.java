package io.holdfast.consensus.filter;

import io.holdfast.consensus.filter.Selector.Term;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Builds the terms of a {@link Selector}. One thread.
 *
 * <pre>
 * or        = and { "OR" and }
 * and       = not { "AND" not }
 * not       = "NOT" not | sum [ comparator sum | "IS" [ "NOT" ] "NULL" | [ "NOT" ] test ]
 * test      = "BETWEEN" sum "AND" sum | "IN" "(" string { "," string } ")" | "LIKE" string [ "ESCAPE" string ]
 *           | ( "CONTAINS" | "STARTSWITH" | "ENDSWITH" ) string     (only for RocketMQ)
 * sum       = product { ( "+" | "-" ) product }
 * product   = value { ( "*" | "/" | "%" ) value }
 * value     = ( "+" | "-" ) value | "(" or ")" | literal | identifier
 * </pre>
 */
final class SelectorParser {
    private static final Set<String> JMS_KEYWORDS = Set.of("LIKE", "ESCAPE", "XPATH", "XQUERY");

    private enum Type {
        BOOLEAN,
        NUMBER,
        TEXT,
        ANY
    }

    private record Typed(Type type, Term term) {}

    private final SelectorText in;
    private final SelectorValues values;
    private final boolean isOfRocketMq;
    private int depth;

    SelectorParser(SelectorText in, SelectorDialect dialect) {
        this.in = in;
        this.values = new SelectorValues(dialect);
        this.isOfRocketMq = dialect == SelectorDialect.ROCKETMQ;
    }

    Term whole() {
        Term condition = condition(or());
        in.check(in.isAtEnd(), "AND, OR or the end");
        return condition;
    }

    private Term condition(Typed typed) {
        in.check(typed.type == Type.BOOLEAN || typed.type == Type.ANY, "a condition");
        return fields -> values.truth(typed.term.in(fields));
    }

    private Term number(Typed typed) {
        in.check(typed.type == Type.NUMBER || typed.type == Type.ANY, "a number before this");
        return typed.term;
    }

    private Typed nested(Supplier<Typed> part) {
        in.check(++depth <= Selector.DEPTH_MAX, "at most " + Selector.DEPTH_MAX + " levels of nesting");
        Typed typed = part.get();
        depth--;
        return typed;
    }

    private Typed or() {
        return joined("OR", true, () -> joined("AND", false, this::not));
    }

    private Typed joined(String keyword, boolean decisive, Supplier<Typed> part) {
        List<Typed> parts = new ArrayList<>();
        do {
            parts.add(part.get());
        } while (in.takeWord(keyword));
        return parts.size() == 1
                ? parts.get(0)
                : new Typed(
                        Type.BOOLEAN,
                        join(decisive, parts.stream().map(this::condition).toList()));
    }

    /** @param decisive the value of one part that is the value of all */
    private static Term join(boolean decisive, List<Term> parts) {
        return fields -> {
            boolean isKnown = true;
            for (Term part : parts) {
                Object value = part.in(fields);
                if (value != null && value.equals(decisive)) {
                    return decisive;
                }
                isKnown &= value != null;
            }
            return isKnown ? !decisive : null;
        };
    }

    private static Term negatedIf(boolean isNegated, Term term) {
        return isNegated ? fields -> term.in(fields) instanceof Boolean known ? !known : null : term;
    }

    private Typed not() {
        if (in.takeWord("NOT")) {
            return new Typed(Type.BOOLEAN, negatedIf(true, condition(nested(this::not))));
        }
        Typed left = sum();
        String comparator = in.takeAny("=", "<>", "<=", ">=", "<", ">");
        Term test = comparator == null ? test(left) : comparison(left, comparator, sum());
        return test == null ? left : new Typed(Type.BOOLEAN, test);
    }

    private Term comparison(Typed left, String comparator, Typed right) {
        if (comparator.equals("=") || comparator.equals("<>")) {
            return negatedIf(
                    comparator.equals("<>"), fields -> values.equal(left.term.in(fields), right.term.in(fields)));
        }
        Term first = number(left);
        Term second = number(right);
        IntPredicate holds = order -> comparator.contains(order < 0 ? "<" : order > 0 ? ">" : "=");
        return fields -> values.order(first.in(fields), second.in(fields), holds);
    }

    private @Nullable Term test(Typed left) {
        boolean isNullTest = in.takeWord("IS");
        boolean isNegated = in.takeWord("NOT");
        if (isNullTest) {
            in.check(in.takeWord("NULL"), "NULL");
            return negatedIf(isNegated, fields -> left.term.in(fields) == null);
        }
        if (in.takeWord("BETWEEN")) {
            Term low = comparison(left, isNegated ? "<" : ">=", sum());
            in.check(in.takeWord("AND"), "AND");
            return join(isNegated, List.of(low, comparison(left, isNegated ? ">" : "<=", sum())));
        }
        if (in.takeWord("IN")) {
            return negatedIf(isNegated, oneOf(left.term));
        }
        if (in.takeWord("LIKE")) {
            return negatedIf(isNegated, like(left.term));
        }
        Term substring = isOfRocketMq ? substring(left.term, isNegated) : null;
        if (substring != null) {
            return substring;
        }
        in.check(!isNegated, "BETWEEN, IN or LIKE");
        return null;
    }

    /** As in RocketMQ, a missing value makes both the test and its negated form false. */
    private @Nullable Term substring(Term value, boolean isNegated) {
        BiPredicate<String, String> holds;
        if (in.takeWord("CONTAINS")) {
            holds = String::contains;
        } else if (in.takeWord("STARTSWITH")) {
            holds = String::startsWith;
        } else if (in.takeWord("ENDSWITH")) {
            holds = String::endsWith;
        } else {
            return null;
        }
        String part = in.string();
        return fields ->
                value.in(fields) instanceof String text && !part.isEmpty() && holds.test(text, part) != isNegated;
    }

    private Term oneOf(Term value) {
        Set<String> texts = new HashSet<>();
        in.check(in.take("("), "'('");
        do {
            texts.add(in.string());
        } while (in.take(","));
        in.check(in.take(")"), "')'");
        return fields -> value.in(fields) instanceof String text ? texts.contains(text) : null;
    }

    private Term like(Term term) {
        String pattern = in.string();
        in.check(
                pattern.length() <= LikePattern.CHARACTERS_MAX,
                "a pattern of at most " + LikePattern.CHARACTERS_MAX + " characters");
        String escape = in.takeWord("ESCAPE") ? in.string() : null;
        in.check(escape == null || escape.length() == 1, "one character after ESCAPE");
        LikePattern like = new LikePattern(pattern, escape == null ? -1 : escape.charAt(0));
        return fields -> {
            Object value = term.in(fields);
            return value == null ? null : value instanceof String text && like.matches(text);
        };
    }

    private Typed sum() {
        return calculation(() -> calculation(this::value, "*", "/", "%"), "+", "-");
    }

    /** A loop, so that a long sum needs no deep stack. */
    private Typed calculation(Supplier<Typed> operand, String... symbols) {
        Typed first = operand.get();
        StringBuilder operators = new StringBuilder();
        List<Term> others = new ArrayList<>();
        for (String symbol = in.takeAny(symbols); symbol != null; symbol = in.takeAny(symbols)) {
            operators.append(symbol);
            others.add(number(operand.get()));
        }
        if (others.isEmpty()) {
            return first;
        }
        Term start = number(first);
        return new Typed(Type.NUMBER, fields -> {
            Object result = start.in(fields);
            for (int i = 0; i < others.size(); i++) {
                result = values.calculate(
                        result, operators.charAt(i), others.get(i).in(fields));
            }
            return result;
        });
    }

    private Term property() {
        if (!isOfRocketMq) {
            return SelectorNames.term(in.identifier(JMS_KEYWORDS));
        }
        String name = in.identifier(Set.of());
        return fields -> fields.get(name);
    }

    private Typed value() {
        String sign = in.takeAny("+", "-");
        if (sign != null) {
            Term term = number(nested(this::value));
            return new Typed(
                    Type.NUMBER, sign.equals("+") ? term : fields -> values.calculate(-1L, '*', term.in(fields)));
        }
        if (in.take("(")) {
            Typed inner = nested(this::or);
            in.check(in.take(")"), "')'");
            return inner;
        }
        Object literal = in.literal();
        if (literal == null) {
            return new Typed(Type.ANY, property());
        }
        return new Typed(
                literal instanceof Boolean ? Type.BOOLEAN : literal instanceof String ? Type.TEXT : Type.NUMBER,
                fields -> literal);
    }
}
