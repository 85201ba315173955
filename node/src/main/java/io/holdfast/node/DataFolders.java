package io.holdfast.node;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.metadata.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The folders of a data directory that a node creates only after it has stored its cluster in the state tables. */
final class DataFolders {
    /** The state tables themselves. */
    static final String STATE = "state";

    static final String RAFT = "raft";
    static final String JOURNAL = "journal";
    static final String PARTITIONS = "partitions";
    /** The index of subjects. It checks itself against the logs, so it needs no owner. */
    static final String SUBJECTS = "subjects";

    /** Objects on their way to the tier. A start deletes them. */
    static final String TIER = "tier";

    /** Version 0.4 has left this file where a node had formed a cluster of its own in the place of a member of another one. */
    static final String OTHER_CLUSTER = "other-cluster";

    /** The folders that writes wait for. */
    static final List<String> FLUSHED = List.of(RAFT, JOURNAL, PARTITIONS, STATE);

    private DataFolders() {}

    /** @throws ConfigException if the state tables are new, but the rest of the directory is not; or if they are those of a wrong cluster */
    static void checkHaveOwner(Path data, NodeIdentity identity) throws IOException {
        if (Files.exists(data.resolve(OTHER_CLUSTER))) {
            throw new ConfigException("run 'holdfast node repair " + data + " --rejoin': this node has formed a cluster"
                    + " of its own, but another cluster has a node with this id and address. The command sets aside the"
                    + " records that this node acknowledged alone");
        }
        if (identity.clusterId().isEmpty() && haveData(data)) {
            throw new ConfigException("run 'holdfast node repair " + data + "': the directory has data, but the state"
                    + " tables that belong to it are missing in " + data.resolve(STATE));
        }
    }

    static boolean haveData(Path data) throws IOException {
        return hasFiles(data.resolve(RAFT)) || hasFiles(data.resolve(JOURNAL)) || hasFiles(data.resolve(PARTITIONS));
    }

    /** Empty folders may be mount points. */
    private static boolean hasFiles(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.anyMatch(file -> !file.endsWith("lost+found"));
        }
    }
}
