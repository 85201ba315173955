package io.holdfast.chaos.check;

import static io.holdfast.chaos.check.Told.list;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.chaos.history.Event.Type;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A record is its key, its offset and its value. */
class TransactionCheckerTest {
    private final Told told = new Told();

    private Set<String> anomalies() {
        return told.anomalies(new TransactionChecker());
    }

    private void readAtLast(Object... records) {
        told.atLast(9, "n1", Type.OK, "txn-read", list(records));
    }

    @Test
    void shouldAcceptUnknownOutcomesOfBothKindsAndGapsInOffsets() {
        told.done(0, "txn-commit", list(1, 2));
        told.invoke(1, "txn-commit", list(3, 4)).done(5, "txn-read", list(list(0, 0, 1), list(0, 4, 3)));
        told.info(1, "txn-commit", null);
        told.invoke(2, "txn-commit", list(5)).info(2, "txn-commit", null);
        told.invoke(3, "txn-commit", list(6)).fail(3, "txn-commit", null);
        readAtLast(list(0, 0, 1), list(0, 4, 3), list(1, 0, 4), list(1, 1, 2));
        told.atLast(10, "copier", Type.OK, "txn-copies", list(4, 3, 2, 1));
        assertThat(anomalies()).isEmpty();
    }

    @Test
    void shouldFindAReadBeforeTheCommitBegan() {
        told.done(5, "txn-read", list(list(0, 0, 1))).done(0, "txn-commit", list(1));
        readAtLast(list(0, 0, 1));
        assertThat(anomalies()).containsExactly("uncommitted-read");
    }

    @Test
    void shouldFindTheRecordOfAFailedCommit() {
        told.invoke(0, "txn-commit", list(1)).fail(0, "txn-commit", null);
        readAtLast(list(0, 0, 1));
        assertThat(anomalies()).containsExactly("aborted-read");
    }

    @Test
    void shouldFindATornAndALostTransaction() {
        told.invoke(0, "txn-commit", list(1, 2)).info(0, "txn-commit", null).done(1, "txn-commit", list(3));
        readAtLast(list(0, 0, 1));
        assertThat(anomalies()).containsExactlyInAnyOrder("torn-transaction", "lost-write");
    }

    @Test
    void shouldFindAReaderThatPassedOverACommittedRecord() {
        told.done(0, "txn-commit", list(1, 2)).done(5, "txn-read", list(list(0, 1, 2)));
        readAtLast(list(0, 0, 1), list(0, 1, 2));
        assertThat(anomalies()).containsExactly("skipped");
    }

    @Test
    void shouldFindReadsThatDisagreeAndDuplicates() {
        told.done(0, "txn-commit", list(1, 2)).done(5, "txn-read", list(list(0, 0, 2)));
        readAtLast(list(0, 0, 1), list(0, 1, 2));
        assertThat(anomalies()).containsExactlyInAnyOrder("inconsistent-offset", "duplicate");
    }

    @Test
    void shouldFindAFinalReadThatDidNotEnd() {
        told.atLast(9, "n1", Type.FAIL, "txn-read", null);
        assertThat(anomalies()).containsExactly("hanging-transaction");
    }

    @Test
    void shouldFindWrongCopies() {
        told.done(0, "txn-commit", list(1, 2));
        readAtLast(list(0, 0, 1), list(0, 1, 2));
        told.atLast(10, "copier", Type.OK, "txn-copies", list(1, 1, 7));
        assertThat(anomalies()).containsExactlyInAnyOrder("duplicate-copy", "missing-copy", "phantom-copy");
    }
}
