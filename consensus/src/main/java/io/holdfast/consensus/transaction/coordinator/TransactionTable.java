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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The transactional ids of a shard. Replicated state: only the apply thread changes it, and checkpoints store a row for each id. The table
 * of any other partition stays empty. Not thread-safe, apart from {@link #activeCount} and {@link #changedBytes}.
 *
 * <p>From feature level 5 on, memory holds the active ids and those that were used last. The others are {@link ArchivedIds}, and return with
 * their next operation.
 */
public final class TransactionTable implements ReplicatedTable, TransactionalIdState.Counters {
    public static final TableType<TransactionTable> TYPE = new TableType<>(7, TransactionTable::load);

    private static final int ID_HEAP_BYTES = 700;

    /** Replicas apply it, so a change needs a feature level. */
    static final int IDLE_IN_MEMORY_MAX = 1_000;

    /** An operation removes or archives at most this many unused ids, so that no entry takes long. */
    private static final int REMOVALS_MAX = 16;

    /** A shard has 44 bits for its producers. */
    private static final long SKIPPED_PRODUCERS = 1L << 32;

    private final NavigableMap<String, TransactionalIdState> ids = new TreeMap<>();
    private final NavigableMap<String, TransactionalIdState> active = new TreeMap<>();
    private final NavigableSet<TransactionalIdState> idle = new TreeSet<>(
            Comparator.comparingLong(TransactionalIdState::useMs).thenComparing(TransactionalIdState::id));
    /** Ids that changed since the last checkpoint. */
    private final Set<String> dirty = new HashSet<>();

    private final ArchivedIds archived;

    private boolean archives;
    private long recoveredProducers;
    private long producersIssued;
    private long transactionsBegun;
    private boolean isHeadDirty;
    private volatile int activeCount;
    private volatile long changedBytes;

    TransactionTable(ComponentRows rows) {
        archived = new ArchivedIds(rows);
    }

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
        if (!archives && !operation.getOpen().getUser().isEmpty()) {
            archives = true;
            isHeadDirty = true;
        }
        TransactionAnswer answer = decide(operation, nowMs);
        if (archives) {
            archiveOldest();
            changedBytes = archived.changedBytes();
        }
        return answer;
    }

    private TransactionAnswer decide(TransactionOperation operation, long nowMs) throws IOException {
        TransactionalIdState id = ids.get(operation.getId());
        if (id == null && archives) {
            id = unarchive(operation.getId());
        }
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

    private TransactionAnswer create(String name, TransactionOpen open, long nowMs) throws IOException {
        removeUnused(open, nowMs);
        boolean isFull = archives
                ? !open.getUser().isEmpty() && archived.idsOf(open.getUser()) >= open.getUserIdsMax()
                : ids.size() >= open.getIdsMax();
        if (isFull) {
            return TransactionAnswer.newBuilder()
                    .setVerdict(TransactionVerdict.TRANSACTION_VERDICT_TOO_MANY_IDS)
                    .build();
        }
        long producerId = ProducerIdSpace.transactional(open.getShard(), ++producersIssued);
        TransactionalIdState id = TransactionalIdState.created(name, producerId, open, this);
        id.use(nowMs);
        add(id);
        dirty.add(name);
        archived.count(open.getUser(), 1);
        return id.done();
    }

    private void removeUnused(TransactionOpen open, long nowMs) throws IOException {
        for (int i = 0; i < REMOVALS_MAX && !idle.isEmpty(); i++) {
            long keptMs = !archives && ids.size() >= open.getIdsMax() ? open.getIdleMsIfFull() : open.getIdleMs();
            if (nowMs - idle.first().useMs() <= keptMs) {
                break;
            }
            archived.count(idle.first().row().getUser(), -1);
            remove(idle.first());
        }
        if (archives) {
            for (TransactionalIdRow row : archived.removeUsedBefore(nowMs - open.getIdleMs(), REMOVALS_MAX)) {
                archived.count(row.getUser(), -1);
            }
        }
    }

    private void archiveOldest() throws IOException {
        for (int i = 0; i < REMOVALS_MAX && idle.size() > IDLE_IN_MEMORY_MAX; i++) {
            archived.add(idle.first().row());
            remove(idle.first());
        }
    }

    private @Nullable TransactionalIdState unarchive(String name) throws IOException {
        TransactionalIdRow row = archived.remove(name);
        if (row == null) {
            return null;
        }
        TransactionalIdState id = new TransactionalIdState(row, this);
        if (isAmongFirst(recoveredProducers, row.getFirstProducerId())) {
            id.recovered();
        }
        return id;
    }

    /** If the shard has issued the producer id, it may have committed the transaction and removed the id since. */
    private TransactionAnswer notFound(TransactionOperation operation) {
        long producerId = operation.getCaller().getProducerId();
        boolean wasIssued = ProducerIdSpace.isTransactional(producerId) && isAmongFirst(producersIssued, producerId);
        return TransactionAnswer.newBuilder()
                .setVerdict(TransactionVerdict.TRANSACTION_VERDICT_NOT_FOUND)
                .setCommitted(wasIssued ? WriteOutcome.WRITE_OUTCOME_UNKNOWN : WriteOutcome.WRITE_OUTCOME_NOT_APPLIED)
                .build();
    }

    private static boolean isAmongFirst(long producers, long producerId) {
        return producerId <= ProducerIdSpace.transactional(ProducerIdSpace.shardOf(producerId), producers);
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) {
        producersIssued = recovery.ahead(producersIssued, SKIPPED_PRODUCERS);
        recoveredProducers = archives ? producersIssued : 0;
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

    /** Null unless the id has a transaction that is open or ending. */
    @Nullable
    TransactionalIdState getActive(String id) {
        return active.get(id);
    }

    /** Can read the disk. */
    @Nullable
    TransactionalIdState get(String id) throws IOException {
        TransactionalIdRow row = archives ? archived.get(id) : null;
        return row == null ? ids.get(id) : new TransactionalIdState(row, this);
    }

    /** The first ids after one, in the order of their names. Can read the disk. */
    List<TransactionalIdState> after(String id, boolean onlyActive, int max) throws IOException {
        List<TransactionalIdRow> onDisk = onlyActive || !archives ? List.of() : archived.after(id, max);
        return Stream.concat(
                        (onlyActive ? active : ids)
                                .tailMap(id, false).values().stream().limit(max),
                        onDisk.stream().map(row -> new TransactionalIdState(row, this)))
                .sorted(Comparator.comparing(TransactionalIdState::id))
                .limit(max)
                .toList();
    }

    Collection<TransactionalIdState> active() {
        return active.values();
    }

    // ---- checkpoints

    private static TransactionTable load(ComponentRows rows) throws IOException {
        TransactionTable table = new TransactionTable(rows);
        byte[] head = rows.get(rows.headKey());
        if (head != null) {
            TransactionTableRow counters = TransactionTableRow.parseFrom(head);
            table.producersIssued = counters.getProducersIssued();
            table.transactionsBegun = counters.getTransactionsBegun();
            table.archives = counters.getArchives();
            table.recoveredProducers = counters.getRecoveredProducers();
            rows.scan(rows.headKey(), rows.key(1).array(), (key, value) -> {
                boolean isInMemory = Byte.toUnsignedInt(key.get()) < ArchivedIds.FIRST_KEY_BYTE;
                if (isInMemory) {
                    table.add(new TransactionalIdState(TransactionalIdRow.parseFrom(value), table));
                }
                return isInMemory;
            });
        }
        return table;
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        archived.store(checkpoint);
        changedBytes = 0;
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
                        .setArchives(archives)
                        .setRecoveredProducers(recoveredProducers)
                        .build());
        for (String name : dirty) {
            TransactionalIdState id = ids.get(name);
            rows.put(checkpoint, rows.key(name), id == null ? null : id.row());
        }
        dirty.clear();
    }

    @Override
    public void checkpointStored() {
        archived.checkpointStored();
    }

    @Override
    public long changedBytes() {
        return changedBytes;
    }

    @Override
    public long heapBytes() {
        return (long) ids.size() * ID_HEAP_BYTES
                + archived.heapBytes()
                + active.values().stream()
                        .mapToLong(TransactionalIdState::participantBytes)
                        .sum();
    }
}
