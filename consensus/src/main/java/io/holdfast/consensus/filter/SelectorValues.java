package io.holdfast.consensus.filter;

import com.google.common.primitives.Doubles;
import com.google.common.primitives.Longs;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Compares and calculates the values of a {@link Selector}. Null is the value "unknown". */
record SelectorValues(SelectorDialect dialect) {
    private static final int NUMBER_CHARACTERS_MAX = 64;

    @Nullable
    Boolean truth(@Nullable Object value) {
        return value == null
                ? null
                : Boolean.TRUE.equals(dialect == SelectorDialect.ROCKETMQ ? value : like(value, true));
    }

    /** As in ActiveMQ, the result is unknown only if just the left side is. */
    @Nullable
    Boolean equal(@Nullable Object left, @Nullable Object right) {
        if (right == null) {
            return left == null;
        }
        return compare(left, right, order -> order == 0);
    }

    /** For the comparisons other than equality. RocketMQ reads two texts as numbers. */
    @Nullable
    Boolean order(@Nullable Object left, @Nullable Object right, IntPredicate holds) {
        return dialect == SelectorDialect.ROCKETMQ && left instanceof String && right instanceof String text
                ? compare(left, Double.valueOf(text), holds)
                : compare(left, right, holds);
    }

    /** False for values of different types. */
    private @Nullable Boolean compare(@Nullable Object left, @Nullable Object right, IntPredicate holds) {
        if (left == null || right == null) {
            return null;
        }
        Object one = comparable(left, right);
        Object other = comparable(right, left);
        if (one instanceof Number a && other instanceof Number b) {
            return holds.test(order(a, b));
        }
        return one.getClass() == other.getClass() && holds.test(one.toString().compareTo(other.toString()));
    }

    /** @throws NumberFormatException for RocketMQ, unless a text spells the type of the number. A small integer has 32 bits there */
    private Object comparable(Object value, Object example) {
        if (dialect != SelectorDialect.ROCKETMQ
                || !(value instanceof String text)
                || !(example instanceof Number number)) {
            return like(value, example);
        }
        if (number instanceof Double) {
            return Double.valueOf(text);
        }
        return number.longValue() == number.intValue() ? Integer.parseInt(text) : Long.parseLong(text);
    }

    private static int order(Number left, Number right) {
        if (left instanceof Double || right instanceof Double) {
            return Double.compare(left.doubleValue(), right.doubleValue());
        }
        return left instanceof Float || right instanceof Float
                ? Float.compare(left.floatValue(), right.floatValue())
                : Long.compare(left.longValue(), right.longValue());
    }

    @Nullable
    Object calculate(@Nullable Object left, char operator, @Nullable Object right) {
        if (left == null
                || right == null
                || !(like(left, 0L) instanceof Number one)
                || !(like(right, 0L) instanceof Number other)) {
            return null;
        }
        if (one instanceof Long a && other instanceof Long b && operator != '/' && operator != '%') {
            return operator == '+' ? a + b : operator == '-' ? a - b : a * b;
        }
        double a = one.doubleValue();
        double b = other.doubleValue();
        return switch (operator) {
            case '+' -> a + b;
            case '-' -> a - b;
            case '*' -> a * b;
            case '/' -> a / b;
            default -> a % b;
        };
    }

    /** The value with the type of the example, if it is a text that may be converted. */
    private Object like(Object value, Object example) {
        if (dialect == SelectorDialect.JMS || !(value instanceof String text) || example instanceof String) {
            return value;
        }
        if (example instanceof Boolean) {
            return Boolean.parseBoolean(text);
        }
        Object number = Longs.tryParse(text);
        if (number == null && text.length() <= NUMBER_CHARACTERS_MAX) {
            number = Doubles.tryParse(text);
        }
        return number == null ? text : number;
    }
}
