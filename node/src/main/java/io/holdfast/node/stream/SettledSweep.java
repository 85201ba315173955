package io.holdfast.node.stream;

import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.stream.StreamFilter;
import io.holdfast.consensus.stream.StreamSearch;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Finds the records that a stream with interest or work-queue retention no longer keeps. It looks at a record again only when a further
 * group has finished it, or the groups have changed. In the leader's memory; one thread at a time.
 */
final class SettledSweep {
    private final PartitionReplica replica;
    private final RangeSet<Long> unexamined = TreeRangeSet.create();
    private List<Group> groups = List.of();
    private List<GroupRow> rows = List.of();
    private long end;
    private long stop;

    private record Group(StreamFilter filter, RangeSet<Long> finished) {}

    SettledSweep(PartitionReplica replica) {
        this.replica = replica;
    }

    /** @param current all groups that existed when the log had this end */
    void update(List<GroupRow> current, long endOfLog) {
        List<Group> now = current.stream()
                .map(row -> new Group(
                        StreamFilter.of(row.getConfig().getSubjectsList(), 0),
                        replica.queues().streamProgress(row).finished()))
                .toList();
        boolean isSame = current.equals(rows);
        for (int i = 0; isSame && i < now.size(); i++) {
            RangeSet<Long> further = TreeRangeSet.create(now.get(i).finished);
            further.removeAll(groups.get(i).finished);
            unexamined.addAll(further.subRangeSet(Range.closedOpen(0L, end)));
        }
        unexamined.add(Range.closedOpen(isSame ? end : 0, Math.max(end, endOfLog)));
        end = Math.max(end, endOfLog);
        groups = now;
        rows = current;
    }

    /** Leaves the records from this offset on for later. */
    void stopAt(long offset) {
        stop = offset;
    }

    boolean isDone() {
        return due().isEmpty();
    }

    private RangeSet<Long> due() {
        return unexamined.subRangeSet(Range.lessThan(stop));
    }

    /**
     * Examines some records, and returns those that can go.
     *
     * @param keepsUnwanted whether a record stays if no group wants its subject
     */
    long[] next(boolean keepsUnwanted) {
        return replica.stream().search(search -> {
            LongStream.Builder settled = LongStream.builder();
            for (int left = StreamSearch.STEP_RECORDS; left > 0 && !isDone(); ) {
                Range<Long> range = due().asRanges().iterator().next();
                StreamSearch.Step step = search.find(
                        StreamFilter.ALL,
                        range.lowerEndpoint(),
                        range.upperEndpoint(),
                        Math.max(1, left / Math.max(1, groups.size())));
                for (long offset : step.offsets()) {
                    if (canGo(offset, search.subjectAt(offset), keepsUnwanted)) {
                        settled.add(offset);
                    }
                }
                unexamined.remove(Range.lessThan(step.next()));
                left -= 1 + step.offsets().length * Math.max(1, groups.size());
            }
            return settled.build().toArray();
        });
    }

    private boolean canGo(long offset, Subject subject, boolean keepsUnwanted) {
        boolean isWanted = false;
        for (Group group : groups) {
            if (group.filter.matches(subject)) {
                if (!group.finished.contains(offset)) {
                    return false;
                }
                isWanted = true;
            }
        }
        return isWanted || !keepsUnwanted;
    }
}
