package io.holdfast.consensus.ratis.files;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;

/** Ratis' folder of a replica. */
public final class RaftFolder {
    private RaftFolder() {}

    public static Path of(Path storage, GroupId group) {
        return storage.resolve(group.uuid().toString());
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
