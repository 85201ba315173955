package io.holdfast.chaos.history;

import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A line of a history. The format is that of docs/chaos.md, section "Histories".
 *
 * @param index counts the lines from 0
 * @param process number of a client, which does one operation at a time; -1 for faults
 * @param f the operation; the same in an invocation and its completion
 * @param time nanoseconds since the start of the history; never decreases
 * @param node the node that answered, if it matters
 * @param isFinal whether it belongs to the final reads, after all faults
 * @param start in the final reads, the first offset of a log that was trimmed
 * @param isAtRisk whether it completes an operation that a {@link Rollback} may undo
 */
public record Event(
        long index,
        Type type,
        long process,
        String f,
        JsonNode value,
        long time,
        @Nullable String node,
        boolean isFinal,
        long start,
        boolean isAtRisk) {
    /** Process number of faults. */
    public static final long NEMESIS = -1;

    /** Whether an operation starts, or how it ended. */
    public enum Type {
        INVOKE,
        /** It took effect. */
        OK,
        /** It did not take effect, and never will. */
        FAIL,
        /** It may have taken effect, or may still do so. Also for faults. */
        INFO;

        /** The name in the format. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        static Type of(String text) {
            return valueOf(text.toUpperCase(Locale.ROOT));
        }
    }

    /** The type as it counts at the end of the history: a success that is at risk has an unknown result. */
    public Type outcome() {
        return type == Type.OK && isAtRisk ? Type.INFO : type;
    }

    /** Whether this event is a fault. */
    public boolean isNemesis() {
        return process == NEMESIS;
    }
}
