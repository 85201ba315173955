package io.holdfast.consensus.partition;

import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.consensus.producer.ReplicaProducers;
import io.holdfast.consensus.queue.state.QueueTable;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;

/** Measures the tables of a node's open replicas, and tells them when their memory is full. One thread at a time. */
public final class ReplicaSizes {
    /** What an open replica with empty tables takes more than a closed one. */
    private static final long OPEN_BYTES = 8_000;

    private final StateMemory memory;
    private final Map<StateKind, Long> totals = new EnumMap<>(StateKind.class);
    private Map<PartitionMachine, Size> sizes = new HashMap<>();

    private record Size(long appliedIndex, boolean areQueuesFull, Map<StateKind, Long> bytes) {}

    public ReplicaSizes(StateMemory memory) {
        this.memory = memory;
    }

    /** Waits for the replicas that are applying an entry. */
    public void measure(Collection<PartitionReplica> replicas) throws IOException {
        boolean areQueuesFull = memory.isFull(StateKind.QUEUE_GROUPS);
        Map<PartitionMachine, Size> measured = new HashMap<>();
        totals.replaceAll((kind, bytes) -> 0L);
        for (PartitionReplica replica : replicas) {
            PartitionMachine machine = replica.openMachine();
            if (machine != null) {
                Size size = sizeOf(machine, areQueuesFull);
                measured.put(machine, size);
                size.bytes.forEach((kind, bytes) -> totals.merge(kind, bytes, Long::sum));
            }
        }
        sizes = measured;
        totals.merge(StateKind.OTHER, measured.size() * OPEN_BYTES, Long::sum);
        totals.forEach(memory::set);
        if (memory.isFullAndLarge(StateKind.PRODUCERS)) {
            replicas.forEach(
                    replica -> replica.component(ReplicaProducers.class).evictSome());
        }
    }

    private Size sizeOf(PartitionMachine machine, boolean areQueuesFull) throws IOException {
        long appliedIndex = machine.lastApplied().index();
        Size known = sizes.get(machine);
        if (known != null && known.appliedIndex == appliedIndex && known.areQueuesFull == areQueuesFull) {
            return known;
        }
        return machine.ask(state -> {
            state.table(QueueTable.TYPE).setMemoryShort(areQueuesFull);
            return new Size(appliedIndex, areQueuesFull, state.heapBytes());
        });
    }
}
