package io.holdfast.node.schema.format.json;

import com.google.common.collect.Sets;
import io.holdfast.node.schema.format.Incompatibility;
import io.holdfast.node.schema.format.TypeComparison;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Whether a reader's schema accepts all that a writer's does. This class takes references and combinations apart, until
 * two plain schemas remain. As in Confluent's registry, an {@code anyOf} cannot become a {@code oneOf}. One thread.
 */
final class JsonCompatibility {
    private static final List<String> UNIONS = List.of("anyOf", "oneOf");

    private final TypeComparison<JsonNode> comparison = new TypeComparison<>(this::compare);
    private final IdentityHashMap<JsonNode, JsonNode> targets = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, List<JsonNode>> parts = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, JsonNode> wholes = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, List<JsonNode>> byType = new IdentityHashMap<>();
    private final IdentityHashMap<JsonNode, Integer> lastMatches = new IdentityHashMap<>();
    private final JsonValueRules values = new JsonValueRules(comparison);
    private final JsonContentRules contents = new JsonContentRules(comparison, this::target);
    private final JsonOverlaps overlaps;

    /** Whether the schemas that are compared are only parts of those for their value. */
    private boolean isInParts;

    private JsonCompatibility(JsonBundle reader) {
        overlaps = new JsonOverlaps(reader, values, this::target, this::isSame);
    }

    static List<Incompatibility> problems(JsonBundle reader, JsonBundle writer) {
        JsonCompatibility rules = new JsonCompatibility(reader);
        rules.targets.putAll(reader.targets());
        rules.targets.putAll(writer.targets());
        return rules.comparison.problems(reader.root(), writer.root());
    }

    private JsonNode target(JsonNode schema) {
        return targets.getOrDefault(schema, schema);
    }

    private void compare(JsonNode reader, JsonNode writer) {
        if (JsonContentRules.acceptsAll(reader) || JsonContentRules.acceptsNothing(writer)) {
            return;
        }
        boolean isWhole = !isInParts;
        int problemsBefore = comparison.problemCount();
        isInParts = true;
        compareParts(reader, writer);
        isInParts = !isWhole;
        if (isWhole && comparison.problemCount() == problemsBefore) {
            overlaps.find(reader, writer)
                    .ifPresent(overlap -> comparison.report(
                            "",
                            "the reader's oneOf refuses a value that matches several branches: give branches "
                                    + (overlap.first() + 1) + " and " + (overlap.second() + 1)
                                    + " different types, or a required property with different constants"));
        }
    }

    private void compareParts(JsonNode reader, JsonNode writer) {
        if (reader.has("$ref") || writer.has("$ref")) {
            comparison.compare("", target(reader), target(writer));
        } else if (isChoice(reader, "oneOf") && isChoice(writer, "anyOf")) {
            if (!anyBranchReads(reader, writer)) {
                comparison.report(
                        "", "the reader's oneOf refuses a value that matches several branches of the writer's anyOf");
            }
        } else if (isUnion(writer)) {
            branches(writer).forEach(branch -> comparison.compare("", reader, branch));
        } else if (isIntersection(reader)) {
            parts(reader).forEach(part -> comparison.compare("", part, writer));
        } else if (isIntersection(writer)) {
            compareWithParts(reader, writer);
        } else if (isUnion(reader)) {
            compareBranches(reader, writer);
        } else if (JsonContentRules.acceptsNothing(reader)) {
            comparison.report("", "the reader accepts no value here");
        } else {
            values.compare(reader, writer);
            isInParts = false;
            contents.compare(reader, writer, values.types(writer));
            isInParts = true;
            compareConditions(reader, writer);
        }
    }

    private static boolean isUnion(JsonNode schema) {
        return schema.size() == 1 && UNIONS.stream().anyMatch(schema::has);
    }

    private static boolean isChoice(JsonNode schema, String keyword) {
        return isUnion(schema) && schema.path(keyword).size() > 1;
    }

    private static JsonNode branches(JsonNode union) {
        return union.iterator().next();
    }

    private static boolean isIntersection(JsonNode schema) {
        return schema.has("allOf") || (schema.size() > 1 && UNIONS.stream().anyMatch(schema::has));
    }

    /** The schemas that a value must all match. */
    private List<JsonNode> parts(JsonNode intersection) {
        return parts.computeIfAbsent(intersection, whole -> {
            List<JsonNode> all = new ArrayList<>();
            ObjectNode plain = copy(whole).remove(List.of("allOf", "default"));
            whole.path("allOf").forEach(all::add);
            for (String union : UNIONS) {
                if (plain.has(union)) {
                    all.add(plain.objectNode().set(union, plain.remove(union)));
                }
            }
            if (!plain.isEmpty() || all.isEmpty()) {
                all.add(plain);
                wholes.put(plain, whole);
            }
            return all;
        });
    }

