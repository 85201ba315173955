package io.holdfast.consensus.transaction;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.PartitionTransactions;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.consensus.component.TransactionKey;
import io.holdfast.internal.v1.BatchHeader;
import io.holdfast.internal.v1.EndedTransactionRow;
import io.holdfast.internal.v1.OpenTransactionRow;
import io.holdfast.internal.v1.TransactionEnd;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.state.StateTables.Update;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The transactions that are open in a partition, with the offsets of their records, and those that have ended. Replicated state: only the
 * apply thread changes it, and checkpoints store it. Not thread-safe, except for {@link #count}.
 *
 * <p>A transaction is open here from its first write until its end is applied. The log has no marker records: a commit forgets the offsets,
 * and an abort has them removed from the log.
 */
public final class OpenTransactions implements ReplicatedTable, PartitionTransactions {
    public static final TableType<OpenTransactions> TYPE = new TableType<>(6, OpenTransactions::load);

    private static final int TRANSACTION_HEAP_BYTES = 200;
    private static final int RANGE_HEAP_BYTES = 40;

    /** @param records in order */
    private record Open(TransactionStamp stamp, List<OffsetRange> records) {
        @Nullable
        Long firstOffset() {
            return records.isEmpty() ? null : records.get(0).from();
        }
    }

    private final TreeMap<TransactionKey, Open> open = new TreeMap<>(
            Comparator.comparingLong(TransactionKey::producerId).thenComparingLong(TransactionKey::number));
    private final TreeSet<Long> firstOffsets = new TreeSet<>();
    private final EndedTransactions ended = new EndedTransactions();
    /** Transactions that have a row. Most end before a checkpoint, and never get one. */
    private final Set<TransactionKey> stored = new HashSet<>();
    /** Transactions whose row the next checkpoint writes or deletes. */
    private final Set<TransactionKey> dirty = new HashSet<>();

    private volatile int count;

    // ---- writes

    /** Whether a write with this stamp is accepted: its transaction has not ended. Changes nothing. */
    public boolean accepts(TransactionStamp stamp) {
        return open.containsKey(TransactionKey.of(stamp)) || !ended.includes(stamp);
    }

    @Override
    public boolean join(TransactionStamp stamp) {
        boolean isAccepted = accepts(stamp);
        if (isAccepted) {
            opened(stamp);
        }
        return isAccepted;
    }

    @Override
    public void batchAppended(BatchHeader batch, long firstOffset, int records) {
        if (batch.hasTransaction()) {
            appended(batch.getTransaction(), firstOffset, records);
        }
    }

    /** Adds records at the end of the log to a transaction that the partition {@link #accepts}. */
    public void appended(TransactionStamp stamp, long firstOffset, int records) {
        if (!accepts(stamp)) {
            throw new IllegalStateException("transaction " + stamp.getNumber() + " of " + stamp.getId() + " has ended");
        }
        add(opened(stamp), new OffsetRange(firstOffset, firstOffset + records));
        dirty.add(TransactionKey.of(stamp));
    }

    private Open opened(TransactionStamp stamp) {
        TransactionKey key = TransactionKey.of(stamp);
        Open transaction = open.get(key);
        if (transaction == null) {
            transaction = new Open(stamp, new ArrayList<>());
            open.put(key, transaction);
            count = open.size();
            dirty.add(key);
        }
        return transaction;
    }

    private void add(Open transaction, OffsetRange range) {
        List<OffsetRange> records = transaction.records;
        int last = records.size() - 1;
        if (last < 0) {
            firstOffsets.add(range.from());
        }
        if (last >= 0 && records.get(last).until() == range.from()) {
            records.set(last, new OffsetRange(records.get(last).from(), range.until()));
        } else {
            records.add(range);
        }
    }

    /**
     * Ends a transaction, also one that has written nothing here, and refuses its writes from now on. A repeated end changes nothing.
     *
     * @param nowMs the partition's clock
     * @return the records to remove from the log, in order: those of an aborted transaction
     */
    public List<OffsetRange> end(TransactionEnd end, long nowMs) {
        TransactionKey key = TransactionKey.of(end);
        Open transaction = open.remove(key);
        if (transaction == null) {
            ended.add(key.producerId(), key.number(), end.getDeadlineMs(), nowMs);
            return List.of();
        }
        ended.add(key.producerId(), key.number(), transaction.stamp.getDeadlineMs(), nowMs);
        count = open.size();
        if (stored.contains(key)) {
            dirty.add(key);
        } else {
            dirty.remove(key);
        }
        if (!transaction.records.isEmpty()) {
            firstOffsets.remove(transaction.records.get(0).from());
        }
        return end.getCommit() ? List.of() : transaction.records;
    }

    /** The refusal of a command whose transaction could not {@link #join}. */
    public static Refusal notOpen() {
        return Refusal.of(ErrorReason.ERROR_REASON_TRANSACTION_NOT_OPEN, "begin a new transaction: this one has ended");
    }

    // ---- questions

    @Override
    public boolean hasOpen(long producerId) {
        return stampOf(producerId) != null;
    }

    /** The open transaction of a producer; null if it has none here. */
    public @Nullable TransactionStamp stampOf(long producerId) {
        Map.Entry<TransactionKey, Open> last = open.floorEntry(new TransactionKey(producerId, Long.MAX_VALUE));
        return last != null && last.getKey().producerId() == producerId ? last.getValue().stamp : null;
    }

    @Override
    public long stableOffset(long logEnd) {
        return firstOffsets.isEmpty() ? logEnd : firstOffsets.first();
    }

    /** The open transactions, by first offset. Those without records come last. */
    public List<OpenTransaction> list() {
        return open.values().stream()
                .map(transaction -> new OpenTransaction(transaction.stamp, transaction.firstOffset()))
                .sorted(Comparator.comparing(
                        OpenTransaction::firstOffset, Comparator.nullsLast(Comparator.naturalOrder())))
                .toList();
    }

    /** The records of all open transactions, in order. */
    public List<OffsetRange> records() {
        return open.values().stream()
                .flatMap(transaction -> transaction.records.stream())
                .sorted(Comparator.comparingLong(OffsetRange::from))
                .toList();
    }

    /** The open transaction that the record at this offset belongs to; null if there is none. */
    public @Nullable TransactionStamp writerOf(long offset) {
        return open.values().stream()
                .filter(one -> one.records.stream().anyMatch(range -> range.from() <= offset && offset < range.until()))
                .map(Open::stamp)
                .findFirst()
                .orElse(null);
    }

    /** Number of open transactions. Any thread, at any time. */
    public int count() {
        return count;
    }

    // ---- rows

    private static OpenTransactions load(ComponentRows rows) throws IOException {
        OpenTransactions table = new OpenTransactions();
        table.ended.loadHead(rows);
        rows.readAll((key, value) -> {
            if (key.remaining() == Long.BYTES) {
                table.ended.put(key.getLong(), EndedTransactionRow.parseFrom(value));
            } else {
                table.put(OpenTransactionRow.parseFrom(value));
            }
        });
        table.stored.addAll(table.open.keySet());
        table.dirty.clear();
        return table;
    }

    private void put(OpenTransactionRow row) {
        Open transaction = opened(row.getStamp());
        long end = 0;
        for (int i = 0; i < row.getRecordsCount(); i += 2) {
            long from = end + row.getRecords(i);
            end = from + row.getRecords(i + 1);
            add(transaction, new OffsetRange(from, end));
        }
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        for (TransactionKey key : dirty) {
            byte[] rowKey = rows.key(2 * Long.BYTES)
                    .putLong(key.producerId())
                    .putLong(key.number())
                    .array();
            Open transaction = open.get(key);
            if (transaction == null) {
                rows.delete(checkpoint, rowKey);
                stored.remove(key);
            } else {
                rows.put(checkpoint, rowKey, row(transaction));
                stored.add(key);
            }
        }
        dirty.clear();
        ended.store(rows, checkpoint);
    }

    private static OpenTransactionRow row(Open transaction) {
        OpenTransactionRow.Builder row = OpenTransactionRow.newBuilder().setStamp(transaction.stamp);
        long end = 0;
        for (OffsetRange range : transaction.records) {
            row.addRecords(range.from() - end).addRecords(range.until() - range.from());
            end = range.until();
        }
        return row.build();
    }

    @Override
    public long heapBytes() {
        long bytes = (long) (ended.size() + open.size()) * TRANSACTION_HEAP_BYTES;
        for (Open one : open.values()) {
            bytes += (long) one.records.size() * RANGE_HEAP_BYTES;
        }
        return bytes;
    }
}
