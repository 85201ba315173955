package io.holdfast.consensus.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.consensus.proposal.AppendQueue.Pending;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class AppendQueueTest {
    private final MemoryShare partition = MemoryShare.of(100);
    private final MemoryShare node = MemoryShare.of(100);
    private final AppendQueue queue = new AppendQueue(partition, node);

    private static BatchAppend batch(Terms terms) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(0, null, new byte[60], List.of()));
        return new BatchAppend(batch.build(), null, terms);
    }

    /** If a batch were refused and the next one not, a producer without sequences would send them in the wrong order. */
    @Test
    void shouldRefuseNoBatchThatAGatewayHasAdmitted() {
        Terms admitted = Terms.NONE.withAdmitted(true);
        assertThat(queue.offer(List.of(batch(admitted)))).isNotDone();
        assertThat(queue.offer(List.of(batch(admitted)))).isNotDone();
        assertThat(queue.offer(List.of(batch(Terms.NONE))))
                .as("another client, above the limit")
                .isCompletedExceptionally();

        List<Pending> taken = queue.take(Integer.MAX_VALUE);
        assertThat(taken).hasSize(2);
        queue.complete(taken, null, new IllegalStateException("the test ends"));
        assertThat(partition.used()).isZero();
        assertThat(node.used()).isZero();
    }

    @Test
    void shouldPutThePartsOfABatchIntoOneEntry() {
        BatchAppend part = batch(Terms.NONE.withAdmitted(true));
        queue.offer(List.of(part));
        queue.offer(List.of(part, part, part));
        int twoParts = 2 * (part.bytes().remaining() + part.headerBytes());

        assertThat(queue.take(twoParts)).hasSize(1);
        assertThat(queue.fits(twoParts)).isFalse();
        assertThat(queue.take(twoParts)).hasSize(3);
    }

    @Test
    void shouldCountPartsThatWereStoredBefore() {
        AppendResult duplicate = new AppendResult(100, 10, 0, true, false, 0, null, 130);
        AppendResult partlyNew = new AppendResult(114, 6, 0, false, false, 4, null, 130);
        AppendResult whollyNew = new AppendResult(120, 10, 0, false, false, 0, null, 130);

        assertThat(duplicate.then(partlyNew).then(whollyNew))
                .isEqualTo(new AppendResult(114, 16, 0, false, false, 14, null, 130));
    }

    @Test
    void shouldAcceptASmallBatchBesideALargeOneWhileOtherSharesHaveTheRest() {
        MemoryBudget budget = new MemoryBudget(512 << 20, 0, Runnable::run);
        MemoryShare proposals = budget.share(MemoryUse.PROPOSALS);
        budget.share(MemoryUse.STATE).take(budget.share(MemoryUse.STATE).available());
        proposals.take(17 << 20);

        assertThat(new AppendQueue(partition, proposals).offer(List.of(batch(Terms.NONE))))
                .isNotDone();
    }
}
