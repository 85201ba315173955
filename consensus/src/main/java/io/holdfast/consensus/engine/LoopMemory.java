package io.holdfast.consensus.engine;

import io.holdfast.consensus.memory.MeasuredMemory;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.storage.journal.Journal;

/** Counts the entries that a loop has in memory, and limits them to what the node's budget has left. Loop thread. */
final class LoopMemory {
    private final Journal journal;
    private final LargeEntries large;
    private final MeasuredMemory entries;
    private final MeasuredMemory index;

    LoopMemory(MemoryBudget budget, Journal journal, LargeEntries large) {
        this.journal = journal;
        this.large = large;
        this.entries = new MeasuredMemory(budget.share(MemoryUse.RAFT_CACHE));
        this.index = new MeasuredMemory(budget.share(MemoryUse.RAFT_INDEX));
    }

    /** Called before each turn. Without room, the journal reads entries from its files, and the others take one at a time. */
    void countEntries(ApplyQueue applying) {
        long waiting = applying.waitingBytes();
        long used = journal.heldBytes() + large.heldBytes() + waiting;
        entries.set(used);
        long room = entries.bytesMax() - used;
        journal.holdAtMost(journal.heldBytes() + room);
        large.holdAtMost(Math.max(0, large.heldBytes() + room));
        applying.holdAtMost(waiting + room);
    }

    void countIndex() {
        index.set(journal.indexBytes());
    }

    void release() {
        entries.set(0);
        index.set(0);
    }
}
