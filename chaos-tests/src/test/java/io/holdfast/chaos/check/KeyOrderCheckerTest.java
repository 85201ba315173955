package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.KeyOrderChecker.COMMITTED;
import static io.holdfast.chaos.check.KeyOrderChecker.CONSUME;
import static io.holdfast.chaos.check.KeyOrderChecker.FOLLOW;
import static io.holdfast.chaos.check.KeyOrderChecker.PRODUCE;
import static io.holdfast.chaos.check.KeyOrderChecker.STORED;
import static io.holdfast.chaos.check.KeyOrderChecker.WORK;
import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

/** The key a has the values 1 and 3, and the key b has 2. */
class KeyOrderCheckerTest {
    private final Told told = new Told()
            .done(0, PRODUCE, list("a", 1))
            .done(0, PRODUCE, list("b", 2))
            .done(0, PRODUCE, list("a", 3));

    @Test
    void shouldAcceptAnyOrderBetweenKeys() {
        got(FOLLOW, 0, 2, 1, 3);
        assertThat(withStored(1, 3, 2)).isEmpty();
    }

    @Test
    void shouldFindALostRecord() {

        assertThat(withStored(1, 2)).containsExactly("lost-write");
    }

    @Test
    void shouldFindARecordThatIsStoredTwice() {

        assertThat(withStored(1, 2, 3, 3)).containsExactly("duplicate");
    }

    @Test
    void shouldFindAKeyOutOfOrder() {

        assertThat(withStored(3, 2, 1)).containsExactly("reordered");
    }

    @Test
    void shouldFindARecordThatWasNeverSent() {

        assertThat(withStored(1, 2, 3, 4)).containsExactly("phantom-value");
    }

    @Test
    void shouldFindARefusedRecordThatIsStored() {
        told.fail(0, PRODUCE, list("a", 4));
        assertThat(withStored(1, 2, 3, 4)).containsExactly("aborted-read");
    }

    @Test
    void shouldAcceptAnUnansweredRecordThatIsStoredLate() {
        told.info(0, PRODUCE, list("a", 4));
        got(FOLLOW, 0, 1, 2, 3);
        assertThat(withStored(1, 2, 3, 4)).isEmpty();
    }

    @Test
    void shouldFindAnUnansweredRecordThatWasSkipped() {
        told.info(0, PRODUCE, list("a", 4)).done(2, PRODUCE, list("a", 5));
        got(CONSUME, 1, 1, 2, 3, 5);
        assertThat(withStored(1, 2, 3, 4, 5)).containsExactly("skipped");
    }

    @Test
    void shouldFindAReaderThatRepeats() {
        got(FOLLOW, 0, 1, 2);
        got(FOLLOW, 0, 2, 3);
        assertThat(withStored(1, 2, 3)).containsExactly("duplicate");
    }

    @Test
    void shouldFindAReaderThatGotNothing() {
        got(FOLLOW, 0);
        assertThat(withStored(1, 2, 3)).containsExactly("skipped");
    }

    @Test
    void shouldFindAGroupOutOfOrder() {
        got(CONSUME, 1, 3, 1, 2);
        assertThat(withStored(1, 2, 3)).containsExactly("reordered");
    }

    @Test
    void shouldAcceptALateDeliveryToAnEarlierOwner() {
        got(CONSUME, 2, 1, 2, 3);
        got(COMMITTED, 2, 1, 2, 3);
        got(CONSUME, 1, 1);
        assertThat(withStored(1, 2, 3)).isEmpty();
    }

    @Test
    void shouldFindADeliveryAfterACommit() {
        got(CONSUME, 1, 1, 2, 3);
        got(COMMITTED, 1, 1);
        got(CONSUME, 2, 1);
        assertThat(withStored(1, 2, 3)).containsExactly("read-again");
    }

    @Test
    void shouldFindADeliveryBeforeTheNewsOfItsCommit() {
        got(CONSUME, 1, 1, 2, 3);
        got(CONSUME, 2, 1);
        got(COMMITTED, 1, 1);
        assertThat(withStored(1, 2, 3)).containsExactly("read-again");
    }

    @Test
    void shouldDemandOnlyAllRecordsOfWorkers() {
        got(WORK, 0, 3, 1, 1);
        assertThat(withStored(1, 2, 3)).containsExactly("skipped");
    }

    @Test
    void shouldDemandAFinalRead() {
        assertThat(told.anomalies(new KeyOrderChecker())).containsExactly("no-final-read");
    }

    private void got(String f, long epoch, long... values) {
        told.done(1, f, list("client", values, epoch));
    }

    private Set<String> withStored(long... values) {
        return told.done(1, STORED, list("last", values)).anomalies(new KeyOrderChecker());
    }
}
