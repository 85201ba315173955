package io.holdfast.consensus.tier;

import com.google.common.collect.Iterables;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.consensus.tier.ObjectCache.Kind;
import io.holdfast.consensus.timestamp.OffloadedSpans;
import io.holdfast.consensus.timestamp.TimestampSpan;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.storage.log.LogSlice;
import io.holdfast.storage.log.ReadMemory;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.storage.tier.ObjectIndex;
import io.holdfast.storage.tier.ObjectPiece;
import io.holdfast.storage.tier.ObjectRange;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The part of a partition's log that is in objects. Any thread; calls block only for the local disk. A call that needs bytes of an object
 * starts their download, and throws a {@link Refusal} with {@link Refusal#awaited} until they are here.
 */
public final class OffloadedRecords implements OffloadedSpans {
    /** Enough for 100 MB/s from a store that answers after 50 ms. */
    private static final int PIECES_AHEAD = 8;

    private static final int SPANS_MAX = 256;

    private final Replica replica;
    private final ObjectCache cache;
    private final DamagedObjects damaged;

    OffloadedRecords(Replica replica, ObjectCache cache, DamagedObjects damaged) {
        this.replica = replica;
        this.cache = cache;
        this.damaged = damaged;
    }

    // ---- from objects

    /** Like {@link io.holdfast.storage.log.PartitionLog#read}, but within one piece. Null if the offset is in no object. */
    public @Nullable LogSlice read(long offset, long untilOffset, int bytesMax, ReadMemory memory) {
        TierObject object = containing(offset);
        if (object == null) {
            return null;
        }
        if (offset >= untilOffset) {
            return LogSlice.empty(offset);
        }
        ObjectIndex index = index(object);
        int number = index.lastFrom(offset);
        ObjectPiece piece = number < 0 ? null : piece(object, index, number);
        if (piece == null || piece.end() <= offset) { // the offset has no record
            number++;
            if (number == index.pieces().size() || index.pieces().get(number).firstOffset() >= untilOffset) {
                return LogSlice.empty(Math.min(untilOffset, object.getUntilOffset()));
            }
            piece = piece(object, index, number);
        }
        LogSlice slice = piece.read(offset, untilOffset, bytesMax, memory);
        if (slice.nextOffset() < piece.end()) {
            return slice;
        }
        cache.finished(index.pieces().get(number).range());
        readAhead(object, index.pieces().subList(number + 1, index.pieces().size()), untilOffset);
        // The reader must not need this piece again, only to learn that the next offsets have no records.
        long next = startOfNext(object, index, number);
        return new LogSlice(slice.batches(), slice.bytes(), Math.max(slice.nextOffset(), Math.min(next, untilOffset)));
    }

    /** Gets the piece with this offset, and returns where the next one begins. {@code Long.MAX_VALUE} if the offset is in no object. */
    public long download(long offset) {
        TierObject object = containing(offset);
        if (object == null) {
            return Long.MAX_VALUE;
        }
        ObjectIndex index = index(object);
        int number = index.lastFrom(offset);
        if (number >= 0) {
            piece(object, index, number);
        }
        return startOfNext(object, index, number);
    }

    private static long startOfNext(TierObject object, ObjectIndex index, int number) {
        return number + 1 < index.pieces().size()
                ? index.pieces().get(number + 1).firstOffset()
                : object.getUntilOffset();
    }

    private void readAhead(TierObject object, List<ObjectIndex.Entry> rest, long untilOffset) {
        List<ObjectIndex.Entry> ahead = new ArrayList<>(rest);
        TierObject next = rest.size() < 2 * PIECES_AHEAD && object.getUntilOffset() < untilOffset
                ? containing(object.getUntilOffset())
                : null;
        ByteBuffer index = next == null ? null : cache.prefetch(ObjectRows.index(next), Kind.INDEX);
        if (next != null && index != null) {
            ahead.addAll(ObjectIndex.decode(next.getName(), index).pieces());
        }
        ahead.stream()
                .limit(PIECES_AHEAD)
                .filter(piece -> piece.firstOffset() < untilOffset)
                .forEach(piece -> cache.prefetch(piece.range(), Kind.PIECE));
    }

    /** The first offset that was appended at or after this time. Empty if all objects are older. */
    public OptionalLong offsetAt(long timeMs) {
        TierObject object = find(objects -> objects.appendedFrom(timeMs));
        if (object == null || object.getFirstAppendMs() >= timeMs) {
            return startOf(object);
        }
        ObjectIndex index = index(object);
        int number = Iterables.indexOf(index.pieces(), piece -> piece.lastAppendMs() >= timeMs);
        return OptionalLong.of(
                number < 0
                        ? object.getUntilOffset()
                        : piece(object, index, number).offsetAt(timeMs));
    }

    /** The offset after the last record before this offset, or else 0. It needs no download at the end of the objects. */
    public long recordsEnd(long untilOffset) {
        TierObject object = find(objects -> objects.isEmpty() || untilOffset <= objects.firstOffset()
                ? null
                : Objects.requireNonNullElse(objects.containing(untilOffset - 1), objects.last()));
        if (object == null || object.getRecordsEnd() <= untilOffset) {
            return object == null ? 0 : object.getRecordsEnd();
        }
        if (object.getRecords() == object.getUntilOffset() - object.getFromOffset()) {
            return untilOffset;
        }
        ObjectIndex index = index(object);
        int number = index.lastFrom(untilOffset - 1);
        return number < 0
                ? recordsEnd(object.getFromOffset())
                : piece(object, index, number).recordsEnd(untilOffset);
    }

    @Override
    public List<TimestampSpan> split(TimestampSpan span) {
        TierObject object = containing(span.from());
        if (object == null || span.until() > object.getUntilOffset()) {
            return List.of(span);
        }
        ObjectIndex index = index(object);
        List<ObjectIndex.Entry> pieces = index.pieces();
        List<TimestampSpan> parts = new ArrayList<>();
        for (int i = 0; i < pieces.size(); i++) {
            ObjectIndex.Entry piece = pieces.get(i);
            long from = Math.max(span.from(), piece.firstOffset());
            long until = Math.min(span.until(), startOfNext(object, index, i));
            if (from < until) {
                parts.add(new TimestampSpan(from, until, piece.range().bytes(), piece.maxTimestampMs()));
            }
        }
        return parts;
    }

    private ObjectIndex index(TierObject object) {
        return ObjectIndex.decode(object.getName(), bytes(object, ObjectRows.index(object), Kind.INDEX));
    }

    private ObjectPiece piece(TierObject object, ObjectIndex index, int number) {
        return new ObjectPiece(bytes(object, index.pieces().get(number).range(), Kind.PIECE));
    }

    private ByteBuffer bytes(TierObject object, ObjectRange range, Kind kind) {
        try {
            return cache.get(range, kind);
        } catch (Refusal e) {
            if (e.reason() == ErrorReason.ERROR_REASON_DATA_DAMAGED) {
                throw Refusal.of(
                        e.reason(),
                        "put the object back, or trim the topic: " + damaged.add(object, range, e.message()));
            }
            throw e;
        }
    }

    // ---- from the rows alone

    /** Null if the offset is in no object. */
    public @Nullable TierObject containing(long offset) {
        return find(objects -> objects.containing(offset));
    }

    /** The first objects that have this offset or later ones. */
    public List<TierObject> objects(long offset, int objectsMax) {
        return ask(objects -> objects.from(offset, objectsMax));
    }

    @Override
    public List<TimestampSpan> spans(long offset) {
        return objects(offset, SPANS_MAX).stream()
                .map(one -> new TimestampSpan(
                        one.getFromOffset(), one.getUntilOffset(), one.getBytes(), one.getMaxTimestampMs()))
                .toList();
    }

    /** The start of the object that has the result of {@link #offsetAt}. */
    public OptionalLong lowerBoundAt(long timeMs) {
        return startOf(find(objects -> objects.appendedFrom(timeMs)));
    }

    public RecordCount count(long from, long until, SkippedOffsets skipped) {
        return ask(objects -> objects.count(from, until, skipped));
    }

    /** The size of the objects that have this offset or later ones. */
    public long bytesFrom(long offset) {
        return ask(objects -> objects.bytesFrom(offset));
    }

    /** The start of the first object that has one of the last so many bytes. Empty if there is none. */
    public OptionalLong offsetKeeping(long bytes) {
        return startOf(find(objects -> objects.keeping(bytes)));
    }

    private static OptionalLong startOf(@Nullable TierObject object) {
        return object == null ? OptionalLong.empty() : OptionalLong.of(object.getFromOffset());
    }

    private interface Search {
        @Nullable
        TierObject in(ObjectList objects) throws IOException;
    }

    private @Nullable TierObject find(Search search) {
        return ask(objects -> Optional.ofNullable(search.in(objects))).orElse(null);
    }

    private interface Question<A> {
        A of(ObjectList objects) throws IOException;
    }

    private <A> A ask(Question<A> question) {
        return replica.ask(TierTable.TYPE, table -> question.of(table.objects()));
    }
}
