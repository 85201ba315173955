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
    static final String RAFT = "raft";
    static final String JOURNAL = "journal";
    static final String PARTITIONS = "partitions";
    /** The index of subjects. It checks itself against the logs, so it needs no owner. */
    static final String SUBJECTS = "subjects";

    private DataFolders() {}

    /** @throws ConfigException if the state tables are new, but the rest of the directory is not */
    static void checkHaveOwner(Path data, NodeIdentity identity) throws IOException {
        if (!identity.clusterId().isEmpty()) {
            return;
        }
        for (String part : List.of(RAFT, JOURNAL, PARTITIONS)) {
            if (hasFiles(data.resolve(part))) {
                throw new ConfigException("restore the folder 'state' of " + data + ", or move the whole directory away"
                        + " so that the node copies its replicas from other nodes: '" + part + "' has data, but the"
                        + " state tables that belong to it are missing");
            }
        }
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
