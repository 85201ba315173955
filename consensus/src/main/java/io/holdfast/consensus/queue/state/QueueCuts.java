package io.holdfast.consensus.queue.state;

import com.google.common.collect.Lists;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.internal.v1.DeadNumbers;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.OffsetRange;
import io.holdfast.internal.v1.QueueRestore;
import io.holdfast.v1.QueuePositionCut;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the state of a queue group to its form in a backup. {@link QueueState#restore} takes the parts back. */
public final class QueueCuts {
    /** Each part must fit into the smallest Raft entry. */
    public static final int PART_BYTES_MAX = 48 << 10;

    private static final int PART_RANGES = 2000;

    /** Further letters count as unsettled records, which die again. */
    private static final int LETTERS_MAX = 100_000;

    private QueueCuts() {}

    /** By group id. */
    public static Map<Long, QueuePositionCut> of(QueueTable table) {
        return table.states().stream().collect(Collectors.toMap(QueueState::groupId, QueueCuts::of));
    }

    private static QueuePositionCut of(QueueState state) {
        SettledOffsets offsets = state.settled();
        RangeSet<Long> settled = TreeRangeSet.create(offsets.ranges());
        settled.add(Range.closedOpen(state.needed(), offsets.floor()));
        List<DeadRecord> waiting = state.dead().oldest(Integer.MAX_VALUE);
        // A seek can have made the record of a letter ready again.
        List<DeadRecord> letters = waiting.stream()
                .filter(letter -> settled.contains(letter.getOffset()))
                .limit(LETTERS_MAX)
                .toList();
        waiting.forEach(letter -> settled.remove(Range.closedOpen(letter.getOffset(), letter.getOffset() + 1)));
        DeadNumbers.Builder numbers = state.dead().numbers().toBuilder();
        if (!waiting.isEmpty()) {
            numbers.setNext(waiting.get(0).getNumber());
        }
        return QueuePositionCut.newBuilder()
                .setFloor(state.needed())
                .setDeadLetterState(numbers.build().toByteString())
                .addAllSettled(settledParts(settled))
                .addAllDeadLetters(letterParts(letters))
                .build();
    }

    private static List<ByteString> settledParts(RangeSet<Long> settled) {
        List<OffsetRange> ranges = settled.asRanges().stream()
                .map(range -> OffsetRange.newBuilder()
                        .setFrom(range.lowerEndpoint())
                        .setTo(range.upperEndpoint())
                        .build())
                .toList();
        return Lists.partition(ranges, PART_RANGES).stream()
                .map(some ->
                        QueueRestore.newBuilder().addAllSettled(some).build().toByteString())
                .toList();
    }

    private static List<ByteString> letterParts(List<DeadRecord> letters) {
        List<ByteString> parts = new ArrayList<>();
        for (Iterator<DeadRecord> rest = letters.iterator(); rest.hasNext(); ) {
            QueueRestore.Builder part = QueueRestore.newBuilder();
            for (int bytes = 0; bytes < PART_BYTES_MAX / 2 && rest.hasNext(); ) {
                DeadRecord letter = rest.next();
                part.addDead(letter);
                bytes += letter.getSerializedSize();
            }
            parts.add(part.build().toByteString());
        }
        return parts;
    }

    /** Reads the {@code dead_letter_state} of a position; null if it is not valid. */
    public static @Nullable DeadNumbers deadNumbers(ByteString state) {
        try {
            DeadNumbers numbers = DeadNumbers.parseFrom(state);
            boolean isValid = numbers.getFirst() >= 0
                    && numbers.getNext() >= numbers.getFirst()
                    && numbers.getRedrivenList().stream()
                            .allMatch(range -> range.getFrom() >= numbers.getFirst()
                                    && range.getTo() > range.getFrom()
                                    && range.getTo() <= numbers.getNext());
            return isValid ? numbers : null;
        } catch (InvalidProtocolBufferException e) {
            return null;
        }
    }
}
