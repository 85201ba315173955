package io.holdfast.node.replica;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Comparators;
import io.holdfast.consensus.raft.EntryId;
import io.holdfast.consensus.raft.GroupId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * A file with one committed entry for each of some groups. It is overwritten in place and never flushed. Each row stays true for ever, so
 * any mixture of old, new and damaged rows is safe. One thread at a time.
 *
 * <pre>
 * row: group (16 bytes) | term (8) | index (8) | CRC-32C of the node's incarnation and these 32 bytes (4)
 * </pre>
 */
record CommitFile(Path path, String incarnation) {
    private static final int ROW_BYTES = 36;

    Map<GroupId, EntryId> read() throws IOException {
        Map<GroupId, EntryId> commits = new HashMap<>();
        ByteBuffer rows = ByteBuffer.wrap(Files.exists(path) ? Files.readAllBytes(path) : new byte[0]);
        while (rows.remaining() >= ROW_BYTES) {
            GroupId group = new GroupId(new UUID(rows.getLong(), rows.getLong()));
            EntryId entry = new EntryId(rows.getLong(), rows.getLong());
            if (checksum(rows) == rows.getInt()) {
                commits.merge(group, entry, Comparators::max);
            }
        }
        return commits;
    }

    void write(Map<GroupId, EntryId> commits) throws IOException {
        ByteBuffer rows = ByteBuffer.allocate(commits.size() * ROW_BYTES);
        commits.forEach((group, entry) -> {
            rows.put(group.bytes()).putLong(entry.term()).putLong(entry.index());
            rows.putInt(checksum(rows));
        });
        Files.write(path, rows.array(), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    }

    /** Of the row whose checksum comes next in the buffer. */
    private int checksum(ByteBuffer rows) {
        int bytes = ROW_BYTES - Integer.BYTES;
        CRC32C sum = new CRC32C();
        sum.update(incarnation.getBytes(UTF_8));
        sum.update(rows.array(), rows.position() - bytes, bytes);
        return (int) sum.getValue();
    }
}
