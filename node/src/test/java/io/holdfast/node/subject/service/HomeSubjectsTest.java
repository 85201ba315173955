package io.holdfast.node.subject.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.request.SubjectNames;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class HomeSubjectsTest {
    private final HomeSubjects subjects = new HomeSubjects(SubjectNames.filters(List.of("*.eu")));

    private void claim(long nowMs, String... claims) {
        subjects.update(
                new HomeAccess.Claims(TopicRow.getDefaultInstance(), SubjectNames.filters(List.of(claims)), Map.of()),
                nowMs);
    }

    private boolean has(String subject, long appendMs) {
        return subjects.has(Subject.parse(subject), appendMs);
    }

    @Test
    void shouldHaveOnlySubjectsThatAreAskedForAndClaimed() {
        claim(0, "orders.>");

        assertThat(has("orders.eu", 0)).isTrue();
        assertThat(has("orders.us", 0)).isFalse();
        assertThat(has("users.eu", 0)).isFalse();
    }

    @Test
    void shouldKeepTheRecordsFromBeforeTheEndOfAClaim() {
        claim(0, "orders.>");
        claim(100_000);
        claim(200_000);

        assertThat(has("orders.eu", 100_000)).isTrue();
        assertThat(has("orders.eu", 150_000)).isFalse();
    }
}
