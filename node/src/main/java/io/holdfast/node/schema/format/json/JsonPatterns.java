package io.holdfast.node.schema.format.json;

import com.networknt.schema.regex.RegularExpressions;
import io.holdfast.node.schema.format.SchemaException;
import io.holdfast.node.schema.format.SchemaWalk;
import io.holdfast.text.BoundedRegex;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import tools.jackson.databind.JsonNode;

/** The regular expressions of one operation, which share a limit of time. One thread. */
final class JsonPatterns {
    private static final int CHARS_MAX = 16 * 1024;
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    private final Map<String, BoundedRegex> compiled = new HashMap<>();
    private long nanos;

    void checkSyntax(String pattern) {
        timed(pattern, () -> Pattern.compile(forJava(pattern)));
    }

    boolean isFound(String pattern, String text) {
        return timed(
                pattern,
                () -> compiled.computeIfAbsent(
                                pattern, unused -> new BoundedRegex(forJava(pattern), () -> tooComplex(pattern)))
                        .isFoundIn(text));
    }

    /** The schemas that a plain schema has for a property. A missing node accepts all values. */
    List<JsonNode> schemasOf(String name, JsonNode object) {
        List<JsonNode> schemas = new ArrayList<>();
        if (object.path("properties").has(name)) {
            schemas.add(object.get("properties").get(name));
        }
        object.path("patternProperties").forEachEntry((pattern, schema) -> {
            if (isFound(pattern, name)) {
                schemas.add(schema);
            }
        });
        return schemas.isEmpty() ? List.of(object.path("additionalProperties")) : schemas;
    }

    private static String forJava(String pattern) {
        return RegularExpressions.replaceLongformCharacterProperties(RegularExpressions.replaceDollarAnchors(pattern));
    }

    private <T> T timed(String pattern, Supplier<T> work) {
        if (pattern.length() > CHARS_MAX) {
            throw error(pattern, "has more than " + CHARS_MAX + " characters");
        }
        if (nanos > NANOS_MAX) {
            throw tooComplex(pattern);
        }
        long start = System.nanoTime();
        try {
            return work.get();
        } catch (PatternSyntaxException e) {
            throw error(pattern, "is invalid: " + e.getDescription());
        } finally {
            nanos += System.nanoTime() - start;
        }
    }

    private static SchemaException tooComplex(String pattern) {
        return error(pattern, "can take too many steps");
    }

    private static SchemaException error(String pattern, String problem) {
        return new SchemaException("the pattern " + SchemaWalk.shortened(pattern) + " " + problem);
    }
}
