package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class MqttCheckerTest {
    private final Told told = new Told();

    private Set<String> anomalies(Object... endedSubscriptions) {
        return told.done(1, "mqtt-end", list(endedSubscriptions)).anomalies(new MqttChecker());
    }

    private void publish(long... values) {
        for (long value : values) {
            told.done(0, "mqtt-publish", list("a", value));
        }
    }

    private void publishInDoubt(long value) {
        told.invoke(9, "mqtt-publish", list("a", value)).info(9, "mqtt-publish", list("a", value));
    }

    private void receive(String subscription, int qos, long... values) {
        for (long value : values) {
            told.done(1, "mqtt-receive", list(subscription, "a", value, qos));
        }
    }

    @Test
    void shouldPermitRepeatsAtQos1AndDisorderOfDoubtsAndSharedSubscriptions() {
        publishInDoubt(1);
        publish(2, 3);
        receive("exact", 2, 2, 3, 1);
        receive("repeating", 1, 2, 3, 2, 3);
        receive("shared", 1, 3, 2);
        told.done(2, "mqtt-resume", list("exact", true));
        assertThat(anomalies("exact", "repeating", "shared")).isEmpty();
    }

    @Test
    void shouldFindAMessageThatOneSubscriptionHasLost() {
        publish(1);
        receive("exact", 2, 1);
        assertThat(anomalies("exact", "shared")).containsExactly("lost");
    }

    @Test
    void shouldFindADuplicateAtQos2() {
        publishInDoubt(1);
        receive("exact", 2, 1, 1);
        assertThat(anomalies("exact")).containsExactly("duplicated");
    }

    @Test
    void shouldFindDisorder() {
        publish(1, 2);
        receive("repeating", 1, 2, 1, 2);
        assertThat(anomalies("repeating")).containsExactly("reordered");
    }

    @Test
    void shouldFindDisorderAmongMessagesThatWereInFlightTogether() {
        told.invoke(3, "mqtt-publish", list("a", 1)).invoke(4, "mqtt-publish", list("a", 2));
        receive("repeating", 1, 2, 1, 2);
        told.ok(3, "mqtt-publish", list("a", 1)).ok(4, "mqtt-publish", list("a", 2));

        assertThat(anomalies("repeating")).containsExactly("reordered");
    }

    @Test
    void shouldFindAMessageOfAnEarlierConnectionAfterThoseOfTheNext() {
        told.done(1, "mqtt-fencing", list());
        publishInDoubt(1);
        publish(2);
        receive("repeating", 1, 2, 1);

        assertThat(anomalies("repeating")).containsExactly("overtaken");
    }

    @Test
    void shouldFindAMessageUnderAnotherName() {
        publish(1);
        told.done(1, "mqtt-receive", list("exact", "b", 1, 2));
        assertThat(anomalies()).containsExactly("unexpected");
    }

    @Test
    void shouldPermitRetainedValuesThatWereCurrentOrInDoubt() {
        publishInDoubt(1);
        publish(2);
        told.invoke(2, "mqtt-retained", list("a"));
        publish(3);
        told.ok(2, "mqtt-retained", list("a", 2)).done(2, "mqtt-retained", list("a", 1));
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldFindAStaleRetainedValue() {
        publish(1, 2);
        told.done(2, "mqtt-retained", list("a", 1));
        assertThat(anomalies()).containsExactly("stale");
    }

    @Test
    void shouldFindAForgottenSession() {
        told.done(2, "mqtt-resume", list("exact", false));
        assertThat(anomalies()).containsExactly("forgotten");
    }
}
