package io.holdfast.consensus.subject;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.ReadableLog;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.record.LogRecord;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records of a replica by their subjects. The work of each call is bounded, so an answer can be empty although later records
 * match. Any thread; calls block only for the local disk. Every failure is a {@link Refusal}, as for a read of the log.
 */
public final class ReplicaSubjects implements ReplicaComponent {
    /** A reader near the end scans: opening the index costs about this many look-ups. */
    private static final int STEPS_MIN = 8;

    private final ReadableLog log;
    private final SearchLimits limits;
    private volatile @Nullable ReplicaIndex index;

    public ReplicaSubjects(ReadableLog log) {
        this(log, SearchLimits.DEFAULT);
    }

    ReplicaSubjects(ReadableLog log, SearchLimits limits) {
        this.log = log;
        this.limits = limits;
    }

    /** @param index null: scan */
    void use(@Nullable ReplicaIndex index) {
        this.index = index;
    }

    /**
     * Passes the matching records in [from, until) to the receiver, in order, until it returns false.
     *
     * @param until at most the high watermark
     * @return the offset at which to continue. It is above {@code from} unless the range is empty
     */
    public long read(SubjectSelection selection, long from, long until, Predicate<FoundRecord> receiver) {
        BoundedReads reads = new BoundedReads(log, limits.readWork());
        Predicate<FoundRecord> matching = found -> !selection.matches(found.record()) || receiver.test(found);
        ReadPlan plan = plan(selection, from, until);
        return plan == null || plan.offsets() == null
                ? reads.scan(from, until, matching)
                : reads.follow(plan, from, until, matching);
    }

    private @Nullable ReadPlan plan(SubjectSelection selection, long from, long until) {
        ReplicaIndex rows = index;
        if (rows == null || until - from < (long) STEPS_MIN * limits.recordsPerStep() || from < log.localStart()) {
            return null;
        }
        try {
            return rows.plan(selection.filters(), from, until, limits);
        } catch (IOException e) {
            return null; // the owner of the index learns of the failure from the table
        }
    }

    /**
     * @param offsets ascending
     * @param completeUntil no other record before this offset matches
     */
    public record Matches(List<Long> offsets, long completeUntil) {}

    /**
     * Like {@link #read}, but returns the offsets.
     *
     * @param selection null for all records, even those without a valid subject
     * @param isWanted a further condition
     */
    public Matches find(
            @Nullable SubjectSelection selection,
            Predicate<LogRecord> isWanted,
            long from,
            long until,
            int offsetsMax) {
        List<Long> offsets = new ArrayList<>();
        Predicate<FoundRecord> receiver = found -> {
            if (isWanted.test(found.record())) {
                offsets.add(found.offset());
            }
            return offsets.size() < offsetsMax;
        };
        long next = selection == null
                ? new BoundedReads(log, limits.readWork()).scan(from, until, receiver)
                : read(selection, from, until, receiver);
        return new Matches(offsets, next);
    }

    /**
     * A page of the last record of each matching subject, in the order of the subjects.
     *
     * @param from its offset is at most the stable offset
     * @param bytesMax of all records; a single one may exceed it
     * @param getsIndex whether the topic lists subjects, so that it helps to wait for the index
     */
    public LastValueSearch.Page lastValues(
            SubjectSelection selection,
            LastValueSearch.Position from,
            int recordsMax,
            long bytesMax,
            boolean getsIndex) {
        Supplier<LastValueSearch> search =
                () -> new LastValueSearch(log, limits, selection, from, recordsMax, bytesMax, getsIndex);
        ReplicaIndex rows = index;
        if (rows == null) {
            return search.get().byScan();
        }
        try (IndexView view = rows.view()) {
            return search.get().byIndex(view);
        } catch (IOException e) {
            return search.get().byScan();
        }
    }
}
