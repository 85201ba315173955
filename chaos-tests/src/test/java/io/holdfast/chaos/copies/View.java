package io.holdfast.chaos.copies;

import com.google.common.collect.Sets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What clients see of a cluster, as facts with names. */
final class View {
    private final Map<String, List<String>> facts = new TreeMap<>();

    private final Set<String> minimal = new HashSet<>();

    void put(String name, Object fact) {
        putAll(name, Stream.of(fact));
    }

    void putAll(String name, Stream<?> items) {
        facts.put(name, items.map(String::valueOf).toList());
    }

    /** A copy must have these items, and may have more. */
    void putAtLeast(String name, Stream<?> items) {
        putAll(name, items);
        minimal.add(name);
    }

    /** Empty if both are equal. */
    List<String> differences(View copy) {
        return new TreeSet<>(Sets.union(facts.keySet(), copy.facts.keySet()))
                .stream()
                        .filter(name -> !Objects.equals(facts.get(name), copy.facts.get(name)))
                        .filter(name -> !minimal.contains(name)
                                || !copy.facts.getOrDefault(name, List.of()).containsAll(facts.get(name)))
                        .map(name -> "\n" + name + ": " + difference(facts.get(name), copy.facts.get(name)))
                        .toList();
    }

    private static String difference(@Nullable List<String> source, @Nullable List<String> copy) {
        if (source == null || copy == null) {
            return source == null ? "only the copy has it: " + copy : "only the source has it: " + source;
        }
        List<String> lacking = without(source, copy);
        List<String> surplus = without(copy, source);
        return lacking.isEmpty() && surplus.isEmpty()
                ? "the source has " + source + ", and the copy " + copy
                : "the copy lacks " + lacking + ", and has instead " + surplus;
    }

    private static List<String> without(List<String> items, List<String> others) {
        return items.stream().filter(item -> !others.contains(item)).toList();
    }
}
