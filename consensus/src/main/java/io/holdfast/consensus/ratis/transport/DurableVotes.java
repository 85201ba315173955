package io.holdfast.consensus.ratis.transport;

import io.holdfast.consensus.ratis.RatisMachine;
import io.holdfast.consensus.ratis.files.KnownVote;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Makes terms and votes survive a power failure. Ratis 3.3 writes them to a new file, flushes it and renames it, but continues before the
 * rename is on disk. After a power failure, the replica could vote again in the same term, or let a former leader replace entries that it
 * has acknowledged. This class therefore flushes the directory first: before a replica takes anything from the leader of a new term,
 * before it answers a vote request, and before a candidate asks others for their votes. A term that Ratis learns from a reply has no
 * effect on other nodes until one of these follows. Any thread; only {@link #isDurable} does not block.
 */
final class DurableVotes {
    private DurableVotes() {}

    /** Whether both this term and the current one of the replica are on disk. */
    static boolean isDurable(RaftServer.Division division, long term) {
        return Math.max(term, division.getInfo().getCurrentTerm())
                <= RatisMachine.of(division).durableTerm().get();
    }

    /**
     * Returns when the term of a leader is on disk. Ratis would store the term and the entries or the checkpoint in one call, so it first
     * gets an append that has only the term.
     */
    static void learn(RaftServer.Division division, RaftRpcRequestProto leader, long term) throws IOException {
        if (isDurable(division, term)) {
            return;
        }
        if (term >= division.getInfo().getCurrentTerm()) { // it also ends an election of this term
            division.getRaftServer()
                    .appendEntries(AppendEntriesRequestProto.newBuilder()
                            .setServerRequest(leader)
                            .setLeaderTerm(term)
                            .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                            .setInitializing(true)
                            .build());
        }
        flush(division);
    }

    /**
     * @throws IOException if the vote may not be durable, so that the caller must not send it. If the disk failed, the process stops too
     */
    static void flush(RaftServer.Division division) throws IOException {
        long term = storedTerm(division);
        RatisMachine running = RatisMachine.of(division);
        KnownVote.copy(division.getRaftStorage());
        flush(division.getRaftStorage().getStorageDir().getCurrentDir().toPath(), running.machine()::diskFailed);
        running.durableTerm().accumulateAndGet(term, Math::max);
    }

    /** If Ratis has failed to write a term, it keeps the term and never tries again. It has then sent no vote in that term. */
    private static long storedTerm(RaftServer.Division division) throws IOException {
        RaftStorageMetadataFile file = division.getRaftStorage().getMetadataFile();
        synchronized (
                division) { // Ratis changes its role, and the term of all roles but the candidate, under this lock
            if (division.getInfo().isCandidate()) { // its election may be writing the same temporary file
                return file.getMetadata().getTerm();
            }
            long term = division.getInfo().getCurrentTerm();
            if (file.getMetadata().getTerm() < term) {
                file.persist(RaftStorageMetadata.valueOf(term, division.getId()));
            }
            return term;
        }
    }

    static void flush(Path folder, Consumer<IOException> onDiskFailure) throws IOException {
        try {
            DurableDirectory.force(folder);
        } catch (ClosedByInterruptException | FileSystemException e) {
            // The election is over, or the replica is being closed; the flush did not run, but the disk did not fail.
            throw e;
        } catch (IOException e) {
            onDiskFailure.accept(e);
            throw e;
        }
    }
}
