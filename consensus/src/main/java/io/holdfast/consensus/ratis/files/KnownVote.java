package io.holdfast.consensus.ratis.files;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.ReadErrors;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;

/**
 * Keeps a second copy of a replica's term and vote, with a checksum. Ratis stores them in {@code raft-meta} without a checksum. After a
 * flipped bit in that file, the replica could vote twice in a term.
 *
 * <p>The copy is written after {@code raft-meta} and before other nodes learn of the vote. An older copy is therefore normal. If the copy
 * is newer, {@code raft-meta} is damaged.
 */
public final class KnownVote {
    private static final String KIND = "vote";

    private KnownVote() {}

    /** Copies the values that Ratis has written last. The caller flushes the directory. Any thread. */
    public static void copy(RaftStorage storage) throws IOException {
        synchronized (storage) {
            RaftStorageMetadata vote = storage.getMetadataFile().getMetadata();
            copyOf(storage).write(vote.getTerm() + "_" + vote.getVotedFor());
        }
    }

    /**
     * @param group folder of the group
     * @throws DamagedLogException if {@code raft-meta} is unreadable, or has a different vote from the one the replica may have given
     */
    public static void check(Path group) throws IOException {
        Path file = fileIn(group);
        RaftStorageMetadata read = read(file);
        String copy = new NamedCopy(group.resolve("current"), KIND).read();
        if (copy == null) { // the group is new, or was created by an earlier version
            return;
        }
        int separator = copy.indexOf('_');
        long term = Long.parseLong(copy.substring(0, separator));
        String votedFor = copy.substring(separator + 1);
        boolean isSameVote =
                votedFor.isEmpty() || votedFor.equals(read.getVotedFor().toString());
        if (read.getTerm() < term || (read.getTerm() == term && !isSameVote)) {
            throw new DamagedLogException(file + " is damaged: it has term " + read.getTerm() + " and a vote for '"
                    + read.getVotedFor() + "', but its copy has term " + term + " and '" + votedFor + "'");
        }
    }

    static Path fileIn(Path group) {
        return group.resolve("current").resolve("raft-meta");
    }

    /** Ratis' own errors do not tell damage from other failures. */
    private static RaftStorageMetadata read(Path file) throws IOException {
        if (Files.notExists(file)) {
            throw new DamagedLogException(file + " is missing");
        }
        Properties values = new Properties();
        try {
            values.load(new StringReader(new String(ReadErrors.readAll(file), StandardCharsets.UTF_8)));
            String votedFor = values.getProperty("votedFor");
            if (votedFor == null) {
                throw new DamagedLogException(file + " is damaged: it has no vote");
            }
            return RaftStorageMetadata.valueOf(
                    Long.parseLong(values.getProperty("term", "")), RaftPeerId.valueOf(votedFor));
        } catch (IllegalArgumentException e) {
            throw new DamagedLogException(file + " is damaged: " + e.getMessage());
        }
    }

    private static NamedCopy copyOf(RaftStorage storage) {
        return new NamedCopy(storage.getStorageDir().getCurrentDir().toPath(), KIND);
    }
}
