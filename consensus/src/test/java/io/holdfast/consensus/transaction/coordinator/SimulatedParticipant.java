package io.holdfast.consensus.transaction.coordinator;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.consumer.ConsumerGroupTable;
import io.holdfast.consensus.consumer.Positions;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupStage;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** A partition with the real tables of open transactions and of consumer groups. A record or an offset is the number of its work. */
final class SimulatedParticipant {
    final OpenTransactions transactions = new OpenTransactions();
    private final ConsumerGroupTable groups = new ConsumerGroupTable();
    private final LongSupplier clockMs;
    /** Null for a record that was removed. */
    private final List<Integer> log = new ArrayList<>();
    /** The numbers of all records that readers have seen. */
    final Set<Integer> read = new HashSet<>();

    private final List<Integer> newlyRead = new ArrayList<>();
    private final List<Integer> newlyRemoved = new ArrayList<>();
    private int readUntil;

    SimulatedParticipant(LongSupplier clockMs) {
        this.clockMs = clockMs;
        apply(ConsumerGroupOperation.newBuilder().setCreate(ConsumerGroupCreate.getDefaultInstance()));
    }

    void append(TransactionStamp stamp, int work) {
        if (!transactions.accepts(stamp)) {
            throw ended();
        }
        transactions.appended(stamp, log.size(), 1);
        log.add(work);
    }

    void stage(TransactionStamp stamp, int inputPartition, int work) {
        ConsumerGroupStage.Builder stage = ConsumerGroupStage.newBuilder()
                .setTransaction(stamp)
                .addOffsets(OffsetRow.newBuilder()
                        .setTopicId(1)
                        .setPartition(inputPartition)
                        .setOffset(work));
        if (apply(ConsumerGroupOperation.newBuilder().setStage(stage)).getTransactionEnded()) {
            throw ended();
        }
    }

    private static Refusal ended() {
        return Refusal.of(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, "ended");
    }

    void end(TransactionEnd end) {
        for (OffsetRange range : transactions.end(end, clockMs.getAsLong())) {
            for (long offset = range.from(); offset < range.until(); offset++) {
                newlyRemoved.add(log.set((int) offset, null));
            }
        }
        endOffsets(end);
        for (; readUntil < transactions.stableOffset(log.size()); readUntil++) {
            if (log.get(readUntil) != null) {
                read.add(log.get(readUntil));
                newlyRead.add(log.get(readUntil));
            }
        }
    }

    /** Passes on the records that readers have seen, and those that were removed, since the last call. */
    void checkNews(Consumer<Integer> seen, Consumer<Integer> removed) {
        newlyRead.forEach(seen);
        newlyRemoved.forEach(removed);
        newlyRead.clear();
        newlyRemoved.clear();
    }

    void endOffsets(TransactionEnd end) {
        groups.transactionEnded(end, entry());
    }

    List<Long> committedOffsets() {
        return Positions.of(groups, List.of()).stream()
                .flatMap(positions -> positions.getCommittedList().stream())
                .toList();
    }

    private ConsumerGroupResult apply(ConsumerGroupOperation.Builder operation) {
        ConsumerGroupCommand command = ConsumerGroupCommand.newBuilder()
                .addOperations(operation.setGroup("g"))
                .build();
        try {
            return groups.apply(command.toByteString(), entry()).getResults(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private AppliedEntry entry() {
        return new AppliedEntry(1, 1, clockMs.getAsLong(), 0, log.size(), transactions);
    }
}
