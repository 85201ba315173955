package io.holdfast.subject;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RoutingKeySubjectsTest {
    @ParameterizedTest
    @ValueSource(strings = {"a.b", "a.living room", ".a", "a..b.", ".", "a.*.>", "a.\t", "100%.a b", "a.x%2A"})
    void shouldMeetThePathWithTheSameWords(String key) {
        Subject subject = SubjectPaths.subject(key.replace('.', '/'));

        assertThat(RoutingKeySubjects.subject(key)).isEqualTo(subject);
        assertThat(RoutingKeySubjects.key(subject)).isEqualTo(key);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a%20b", "a%2520b", "fw.v1%2E2", "%00", "%00.a", "a/b.#", "%252A.%2A"})
    void shouldFindASubjectByItselfAndByItsKey(String text) {
        Subject subject = Subject.parse(text);

        assertThat(RoutingKeySubjects.subject(text)).isEqualTo(subject);
        assertThat(RoutingKeySubjects.subject(RoutingKeySubjects.key(subject))).isEqualTo(subject);
    }

    @Test
    void shouldHaveNoSubjectBeyondTheLimits() {
        assertThat(RoutingKeySubjects.subject("")).isNull();
        assertThat(RoutingKeySubjects.subject("a.".repeat(Subject.TOKENS_MAX))).isNull();
    }
}
