package io.holdfast.node.gateway.kafka.log;

import static io.holdfast.v1.ErrorReason.ERROR_REASON_NOT_LEADER;
import static io.holdfast.v1.ErrorReason.ERROR_REASON_QUOTA_EXCEEDED;
import static io.holdfast.v1.ErrorReason.ERROR_REASON_RECORD_TOO_LARGE;
import static io.holdfast.v1.ErrorReason.ERROR_REASON_SEQUENCE_GAP;
import static io.holdfast.v1.ErrorReason.ERROR_REASON_UNAVAILABLE;
import static io.holdfast.v1.ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.node.log.BatchWriter.Outcome;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.Sequence;
import io.holdfast.v1.WriteOutcome;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PipelinedBatchesTest {

    private final PipelinedBatches batches = new PipelinedBatches();

    /** A batch of one record. */
    private final class Sent {
        final CompletableFuture<Outcome> result = new CompletableFuture<>();
        final CompletableFuture<Outcome> answer;
        boolean isProposed;
        boolean mayResume;

        Sent(long sequence) {
            this(0, sequence);
        }

        Sent(int partition, long sequence) {
            answer = batches.send(
                    PipelinedBatches.Topic.of("topic", false),
                    partition,
                    Sequence.newBuilder().setFirstSequence(sequence).build(),
                    1,
                    place -> {
                        isProposed = true;
                        mayResume = place.getMayResume();
                        return result;
                    });
        }

        Sent refused(ErrorReason reason) {
            result.complete(Outcome.refused(ItemError.newBuilder()
                    .setReason(reason)
                    .setOutcome(WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                    .build()));
            return this;
        }

        Sent stored() {
            result.complete(new Outcome(0, -1, null));
            return this;
        }

        ErrorReason reason() {
            assertThat(answer).isDone();
            return answer.join().error().getReason();
        }
    }

    @Test
    void shouldGiveATemporaryRefusalToTheRestOfTheRun() {
        Sent first = new Sent(270);
        Sent proposed = new Sent(271).refused(ERROR_REASON_SEQUENCE_GAP);
        first.refused(ERROR_REASON_NOT_LEADER);
        Sent later = new Sent(272);

        assertThat(proposed.reason()).isEqualTo(ERROR_REASON_NOT_LEADER);
        assertThat(later.reason()).isEqualTo(ERROR_REASON_NOT_LEADER);
        assertThat(later.isProposed).isFalse();
        assertThat(new Sent(1, 273).isProposed).as("another partition").isTrue();
        assertThat(new Sent(270).stored().answer.join().error()).isNull();
        assertThat(new Sent(271).stored().answer.join().error()).isNull();
    }

    @Test
    void shouldNotSayThatAStoredBatchWasNotApplied() {
        Sent first = new Sent(0);
        Sent second = new Sent(1).stored();
        first.refused(ERROR_REASON_QUOTA_EXCEEDED);
        assertThat(second.answer.join().error().getOutcome()).isEqualTo(WriteOutcome.WRITE_OUTCOME_UNKNOWN);
    }

    @Test
    void shouldReportTheGapToAProducerThatGaveUpABatch() {
        new Sent(5).refused(ERROR_REASON_NOT_LEADER);
        assertThat(new Sent(6).reason()).isEqualTo(ERROR_REASON_NOT_LEADER);
        assertThat(new Sent(6).refused(ERROR_REASON_SEQUENCE_GAP).reason()).isEqualTo(ERROR_REASON_SEQUENCE_GAP);
    }

    @Test
    void shouldResumeOnlyWithTheFirstBatchWhenItIsSentAgain() {
        Sent first = new Sent(9).refused(ERROR_REASON_UNKNOWN_PRODUCER);
        assertThat(first.mayResume).isFalse();
        assertThat(first.reason()).isEqualTo(ERROR_REASON_UNAVAILABLE);

        Sent again = new Sent(9);
        Sent next = new Sent(10).refused(ERROR_REASON_UNKNOWN_PRODUCER);
        again.refused(ERROR_REASON_RECORD_TOO_LARGE);
        assertThat(again.mayResume).isTrue();
        assertThat(next.mayResume).isFalse();
        assertThat(next.reason()).isEqualTo(ERROR_REASON_SEQUENCE_GAP);
        assertThat(new Sent(12).mayResume).isFalse();
    }

    @Test
    void shouldRememberOnlySoManyRefusedRuns() {
        for (int i = 0; i <= PipelinedBatches.REFUSED_MAX; i++) {
            new Sent(0).refused(ERROR_REASON_NOT_LEADER);
        }
        new Sent(0).stored();
        for (int partition = 0; partition <= PipelinedBatches.REFUSED_MAX; partition++) {
            new Sent(partition, 0).refused(ERROR_REASON_NOT_LEADER);
        }
        assertThatThrownBy(() -> new Sent(0)).isInstanceOf(IllegalStateException.class);
    }
}