    private void compareWithParts(JsonNode reader, JsonNode writer) {
        List<JsonNode> promises = parts(writer);
        if (promises.size() > 1) {
            for (JsonNode part : promises) {
                if (comparison.reads(reader, part)) {
                    return;
                }
            }
        }
        if (!isUnion(reader) || !anyBranchReads(reader, writer)) {
            comparison.compare("", reader, closest(promises, reader));
        }
    }

    private void compareBranches(JsonNode reader, JsonNode writer) {
        Set<String> types = values.types(writer);
        List<JsonNode> candidates = branches(reader)
                .valueStream()
                .filter(branch -> !Collections.disjoint(values.types(target(branch)), types))
                .toList();
        comparison.step(branches(reader).size());
        if (candidates.size() == 1) {
            comparison.compare("", candidates.get(0), writer);
        } else if (types.isEmpty() || anyBranchReads(reader, writer)) {
            return;
        } else if (candidates.isEmpty()) {
            comparison.report(
                    "",
                    "the reader's " + reader.propertyNames().iterator().next() + " lacks the writer's type "
                            + JsonValueRules.describe(types));
        } else if (writer.path("type").size() > 1) {
            byType.computeIfAbsent(
                            writer,
                            unused -> types.stream()
                                    .<JsonNode>map(type -> copy(writer).put("type", type))
                                    .toList())
                    .forEach(one -> comparison.compare("", reader, one));
        } else {
            comparison.compare("", closest(candidates, writer), writer);
        }
    }

    /** Starts at the last match, because two versions mostly have their branches in the same order. */
    private boolean anyBranchReads(JsonNode union, JsonNode writer) {
        JsonNode branches = branches(union);
        int start = lastMatches.getOrDefault(union, 0);
        for (int i = 0; i < branches.size(); i++) {
            int index = (start + i) % branches.size();
            if (comparison.reads(branches.get(index), writer)) {
                lastMatches.put(union, index);
                return true;
            }
        }
        return false;
    }

    /** The candidate whose problems say the most: the one that shares the most keywords and properties. */
    private JsonNode closest(List<JsonNode> candidates, JsonNode other) {
        return Collections.max(
                candidates,
                Comparator.comparingLong(candidate -> sharedKeys(target(candidate), other)
                        + sharedKeys(target(candidate).path("properties"), other.path("properties"))));
    }

    private long sharedKeys(JsonNode one, JsonNode other) {
        comparison.step(one.size());
        return one.propertyStream().filter(member -> other.has(member.getKey())).count();
    }

    private void compareConditions(JsonNode reader, JsonNode writer) {
        if (reader.has("not") && !(writer.has("not") && comparison.reads(writer.get("not"), reader.get("not")))) {
            comparison.report("", "the reader's 'not' excludes values that the writer permits");
        }
        if (reader.has("if")) {
            boolean same = writer.has("if")
                    && comparison.reads(reader.get("if"), writer.get("if"))
                    && comparison.reads(writer.get("if"), reader.get("if"));
            if (same) {
                comparison.compare("", reader.path("then"), writer.path("then"));
                comparison.compare("", reader.path("else"), writer.path("else"));
            } else {
                comparison.report("", "the reader has an 'if' that the writer lacks");
            }
        }
        for (String keyword : List.of("unevaluatedProperties", "unevaluatedItems")) {
            // The keyword applies to all that the other parts leave out, so those must stay as they are.
            if (!JsonContentRules.acceptsAll(reader.path(keyword))
                    && !isSame(wholes.getOrDefault(reader, reader), wholes.getOrDefault(writer, writer))) {
                comparison.report("", "the reader combines schemas under " + keyword + ", and the writer's differ");
            }
        }
    }

    /** Equality that follows references. */
    private boolean isSame(JsonNode reader, JsonNode writer) {
        IdentityHashMap<JsonNode, Set<JsonNode>> seen = new IdentityHashMap<>();
        Deque<Map.Entry<JsonNode, JsonNode>> pending = new ArrayDeque<>(List.of(Map.entry(reader, writer)));
        while (!pending.isEmpty()) {
            Map.Entry<JsonNode, JsonNode> pair = pending.pop();
            JsonNode one = pair.getKey();
            JsonNode other = pair.getValue();
            comparison.step(1);
            if (targets.containsKey(one) || targets.containsKey(other)) {
                if (seen.computeIfAbsent(one, unused -> Sets.newIdentityHashSet())
                        .add(other)) {
                    pending.push(Map.entry(target(one), target(other)));
                }
            } else if (one.isObject() && other.isObject() && one.size() == other.size()) {
                one.forEachEntry((name, member) -> pending.push(Map.entry(member, other.path(name))));
            } else if (one.isArray() && other.isArray() && one.size() == other.size()) {
                for (int i = 0; i < one.size(); i++) {
                    pending.push(Map.entry(one.get(i), other.get(i)));
                }
            } else if (!one.equals(other)) {
                return false;
            }
        }
        return true;
    }

    private static ObjectNode copy(JsonNode schema) {
        return JsonNodeFactory.instance.objectNode().setAll((ObjectNode) schema);
    }
}
