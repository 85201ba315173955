package io.holdfast.consensus.tier;

import com.google.common.primitives.Longs;
import com.google.protobuf.MessageLite;
import io.holdfast.consensus.component.ComponentRows;
import io.holdfast.consensus.component.Recovery;
import io.holdfast.consensus.component.ReplicatedTable;
import io.holdfast.consensus.component.RowCache;
import io.holdfast.consensus.component.TableType;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.internal.v1.TierGarbage;
import io.holdfast.internal.v1.TierHead;
import io.holdfast.internal.v1.TierHeadOrBuilder;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.state.StateTables.Update;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;

/**
 * The only list of a partition's objects, and of those that wait for their deletion. Only the head is loaded, so the number of objects slows
 * neither a start nor a checkpoint. Replicated state: only the apply thread changes it. Not thread-safe, except for {@link #head}.
 */
public final class TierTable implements ReplicatedTable {
    public static final TableType<TierTable> TYPE = new TableType<>(14, TierTable::new);

    private static final int ROW_HEAP_BYTES = 300;

    private final RowCache<Long, TierObject.Builder> objects;
    private final RowCache<Long, TierGarbage.Builder> garbage;
    private volatile TierHead head;
    private TierHead storedHead;
    private volatile long changedBytes;

    /** An object that waits for its deletion. */
    public record Garbage(long number, String name, long sinceMs) {}

    private TierTable(ComponentRows rows) throws IOException {
        byte[] row = rows.get(rows.headKey());
        storedHead = row == null ? TierHead.getDefaultInstance() : TierHead.parseFrom(row);
        head = storedHead;
        objects =
                new RowCache<>(rows, 'o', codec(bytes -> TierObject.newBuilder().mergeFrom(bytes)));
        garbage = new RowCache<>(
                rows, 'g', codec(bytes -> TierGarbage.newBuilder().mergeFrom(bytes)));
    }

    private static <B extends MessageLite.Builder> RowCache.Codec<Long, B> codec(RowCache.Decoder<B> decoder) {
        return new RowCache.Codec<>(
                Longs::toByteArray, decoder, row -> row.build().toByteArray(), row -> ROW_HEAP_BYTES);
    }

    // ---- apply

    /**
     * @param localStart of the log
     * @param limit how far the records of an offload may leave the local log
     * @return where the local log must start from now on
     */
    public long apply(TierCommand command, long localStart, long limit, long nowMs) throws IOException {
        switch (command.getChangeCase()) {
            case INTENT -> {
                cancelIntent(nowMs);
                if (!command.getIntent().isEmpty()) {
                    head = head.toBuilder()
                            .setIntent(command.getIntent())
                            .setIntentMs(nowMs)
                            .build();
                }
            }
            case OFFLOAD -> {
                return offload(command.getOffload().getObject(), localStart, limit, nowMs);
            }
            case SWEPT -> forget(command.getSwept().getNumbersList());
            case CHANGE_NOT_SET -> throw new IOException("the command for the tier is from a newer Holdfast version");
        }
        return localStart;
    }

    private long offload(TierObject object, long localStart, long limit, long nowMs) throws IOException {
        if (head.getIntent().isEmpty() || !object.getName().equals(head.getIntent())) {
            return localStart; // it is garbage already, or the command is repeated
        }
        boolean isFirst = !hasObjects(head);
        // Without earlier objects, a trim can have moved the start into this one.
        boolean continues = isFirst ? object.getFromOffset() <= localStart : object.getFromOffset() == localStart;
        if (!continues || object.getUntilOffset() <= localStart || object.getUntilOffset() > limit) {
            cancelIntent(nowMs);
            return localStart;
        }
        TierObject before =
                isFirst ? TierObject.getDefaultInstance() : objects().last();
        objects.change(head.getNextNumber())
                .mergeFrom(object)
                .setBytesBefore(before.getBytesBefore() + before.getBytes())
                .setRecordsBefore(before.getRecordsBefore() + before.getRecords())
                .setRecordsEnd(Math.max(before.getRecordsEnd(), object.getRecordsEnd()))
                .setLastAppendMs(Math.max(before.getLastAppendMs(), object.getLastAppendMs()));
        changed(head.toBuilder()
                .clearIntent()
                .clearIntentMs()
                .setNextNumber(head.getNextNumber() + 1)
                .setFirstOffset(isFirst ? localStart : head.getFirstOffset())
                .setBytes(head.getBytes() + object.getBytes()));
        return object.getUntilOffset();
    }

