package io.holdfast.consensus.tier;

import com.google.common.collect.Iterables;
import com.google.common.collect.Lists;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.internal.v1.TierHead;
import io.holdfast.v1.ReplicaTierStatus;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The objects of a replica's partition. Any thread; calls block only for the local disk. Every failure is a {@link Refusal}. */
public final class ReplicaTier implements ReplicaComponent {
    private final Replica replica;
    private final DamagedObjects damaged = new DamagedObjects();
    private final OffloadedRecords records;

    /** By the kind of work that has failed. */
    private final Map<Work, String> problems = new ConcurrentSkipListMap<>();

    /** What a leader does with the store. */
    public enum Work {
        UPLOAD,
        DELETION
    }

    public ReplicaTier(Replica replica, ObjectCache cache) {
        this.replica = replica;
        this.records = new OffloadedRecords(replica, cache, damaged);
    }

    public OffloadedRecords records() {
        return records;
    }

    public DamagedObjects damaged() {
        return damaged;
    }

    public TierHead head() {
        return replica.ask(TierTable.TYPE, TierTable::head);
    }

    /** The oldest objects that wait for their deletion, from a number on. Empty only if there are none. */
    public List<TierTable.Garbage> garbage(long fromNumber, int objectsMax) {
        return replica.ask(TierTable.TYPE, table -> table.garbage(fromNumber, objectsMax));
    }

    /** @param problem null if the work has succeeded, or is no longer due */
    public void report(Work work, @Nullable String problem) {
        problems.compute(work, (same, earlier) -> problem);
    }

    /** Does not wait for the entry that is being applied. */
    public ReplicaTierStatus status() {
        return ReplicaTierStatus.newBuilder()
                .setLocalStartOffset(replica.log().localStart())
                .setObjects(figure(head -> head.getNextNumber() - head.getFirstNumber()))
                .setBytes(figure(TierHead::getBytes))
                .setGarbageObjects(figure(TierHead::getGarbageCount))
                .setProblem(Iterables.getFirst(problems.values(), ""))
                .addAllDamagedObjects(Lists.transform(damaged.all(), DamagedObjects.Finding::text))
                .build();
    }

    private long figure(ToLongFunction<TierHead> ofHead) {
        return replica.number(TierTable.TYPE, table -> ofHead.applyAsLong(table.head()));
    }
}
