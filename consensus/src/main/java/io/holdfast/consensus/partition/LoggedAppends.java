package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.EntryLog;
import io.holdfast.internal.v1.AppendCommand;
import io.holdfast.internal.v1.PartitionCommand;
import io.holdfast.storage.log.ExpectedFrames;
import io.holdfast.storage.log.FrameId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The appends that a partition's Raft log has after the last checkpoint. They determine which frames the partition's own log must have when
 * it is opened.
 */
final class LoggedAppends {
    private final EntryLog entries;
    private final long checkpointIndex;

    /** @param checkpointIndex Raft index of the last entry that the checkpoint includes; -1 if there is no checkpoint */
    LoggedAppends(EntryLog entries, long checkpointIndex) {
        this.entries = entries;
        this.checkpointIndex = checkpointIndex;
    }

    /** The frames of all appends. If the Raft log has the payload of an append, its frame may be missing. */
    ExpectedFrames expected() throws IOException {
        List<FrameId> required = new ArrayList<>();
        List<FrameId> kept = new ArrayList<>();
        forEach((id, append) -> {
            if (!append.getPayload().isEmpty()) {
                kept.add(id);
            } else if (append.getBatchesList().stream().anyMatch(PartitionState::isInPayload)) {
                required.add(id);
            }
        });
        return new ExpectedFrames(
                required,
                kept,
                (wanted, to) -> forEach((id, append) -> {
                    if (wanted.contains(id)) {
                        to.accept(id, append.getPayload().asReadOnlyByteBuffer());
                    }
                }));
    }

    private interface Visitor {
        void accept(FrameId id, AppendCommand append) throws IOException;
    }

    private void forEach(Visitor to) throws IOException {
        entries.forEachAfter(checkpointIndex, (id, bytes) -> {
            PartitionCommand command = PartitionCommand.parseFrom(bytes);
            if (command.hasAppend()) {
                to.accept(PartitionMachine.frame(id), command.getAppend());
            }
        });
    }
}
