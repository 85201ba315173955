package io.holdfast.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.RoutingCache.PartitionKey;
import io.holdfast.v1.BatchStored;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BatchResultsTest {
    private final BatchResults results = new BatchResults(new PartitionKey("orders", 1, 3));
    private final List<RecordPosition> positions = new ArrayList<>();

    /** The partition no longer knows the offsets of records that an earlier batch had stored. */
    @Test
    void shouldGiveEachRecordItsPosition() {
        for (int i = 0; i < 3; i++) {
            results.add((position, failure) -> positions.add(position));
        }
        results.stored(BatchStored.newBuilder()
                        .setAlreadyStored(1)
                        .setFirstOffset(70)
                        .build())
                .run();
        assertThat(positions)
                .containsExactly(
                        new RecordPosition("orders", 3, -1, 0, true, ""),
                        new RecordPosition("orders", 3, 70, 0, false, ""),
                        new RecordPosition("orders", 3, 71, 0, false, ""));
    }

    @Test
    void shouldCallTheOthersIfACallbackFails() {
        results.add((position, failure) -> {
            throw new AssertionError("expected by the test");
        });
        results.add((position, failure) -> positions.add(position));
        results.stored(BatchStored.getDefaultInstance()).run();
        assertThat(positions).hasSize(1);
        assertThat(results.settled()).isCompleted();
    }
}
