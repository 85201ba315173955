package io.holdfast.protocols.kafka;

import io.holdfast.consensus.memory.StateKind;
import io.holdfast.consensus.memory.StateMemory;

/** The heap for the members of consumer groups that only the Kafka gateway knows. It is part of the node's state. Any thread. */
public final class MemberMemory {
    private final StateMemory state;

    MemberMemory(StateMemory state) {
        this.state = state;
    }

    public void set(long measuredBytes) {
        state.set(StateKind.GATEWAY_MEMBERS, measuredBytes);
    }

    /** See {@link StateMemory#tryGrow}. */
    public boolean tryGrow(long bytes) {
        return state.tryGrow(StateKind.GATEWAY_MEMBERS, bytes);
    }
}
