package io.holdfast.protocols.queues.exchange.route;

import io.holdfast.node.message.MessageSelector;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Binding;
import io.holdfast.v1.TypedValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The bindings of an AMQP headers exchange. One that needs any of its conditions is filed under each. One that needs all is filed under its
 * rarest, and then checked in full.
 */
final class HeadersIndex implements BindingIndex {
    private static final String MATCH = "x-match";
    /** Stands for each value: an argument without a value asks only for the header. */
    private static final Object PRESENT = new Object();
    /** Each message meets it. */
    private static final Condition NONE = new Condition("", new Object());

    private final ConcurrentMultimap<Condition, Rule> filed = new ConcurrentMultimap<>();

    private record Condition(String header, Object value) {}

    private record Rule(Binding binding, boolean needsAll, List<Condition> conditions) {
        static Rule of(Binding binding) {
            String match = binding.getArgumentsOrDefault(MATCH, TypedValues.NULL)
                    .getText()
                    .toStringUtf8();
            List<Condition> conditions = new ArrayList<>();
            binding.getArgumentsMap().forEach((name, value) -> {
                if (name.equals(MessageSelector.ARGUMENT)) {
                    return;
                }
                if (!name.startsWith("x-") || (match.endsWith("-with-x") && !name.equals(MATCH))) {
                    conditions.add(new Condition(name, value.equals(TypedValues.NULL) ? PRESENT : comparable(value)));
                }
            });
            boolean needsAll = !match.startsWith("any");
            conditions.sort(Comparator.comparing(Condition::header));
            return new Rule(binding, needsAll, needsAll && conditions.isEmpty() ? List.of(NONE) : conditions);
        }
    }

    /** The type of a value does not count: numbers are equal if their values are, and text equals its bytes. */
    private static Object comparable(TypedValue value) {
        Long integer = TypedValues.integer(value);
        if (integer != null) {
            return integer;
        }
        return switch (value.getKindCase()) {
            case TEXT -> value.getText();
            case BINARY -> value.getBinary();
            case TIMESTAMP -> value.getTimestamp();
            case FLOAT32 -> comparable(value.getFloat32());
            case FLOAT64 -> comparable(value.getFloat64());
            default -> value;
        };
    }

    private static Object comparable(double number) {
        if (number == Math.rint(number) && Math.abs(number) < 0x1p63) {
            return (long) number;
        }
        return number;
    }

    @Override
    public void add(Binding binding) {
        Rule rule = Rule.of(binding);
        rule.conditions.stream()
                .sorted(Comparator.comparingInt(
                        condition -> filed.get(condition).size()))
                .limit(rule.needsAll ? 1 : Long.MAX_VALUE)
                .forEach(condition -> filed.add(condition, rule));
    }

    @Override
    public void remove(Binding binding) {
        Rule rule = Rule.of(binding);
        rule.conditions.forEach(condition -> filed.remove(condition, rule));
    }

    @Override
    public void match(List<String> keys, Map<String, TypedValue> headers, Consumer<Binding> found) {
        Set<Condition> met = new HashSet<>();
        met.add(NONE);
        headers.forEach((name, value) -> {
            met.add(new Condition(name, PRESENT));
            met.add(new Condition(name, comparable(value)));
        });
        for (Condition condition : met) {
            for (Rule rule : filed.get(condition)) {
                if (!rule.needsAll || met.containsAll(rule.conditions)) {
                    found.accept(rule.binding);
                }
            }
        }
    }
}
