package io.holdfast.protocols.queues.exchange.route;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Binding;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.TypedValue;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class BindingIndexTest {
    private static final List<String> WORDS = List.of("a", "b", "", "*", "#", "a*");
    private static final List<String> HEADERS = List.of("a", "b", "", "x-a", "x-match");
    private static final List<String> MATCHES = List.of("all", "any", "all-with-x", "any-with-x");
    /** The values of one list are equal. */
    private static final List<List<TypedValue>> VALUES = List.of(
            List.of(TypedValues.NULL),
            List.of(
                    TypedValues.of(1),
                    TypedValue.newBuilder().setUint8(1).build(),
                    TypedValue.newBuilder().setFloat32(1).build()),
            List.of(
                    TypedValues.of("1"),
                    TypedValue.newBuilder()
                            .setBinary(TypedValues.of("1").getText())
                            .build()),
            List.of(TypedValues.of(true)));

    private static Set<Binding> matches(BindingIndex index, List<String> keys, Map<String, TypedValue> headers) {
        Set<Binding> found = new HashSet<>();
        index.match(keys, headers, found::add);
        return found;
    }

    private static boolean topicMatches(String bindingKey, String routingKey) {
        BindingIndex index = new TopicIndex();
        index.add(Binding.newBuilder().setKey(bindingKey).build());
        return !matches(index, List.of(routingKey), Map.of()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "#,'',true",
        "*,'',false",
        "'','',true",
        "a.#,a,true",
        "a.*,a,false",
        "a.*,a.,true",
        "a.#.b,a.b,true",
        "#.b.#,a.b.c.d,true",
        "a*,ab,false",
        "a.b,a.*,false"
    })
    void shouldMatchTopicsByWords(String bindingKey, String routingKey, boolean matches) {
        assertThat(topicMatches(bindingKey, routingKey)).isEqualTo(matches);
    }

    @Test
    void shouldEndASearchWithManyWildcards() {
        assertThat(topicMatches("#.a.".repeat(60) + "b", "a.".repeat(127) + "a"))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(
            names = {"EXCHANGE_TYPE_DIRECT", "EXCHANGE_TYPE_FANOUT", "EXCHANGE_TYPE_TOPIC", "EXCHANGE_TYPE_HEADERS"})
    void shouldFindWhatACheckOfEachBindingFindsWhileBindingsChange(ExchangeType type) {
        long seed = Seeds.first();
        Random random = new Random(seed);
        BindingIndex index = BindingIndex.of(type);
        List<Binding> bindings = new ArrayList<>();
        for (int step = 0; step < 3000; step++) {
            if (random.nextInt(60) < bindings.size()) {
                index.remove(bindings.remove(random.nextInt(bindings.size())));
            } else {
                Binding binding = binding(random);
                if (!bindings.contains(binding)) {
                    bindings.add(binding);
                    index.add(binding);
                }
            }
            List<String> keys = Stream.generate(() -> key(random))
                    .limit(1 + random.nextInt(2))
                    .toList();
            Map<String, TypedValue> headers = table(random);

            assertThat(matches(index, keys, headers))
                    .as("%s %s", keys, headers)
                    .isEqualTo(bindings.stream()
                            .filter(binding -> keys.stream().anyMatch(key -> naive(type, binding, key, headers)))
                            .collect(Collectors.toSet()));
        }
    }

    private static Binding binding(Random random) {
        Map<String, TypedValue> arguments = table(random);
        arguments.remove("x-match");
        if (random.nextInt(5) > 0) {
            arguments.put("x-match", TypedValues.of(pick(MATCHES, random)));
        }
        return Binding.newBuilder()
                .setQueue("q" + random.nextInt(3))
                .setKey(key(random))
                .putAllArguments(arguments)
                .build();
    }

    private static String key(Random random) {
        return Stream.generate(() -> pick(WORDS, random))
                .limit(random.nextInt(5))
                .collect(Collectors.joining("."));
    }

    private static Map<String, TypedValue> table(Random random) {
        Map<String, TypedValue> table = new HashMap<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            table.put(pick(HEADERS, random), pick(pick(VALUES, random), random));
        }
        return table;
    }

    private static <T> T pick(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    private static boolean naive(ExchangeType type, Binding binding, String key, Map<String, TypedValue> headers) {
        return switch (type) {
            case EXCHANGE_TYPE_DIRECT -> binding.getKey().equals(key);
            case EXCHANGE_TYPE_TOPIC -> naive(words(binding.getKey()), words(key));
            case EXCHANGE_TYPE_HEADERS -> naive(binding.getArgumentsMap(), headers);
            default -> true;
        };
    }

    private static List<String> words(String key) {
        return key.isEmpty() ? List.of() : List.of(key.split("\\.", -1));
    }

    private static boolean naive(List<String> pattern, List<String> words) {
        if (pattern.isEmpty()) {
            return words.isEmpty();
        }
        String first = pattern.get(0);
        if (first.equals("#")) {
            return naive(rest(pattern), words) || (!words.isEmpty() && naive(pattern, rest(words)));
        }
        return !words.isEmpty()
                && (first.equals("*") || first.equals(words.get(0)))
                && naive(rest(pattern), rest(words));
    }

    private static List<String> rest(List<String> words) {
        return words.subList(1, words.size());
    }

    private static boolean naive(Map<String, TypedValue> arguments, Map<String, TypedValue> headers) {
        String match = TypedValues.describe(arguments.getOrDefault("x-match", TypedValues.of("all")));
        List<Boolean> met = arguments.keySet().stream()
                .filter(name -> !name.equals("x-match") && (match.contains("with") || !name.startsWith("x-")))
                .map(name -> headers.containsKey(name) && meets(headers.get(name), arguments.get(name)))
                .toList();
        return match.startsWith("all") ? !met.contains(false) : met.contains(true);
    }

    private static boolean meets(TypedValue header, TypedValue argument) {
        return argument.equals(TypedValues.NULL)
                || VALUES.stream().anyMatch(equal -> equal.contains(header) && equal.contains(argument));
    }
}
