package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.ReplicaComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Finds the records of a replica by their subjects. The work of each call is bounded, so an answer can be empty although later records
 * match. Any thread; calls block only for the local disk. Every failure is a {@link Refusal}, as for a read of the log.
 */
public final class ReplicaSubjects implements ReplicaComponent {
    private final ReadableLog log;
    private final SearchLimits limits;

    public ReplicaSubjects(ReadableLog log) {
        this(log, SearchLimits.DEFAULT);
    }

    ReplicaSubjects(ReadableLog log, SearchLimits limits) {
        this.log = log;
        this.limits = limits;
    }

    /**
     * Passes the matching records in [from, until) to the receiver, in order, until it returns false.
     *
     * @param until at most the high watermark
     * @return the offset at which to continue. It is above {@code from} unless the range is empty
     */
    public long read(SubjectSelection selection, long from, long until, Predicate<FoundRecord> receiver) {
        return new BoundedReads(log, limits.readWork())
                .scan(from, until, found -> !selection.matches(found.record()) || receiver.test(found));
    }

    /**
     * @param offsets ascending
     * @param completeUntil no other record before this offset matches
     */
    public record Matches(List<Long> offsets, long completeUntil) {}

    /** Like {@link #read}, but returns the offsets. */
    public Matches find(SubjectSelection selection, long from, long until, int offsetsMax) {
        List<Long> offsets = new ArrayList<>();
        long next = read(selection, from, until, found -> {
            offsets.add(found.offset());
            return offsets.size() < offsetsMax;
        });
        return new Matches(offsets, next);
    }

    /**
     * A page of the last record of each matching subject, in the order of the subjects.
     *
     * @param from its offset is at most the stable offset
     * @param bytesMax of all records; a single one may exceed it
     */
    public LastValues.Page lastValues(
            SubjectSelection selection, LastValues.Position from, int recordsMax, long bytesMax) {
        return new LastValues(log, limits, selection, from, recordsMax, bytesMax).page();
    }
}
