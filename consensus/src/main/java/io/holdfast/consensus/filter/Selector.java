package io.holdfast.consensus.filter;

import org.jspecify.annotations.Nullable;

/**
 * A condition on the headers of a record, in the SQL of JMS. Where JMS is silent, it gives the results of ActiveMQ. The time of a match is
 * at most the product of the sizes of the selector and of a header. Immutable.
 */
public final class Selector {
    /** Before a selector, it lets texts count as the numbers and booleans that they spell. For protocols whose headers have no types. */
    public static final String CONVERTS = "convert_string_expressions:";

    /** As in OpenWire. Camel's selector for replies grows with its open requests. */
    public static final int CHARACTERS_MAX = 32_767;

    /** Of parentheses and operators within each other. */
    static final int DEPTH_MAX = 64;

    /** A fact of the refusal of a selector. */
    public static final String INVALID = "invalid_selector";

    /** The values of headers, by their names in a record: each a String, Boolean, Long, Float or Double. */
    public interface Fields {
        @Nullable
        Object get(String header);
    }

    /** A part of a selector. Null is the value "unknown". */
    interface Term {
        @Nullable
        Object in(Fields fields);
    }

    private final Term condition;

    private Selector(Term condition) {
        this.condition = condition;
    }

    /** @throws Refusal if it is invalid */
    public static Selector parse(String text) {
        boolean converts = text.startsWith(CONVERTS);
        SelectorText in = new SelectorText(converts ? text.substring(CONVERTS.length()) : text);
        return new Selector(
                new SelectorParser(in, converts ? SelectorDialect.JMS_WITH_TEXTS : SelectorDialect.JMS).whole());
    }

    /**
     * All values are texts, which must spell the type of number that they are compared with. No name of a property has a special meaning.
     * Adds CONTAINS, STARTSWITH and ENDSWITH. Not for stored selectors, which older nodes must parse.
     */
    public static Selector parseForRocketMq(String text) {
        Term condition = new SelectorParser(new SelectorText(text), SelectorDialect.ROCKETMQ).whole();
        return new Selector(fields -> {
            try {
                return condition.in(fields);
            } catch (NumberFormatException e) { // neither NOT nor OR lets such a message pass
                return false;
            }
        });
    }

    public boolean matches(Fields fields) {
        return Boolean.TRUE.equals(condition.in(fields));
    }
}
