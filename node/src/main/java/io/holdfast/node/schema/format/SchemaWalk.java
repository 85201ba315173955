package io.holdfast.node.schema.format;

import io.holdfast.record.Truncation;
import java.util.ArrayList;
import java.util.List;

/** The position in a schema or a record during one operation. It limits the depth and the work. One thread. */
public final class SchemaWalk {
    private static final int QUOTED_CHARS_MAX = 200;

    private final String subject;
    private final List<Object> levels = new ArrayList<>();
    private long steps;

    /** @param subject what exceeds a limit, such as "the record" */
    public SchemaWalk(String subject) {
        this.subject = subject;
    }

    /** A level is a name, the {@code Integer} index of an item, "[]" for all items, or "" for a level without a name. */
    public void enter(Object level) {
        step(1);
        if (levels.size() == SchemaLimits.DEPTH_MAX) {
            throw error(subject + " has more than " + SchemaLimits.DEPTH_MAX + " levels of nesting");
        }
        levels.add(level);
    }

    public void leave() {
        levels.remove(levels.size() - 1);
    }

    public void step(int count) {
        steps += count;
        if (steps > SchemaLimits.STEPS_MAX) {
            throw error(subject + " is too complex: it takes more than " + SchemaLimits.STEPS_MAX + " steps");
        }
    }

    /** For example {@code lines[2].price}. */
    public String field() {
        StringBuilder path = new StringBuilder();
        for (Object level : levels) {
            String name = level instanceof Integer ? "[" + level + "]" : shortened(level);
            if (!path.isEmpty() && !name.isEmpty() && !name.startsWith("[")) {
                path.append('.');
            }
            path.append(name);
        }
        return shortened(path);
    }

    public SchemaException error(String reason) {
        return new SchemaException(describe(reason));
    }

    public String describe(String reason) {
        String field = field();
        return field.isEmpty() ? reason : field + ": " + reason;
    }

    /** A user's name or value, as part of a message. */
    public static String shortened(Object value) {
        return Truncation.abbreviate(value.toString(), QUOTED_CHARS_MAX);
    }
}
