package io.holdfast.subject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.build.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SubjectPathsTest {
    private static final List<String> PIECES =
            List.of("a", "%", "%", "25", "2", "2E", "2F", "2e", "2A", "3E", "00", "20", "23", "0A", "*", ">", "é");

    @Test
    void shouldWriteNamesAsTheManualSays() {
        Map.of(
                        "sensors/7/temp", "sensors.7.temp",
                        "fw/1.2 beta", "fw.1%2E2%20beta",
                        "/a/*/>", "%00.a.%2A.%3E",
                        "c%2B%2B/a%2Fb", "c++.a/b",
                        "1%2E2", "1%252E2",
                        "100%", "100%",
                        "/", "%00.%00",
                        "%00", "%00",
                        "a*/\n", "a*.%0A")
                .forEach((path, subject) -> {
                    assertThat(SubjectPaths.subject(path)).hasToString(subject);
                    assertThat(SubjectPaths.path(Subject.parse(subject))).isEqualTo(path);
                });
    }

    @Test
    void shouldGiveEachPathOneSubjectAndEachSubjectOnePath() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        for (int round = 0; round < 50_000; round++) {
            String path = text(random, List.of("/", "/", ".", " ", "\n", "\u0085"));
            assertThat(SubjectPaths.path(SubjectPaths.subject(path)))
                    .as("seed %d", seed)
                    .isEqualTo(path);

            String text = text(random, List.of(".", "/", "+", "#"));
            if (List.of(text.split("\\.", -1)).stream()
                    .noneMatch(token -> token.isEmpty() || Tokens.isWildcard(token))) {
                Subject subject = Subject.parse(text);
                assertThat(SubjectPaths.subject(SubjectPaths.path(subject)))
                        .as("seed %d", seed)
                        .isEqualTo(subject);
            }
        }
    }

    private static String text(Random random, List<String> special) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(6); i >= 0; i--) {
            List<String> pieces = random.nextInt(4) == 0 ? special : PIECES;
            text.append(pieces.get(random.nextInt(pieces.size())));
        }
        return text.toString();
    }

    @Test
    void shouldRefuseWhatIsNoNameOrNoFilter() {
        for (String name : List.of("", "a/+", "a#", "a\0", "a/".repeat(32) + "a", "x".repeat(513), ".".repeat(171))) {
            assertThatThrownBy(() -> SubjectPaths.subject(name), name).isInstanceOf(InvalidSubjectException.class);
        }
        for (String filter : List.of("", "a+", "#/a", "a/#/", "a/b#", "++", "a\0")) {
            assertThatThrownBy(() -> PathFilter.parse(filter), filter).isInstanceOf(InvalidSubjectException.class);
        }
    }

    @Test
    void shouldMatchAsMqttDoes() {
        assertMatches("a/#", List.of("a", "a/", "a/b/c"), List.of("ab", "/a", "a.b"));
        assertMatches("/#", List.of("/", "/a"), List.of("a", "%00"));
        assertMatches("+", List.of("a", "a.b", "*"), List.of("/a", "a/", "$a"));
        assertMatches("+/+", List.of("/", "/a", "a/$b"), List.of("a", "$a/b"));
        assertMatches("#", List.of("a", "/", "/$a"), List.of("$SYS/a"));
        assertMatches("$SYS/#", List.of("$SYS", "$SYS/a"), List.of("a"));
        assertMatches("a/*", List.of("a/*"), List.of("a/b"));
        assertMatches("%00/#", List.of("%00", "%00/a"), List.of("/a"));
    }

    private static void assertMatches(String text, List<String> matching, List<String> others) {
        PathFilter filter = PathFilter.parse(text);
        assertThat(matching).as(text).allMatch(path -> matches(filter, SubjectPaths.subject(path)));
        assertThat(others).as(text).noneMatch(path -> matches(filter, SubjectPaths.subject(path)));
    }

    private static boolean matches(PathFilter filter, Subject subject) {
        return filter.filters().stream().anyMatch(one -> one.matches(subject) && !PathFilter.hides(one, subject));
    }
}