    /** For each change of the log that can make an unfinished object wrong. */
    public void cancelIntent(long nowMs) throws IOException {
        if (!head.getIntent().isEmpty()) {
            TierHead.Builder next = head.toBuilder().clearIntent().clearIntentMs();
            discard(head.getIntent(), nowMs, next);
            changed(next);
        }
    }

    /** Moves the first offset of the partition. Objects that end there or earlier become garbage. */
    public void trim(long beforeOffset, long nowMs) throws IOException {
        if (!hasObjects(head) || beforeOffset <= head.getFirstOffset()) {
            return;
        }
        TierHead.Builder next = head.toBuilder().setFirstOffset(beforeOffset);
        while (hasObjects(next)) {
            TierObject.Builder oldest = objects.get(next.getFirstNumber());
            if (oldest.getUntilOffset() > beforeOffset) {
                break;
            }
            discard(oldest.getName(), nowMs, next);
            objects.delete(next.getFirstNumber());
            next.setBytes(next.getBytes() - oldest.getBytes()).setFirstNumber(next.getFirstNumber() + 1);
        }
        changed(next);
    }

    private void discard(String name, long nowMs, TierHead.Builder next) throws IOException {
        garbage.change(next.getNextGarbageNumber()).setName(name).setSinceMs(nowMs);
        next.setNextGarbageNumber(next.getNextGarbageNumber() + 1).setGarbageCount(next.getGarbageCount() + 1);
    }

    private void forget(List<Long> numbers) throws IOException {
        TierHead.Builder next = head.toBuilder();
        for (long number : numbers) {
            if (!garbage.get(number).getName().isEmpty()) {
                garbage.delete(number);
                next.setGarbageCount(next.getGarbageCount() - 1);
            }
        }
        changed(next);
    }

    private void changed(TierHead.Builder next) {
        head = next.build();
        changedBytes = objects.changedBytes() + garbage.changedBytes();
    }

    @Override
    public void recovered(Recovery recovery, long nowMs) throws IOException {
        cancelIntent(nowMs);
    }

    // ---- questions

    /** Any thread. */
    public TierHead head() {
        return head;
    }

    /** The first offset of the partition. Any thread, if it has read {@code localStart} before this call. */
    public long firstOffset(long localStart) {
        TierHead now = head;
        return hasObjects(now) ? Math.min(localStart, now.getFirstOffset()) : localStart;
    }

    private static boolean hasObjects(TierHeadOrBuilder head) {
        return head.getFirstNumber() < head.getNextNumber();
    }

    /** Valid until the next change. */
    ObjectList objects() {
        return new ObjectList(head, objects);
    }

    /** The oldest rows from a number on. Empty only if there are none. */
    List<Garbage> garbage(long fromNumber, int rowsMax) throws IOException {
        List<Garbage> found = new ArrayList<>();
        long next = fromNumber;
        while (found.isEmpty()) {
            NavigableMap<byte[], TierGarbage.Builder> rows =
                    garbage.scan(new byte[0], Longs.toByteArray(next), rowsMax);
            if (rows.isEmpty()) {
                break;
            }
            rows.forEach((key, row) -> {
                if (!row.getName().isEmpty() && found.size() < rowsMax) {
                    found.add(new Garbage(Longs.fromByteArray(key), row.getName(), row.getSinceMs()));
                }
            });
            next = Longs.fromByteArray(rows.lastKey()) + 1;
        }
        return found;
    }

    // ---- rows

    @Override
    public void store(ComponentRows rows, Update checkpoint) {
        if (!head.equals(storedHead)) {
            rows.put(checkpoint, rows.headKey(), head);
            storedHead = head;
        }
        objects.store(checkpoint);
        garbage.store(checkpoint);
        changedBytes = 0;
    }

    @Override
    public void checkpointStored() {
        objects.checkpointStored();
        garbage.checkpointStored();
    }

    @Override
    public long changedBytes() {
        return changedBytes;
    }

    @Override
    public long heapBytes() {
        return objects.heapBytes() + garbage.heapBytes();
    }
}
