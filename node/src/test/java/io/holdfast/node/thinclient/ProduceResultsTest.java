package io.holdfast.node.thinclient;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.PublishResult;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ProduceResultsTest {
    private static final PublishResult STORED =
            PublishResult.newBuilder().setOffset(5).build();
    private static final Refusal FULL =
            Refusal.later(ErrorReason.ERROR_REASON_TOPIC_FULL, "full", Duration.ofSeconds(1));
    private static final Refusal GAP = Refusal.of(ErrorReason.ERROR_REASON_SEQUENCE_GAP, "gap");

    private static PublishResult failed(Refusal why) {
        return PublishResult.newBuilder().setError(Errors.item(why)).build();
    }

    /** One partition has the first record, and another one has the two others. */
    private static List<String> decide(boolean isRetry, PublishResult first, Refusal second) {
        ProduceResults results = new ProduceResults(3, isRetry);
        results.add(GroupId.ofPartition(1, 0), List.of(0), List.of(first));
        results.add(GroupId.ofPartition(1, 1), List.of(1, 2), List.of(failed(second), failed(GAP)));
        try {
            results.checkComplete();
        } catch (Refusal whole) {
            return List.of("repeat: " + whole.outcome());
        }
        return describe(results);
    }

    private static List<String> describe(ProduceResults results) {
        return results.all().stream()
                .map(one ->
                        one.hasError() ? one.getError().getOutcome().name() : one.getSendAgain() ? "again" : "stored")
                .toList();
    }

    @Test
    void shouldMoveRecordsToTheNextRequestOnlyIfNoAttemptCanStoreThem() {
        assertThat(decide(false, STORED, FULL)).containsExactly("stored", "again", "again");
        assertThat(decide(true, STORED, Refusal.of(ErrorReason.ERROR_REASON_KEYS_MOVED, "")))
                .containsExactly("stored", "again", "again");

        assertThat(decide(true, STORED, FULL)).containsExactly("repeat: WRITE_OUTCOME_UNKNOWN");
        assertThat(decide(false, STORED, FULL.withUnknownOutcome())).containsExactly("repeat: WRITE_OUTCOME_UNKNOWN");
    }

    @Test
    void shouldMakeTheClientPauseIfNothingWasStored() {
        assertThat(decide(false, failed(FULL), FULL)).containsExactly("repeat: WRITE_OUTCOME_NOT_APPLIED");
    }

    @Test
    void shouldNotDenyWhatAnEarlierAttemptMayHaveStored() {
        Refusal readOnly = Refusal.readOnly("the topic");
        assertThat(decide(false, STORED, readOnly)).containsExactly("stored", "WRITE_OUTCOME_NOT_APPLIED", "again");
        assertThat(decide(true, STORED, readOnly))
                .containsExactly("stored", "WRITE_OUTCOME_UNKNOWN", "WRITE_OUTCOME_UNKNOWN");

        ProduceResults unsent = new ProduceResults(1, true);
        unsent.sendNothing(readOnly);
        assertThat(describe(unsent)).containsExactly("WRITE_OUTCOME_UNKNOWN");
    }
}
