package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.raft.DiskRoom;
import io.holdfast.consensus.raft.GroupMachine;
import io.holdfast.consensus.ratis.RaftBytes;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * A follower whose disk has no room refuses entries, and still answers heartbeats. Its leader then offers it one request per second, until it
 * takes entries again. An instance belongs to the steps of one appender.
 */
final class FullFollower {
    /** Part of the protocol: a failure reaches the leader only as text, and nodes of version 0.3 send and expect this one. */
    private static final String REFUSAL = "the disk of the follower has no room for these entries";

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The last entry that the follower had confirmed when it refused. */
    private long refusedAfter = Long.MIN_VALUE;

    private long refusedNanos;

    /** For the follower. Fails if it must refuse the request. */
    static void check(GroupMachine machine, AppendEntriesRequestProto request) throws IOException {
        if (request.getEntriesCount() > 0 && !machine.takesEntries(() -> entries(machine, request))) {
            throw new IOException(REFUSAL);
        }
    }

    private static DiskRoom.Entries entries(GroupMachine machine, AppendEntriesRequestProto request) {
        return DiskRoom.Entries.of(
                request.getEntriesList().stream()
                        .filter(entry -> machine.hasRecords(
                                RaftBytes.buffer(entry.getStateMachineLogEntry().getLogData())))
                        .mapToLong(LogEntryProto::getIndex)
                        .findFirst(),
                request.getLeaderCommit());
    }

    void failed(Throwable failure, long matchIndex) {
        if (String.valueOf(failure.getMessage()).contains(REFUSAL)) {
            refusedAfter = matchIndex;
            refusedNanos = System.nanoTime();
        }
    }

    /** Whether entries must wait. */
    boolean holdsBack(long matchIndex, boolean hasEntriesInFlight) {
        return matchIndex == refusedAfter && (hasEntriesInFlight || System.nanoTime() - refusedNanos < PAUSE_NANOS);
    }
}
