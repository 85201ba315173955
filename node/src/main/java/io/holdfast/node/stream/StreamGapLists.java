package io.holdfast.node.stream;

import com.google.common.collect.Lists;
import com.google.common.collect.Ordering;
import com.google.common.primitives.Longs;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.stream.ReplicaStream;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.v1.DescribeStreamResponse;
import io.holdfast.v1.ListGapsResponse;
import io.holdfast.v1.StreamGaps;
import java.util.List;

/** Writes and reads the lists of the offsets at which a stream has no records. */
final class StreamGapLists {
    private static final int GAPS_MAX = 2 * StreamSearch.STEP_RECORDS;

    private StreamGapLists() {}

    static ListGapsResponse.Builder page(ReplicaStream stream, long from, long until) {
        ListGapsResponse.Builder page = ListGapsResponse.newBuilder();
        StreamGaps.Builder gaps = page.getGapsBuilder();
        DescribeStreamResponse.Builder state = stream.describe();
        boolean hasNone =
                from >= state.getFirstOffset() && state.getRecords() == state.getEndOffset() - state.getFirstOffset();
        long next = hasNone ? until : from;
        while (next < until && gaps.getBoundsCount() / 2 < GAPS_MAX - StreamSearch.STEP_RECORDS) {
            StreamSearch.Step step = stream.find(StreamFilter.ALL, next, until, StreamSearch.STEP_RECORDS);
            for (long offset : Longs.concat(step.offsets(), new long[] {step.next()})) {
                if (offset > next) {
                    gaps.addBounds(next).addBounds(offset);
                }
                next = offset + 1;
            }
            next = step.next();
        }
        return page.setNextOffset(next < until ? next : 0);
    }

    /** @throws Refusal if the list is invalid */
    static List<OffsetRange> ranges(StreamGaps gaps) {
        List<Long> bounds = gaps.getBoundsList();
        if (bounds.size() % 2 != 0
                || bounds.size() > 2 * GAPS_MAX
                || !Ordering.<Long>natural().isOrdered(bounds)
                || bounds.stream().anyMatch(offset -> offset < 0 || offset > gaps.getEndOffset())) {
            throw Refusal.invalid("send the gaps as ListGaps has returned them");
        }
        return Lists.partition(bounds, 2).stream()
                .filter(gap -> gap.get(0) < gap.get(1))
                .map(gap -> new OffsetRange(gap.get(0), gap.get(1)))
                .toList();
    }
}
