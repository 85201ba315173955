package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class PubSubCheckerTest {
    private final Told told = new Told().done(0, "pubsub-publish", list("k", list(1, 2)));

    private Set<String> anomalies() {
        return told.done(1, "pubsub-end", list("a")).anomalies(new PubSubChecker());
    }

    private void receive(String subscription, String key, long... values) {
        for (long value : values) {
            told.done(1, "pubsub-receive", list(subscription, key, value, "id-" + value, true));
        }
    }

    @Test
    void shouldPermitRedeliveriesUntilThisSubscriptionConfirmsAnAcknowledgement() {
        receive("a", "k", 1, 2);
        receive("b", "k", 1);
        told.invoke(2, "pubsub-ack", list("a", "id-1")).info(2, "pubsub-ack", list("a", "id-1"));
        told.done(1, "pubsub-ack", list("b", "id-1"));
        receive("a", "k", 1, 2);
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldPermitTheDuplicateOfAPublishersRetry() {
        receive("a", "k", 1, 2);
        told.done(1, "pubsub-ack", list("a", "id-1")).done(1, "pubsub-receive", list("a", "k", 1, "other", true));
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldPermitAnyOrderWithoutAKeyOrAConfirmation() {
        told.invoke(2, "pubsub-publish", list("k", list(3, 4))).info(2, "pubsub-publish", list("k", list(3, 4)));
        told.done(0, "pubsub-publish", list("k", list(5))).done(0, "pubsub-publish", list("", list(6, 7)));
        receive("a", "", 7, 6);
        receive("a", "k", 1, 2, 5, 3);
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldFindAMessageThatOneSubscriptionHasLost() {
        receive("a", "k", 1);
        receive("b", "k", 1, 2);
        assertThat(anomalies()).containsExactly("lost");
    }

    @Test
    void shouldFindAMessageThatIsLostAfterANack() {
        receive("a", "k", 1);
        told.done(1, "pubsub-receive", list("a", "k", 2, "id-2", false));
        assertThat(anomalies()).containsExactly("lost");
    }

    @Test
    void shouldFindAKeyOutOfOrder() {
        receive("a", "k", 2, 1, 2);
        assertThat(anomalies()).containsExactly("reordered");
    }

    @Test
    void shouldFindADeliveryAfterAConfirmedAcknowledgement() {
        receive("a", "k", 1, 2);
        told.done(1, "pubsub-ack", list("a", "id-2"));
        receive("a", "k", 2);
        assertThat(anomalies()).containsExactly("returned");
    }

    @Test
    void shouldJudgeADeliveryThatTheClientHasHeldByItsArrival() {
        receive("a", "k", 1, 2);
        told.done(1, "pubsub-ack", list("a", "id-2")); // confirmed by the eighth line

        told.done(1, "pubsub-receive", list("a", "k", 2, "id-2", true, 7));
        assertThat(anomalies()).isEmpty();

        told.done(1, "pubsub-receive", list("a", "k", 2, "id-2", true, 8));
        assertThat(anomalies()).containsExactly("returned");
    }

    @Test
    void shouldFindTwoConfirmedDeliveries() {
        receive("a", "k", 1, 2, 2);
        told.done(1, "pubsub-ack", list("a", "id-2")).done(2, "pubsub-ack", list("a", "id-2"));
        assertThat(anomalies()).containsExactly("acknowledged-twice");
    }

    @Test
    void shouldFindAMessageThatWasNotPublishedWithItsKey() {
        receive("a", "k", 1, 2);
        receive("a", "other", 1);
        assertThat(anomalies()).containsExactly("unexpected");
    }
}
