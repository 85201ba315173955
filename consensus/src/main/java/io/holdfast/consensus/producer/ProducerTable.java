package io.holdfast.consensus.producer;

import com.google.common.collect.Lists;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.component.AppliedEntry;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.EvictProducersCommand;
import io.holdfast.internal.v1.OpenNumberedProducer;
import io.holdfast.internal.v1.ProducerBatch;
import io.holdfast.internal.v1.ProducerBatchOrBuilder;
import io.holdfast.internal.v1.ProducerRow;
import io.holdfast.internal.v1.StoredNumber;
import io.holdfast.internal.v1.StoredNumbers;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The idempotent producers of a partition: the next sequence that each must send, and the offsets of its last batches. Replicated state:
 * only the apply thread changes it, and checkpoints store it. Only {@link #nextSequence} and {@link #size} are thread-safe.
 *
 * <p>It differs from Kafka in two points. If the first records of a batch are already stored, the remaining ones are appended, so that
 * clients may divide their records into other batches when they retry. An unknown producer must start at sequence 0, unless its
 * batch says that it may resume. A producer becomes unknown only by a replicated eviction, so its sequence is never guessed.
 */
public final class ProducerTable implements ReplicatedTable {
    public static final TableType<ProducerTable> TYPE = new TableType<>(1, ProducerTable::load);

    private static final int PRODUCER_HEAP_BYTES = 270;
    private static final int BATCH_HEAP_BYTES = 70;

    /** Batches remembered per producer, to answer duplicates with their first offset. Clients have at most this many batches in flight. */
    static final int RECENT_BATCHES = 64;

    /** A copy gets the numbers of so many producers. They fit into one command. */
    public static final int COPIED_NUMBERS_MAX = 1000;

    public enum Verdict {
        APPEND,
        DUPLICATE,
        DUPLICATE_OFFSET_UNKNOWN,
        FENCED,
        GAP,
        /** A gap that a recovery of the partition may have caused. */
        GAP_AFTER_RECOVERY,
        UNKNOWN_PRODUCER,
        /** The producer belongs to another user. */
        FOREIGN
    }

    /**
     * What to do with a batch.
     *
     * @param skip number of leading records that are already stored, if the remaining ones are to be appended
     * @param firstOffset of a duplicate
     * @param dueMs of a duplicate that was scheduled; {@code firstOffset} is then a number in the schedule. Null for others
     * @param expected the stored epoch if the producer is fenced; the next sequence if there is a gap
     */
    public record Decision(
            Verdict verdict,
            int skip,
            long firstOffset,
            @Nullable Long dueMs,
            long expected) {
        public static Decision of(Verdict verdict, long expected) {
            return new Decision(verdict, 0, 0, null, expected);
        }
    }

    /** {@code epoch} and {@code nextSequence} change together, under the lock of this object. */
    private static final class State {
        int epoch;
        /** Who sent the first batch; 0 if not known. Nobody else can continue the producer, or fence it. */
        long user;

        /** The first sequence that was stored in this epoch. */
        long resumedAt;

        /** Whether the partition was recovered after the last batch. */
        boolean mayLackBatches;

        /** Null unless the producer was opened for numbered records. */
        @Nullable
        StoredNumber number;

        long nextSequence;
        long lastMs;
        final Deque<ProducerBatch> recent = new ArrayDeque<>();
    }

    private final Map<Long, State> states = new ConcurrentHashMap<>();
    /** Producers that changed since the last checkpoint. */
    private final Set<Long> dirty = new HashSet<>();

    /**
     * Decides what to do with a batch of {@code count} records. Changes nothing.
     *
     * @param user stands for the sender; 0 if not known
     */
    public Decision decide(long producerId, int epoch, long user, long firstSequence, int count) {
        State state = states.get(producerId);
        if (state == null) {
            return firstSequence == 0 ? Decision.of(Verdict.APPEND, 0) : Decision.of(Verdict.UNKNOWN_PRODUCER, 0);
        }
        if (user != state.user && user != 0 && state.user != 0) {
            return Decision.of(Verdict.FOREIGN, 0);
        }
        if (Integer.compareUnsigned(epoch, state.epoch) < 0) {
            return Decision.of(Verdict.FENCED, Integer.toUnsignedLong(state.epoch));
        }
        if (state.mayLackBatches && firstSequence > nextSequence(producerId, epoch)) {
            return Decision.of(Verdict.GAP_AFTER_RECOVERY, nextSequence(producerId, epoch));
        }
        if (epoch != state.epoch) {
            return Decision.of(firstSequence == 0 ? Verdict.APPEND : Verdict.GAP, 0);
        }
        long next = state.nextSequence;
        if (firstSequence == next) {
            return Decision.of(Verdict.APPEND, 0);
        }
        if (firstSequence > next || firstSequence < state.resumedAt) {
            return Decision.of(Verdict.GAP, next);
        }
        long end = firstSequence + count;
        if (end > next) {
            return new Decision(Verdict.APPEND, (int) (next - firstSequence), 0, null, 0);
        }
        for (ProducerBatch batch : state.recent) {
            if (batch.getFirstSequence() <= firstSequence && batch.getLastSequence() >= end - 1) {
                long offset = batch.getFirstOffset() + firstSequence - batch.getFirstSequence();
                return new Decision(Verdict.DUPLICATE, 0, offset, batch.hasDueMs() ? batch.getDueMs() : null, 0);
            }
        }
        return Decision.of(Verdict.DUPLICATE_OFFSET_UNKNOWN, 0);
    }

    /**
     * Records that a batch was stored, starting with this sequence at this offset. If both continue the previous batch, the two are
     * remembered as one.
     *
     * @param dueMs when the records are due, if they are in the schedule. {@code firstOffset} is then a number in it. Null for the log
     */
    public void stored(
            long producerId,
            int epoch,
            long user,
            long firstSequence,
            int count,
            long firstOffset,
            @Nullable Long dueMs,
            long nowMs) {
        State state = states.computeIfAbsent(producerId, id -> new State());
        if (epoch != state.epoch
                || state.recent.isEmpty()
                || (state.mayLackBatches && firstSequence > state.nextSequence)) {
            state.resumedAt = firstSequence;
            state.recent.clear();
        }
        state.user = state.user == 0 ? user : state.user;
        synchronized (state) {
            state.epoch = epoch;
            state.nextSequence = firstSequence + count;
        }
        state.lastMs = nowMs;
        state.mayLackBatches = false;
        dirty.add(producerId);
        ProducerBatch.Builder batch = ProducerBatch.newBuilder()
                .setFirstSequence(firstSequence)
                .setLastSequence(firstSequence + count - 1)
                .setFirstOffset(firstOffset);
        if (dueMs != null) {
            batch.setDueMs(dueMs);
        }
        ProducerBatch last = state.recent.peekLast();
        if (last != null && follows(last, batch)) {
            state.recent.removeLast();
            batch.setFirstSequence(last.getFirstSequence()).setFirstOffset(last.getFirstOffset());
        } else if (state.recent.size() == RECENT_BATCHES) {
            state.recent.removeFirst();
        }
        state.recent.addLast(batch.build());
    }

    private static boolean follows(ProducerBatch last, ProducerBatchOrBuilder next) {
        return next.getFirstSequence() == last.getLastSequence() + 1
                && next.getFirstOffset() - last.getFirstOffset() == next.getFirstSequence() - last.getFirstSequence()
                && next.hasDueMs() == last.hasDueMs()
                && next.getDueMs() == last.getDueMs();
    }

    /** Whether the producer was opened for numbered records, and is not forgotten. */
    public boolean isNumbered(long producerId) {
        State state = states.get(producerId);
        return state != null && state.number != null;
    }

    /**
     * Follows {@link #stored} for a producer that {@link #isNumbered}.
     *
     * @param endOffset after the batch; 0 if it is scheduled
     */
    public void storedNumber(long producerId, long number, long endOffset) {
        State state = Objects.requireNonNull(states.get(producerId));
        StoredNumber before = Objects.requireNonNull(state.number);
        state.number = before.toBuilder()
                .setLast(Math.max(before.getLast(), number))
                .setEndOffset(Math.max(before.getEndOffset(), endOffset))
                .build();
    }

    /** The fence and the answer are one step. Otherwise a late batch of the earlier instance could take the numbers of the new one. */
    private StoredNumber open(OpenNumberedProducer command, long nowMs) {
        State state = states.computeIfAbsent(command.getProducerId(), id -> new State());
        if (Integer.compareUnsigned(command.getEpoch(), state.epoch) > 0) {
            state.resumedAt = 0;
            state.recent.clear();
            synchronized (state) {
                state.epoch = command.getEpoch();
                state.nextSequence = 0;
            }
        }
        if (state.number == null || state.number.getDeduplicatesSince() < command.getDeduplicatesSince()) {
            state.number = StoredNumber.newBuilder()
                    .setLast(-1)
                    .setDeduplicatesSince(command.getDeduplicatesSince())
                    .build();
        }
        state.lastMs = nowMs;
        dirty.add(command.getProducerId());
        return state.number;
    }

    /** The numbers from this period of deduplication, of the producers that were active last. */
    public StoredNumbers numbers(long deduplicatesSince) {
        List<Long> latestFirst = new ArrayList<>(states.keySet());
        latestFirst.sort(Comparator.comparingLong(this::lastMs).reversed());
        StoredNumbers.Builder numbers = StoredNumbers.newBuilder();
        for (long id : latestFirst) {
            StoredNumber number = Objects.requireNonNull(states.get(id)).number;
            if (number != null
                    && number.getLast() >= 0
                    && number.getDeduplicatesSince() == deduplicatesSince
                    && numbers.getByProducerCount() < COPIED_NUMBERS_MAX) {
                numbers.putByProducer(id, number);
            }
        }
        return numbers.build();
    }

    public void replaceNumbers(StoredNumbers numbers, long nowMs) {
        forgetNumbers(number -> true);
        numbers.getByProducerMap().forEach((id, number) -> {
            State state = states.computeIfAbsent(id, absent -> new State());
            state.number = number;
            state.lastMs = nowMs;
            dirty.add(id);
        });
    }

    public void unmarkCopiedNumbers() {
        states.forEach((id, state) -> {
            if (state.number != null) {
                state.number = state.number.toBuilder().clearCopied().build();
                dirty.add(id);
            }
        });
    }

    public void forgetNumbers(Predicate<StoredNumber> which) {
        states.forEach((id, state) -> {
            if (state.number != null && which.test(state.number)) {
                state.number = null;
                dirty.add(id);
            }
        });
    }

    @Override
    public @Nullable MessageLite apply(ByteString command, AppliedEntry entry) throws IOException {
        EvictProducersCommand idle = EvictProducersCommand.parseFrom(command);
        if (idle.hasOpen()) {
            return open(idle.getOpen(), entry.nowMs());
        }
        // Without its row, a batch that an open transaction repeats would be stored twice.
        List<Long> ids = idle.getProducerIdsList().stream()
                .filter(id -> !entry.transactions().hasOpen(id))
                .toList();
        evict(idle.toBuilder().clearProducerIds().addAllProducerIds(ids).build());
        return null;
    }

    void evict(EvictProducersCommand command) {
        for (long producerId : command.getProducerIdsList()) {
            if (lastMs(producerId) <= command.getLastMs() && states.remove(producerId) != null) {
                dirty.add(producerId);
            }
        }
    }

    /** The sequences stay, so that a repeated batch that has survived is not stored again. */
    @Override
    public void recovered(Recovery recovery, long nowMs) {
        states.values().forEach(state -> state.mayLackBatches = true);
        dirty.addAll(states.keySet());
    }

    int size() {
        return states.size();
    }

    /**
     * Producers that can be removed: those idle for too long, and above the cap the longest idle ones of the largest {@link Owner}s.
     * Producers that write dead letters are never removed. Each of them has only one row, and without it a dead letter could be written twice.
     *
     * @param idleMs idle time for producers without a name
     * @param namedIdleMs idle time for named producers
     * @return the command to remove them. It spares those that have written when it is applied
     */
    EvictProducersCommand evictable(long nowMs, long idleMs, long namedIdleMs, int cap) {
        List<Long> latestFirst = new ArrayList<>(states.keySet());
        latestFirst.removeIf(id -> id >= ProducerIdSpace.DEAD_LETTERS_FROM);
        latestFirst.sort(Comparator.comparingLong(this::lastMs).reversed());
        Map<Owner, Integer> counts = new HashMap<>();
        Map<Long, Integer> ranks = new LinkedHashMap<>();
        for (long id : latestFirst) {
            boolean isNamed = id >= ProducerIdSpace.NAMED_FROM;
            if (nowMs - lastMs(id) <= (isNamed ? namedIdleMs : idleMs)) {
                Owner owner = new Owner(
                        Objects.requireNonNull(states.get(id)).user, isNamed, ProducerIdSpace.isTransactional(id));
                ranks.put(id, counts.merge(owner, 1, Integer::sum));
            }
        }
        Set<Long> kept = ranks.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .limit(cap)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
        EvictProducersCommand.Builder evictable = EvictProducersCommand.newBuilder();
        for (long id : Lists.reverse(latestFirst)) {
            if (!kept.contains(id)) {
                evictable.addProducerIds(id).setLastMs(lastMs(id)); // the latest, because it comes last
            }
        }
        return evictable.build();
    }

    /** The producers of one kind and user. A program that creates many producers displaces its own first. */
    private record Owner(long user, boolean isNamed, boolean isTransactional) {}

    private long lastMs(long producerId) {
        State state = states.get(producerId);
        return state == null ? 0 : state.lastMs;
    }

    @Nullable
    ProducerRow row(long producerId) {
        State state = states.get(producerId);
        if (state == null) {
            return null;
        }
        ProducerRow.Builder row = ProducerRow.newBuilder()
                .setEpoch(state.epoch)
                .setUser(state.user)
                .setResumedAt(state.resumedAt)
                .setMayLackBatches(state.mayLackBatches)
                .setNextSequence(state.nextSequence)
                .setLastMs(state.lastMs)
                .addAllRecent(state.recent);
        return state.number == null ? row.build() : row.setNumber(state.number).build();
    }

    /** Without the recent batches. */
    Map<Long, ProducerRow> rows() {
        Map<Long, ProducerRow> rows = new HashMap<>();
        states.forEach((producerId, state) -> rows.put(
                producerId,
                ProducerRow.newBuilder()
                        .setEpoch(state.epoch)
                        .setNextSequence(state.nextSequence)
                        .setLastMs(state.lastMs)
                        .build()));
        return rows;
    }

    /** 0 if the producer is not known in this epoch. */
    long nextSequence(long producerId, int epoch) {
        State state = states.get(producerId);
        if (state == null) {
            return 0;
        }
        synchronized (state) {
            return state.epoch == epoch ? state.nextSequence : 0;
        }
    }

    private static ProducerTable load(ComponentRows rows) throws IOException {
        ProducerTable table = new ProducerTable();
        rows.readAll((key, value) -> table.put(key.getLong(), ProducerRow.parseFrom(value)));
        return table;
    }

    void put(long producerId, ProducerRow row) {
        State state = new State();
        state.epoch = row.getEpoch();
        state.user = row.getUser();
        state.number = row.hasNumber() ? row.getNumber() : null;
        state.resumedAt = row.getResumedAt();
        state.mayLackBatches = row.getMayLackBatches();
        state.nextSequence = row.getNextSequence();
        state.lastMs = row.getLastMs();
        state.recent.addAll(row.getRecentList());
        states.put(producerId, state);
    }

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        for (long producerId : dirty) {
            rows.put(checkpoint, rows.keyOf(producerId), row(producerId));
        }
        dirty.clear();
    }

    @Override
    public long heapBytes() {
        long batches = 0;
        for (State state : states.values()) {
            batches += state.recent.size();
        }
        return (long) states.size() * PRODUCER_HEAP_BYTES + batches * BATCH_HEAP_BYTES;
    }
}
