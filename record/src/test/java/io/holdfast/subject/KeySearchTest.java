package io.holdfast.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeySearchTest {
    /** Some sort before the dot, some begin like others or like a wildcard, and the last two sort differently in UTF-16. */
    private static final List<String> TOKENS = List.of("a", "a-", "a0", "!", "*a", "b", "\uFF21", "\uD83D\uDE00");

    private final NavigableMap<byte[], Subject> table = new TreeMap<>(Arrays::compareUnsigned);
    private int steps;

    @Test
    void shouldFindWhatACheckOfEachSubjectFinds() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        for (int round = 0; round < 500; round++) {
            add(text(random, 0));
            List<SubjectFilter> filters = Stream.generate(
                            () -> SubjectFilter.parse(text(random, 2) + (random.nextInt(3) == 0 ? ".>" : "")))
                    .limit(1 + random.nextInt(4))
                    .toList();
            Subject after = random.nextBoolean() ? null : Subject.parse(text(random, 0));

            List<Subject> found =
                    search(filters, after == null ? new byte[0] : SubjectKeys.after(SubjectKeys.of(after)));

            assertThat(found)
                    .as("seed %d, filters %s, after %s", seed, filters, after)
                    .isEqualTo(table.values().stream()
                            .filter(subject -> after == null || subject.compareTo(after) > 0)
                            .filter(subject -> filters.stream().anyMatch(filter -> filter.matches(subject)))
                            .toList());
        }
    }

    @Test
    void shouldJumpOverSubjectsThatCannotMatch() {
        for (int device = 0; device < 20; device++) {
            for (int sensor = 0; sensor < 100; sensor++) {
                add("devices." + device + "." + (sensor == 0 ? "rare" : sensor % 2 == 0 ? "a" + sensor : "z" + sensor));
            }
        }

        assertThat(search(List.of(SubjectFilter.parse("devices.*.rare")), new byte[0]))
                .hasSize(20);
        assertThat(steps).isLessThanOrEqualTo(2 * 20 + 1);
        assertThat(search(List.of(SubjectFilter.parse("devices.1.>")), new byte[0]))
                .hasSize(100);
        assertThat(steps).isLessThanOrEqualTo(100 + 1);
    }

    @Test
    void shouldOrderSubjectsTokenByToken() {
        assertThat(Stream.of("a", "a.b", "a.b.c", "a-", "a-.a", "\uFF21", "\uD83D\uDE00")
                        .map(Subject::parse)
                        .toList())
                .isSorted();
    }

    private void add(String text) {
        table.put(SubjectKeys.of(Subject.parse(text)), Subject.parse(text));
    }

    private List<Subject> search(List<SubjectFilter> filters, byte[] from) {
        KeySearch search = new KeySearch(filters);
        List<Subject> found = new ArrayList<>();
        steps = 0;
        for (byte[] bound = search.next(from); bound != null; ) {
            steps++;
            Map.Entry<byte[], Subject> row = table.ceilingEntry(bound);
            bound = row == null ? null : search.next(row.getKey());
            if (row != null && Arrays.equals(bound, row.getKey())) {
                found.add(row.getValue());
                bound = search.next(SubjectKeys.after(row.getKey()));
            }
        }
        return found;
    }

    private static String text(Random random, int wildcardsInFour) {
        return Stream.generate(
                        () -> random.nextInt(4) < wildcardsInFour ? "*" : TOKENS.get(random.nextInt(TOKENS.size())))
                .limit(1 + random.nextInt(4))
                .collect(Collectors.joining("."));
    }
}
