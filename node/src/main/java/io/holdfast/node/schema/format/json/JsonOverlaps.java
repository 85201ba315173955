package io.holdfast.node.schema.format.json;

import com.google.common.collect.Sets;
import io.holdfast.node.schema.format.SchemaWalk;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * Proves that no value of the writer matches two branches of a {@code oneOf} of the reader, which would refuse it. Two branches are apart if
 * they differ in type or constants, also those of a required property, or if a {@code oneOf} of the writer has both. One thread.
 */
final class JsonOverlaps {
    private final SchemaWalk walk = new SchemaWalk("the comparison of the branches of oneOf");
    private final JsonBundle reading;
    private final JsonValueRules values;
    private final UnaryOperator<JsonNode> target;
    private final BiPredicate<JsonNode, JsonNode> isSame;
    private final IdentityHashMap<JsonNode, Integer> numbers = new IdentityHashMap<>();
    /** A question that is still open has the answer false, which ends cycles of references. */
    private final Map<Question, Boolean> answers = new HashMap<>();

    /** Positions in a {@code oneOf}, from 0. */
    record Overlap(int first, int second) {}

    private record Question(int one, int other, Set<String> types) {}

    JsonOverlaps(
            JsonBundle reading,
            JsonValueRules values,
            UnaryOperator<JsonNode> target,
            BiPredicate<JsonNode, JsonNode> isSame) {
        this.reading = reading;
        this.values = values;
        this.target = target;
        this.isSame = isSame;
    }

    /** Two branches for which there is no proof. */
    Optional<Overlap> find(JsonNode reader, JsonNode writer) {
        List<JsonNode> parts = reading.withParts(reader);
        walk.step(parts.size());
        List<JsonNode> choices = parts.stream()
                .map(part -> part.path("oneOf"))
                .filter(branches -> branches.size() > 1)
                .toList();
        return choices.isEmpty() || isSame.test(reader, writer)
                ? Optional.empty()
                : choices.stream()
                        .flatMap(branches -> new Choice(branches).overlap(writer).stream())
                        .findFirst();
    }

    /** One {@code oneOf} of the reader. */
    private final class Choice {
        private final JsonNode branches;
        private final IdentityHashMap<JsonNode, BitSet> keptByWriter = new IdentityHashMap<>();

        Choice(JsonNode branches) {
            this.branches = branches;
        }

        Optional<Overlap> overlap(JsonNode writer) {
            BitSet kept = keptFrom(target.apply(writer));
            for (int one = kept.nextClearBit(0); one < branches.size(); one = kept.nextClearBit(one + 1)) {
                for (int other = 0; other < branches.size(); other++) {
                    if ((other < one || kept.get(other)) && !excludes(writer, one, other, new IdentityHashMap<>())) {
                        return Optional.of(new Overlap(Math.min(one, other), Math.max(one, other)));
                    }
                }
            }
            return Optional.empty();
        }

        /** Whether the writer has no value that matches both branches. */
        private boolean excludes(JsonNode reference, int one, int other, IdentityHashMap<JsonNode, Boolean> known) {
            JsonNode writer = target.apply(reference);
            Boolean answer = known.putIfAbsent(writer, false);
            if (answer == null) {
                walk.enter("");
                Set<String> types = values.types(writer);
                answer = (keptFrom(writer).get(one) && keptFrom(writer).get(other))
                        || areApart(branches.get(one), branches.get(other), types)
                        || areApart(branches.get(one), writer, types)
                        || areApart(branches.get(other), writer, types)
                        || followsFromParts(writer, part -> excludes(part, one, other, known));
                walk.leave();
                known.put(writer, answer);
            }
            return answer;
        }

        /** The branches that the writer's own {@code oneOf} has too, each in another position. */
        private BitSet keptFrom(JsonNode writer) {
            return keptByWriter.computeIfAbsent(writer, _ -> {
                BitSet kept = new BitSet();
                for (JsonNode written : writer.path("oneOf")) {
                    int index = kept.nextClearBit(0);
                    while (index < branches.size() && !isSame.test(branches.get(index), written)) {
                        index = kept.nextClearBit(index + 1);
                    }
                    kept.set(index, index < branches.size());
                }
                return kept;
            });
        }
    }

    /** Whether no value of these types matches both schemas. */
    private boolean areApart(JsonNode first, JsonNode second, Set<String> types) {
        JsonNode one = target.apply(first);
        JsonNode other = target.apply(second);
        Question question = new Question(number(one), number(other), types);
        Boolean answer = answers.putIfAbsent(question, false);
        if (answer == null) {
            walk.enter("");
            walk.step(10); // an answer also takes memory
            Set<String> shared =
                    Set.copyOf(Sets.intersection(types, Sets.intersection(values.types(one), values.types(other))));
            answer = shared.isEmpty()
                    || JsonContentRules.acceptsNothing(one)
                    || JsonContentRules.acceptsNothing(other)
                    || haveOtherConstants(one, other)
                    || (shared.equals(Set.of("object"))
                            && (differInRequired(one, other) || differInRequired(other, one)))
                    || followsFromParts(one, part -> areApart(part, other, shared))
                    || followsFromParts(other, part -> areApart(one, part, shared));
            walk.leave();
            answers.put(question, answer);
        }
        return answer;
    }

    private int number(JsonNode schema) {
        return numbers.computeIfAbsent(schema, _ -> numbers.size());
    }

    private boolean haveOtherConstants(JsonNode one, JsonNode other) {
        walk.step(one.path("enum").size());
        return one.has("enum")
                && other.has("enum")
                && Collections.disjoint(values.enumValues(other), values.enumValues(one));
    }

    private boolean differInRequired(JsonNode one, JsonNode other) {
        walk.step(one.path("required").size());
        return one.path("required")
                .valueStream()
                .map(name -> name.asString(""))
                .anyMatch(
                        name -> areApart(property(one, name), property(other, name), Set.copyOf(JsonValueRules.TYPES)));
    }

    /** A schema that each value of the property matches. A missing node permits all values. */
    private static JsonNode property(JsonNode object, String name) {
        if (object.path("properties").has(name)) {
            return object.path("properties").get(name);
        }
        return object.has("patternProperties") ? MissingNode.getInstance() : object.path("additionalProperties");
    }

    /** A statement on all values of a schema holds if it holds for one part of its {@code allOf}, or for all branches of a union. */
    private boolean followsFromParts(JsonNode schema, Predicate<JsonNode> holds) {
        Predicate<JsonNode> counted = part -> {
            walk.step(1);
            return holds.test(part);
        };
        return schema.path("allOf").valueStream().anyMatch(counted)
                || (schema.has("anyOf") && schema.get("anyOf").valueStream().allMatch(counted))
                || (schema.has("oneOf") && schema.get("oneOf").valueStream().allMatch(counted));
    }
}
