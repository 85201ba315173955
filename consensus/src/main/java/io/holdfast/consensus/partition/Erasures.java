package io.holdfast.consensus.partition;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.FailedWriteException;
import io.holdfast.storage.log.OffsetRange;
import io.holdfast.storage.log.OwnFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The replicas of a node whose files can still have the bytes of erased records. Each has an empty file with the UUID of its group, from
 * before a checkpoint includes the erasure until the bytes are gone. A restart forgets only the offsets. Any thread.
 */
public final class Erasures {
    private static final Pattern NAME = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    private final Path folder;
    private final Map<GroupId, OffsetRange> waiting = new HashMap<>();

    Erasures(Path folder) throws IOException {
        this.folder = folder;
        for (Path file : OwnFiles.in(folder, NAME)) {
            waiting.put(new GroupId(UUID.fromString(file.getFileName().toString())), anyOffset());
        }
    }

    static OffsetRange anyOffset() {
        return new OffsetRange(0, Long.MAX_VALUE);
    }

    /** @param offsets include those of the erased records */
    synchronized void add(GroupId group, OffsetRange offsets) throws IOException {
        if (Files.notExists(file(group))) {
            try {
                DurableDirectory.create(folder);
                Files.createFile(file(group));
                DurableDirectory.force(folder);
            } catch (IOException e) {
                throw new FailedWriteException(e.toString(), e);
            }
        }
        waiting.merge(
                group,
                offsets,
                (one, other) ->
                        new OffsetRange(Math.min(one.from(), other.from()), Math.max(one.until(), other.until())));
    }

    private Path file(GroupId group) {
        return folder.resolve(group.uuid().toString());
    }

    /** The groups with erasures that nobody has taken. */
    public synchronized Set<GroupId> waiting() {
        return Set.copyOf(waiting.keySet());
    }

    /** The offsets of a waiting group. Later erasures wait again. */
    public synchronized OffsetRange take(GroupId group) {
        return Objects.requireNonNull(waiting.remove(group));
    }

    /** The bytes at the offsets that were taken are gone. */
    public synchronized void done(GroupId group) throws IOException {
        if (!waiting.containsKey(group)) {
            Files.deleteIfExists(file(group));
        }
    }
}
