package io.holdfast.cli.declare;

import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.cli.declare.RabbitPolicy.Target;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns RabbitMQ's policies into arguments of the queues and exchanges that they match, with RabbitMQ's precedence. */
final class RabbitPolicies {
    private static final String ALTERNATE = "alternate-exchange";
    private static final String DEAD_LETTER_EXCHANGE = "dead-letter-exchange";
    private static final String DEAD_LETTER_KEY = "dead-letter-routing-key";
    private static final String OVERFLOW = "overflow";
    /** Of two values, the lower one counts. */
    private static final Set<String> LIMITS =
            Set.of("message-ttl", "expires", "max-length", "max-length-bytes", "delivery-limit", "consumer-timeout");

    private static final Set<String> CHOICES = Set.of(DEAD_LETTER_EXCHANGE, DEAD_LETTER_KEY, OVERFLOW);
    /** With those that begin with ha-, these say where and how RabbitMQ stores a queue. */
    private static final Set<String> STORAGE = Set.of(
            "queue-mode",
            "queue-version",
            "queue-master-locator",
            "queue-leader-locator",
            "dead-letter-strategy",
            "max-in-memory-length",
            "max-in-memory-bytes",
            "target-group-size");

    /** The highest priority first. */
    private final List<RabbitPolicy> policies;

    private final Set<String> ties = new LinkedHashSet<>();

    /** Arguments, and the names of those that come from policies. */
    record Folded(Map<String, @Nullable Object> arguments, Set<String> preset) {}

    RabbitPolicies(List<RabbitPolicy> policies) {
        this.policies = policies.stream()
                .sorted(Comparator.comparingLong(RabbitPolicy::priority).reversed())
                .toList();
    }

    /** @param own the arguments of the declaration */
    Folded fold(Target target, Name name, Map<String, @Nullable Object> own) {
        Map<String, @Nullable Object> definition = new TreeMap<>(definition(target, name, false));
        definition(target, name, true)
                .forEach((key, value) ->
                        definition.put(key, LIMITS.contains(key) ? lower(definition.get(key), value) : value));
        Map<String, @Nullable Object> arguments = new TreeMap<>(own);
        Set<String> preset = new HashSet<>();
        definition.forEach((key, value) -> {
            boolean isForExchanges = key.equals(ALTERNATE);
            if (target == Target.EXCHANGE ? !isForExchanges : !LIMITS.contains(key) && !CHOICES.contains(key)) {
                return;
            }
            String argument = isForExchanges ? key : "x-" + key;
            Object declared = own.get(argument);
            boolean policyWins = declared == null || (target == Target.QUORUM_QUEUE && key.equals(OVERFLOW));
            Object chosen = LIMITS.contains(key) ? lower(declared, value) : policyWins ? value : declared;
            if (chosen != null && !chosen.equals(declared)) {
                arguments.put(argument, chosen);
                preset.add(argument);
            }
        });
        if (arguments.get("x-" + DEAD_LETTER_EXCHANGE) == null && preset.remove("x-" + DEAD_LETTER_KEY)) {
            arguments.remove("x-" + DEAD_LETTER_KEY); // it has no effect alone
        }
        return new Folded(arguments, preset);
    }

    private Map<String, @Nullable Object> definition(Target target, Name name, boolean ofOperator) {
        List<RabbitPolicy> best = policies.stream()
                .filter(policy -> policy.isOperators() == ofOperator && policy.matches(target, name))
                .limit(2)
                .toList();
        if (best.size() == 2 && best.get(0).priority() == best.get(1).priority()) {
            ties.add(best.get(1) + ", for names that " + best.get(0) + " also matches: RabbitMQ uses either, because"
                    + " their priority is the same. To choose, change a priority in the file");
        }
        return best.isEmpty() ? Map.of() : best.get(0).definition();
    }

    /** A negative delivery limit stands for none, and gives way to the other value. */
    private static @Nullable Object lower(@Nullable Object one, @Nullable Object other) {
        if (one instanceof Long a && other instanceof Long b) {
            return a < 0 || b < 0 ? Math.max(a, b) : Math.min(a, b);
        }
        return one == null ? other : one;
    }

    /** What the policies do in RabbitMQ and not here. Call it after all calls of {@link #fold}. */
    List<String> leftOut() {
        List<String> leftOut = new ArrayList<>(ties);
        for (RabbitPolicy policy : policies) {
            List<String> arguments = new ArrayList<>();
            Map<String, List<String>> keysByAdvice = new TreeMap<>();
            for (String key : policy.definition().keySet()) {
                if (key.equals(ALTERNATE) || LIMITS.contains(key) || CHOICES.contains(key)) {
                    arguments.add(key.equals(ALTERNATE) ? key : "x-" + key);
                } else {
                    keysByAdvice
                            .computeIfAbsent(advice(key), advice -> new ArrayList<>())
                            .add(key);
                }
            }
            if (!arguments.isEmpty()) {
                leftOut.add(policy + " for queues and exchanges that are not in the file: declare those with "
                        + String.join(", ", arguments));
            }
            keysByAdvice.forEach((advice, keys) -> leftOut.add(String.join(", ", keys) + " of " + policy + advice));
        }
        return leftOut;
    }

    private static String advice(String key) {
        if (key.startsWith("ha-") || STORAGE.contains(key)) {
            return ": nothing to do, because each durable queue is replicated and on disk";
        }
        if (key.startsWith("federation-")) {
            return ": " + RabbitDefinitions.FEDERATION;
        }
        return Stream.of("max-age", "stream-", "initial-cluster-size").anyMatch(key::startsWith)
                ? ": set the retention and the replicas of the topics that replace the streams"
                : ": Holdfast has no such setting";
    }
}
