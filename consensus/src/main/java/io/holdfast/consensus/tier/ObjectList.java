package io.holdfast.consensus.tier;

import io.holdfast.consensus.component.RowCache;
import io.holdfast.consensus.component.SkippedOffsets;
import io.holdfast.internal.v1.TierHead;
import io.holdfast.internal.v1.TierObject;
import io.holdfast.internal.v1.TierObjectOrBuilder;
import io.holdfast.storage.log.RecordCount;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Answers questions from the rows of a {@link TierTable} alone, each by bisection. For a caller that holds the state lock. */
final class ObjectList {
    private final TierHead head;
    private final RowCache<Long, TierObject.Builder> rows;

    ObjectList(TierHead head, RowCache<Long, TierObject.Builder> rows) {
        this.head = head;
        this.rows = rows;
    }

    boolean isEmpty() {
        return head.getFirstNumber() == head.getNextNumber();
    }

    long firstOffset() {
        return head.getFirstOffset();
    }

    /** The list must not be empty. */
    TierObject last() throws IOException {
        return get(head.getNextNumber() - 1);
    }

    /** The first objects that have this offset or later ones. */
    List<TierObject> from(long offset, int objectsMax) throws IOException {
        List<TierObject> found = new ArrayList<>();
        long number = numberOfFirst(object -> object.getUntilOffset() > offset);
        while (number < head.getNextNumber() && found.size() < objectsMax) {
            found.add(get(number++));
        }
        return found;
    }

    /** Null if the offset is before the first one, or after the objects. */
    @Nullable
    TierObject containing(long offset) throws IOException {
        return offset < firstOffset() ? null : first(object -> object.getUntilOffset() > offset);
    }

    /** The first object with a batch that was appended at or after this time. */
    @Nullable
    TierObject appendedFrom(long timeMs) throws IOException {
        return isEmpty() || last().getLastAppendMs() < timeMs
                ? null
                : first(object -> object.getLastAppendMs() >= timeMs);
    }

    /** The size of the objects that have this offset or later ones. */
    long bytesFrom(long offset) throws IOException {
        TierObject from = first(object -> object.getUntilOffset() > offset);
        return from == null ? 0 : bytesEnd(last()) - from.getBytesBefore();
    }

    /** The first object that has one of the last so many bytes. */
    @Nullable
    TierObject keeping(long bytes) throws IOException {
        if (isEmpty() || bytes <= 0) {
            return null;
        }
        long end = bytesEnd(last());
        return first(object -> end - bytesEnd(object) < bytes);
    }

    private static long bytesEnd(TierObjectOrBuilder object) {
        return object.getBytesBefore() + object.getBytes();
    }

    /** It is an upper bound if the range cuts an object in which some offsets have no record. */
    RecordCount count(long from, long until, SkippedOffsets skipped) throws IOException {
        long start = Math.max(from, firstOffset());
        TierObject first = containing(start);
        if (first == null || start >= until) {
            return RecordCount.NONE;
        }
        TierObject last = Objects.requireNonNullElse(containing(until - 1), last());
        RecordCount inFirst = count(first, start, until, skipped);
        return last.equals(first)
                ? inFirst
                : inFirst.plus(RecordCount.exactly(
                                last.getRecordsBefore() - first.getRecordsBefore() - first.getRecords()))
                        .plus(count(last, start, until, skipped));
    }

    private static RecordCount count(TierObject object, long from, long until, SkippedOffsets skipped) {
        long all = skipped.used(object.getFromOffset(), object.getUntilOffset());
        long asked = skipped.used(Math.max(from, object.getFromOffset()), Math.min(until, object.getUntilOffset()));
        long records = Math.min(asked, object.getRecords());
        return asked == all || all == object.getRecords() ? RecordCount.exactly(records) : RecordCount.atMost(records);
    }

    private @Nullable TierObject first(Predicate<TierObjectOrBuilder> isReached) throws IOException {
        long number = numberOfFirst(isReached);
        return number == head.getNextNumber() ? null : get(number);
    }

    /** @param isReached false for all objects before some object, and true from there on */
    private long numberOfFirst(Predicate<TierObjectOrBuilder> isReached) throws IOException {
        long low = head.getFirstNumber();
        long high = head.getNextNumber();
        while (low < high) {
            long middle = (low + high) >>> 1;
            if (isReached.test(get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }

    private TierObject get(long number) throws IOException {
        TierObject.Builder row = rows.get(number);
        if (row.getName().isEmpty()) { // a checkpoint has replaced the rows of a closed replica
            throw new IOException("the row of object " + number + " is gone");
        }
        return row.build();
    }
}
