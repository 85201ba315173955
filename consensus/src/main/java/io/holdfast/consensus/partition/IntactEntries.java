package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.consensus.raft.ReplicatedGroup;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The part of a Raft log before its first damaged entry. Later entries are of no use, because their offsets depend on the lost ones.
 *
 * @param damage null if the log is whole
 */
record IntactEntries(EntryId last, @Nullable String damage) {
    /** As {@link ReplicatedGroup#readLog}, but damage of the log ends the visit without a failure. */
    static IntactEntries visit(ReplicatedGroup group, EntryId applied, EntryLog.Visitor visitor) throws IOException {
        EntryId[] visited = {applied};
        try {
            return new IntactEntries(
                    group.readLog(applied, (id, command) -> {
                        try {
                            visitor.visit(id, command);
                        } catch (DamagedLogException notOfTheRaftLog) {
                            throw new VisitorFailure(notOfTheRaftLog);
                        }
                        visited[0] = id;
                    }),
                    null);
        } catch (DamagedLogException e) {
            return new IntactEntries(visited[0], e.getMessage());
        } catch (VisitorFailure e) {
            throw e.damage;
        }
    }

    private static final class VisitorFailure extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final DamagedLogException damage;

        VisitorFailure(DamagedLogException damage) {
            super(damage);
            this.damage = damage;
        }
    }
}
