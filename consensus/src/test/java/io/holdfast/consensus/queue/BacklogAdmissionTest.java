package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.v1.QueueOverflow;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BacklogAdmissionTest {
    private static final AppendResult STORED = new AppendResult(0, 1, 0, false, false, 0, null, 0);

    private final TestBacklog group = new TestBacklog();
    private final Deque<CompletableFuture<AppendResult>> inFlight = new ArrayDeque<>();

    BacklogAdmissionTest() {
        group.config.setOverflow(QueueOverflow.QUEUE_OVERFLOW_REFUSE_NEW);
    }

    private CompletableFuture<AppendResult> send(int records, long valueBytes) {
        return send(new BacklogAdmission.Batch(records, valueBytes, 100, () -> false));
    }

    private CompletableFuture<AppendResult> send(BacklogAdmission.Batch batch) {
        return group.queues
                .coordinator
                .admission()
                .admit(List.of(new BacklogAdmission.Group(GROUP, "g")), batch, () -> {
                    inFlight.add(new CompletableFuture<>());
                    return inFlight.getLast();
                });
    }

    @Test
    void shouldRefuseWhatDoesNotFitBesideTheBatchesInFlight() {
        group.config.setBacklogMax(5);
        send(3, 0);
        CompletableFuture<AppendResult> tooMany = send(3, 0);
        send(2, 0);
        assertThat(inFlight).hasSize(1);

        group.append(3);
        inFlight.remove().complete(STORED);

        assertThatThrownBy(tooMany::join).hasMessageContaining("queue group 'g' is limited to 5 records");
        assertThat(inFlight).hasSize(1);
    }

    @Test
    void shouldNotCountABatchTwiceOrOneThatFails() {
        group.config.setBacklogMax(4);
        send(2, 0);
        group.append(2);
        send(2, 0);
        inFlight.remove().complete(STORED);
        assertThat(inFlight).hasSize(1);

        CompletableFuture<AppendResult> third = send(2, 0);
        inFlight.remove().completeExceptionally(group.partition.notLeader());
        inFlight.remove().complete(STORED);

        assertThat(third).isCompletedWithValue(STORED);
    }

    @Test
    void shouldNotRefuseTheRepetitionOfTheBatchThatHasFilledTheBacklog() {
        group.config.setBacklogMax(3);
        send(3, 0);
        CompletableFuture<AppendResult> again =
                send(new BacklogAdmission.Batch(3, 0, 100, () -> group.partition.highWatermark() == 3));

        group.append(3);
        inFlight.remove().complete(STORED);

        assertThat(again).isNotDone();
        inFlight.remove().complete(STORED);
        assertThat(again).isCompletedWithValue(STORED);
    }

    @Test
    void shouldCountTheBytesOfRecordsThatNobodyHolds() {
        group.config.setBacklogBytesMax(100);
        group.appendBytes(60, 30);

        assertThatThrownBy(send(1, 11)::join).hasMessageContaining("consume records");
        assertThatThrownBy(send(1, 101)::join).hasMessageContaining("send smaller batches");
        group.take(1);
        send(1, 70);

        assertThat(inFlight).hasSize(1);
        assertThat(group.ready()).isEqualTo(1);
    }
}
