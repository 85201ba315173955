package io.holdfast.consensus.compaction;

import io.holdfast.internal.v1.CompactCommand;
import io.holdfast.internal.v1.CompactionPassed;
import io.holdfast.internal.v1.CompactionState;
import io.holdfast.storage.log.OffsetRange;
import java.util.ArrayList;
import java.util.List;

/** Encodes and decodes compaction entries, and computes their effect on a partition's state. */
public final class Compactions {
    static final int PASSES_MAX = 1000;

    private Compactions() {}

    /**
     * An entry that removes these records.
     *
     * @param removed ranges in ascending order
     */
    public static CompactCommand.Builder command(List<OffsetRange> removed) {
        CompactCommand.Builder command = CompactCommand.newBuilder();
        long end = 0;
        for (OffsetRange range : removed) {
            command.addRemoved(range.from() - end);
            command.addRemoved(range.until() - range.from());
            end = range.until();
        }
        return command;
    }

    /** The same entry, which also keeps the state small if tombstones stay for long. */
    public static CompactCommand limitingPasses(CompactCommand command) {
        return command.toBuilder().setPassesMax(PASSES_MAX).build();
    }

    /** The ranges that an entry removes, in ascending order. */
    public static List<OffsetRange> removed(CompactCommand command) {
        List<OffsetRange> removed = new ArrayList<>(command.getRemovedCount() / 2);
        long end = 0;
        for (int i = 0; i + 1 < command.getRemovedCount(); i += 2) {
            long from = end + command.getRemoved(i);
            end = from + command.getRemoved(i + 1);
            removed.add(new OffsetRange(from, end));
        }
        return removed;
    }

    /** The state after an entry. */
    public static CompactionState after(CompactionState before, CompactCommand command, long nowMs) {
        if (!command.hasCompactedTo()) {
            return before;
        }
        long gone = Math.max(before.getTombstonesGoneTo(), command.getTombstonesGoneTo());
        long to = Math.max(before.getCompactedTo(), command.getCompactedTo());
        CompactionState.Builder after =
                CompactionState.newBuilder().setCompactedTo(to).setTombstonesGoneTo(gone);
        before.getPassesList().stream().filter(pass -> pass.getTo() > gone).forEach(after::addPasses);
        if (to > before.getCompactedTo()) {
            after.addPasses(CompactionPassed.newBuilder().setTo(to).setMs(nowMs));
        }
        int passesMax = command.getPassesMax();
        if (passesMax > 0 && after.getPassesCount() > passesMax) {
            List<CompactionPassed> fewer = joined(after.getPassesList(), passesMax);
            after.clearPasses().addAllPasses(fewer);
        }
        return after.build();
    }

    /** About half of the limit. The tombstones of a pass that is left out go with those of the next one, so never too early. */
    private static List<CompactionPassed> joined(List<CompactionPassed> passes, int passesMax) {
        CompactionPassed first = passes.get(0);
        CompactionPassed last = passes.get(passes.size() - 1);
        long gapMsMax = 4 * (last.getMs() - first.getMs()) / passesMax;
        List<CompactionPassed> kept = new ArrayList<>(List.of(first));
        for (int i = 1; i < passes.size() - 1; i++) {
            if (passes.get(i + 1).getMs() - kept.get(kept.size() - 1).getMs() > gapMsMax) {
                kept.add(passes.get(i));
            }
        }
        kept.add(last);
        return kept;
    }

    /**
     * The offset below which tombstones may be removed, because the records that they superseded were removed at least {@code keepMs} ago.
     */
    public static long tombstonesMayGoTo(CompactionState state, long nowMs, long keepMs) {
        long to = state.getTombstonesGoneTo();
        for (CompactionPassed pass : state.getPassesList()) {
            if (nowMs - pass.getMs() >= keepMs) {
                to = Math.max(to, pass.getTo());
            }
        }
        return to;
    }
}
