package io.holdfast.consensus.ratis.files;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/** Ratis' folder of a replica. */
public final class RaftFolder {
    private RaftFolder() {}

    public static Path of(Path storage, GroupId group) {
        return storage.resolve(group.uuid().toString());
    }

    /** Whether it has the file with the term and the vote. Ratis would take a folder without files for that of a new replica. */
    public static boolean hasVote(Path folder) {
        return !Files.notExists(KnownVote.fileIn(folder));
    }

    /**
     * Deletes Ratis' copy of the members with which the closed replica was last opened. Ratis keeps it until a change of members is applied,
     * and refuses to open the replica with other members meanwhile. But the node stores those members itself, with a checksum, and replaces
     * them if the replica must join again. Ratis writes a new copy, so the deletion needs no flush.
     */
    public static void forgetFirstMembers(Path folder) throws IOException {
        Files.deleteIfExists(folder.resolve("current").resolve("raft-meta.bootstrap"));
    }

    /**
     * Deletes the lock file of a replica that has failed to open. Ratis does not release the lock if it fails before it hands the folder to
     * the state machine, and would refuse the next attempt.
     */
    public static void unlock(Path folder) throws IOException {
        Files.deleteIfExists(lockIn(folder));
    }

    public static Path lockIn(Path folder) {
        return folder.resolve("in_use.lock");
    }

    /**
     * Checks all files of a closed replica whose log is in Ratis' files. Changes nothing.
     *
     * @param checkpointIndex -1 if the replica has no checkpoint
     * @throws DamagedLogException if the replica would not open
     */
    public static void verify(Path folder, long checkpointIndex) throws IOException {
        KnownVote.check(folder);
        KnownMembers.check(folder, checkpointIndex);
        RaftLogFiles.forEachAfter(folder, checkpointIndex, entry -> {});
        RaftLogFiles.verify(folder);
    }

    /** Looks for the damaged file after Ratis has failed to read the folder, because its errors name none. Null if none is found. */
    public static @Nullable DamagedLogException findDamage(Path folder) {
        try {
            KnownVote.check(folder);
            RaftLogFiles.verify(folder);
            KnownMembers.check(folder, RaftLog.INVALID_LOG_INDEX);
            return null;
        } catch (IOException e) {
            return e instanceof DamagedLogException damage ? damage : null;
        }
    }

    /** Creates it with a vote and without a log, for a replica from another engine. It is on disk when this returns. */
    public static void create(Path folder, long term, RaftPeerId votedFor) throws IOException {
        DurableDirectory.create(folder);
        try (RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(folder.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setLogCorruptionPolicy(RaftServerConfigKeys.Log.CorruptionPolicy.EXCEPTION)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build()) {
            storage.initialize();
            storage.getMetadataFile().persist(RaftStorageMetadata.valueOf(term, votedFor));
            KnownVote.copy(storage);
            DurableDirectory.force(storage.getStorageDir().getCurrentDir().toPath());
        }
        DurableDirectory.force(folder);
    }
}
