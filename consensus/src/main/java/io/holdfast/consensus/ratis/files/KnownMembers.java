package io.holdfast.consensus.ratis.files;

import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.ReadErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Keeps a checksum of {@code raft-meta.conf}, the file in which Ratis stores the members of a group after each change. Ratis itself stores
 * no checksum. After a flipped bit, or without the file, it could count votes of nodes that are not members.
 *
 * <p>The checksum is stored after the file, together with the Raft index of the change. The file can therefore belong to a later change
 * than the checksum. It can also belong to an earlier one: after a start, Ratis stores each change after the checkpoint again.
 */
public final class KnownMembers {
    private static final String FILE = "raft-meta.conf";

    private KnownMembers() {}

    /** Updates the checksum after Ratis has written its file. Any thread. */
    public static void copy(RaftStorage storage) throws IOException {
        Path file = folder(storage).resolve(FILE);
        synchronized (storage) {
            if (Files.exists(file)) {
                byte[] bytes = ReadErrors.readAll(file);
                copyIn(folder(storage))
                        .write(LogEntryProto.parseFrom(bytes).getIndex() + "_" + NamedCopy.checksum(bytes));
            }
        }
    }

    /**
     * Checks the file against its checksum.
     *
     * @param group folder of the group
     * @param checkpointIndex the last entry of the replica's checkpoint; -1 if it has none. The Raft log has all later changes
     * @throws DamagedLogException if the file is damaged
     */
    public static void check(Path group, long checkpointIndex) throws IOException {
        Path current = group.resolve("current");
        Path file = current.resolve(FILE);
        String copy = copyIn(current).read();
        boolean exists = Files.exists(file);
        byte[] bytes = exists ? ReadErrors.readAll(file) : new byte[0];
        long stored = indexOf(bytes);
        if (copy == null) { // the group is new, or was created by an earlier version
            if (exists && stored < 0) {
                throw damaged(file);
            }
            return;
        }
        int separator = copy.indexOf('_');
        long index = Long.parseLong(copy.substring(0, separator));
        boolean isOtherChange = stored > index || (stored < index && stored > checkpointIndex);
        if (!isOtherChange && !NamedCopy.checksum(bytes).equals(copy.substring(separator + 1))) {
            throw damaged(file);
        }
    }

    private static DamagedLogException damaged(Path file) {
        return new DamagedLogException(file + " is damaged");
    }

    /** Raft index of the change; -1 if the bytes are not a change of members. */
    private static long indexOf(byte[] bytes) {
        try {
            LogEntryProto change = LogEntryProto.parseFrom(bytes);
            return change.getConfigurationEntry().getPeersCount() > 0 ? change.getIndex() : -1;
        } catch (InvalidProtocolBufferException e) {
            return -1;
        }
    }

    private static NamedCopy copyIn(Path current) {
        return new NamedCopy(current, "members");
    }

    private static Path folder(RaftStorage storage) {
        return storage.getStorageDir().getCurrentDir().toPath();
    }
}
