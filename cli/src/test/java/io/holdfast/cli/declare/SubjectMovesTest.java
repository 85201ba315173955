package io.holdfast.cli.declare;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.declare.SubjectMoves.Step;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SubjectMovesTest {
    private static List<Step> steps(Map<String, List<String>> present, Map<String, List<String>> wanted) {
        return SubjectMoves.between(present, new TreeMap<>(wanted));
    }

    private static Step whole(String topic) {
        return new Step(topic, null, null);
    }

    @Test
    void shouldChangeTheTopicFirstThatGivesUpSubjects() {
        assertThat(steps(Map.of("b", List.of("o.>")), Map.of("a", List.of("o.us.>"), "b", List.of("o.eu.>"))))
                .containsExactly(whole("b"), whole("a"));
    }

    @Test
    void shouldReleaseOnlyTheExchangedFilters() {
        assertThat(steps(
                        Map.of("a", List.of("x.>", "z"), "b", List.of("y.>")),
                        Map.of("a", List.of("y.>", "z"), "b", List.of("x.>"))))
                .containsExactly(new Step("a", List.of("z"), null), whole("b"), whole("a"));
    }

    @Test
    void shouldNameTheTopicThatKeepsItsSubjects() {
        assertThat(steps(
                        Map.of("other", List.of("x.>")),
                        Map.of("a", List.of("x.1"), "b", List.of("y.*"), "c", List.of("y.1"))))
                .containsExactly(new Step("a", null, "other"), whole("b"), new Step("c", null, "b"));
    }
}
