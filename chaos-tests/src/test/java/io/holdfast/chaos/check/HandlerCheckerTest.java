package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class HandlerCheckerTest {
    private final Told told = new Told();

    private Set<String> anomalies() {
        return told.anomalies(new HandlerChecker());
    }

    private static Object range(long partition, long first, long last) {
        return list(list(partition, first, last));
    }

    private void offer(long offset) {
        told.invoke(0, "offer", offset).ok(0, "offer", list(0, offset));
    }

    @Test
    void shouldAllowWorkOnOtherPartitionsAndRepeatsAfterADoubtfulCommit() {
        offer(0);
        offer(1);
        told.invoke(1, "handle", range(0, 0, 1));
        told.done(2, "handle", range(1, 0, 5));
        told.info(1, "handle", range(0, 0, 1));
        told.done(2, "handle", range(0, 0, 1));
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldFindTwoOwnersAndTheRefusedCommit() {
        told.invoke(1, "handle", range(0, 0, 1));
        told.done(2, "handle", range(0, 0, 1));
        told.fail(1, "handle", range(0, 0, 1));
        assertThat(anomalies()).containsExactlyInAnyOrder("two-owners", "refused-commit");
    }

    @Test
    void shouldFindACommittedRecordThatComesAgain() {
        told.done(1, "handle", range(0, 0, 1));
        told.done(2, "handle", range(0, 1, 2));
        assertThat(anomalies()).containsExactly("read-again");
    }

    @Test
    void shouldFindASkippedRecord() {
        offer(0);
        offer(1);
        told.done(1, "handle", range(0, 1, 1));
        assertThat(anomalies()).containsExactly("unread");
    }
}
