package io.holdfast.consensus.transaction.coordinator;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.TransactionAnswer;
import io.holdfast.internal.v1.TransactionCommand;
import io.holdfast.internal.v1.TransactionOpen;
import io.holdfast.internal.v1.TransactionOperation;
import io.holdfast.internal.v1.TransactionReply;
import io.holdfast.internal.v1.TransactionTableRow;
import io.holdfast.internal.v1.TransactionVerdict;
import io.holdfast.internal.v1.TransactionalIdRow;
import io.holdfast.storage.state.StateTables.Update;
import io.holdfast.v1.WriteOutcome;
import java.io.IOException;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of a shard. Replicated state: only the apply thread changes it, and checkpoints store a row for each id. The table
 * of any other partition stays empty. Not thread-safe, apart from {@link #activeCount}.
 */
public final class TransactionTable implements ReplicatedTable, TransactionalIdState.Counters {
    public static final TableType<TransactionTable> TYPE = new TableType<>(7, TransactionTable::load);

    private static final int ID_HEAP_BYTES = 700;

    /** A new id removes at most this many unused ones, so that no entry takes long. */
    private static final int REMOVALS_MAX = 16;

    /** A shard has 44 bits for its producers. */
    private static final long SKIPPED_PRODUCERS = 1L << 32;

    private final NavigableMap<String, TransactionalIdState> ids = new TreeMap<>();
    private final NavigableMap<String, TransactionalIdState> active = new TreeMap<>();
    private final NavigableSet<TransactionalIdState> idle = new TreeSet<>(
            Comparator.comparingLong(TransactionalIdState::useMs).thenComparing(TransactionalIdState::id));
    /** Ids that changed since the last checkpoint. */
    private final Set<String> dirty = new HashSet<>();

    private long producersIssued;
    private long transactionsBegun;
    private boolean isHeadDirty;
    private volatile int activeCount;

    @Override
    public TransactionReply apply(ByteString command, AppliedEntry entry) throws IOException {
        TransactionReply.Builder reply = TransactionReply.newBuilder();
        for (TransactionOperation operation :
                TransactionCommand.parseFrom(command).getOperationsList()) {
            reply.addAnswers(apply(operation, entry.nowMs()));
        }
        return reply.build();
    }

    TransactionAnswer apply(TransactionOperation operation, long nowMs) throws IOException {
        TransactionalIdState id = ids.get(operation.getId());
        if (id == null) {
            return operation.hasOpen() ? create(operation.getId(), operation.getOpen(), nowMs) : notFound(operation);
        }
        remove(id);
        TransactionAnswer answer = switch (operation.getOperationCase()) {
            case OPEN ->
                id.open(
                        operation.hasCaller() ? operation.getCaller() : null,
                        operation.getOpen().getTimeoutMs());
            case ENLIST -> id.enlist(operation.getCaller(), operation.getEnlist(), nowMs);
            case COMMIT -> id.end(operation.getCaller(), operation.getCommit(), operation.getKeepsEpoch());
            case EXPIRE -> id.expire(operation.getExpire());
            case FINISH -> id.finish(operation.getFinish());
            case OPERATION_NOT_SET ->
                throw new IOException("a transaction has an operation of a newer Holdfast version");
        };
        if (answer.getVerdict() == TransactionVerdict.TRANSACTION_VERDICT_DONE) {
            id.use(nowMs);
        }
        add(id);
        return answer;
    }

    private TransactionAnswer create(String name, TransactionOpen open, long nowMs) {
        for (int i = 0; i < REMOVALS_MAX && !idle.isEmpty(); i++) {
            long keptMs = ids.size() >= open.getIdsMax() ? open.getIdleMsIfFull() : open.getIdleMs();
            if (nowMs - idle.first().useMs() <= keptMs) {
                break;
            }
            remove(idle.first());
        }
        if (ids.size() >= open.getIdsMax()) {
            return TransactionAnswer.newBuilder()
                    .setVerdict(TransactionVerdict.TRANSACTION_VERDICT_TOO_MANY_IDS)
                    .build();
        }
        long producerId = ProducerIdSpace.transactional(open.getShard(), ++producersIssued);
        TransactionalIdState id = TransactionalIdState.created(name, producerId, open.getTimeoutMs(), this);
        id.use(nowMs);
        add(id);
        dirty.add(name);
        return id.done();
    }

    /** If the shard has issued the producer id, it may have committed the transaction and removed the id since. */
    private TransactionAnswer notFound(TransactionOperation operation) {
        long producerId = operation.getCaller().getProducerId();
        boolean wasIssued = ProducerIdSpace.isTransactional(producerId)
                && producerId <= ProducerIdSpace.transactional(ProducerIdSpace.shardOf(producerId), producersIssued);
        return TransactionAnswer.newBuilder()
                .setVerdict(TransactionVerdict.TRANSACTION_VERDICT_NOT_FOUND)
                .setCommitted(wasIssued ? WriteOutcome.WRITE_OUTCOME_UNKNOWN : WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                .build();
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) {
        producersIssued = recovery.ahead(producersIssued, SKIPPED_PRODUCERS);
        transactionsBegun = recovery.ahead(transactionsBegun);
        isHeadDirty = true;
        for (TransactionalIdState id : List.copyOf(ids.values())) {
            remove(id);
            id.recovered();
            add(id);
        }
    }

    private void add(TransactionalIdState id) {
        ids.put(id.id(), id);
        if (id.isOpen() || id.isEnding()) {
            active.put(id.id(), id);
        } else {
            idle.add(id);
        }
        activeCount = active.size();
    }

    private void remove(TransactionalIdState id) {
        ids.remove(id.id());
        active.remove(id.id());
        idle.remove(id);
        dirty.add(id.id());
    }

    @Override
    public long nextProducerId(long previous) {
        return ProducerIdSpace.transactional(ProducerIdSpace.shardOf(previous), ++producersIssued);
    }

    @Override
    public long nextTransaction() {
        return ++transactionsBegun;
    }

    // ---- what it holds

    /** Number of transactions that are open or ending. Any thread. */
    public int activeCount() {
        return activeCount;
    }

    @Nullable
    TransactionalIdState get(String id) {
        return ids.get(id);
    }

    /** In the order of their names. */
    Collection<TransactionalIdState> after(String id, boolean onlyActive) {
        return (onlyActive ? active : ids).tailMap(id, false).values();
    }

    Collection<TransactionalIdState> active() {
        return active.values();
    }

    // ---- checkpoints

    private static TransactionTable load(ComponentRows rows) throws IOException {
        TransactionTable table = new TransactionTable();
        byte[] head = rows.get(rows.headKey());
        if (head != null) {
            TransactionTableRow counters = TransactionTableRow.parseFrom(head);
            table.producersIssued = counters.getProducersIssued();
            table.transactionsBegun = counters.getTransactionsBegun();
            rows.readAll(
                    (key, value) -> table.add(new TransactionalIdState(TransactionalIdRow.parseFrom(value), table)));
        }
        return table;
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (dirty.isEmpty() && !isHeadDirty) {
            return;
        }
        isHeadDirty = false;
        rows.put(
                checkpoint,
                rows.headKey(),
                TransactionTableRow.newBuilder()
                        .setProducersIssued(producersIssued)
                        .setTransactionsBegun(transactionsBegun)
                        .build());
        for (String name : dirty) {
            TransactionalIdState id = ids.get(name);
            rows.put(checkpoint, rows.key(name), id == null ? null : id.row());
        }
        dirty.clear();
    }

    @Override
    public long heapBytes() {
        return (long) ids.size() * ID_HEAP_BYTES
                + active.values().stream()
                        .mapToLong(TransactionalIdState::participantBytes)
                        .sum();
    }
}
