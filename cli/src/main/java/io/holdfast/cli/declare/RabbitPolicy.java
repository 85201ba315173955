package io.holdfast.cli.declare;

import com.google.common.primitives.Longs;
import io.holdfast.node.config.ConfigException;
import io.holdfast.text.WatchedText;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A policy in RabbitMQ's definitions.
 *
 * @param isOperators an operator policy applies in addition to the ordinary one
 */
record RabbitPolicy(
        String namespace,
        String name,
        boolean isOperators,
        Pattern pattern,
        String applyTo,
        long priority,
        Map<String, @Nullable Object> definition) {
    /** Java would read these as a set of letters. */
    private static final Pattern POSIX_CLASS = Pattern.compile("\\[:\\^?[a-z]+:]");

    private static final int MATCH_STEPS_MAX = 1_000_000;

    /** What policies apply to. RabbitMQ passes over a policy that has a key of another type of queue. */
    enum Target {
        EXCHANGE(Set.of("all", "exchanges"), Set.of()),
        CLASSIC_QUEUE(
                Set.of("all", "queues", "classic_queues"),
                Set.of(
                        "max-age",
                        "stream-max-segment-size-bytes",
                        "initial-cluster-size",
                        "delivery-limit",
                        "dead-letter-strategy",
                        "max-in-memory-length",
                        "max-in-memory-bytes",
                        "target-group-size")),
        QUORUM_QUEUE(
                Set.of("all", "queues", "quorum_queues"),
                Set.of(
                        "max-age",
                        "stream-max-segment-size-bytes",
                        "initial-cluster-size",
                        "queue-mode",
                        "queue-master-locator",
                        "ha-mode"));

        @SuppressWarnings("ImmutableEnumChecker") // Set.of
        private final Set<String> applyTo;

        @SuppressWarnings("ImmutableEnumChecker") // Set.of
        private final Set<String> foreignKeys;

        Target(Set<String> applyTo, Set<String> foreignKeys) {
            this.applyTo = applyTo;
            this.foreignKeys = foreignKeys;
        }
    }

    static RabbitPolicy of(String namespace, String name, boolean isOperators, ConfigMapping fields) {
        Long priority = Longs.tryParse(fields.text("priority", "0"));
        if (priority == null) {
            throw fields.wrong("priority: expected a whole number");
        }
        return new RabbitPolicy(
                namespace,
                name,
                isOperators,
                pattern(fields),
                fields.text("apply-to", "all"),
                priority,
                ArgumentText.read(mapping(fields.node().path("definition")), fields.where() + ": definition"));
    }

    private static Pattern pattern(ConfigMapping fields) {
        String text = fields.text("pattern");
        String advice = "write the pattern '" + text + "' as a regular expression of Java: ";
        if (POSIX_CLASS.matcher(text).find()) {
            throw fields.wrong(advice + "it has a class such as [:digit:]");
        }
        try {
            return Pattern.compile(text);
        } catch (PatternSyntaxException e) {
            throw fields.wrong(advice + e.getDescription());
        }
    }

    /** Some versions write the definition of an operator policy as a list of pairs. */
    private static JsonNode mapping(JsonNode definition) {
        ObjectNode mapping = JsonNodeFactory.instance.objectNode();
        for (JsonNode pair : definition) {
            if (!definition.isArray() || !pair.isArray() || pair.size() != 2) {
                return definition;
            }
            mapping.set(pair.get(0).asString(""), pair.get(1));
        }
        return definition.isArray() ? mapping : definition;
    }

    boolean matches(Target target, Declarations.Name what) {
        return namespace.equals(what.namespace())
                && target.applyTo.contains(applyTo)
                && Collections.disjoint(target.foreignKeys, definition.keySet())
                && pattern.matcher(bounded(what.name())).find();
    }

    @Override
    public String toString() {
        return (isOperators ? "operator policy " : "policy ") + new Declarations.Name(namespace, name);
    }

    /** Ends a match that would take too long. */
    private CharSequence bounded(String text) {
        AtomicInteger steps = new AtomicInteger();
        return new WatchedText(text, () -> {
            if (steps.incrementAndGet() > MATCH_STEPS_MAX) {
                throw new ConfigException(this + ": simplify its pattern: it takes too long for the name " + text);
            }
        });
    }
}
