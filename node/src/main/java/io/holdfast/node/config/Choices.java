package io.holdfast.node.config;

import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads the names of choices in any letter case. Throws an {@link IllegalArgumentException} that lists the choices. */
public final class Choices {
    private Choices() {}

    /** A hyphen, an underscore and a space in a name are the same. */
    public static <T> T of(String text, List<T> choices, Function<T, String> name) {
        String wanted = folded(ValueParsing.clean(text));
        for (T choice : choices) {
            if (folded(name.apply(choice)).equals(wanted)) {
                return choice;
            }
        }
        throw ValueParsing.wrong(
                text,
                "is not one of "
                        + choices.stream()
                                .map(name)
                                .collect(Collectors.joining(", "))
                                .toLowerCase(Locale.ROOT));
    }

    /** One of the constants of an enum. */
    public static <T> T of(String text, Class<T> type) {
        return of(text, List.of(type.getEnumConstants()), Object::toString);
    }

    private static String folded(String name) {
        return name.toLowerCase(Locale.ROOT).replace('-', '_').replace(' ', '_');
    }

    public static boolean isTrue(String text) {
        return switch (folded(ValueParsing.clean(text))) {
            case "true", "yes", "y", "on", "1" -> true;
            case "false", "no", "n", "off", "0" -> false;
            default -> throw ValueParsing.wrong(text, "is neither true nor false");
        };
    }
}
