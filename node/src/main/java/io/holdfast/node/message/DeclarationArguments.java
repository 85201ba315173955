package io.holdfast.node.message;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.TypedValue;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the arguments of one AMQP or STOMP declaration. Each method throws a {@link Refusal} that names an invalid argument. */
public final class DeclarationArguments {
    private static final int NAME_BYTES_MAX = 255;

    private final String owner;
    private final Map<String, TypedValue> values;
    private final Set<String> known = new HashSet<>();
    private final Set<String> skipped = new HashSet<>();

    /** @param owner such as "queue 'orders'" */
    public DeclarationArguments(String owner, Map<String, TypedValue> values) {
        this.owner = owner;
        this.values = values;
    }

    public @Nullable Long integer(String name, long min, long max) {
        TypedValue value = get(name);
        if (value == null) {
            return null;
        }
        Long number = TypedValues.integer(value);
        if (number == null || number < min || number > max) {
            throw invalid(
                    name,
                    "give an integer " + (max == Long.MAX_VALUE ? "of at least " + min : "from " + min + " to " + max));
        }
        return number;
    }

    /** False if it is absent. */
    public boolean flag(String name) {
        TypedValue value = get(name);
        if (value != null && !value.hasFlag()) {
            throw invalid(name, "give true or false");
        }
        return value != null && value.getFlag();
    }

    /** The name of an exchange, or a routing key. */
    public @Nullable String name(String name) {
        TypedValue value = get(name);
        if (value == null) {
            return null;
        }
        if (!value.hasText()
                || value.getText().size() > NAME_BYTES_MAX
                || !value.getText().isValidUtf8()) {
            throw invalid(name, "give text of at most " + NAME_BYTES_MAX + " bytes of UTF-8");
        }
        return value.getText().toStringUtf8();
    }

    /** The index of its value among the choices; 0 if it is absent. */
    public int choice(String name, List<String> choices) {
        TypedValue value = get(name);
        int index = value == null ? 0 : choices.indexOf(value.getText().toStringUtf8());
        if (index < 0) {
            throw invalid(name, "choose one of " + String.join(", ", choices));
        }
        return index;
    }

    /** With such a value, the argument reads as absent and stays {@link #unread}. */
    void skipIf(String name, Predicate<TypedValue> isWithoutEffect) {
        TypedValue value = values.get(name);
        if (value != null && isWithoutEffect.test(value)) {
            skipped.add(name);
        }
    }

    /** Refuses each of these arguments. */
    public void refuse(List<String> names, String advice) {
        for (String name : names) {
            if (get(name) != null) {
                throw invalid(name, advice);
            }
        }
    }

    /** The names of the arguments that have a value, and that no call has asked for. */
    public List<String> unread() {
        return values.keySet().stream()
                .filter(name -> !known.contains(name) && !TypedValues.NULL.equals(values.get(name)))
                .toList();
    }

    public Refusal invalid(String name, String advice) {
        return Refusal.invalid("invalid arg '" + name + "' for " + owner + ": " + advice);
    }

    /** Some clients send null for an argument that they do not set. */
    private @Nullable TypedValue get(String name) {
        if (skipped.contains(name)) {
            return null;
        }
        known.add(name);
        TypedValue value = values.get(name);
        return TypedValues.NULL.equals(value) ? null : value;
    }
}
