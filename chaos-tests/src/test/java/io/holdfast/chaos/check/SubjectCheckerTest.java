package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubjectCheckerTest {
    private final Told told = new Told();

    private Set<String> anomalies() {
        told.done(1, "subject-end", "follow").done(1, "subject-end", "lease");
        return told.anomalies(new SubjectChecker());
    }

    private void publish(String way, long value) {
        told.done(0, "subject-publish", list(way, value));
    }

    private void receive(String way, long value, long offset) {
        told.done(1, "subject-receive", list(way, list(list(value, 0, offset))));
    }

    @Test
    void shouldPermitLostLiveMessagesAndRepeatedLeases() {
        publish("live", 1);
        publish("lease", 2);
        publish("follow", 3);
        told.invoke(0, "subject-publish", list("follow", 4)).info(0, "subject-publish", list("follow", 4));
        receive("lease", 2, 0);
        receive("lease", 2, 0);
        receive("follow", 3, 1);
        told.done(2, "subject-probe", list(1, "a"));
        assertThat(anomalies()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"follow", "lease"})
    void shouldFindALostDurableMessage(String way) {
        publish(way, 1);
        assertThat(anomalies()).containsExactly("lost");
    }

    @ParameterizedTest
    @ValueSource(strings = {"follow", "live"})
    void shouldFindADuplicate(String way) {
        publish(way, 1);
        receive(way, 1, 0);
        receive(way, 1, 1);
        assertThat(anomalies()).containsExactly("duplicated");
    }

    @Test
    void shouldFindAFollowerThatGoesBack() {
        publish("follow", 1);
        publish("follow", 2);
        receive("follow", 2, 1);
        receive("follow", 1, 0);
        assertThat(anomalies()).containsExactly("reordered");
    }

    @Test
    void shouldFindMessagesThatShouldNotArrive() {
        publish("live", 1);
        told.invoke(0, "subject-publish", list("live", 2)).fail(0, "subject-publish", list("live", 2));
        receive("lease", 1, 0);
        receive("live", 2, 0);
        receive("live", 3, 0);
        assertThat(anomalies()).containsExactlyInAnyOrder("foreign", "aborted", "unexpected");
    }

    @Test
    void shouldFindANodeThatDoesNotKnowASubscription() {
        told.invoke(0, "subject-probe", list(1, "a")).fail(0, "subject-probe", list(1, "a"));
        assertThat(anomalies()).containsExactly("unknown-subscription");
    }
}
