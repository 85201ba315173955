package io.holdfast.subject;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Compares filters with regular expressions, over all subjects of a small alphabet. */
class FilterMapTest {
    /** "a-" and "a0" sort before and after "a.". Filters do not name "other". */
    private static final List<String> TOKENS = List.of("a", "a-", "a0", "other");

    private static final List<Subject> SUBJECTS = subjects();

    @Test
    void shouldFindWhatRegularExpressionsFind() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        FilterMap<Set<Subject>> map = new FilterMap<>();
        Set<SubjectFilter> filters = new HashSet<>();
        for (int step = 0; step < 150; step++) {
            SubjectFilter filter = filter(random);
            Set<Subject> matched = matched(filter);
            if (filters.add(filter)) {
                map.put(filter, matched);
            } else {
                filters.remove(filter);
                map.remove(filter);
            }
            Subject subject = SUBJECTS.get(random.nextInt(1 + random.nextInt(SUBJECTS.size())));
            List<SubjectFilter> matches = new ArrayList<>();
            map.forEachMatch(subject, (found, value) -> matches.add(found));
            List<SubjectFilter> overlaps = new ArrayList<>();
            map.forEachOverlap(filter, (found, value) -> overlaps.add(found));

            String where = "seed " + seed + ", filter " + filter + ", subject " + subject;
            assertThat(SUBJECTS.stream().filter(filter::matches)).as(where).hasSameElementsAs(matched);
            assertThat(matches)
                    .as(where)
                    .containsExactlyInAnyOrderElementsOf(filters.stream()
                            .filter(one -> map.get(one).contains(subject))
                            .toList());
            assertThat(overlaps)
                    .as(where)
                    .containsExactlyInAnyOrderElementsOf(filters.stream()
                            .filter(one -> map.get(one).stream().anyMatch(matched::contains))
                            .toList());
            map.forEach((other, theirs) ->
                    assertThat(filter.covers(other)).as(where + ", " + other).isEqualTo(matched.containsAll(theirs)));
        }
    }

    @Test
    void shouldVisitMatchesInTheSameOrderWhileOtherFiltersAreAdded() {
        FilterMap<String> map = new FilterMap<>();
        List.of("a.b", "a.*", "a.>").forEach(text -> map.put(SubjectFilter.parse(text), text));

        for (int others = 0; others < 10; others++) {
            List<String> matches = new ArrayList<>();
            map.forEachMatch(Subject.parse("a.b"), (filter, text) -> matches.add(text));
            map.forEachMatch(Subject.parse("a.b.c"), (filter, text) -> matches.add(text));

            assertThat(matches).containsExactly("a.>", "a.*", "a.b", "a.>");
            map.put(SubjectFilter.parse("other." + others), "other");
        }
    }

    private static Set<Subject> matched(SubjectFilter filter) {
        String pattern =
                filter.toString().replace(".", "\\.").replace("*", "[^.]+").replace(">", ".+");
        return SUBJECTS.stream().filter(one -> one.toString().matches(pattern)).collect(Collectors.toSet());
    }

    private static SubjectFilter filter(Random random) {
        List<String> tokens = new ArrayList<>();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            int choice = random.nextInt(left == 1 ? 5 : 4);
            tokens.add(choice == 4 ? ">" : choice == 3 ? "*" : TOKENS.get(choice));
        }
        return SubjectFilter.parse(String.join(".", tokens));
    }

    /** Shortest first. */
    private static List<Subject> subjects() {
        List<String> texts = new ArrayList<>(TOKENS);
        for (int i = 0; texts.get(i).split("\\.").length < 4; i++) {
            for (String token : TOKENS) {
                texts.add(texts.get(i) + "." + token);
            }
        }
        return texts.stream().map(Subject::parse).toList();
    }
}
