package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class AmqpCheckerTest {
    private final Told told = new Told();

    private Set<String> anomalies() {
        return told.done(1, "amqp-end", list("a", "b")).anomalies(new AmqpChecker());
    }

    private void publishInDoubt(long process, String way, long value) {
        told.invoke(process, "amqp-publish", list(way, list(value)))
                .info(process, "amqp-publish", list(way, list(value)));
    }

    private void receive(long value, boolean isRedelivered, String... queues) {
        for (String queue : queues) {
            told.done(1, "amqp-receive", list(queue, value, isRedelivered));
        }
    }

    @Test
    void shouldPermitRedeliveriesRepeatedDeadLettersAndDoubts() {
        told.done(0, "amqp-publish", list("confirm", list(1))).done(0, "amqp-publish", list("expire", list(2)));
        publishInDoubt(2, "confirm", 3);
        publishInDoubt(3, "tx", 4);
        publishInDoubt(4, "tx", 5);
        receive(1, false, "a", "b");
        receive(1, true, "a");
        receive(2, false, "a", "a", "b");
        receive(3, false, "a");
        receive(4, false, "a", "b");
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldFindAMessageThatOneQueueHasLost() {
        told.done(0, "amqp-publish", list("confirm", list(1)));
        receive(1, false, "a");
        assertThat(anomalies()).containsExactly("lost");
    }

    @Test
    void shouldFindATornTransaction() {
        publishInDoubt(0, "tx", 1);
        receive(1, false, "b");
        assertThat(anomalies()).containsExactly("torn");
    }

    @Test
    void shouldFindADuplicateWithoutItsMark() {
        told.done(0, "amqp-publish", list("confirm", list(1)));
        receive(1, false, "a", "b", "b");
        assertThat(anomalies()).containsExactly("duplicated");
    }

    @Test
    void shouldFindMessagesThatWereRolledBackOrNeverPublished() {
        told.invoke(0, "amqp-publish", list("tx", list(1))).fail(0, "amqp-publish", list("tx", list(1)));
        receive(1, false, "a", "b");
        receive(2, false, "a");
        assertThat(anomalies()).containsExactlyInAnyOrder("aborted", "unexpected");
    }
}
