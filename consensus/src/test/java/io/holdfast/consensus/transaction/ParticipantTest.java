package io.holdfast.consensus.transaction;

import static io.holdfast.consensus.transaction.OpenTransactionsTest.stamp;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Empty;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.partition.SinglePartition;
import io.holdfast.consensus.producer.ProducerTable;
import io.holdfast.consensus.proposal.AppendResult;
import io.holdfast.consensus.proposal.BatchAppend;
import io.holdfast.consensus.proposal.BatchAppend.Sequence;
import io.holdfast.consensus.proposal.BatchAppend.Terms;
import io.holdfast.internal.v1.EvictProducersCommand;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import io.holdfast.storage.log.BatchEntry;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions in a real partition, with its log and its checkpoints. */
@Timeout(120)
class ParticipantTest {
    private static final int VALUE_BYTES = 1000;

    private SinglePartition partition;
    private PartitionReplica replica;

    @BeforeEach
    void open(@TempDir Path folder) throws Exception {
        partition = new SinglePartition(folder);
        replica = partition.replica();
    }

    @AfterEach
    void close() throws IOException {
        partition.close();
    }

    @Test
    void shouldWakeReadersAtTheEndAndProtectOpenRecords() {
        AtomicInteger committed = new AtomicInteger();
        AtomicInteger uncommitted = new AtomicInteger();
        replica.whenReadable(0, committed::incrementAndGet);
        replica.whenAppended(0, uncommitted::incrementAndGet);

        append(stamp(1, 1), 0).join();
        append(null, 0).join();

        assertThat(List.of(committed.get(), uncommitted.get())).containsExactly(0, 1);
        assertThat(replica.idleNanos()).as("it must not hibernate").isZero();
        assertRefused(replica.commands().trim(1), ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE);
        evict(1);
        assertThat(append(stamp(1, 1), 0).join().duplicate()).isTrue();

        end(stamp(1, 1), true).join();

        assertThat(committed).hasValue(1);
        assertThat(replica.stableOffset()).isEqualTo(2);
        assertThat(offsets()).containsExactly(0L, 1L);
        evict(1);
        assertRefused(append(stamp(1, 2), 1), ErrorReason.ERROR_REASON_UNKNOWN_PRODUCER);
    }

    @Test
    void shouldKeepAbortedRecordsRemovedOverRestartsAndRewrites() throws Exception {
        append(null, 0).join();
        append(stamp(1, 1), 0).join();
        append(stamp(2, 1), 0).join();
        partition.hibernate();
        assertThat(replica.stableOffset()).isEqualTo(1);
        assertThat(replica.openTransactions()).hasSize(2);
        partition.open();
        append(stamp(1, 1), 1).join();
        end(stamp(1, 1), false).join();
        assertThat(replica.log().recordsEnd(replica.stableOffset())).isEqualTo(1);

        partition.stop();
        partition.open();

        assertThat(replica.stableOffset()).isEqualTo(2);
        assertRefused(append(stamp(1, 1), 1), ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN);
        end(stamp(2, 1), true).join();
        assertThat(offsets()).containsExactly(0L, 2L);
        assertThat(rewrite()).isGreaterThan(2 * VALUE_BYTES);
        partition.hibernate();
        assertThat(offsets()).containsExactly(0L, 2L);
        assertThat(replica.log().recordsEnd(replica.stableOffset())).isEqualTo(3);
        replica.log().verify(true);
        partition.open();
        assertThat(append(stamp(1, 2), 2).join().firstOffset())
                .as("aborted records count for the sequence")
                .isEqualTo(4);
    }

    @Test
    void shouldContinueALogOfWhichEverythingWasAborted() throws Exception {
        int transactions = 1500; // more than one segment
        List<CompletableFuture<?>> calls = new ArrayList<>();
        for (int producer = 1; producer <= transactions; producer++) {
            calls.add(append(stamp(producer, 1), 0));
            if (producer % 500 == 0) {
                calls.forEach(CompletableFuture::join);
            }
        }
        for (int producer = 1; producer <= transactions; producer++) {
            calls.add(end(stamp(producer, 1), false));
        }
        calls.forEach(CompletableFuture::join);
        assertThat(replica.stableOffset()).isEqualTo(transactions);
        assertThat(replica.log().recordsEnd(transactions)).isZero();

        rewrite();
        partition.stop();
        partition.open();

        assertThat(replica.log().bytesOnDisk()).isLessThan(VALUE_BYTES);
        assertThat(offsets()).isEmpty();
        assertThat(replica.log().recordsEnd(transactions)).isZero();
        assertThat(replica.log().offsetKeeping(1)).isZero();
        replica.log().verify(true);
        append(null, 0).join();
        assertThat(offsets()).containsExactly((long) transactions);
        assertThat(replica.commands().trim(transactions).join()).isEqualTo(transactions);
    }

    @Test
    void shouldRewriteASegmentOnlyIfAQuarterOfItWasAborted() throws Exception {
        for (int i = 0; i < 6; i++) {
            append(null, 0).join();
        }
        append(stamp(1, 1), 0).join();
        end(stamp(1, 1), false).join();
        assertThat(replica.compaction().isActive()).as("it may hibernate").isFalse();
        assertThat(replica.compaction().rewrite(Long.MAX_VALUE, () -> false)).isEqualTo(-1);

        append(stamp(2, 1), 0).join();
        end(stamp(2, 1), false).join();
        partition.stop();
        partition.open();

        assertThat(replica.compaction().isActive()).isTrue();
        assertThat(rewrite()).isGreaterThan(2 * VALUE_BYTES);
        assertThat(replica.compaction().isActive()).isFalse();
    }

    private CompletableFuture<AppendResult> append(TransactionStamp stamp, long sequence) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(1, null, "x".repeat(VALUE_BYTES).getBytes(UTF_8), List.of()));
        return replica.writes()
                .append(new BatchAppend(
                        batch.build(),
                        stamp == null ? null : new Sequence(stamp.getProducerId(), 0, sequence),
                        Terms.NONE.withTransaction(stamp)));
    }

    private CompletableFuture<Void> end(TransactionStamp stamp, boolean commit) {
        return replica.writes().endTransaction(OpenTransactionsTest.end(stamp, commit));
    }

    private void evict(long producerId) {
        EvictProducersCommand evict = EvictProducersCommand.newBuilder()
                .addProducerIds(producerId)
                .setLastMs(Long.MAX_VALUE)
                .build();
        replica.propose(ProducerTable.TYPE, evict, Empty.parser()).join();
    }

    /** Returns the bytes freed. */
    private long rewrite() throws IOException {
        long freed = 0;
        while (replica.compaction().hasWaste()) {
            freed += Math.max(0, replica.compaction().rewrite(Long.MAX_VALUE, () -> false));
        }
        return freed;
    }

    private List<Long> offsets() {
        List<Long> offsets = new ArrayList<>();
        for (long at = replica.log().firstOffset(); at < replica.stableOffset(); ) {
            LogSlice slice = replica.log().read(at, replica.stableOffset(), 1 << 20);
            slice.batches().stream().map(BatchEntry::baseOffset).forEach(offsets::add);
            at = slice.nextOffset();
        }
        return offsets;
    }

    private static void assertRefused(CompletableFuture<?> call, ErrorReason reason) {
        assertThatThrownBy(call::join)
                .cause()
                .isInstanceOfSatisfying(
                        Refusal.class, e -> assertThat(e.reason()).isEqualTo(reason));
    }
}
