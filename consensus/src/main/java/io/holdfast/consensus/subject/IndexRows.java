package io.holdfast.consensus.subject;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.storage.state.DerivedTable;
import io.holdfast.subject.SubjectKeys;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * The format of a partition's rows in the subject index. A chunk has up to 64 offsets of one subject, and never changes. Numbers in keys are
 * big-endian.
 *
 * <pre>
 * key                                                        value
 * group id, 0                                                {@link IndexCoverage}
 * group id, generation, subject, 0, 0, int64 last offset     for each earlier offset, its distance to the next one, as a varint
 * </pre>
 *
 * The subject is written as in {@link SubjectKeys}. The two zero bytes sort it before the subjects that have more tokens.
 */
final class IndexRows {
    private static final int CHUNK_OFFSETS = 64;
    private static final int VARINT_BYTES_MAX = 10;
    private static final int SUFFIX_BYTES = 2 + Long.BYTES;

    private IndexRows() {}

    static byte[] coverageKey(GroupId group) {
        return prefix(group, 0);
    }

    static byte[] prefix(GroupId group, int generation) {
        byte[] id = group.bytes();
        byte[] prefix = Arrays.copyOf(id, id.length + 1);
        prefix[id.length] = (byte) generation;
        return prefix;
    }

    /** Sorts before the chunks of all subjects at or after these bytes, and after those of the other subjects. */
    static byte[] bound(byte[] prefix, byte[] subject) {
        return ByteBuffer.allocate(prefix.length + subject.length)
                .put(prefix)
                .put(subject)
                .array();
    }

    static byte[] chunkKey(byte[] prefix, byte[] subject, long lastOffset) {
        return ByteBuffer.allocate(prefix.length + subject.length + SUFFIX_BYTES)
                .put(prefix)
                .put(subject)
                .putShort((short) 0)
                .putLong(lastOffset)
                .array();
    }

    static byte[] subject(byte[] prefix, byte[] chunkKey) {
        return Arrays.copyOfRange(chunkKey, prefix.length, chunkKey.length - SUFFIX_BYTES);
    }

    static long lastOffset(byte[] chunkKey) {
        return ByteBuffer.wrap(chunkKey).getLong(chunkKey.length - Long.BYTES);
    }

    /** @param offsets ascending, and after those that the subject has */
    static void addChunks(DerivedTable.Update update, byte[] prefix, byte[] subject, List<Long> offsets)
            throws IOException {
        for (int first = 0; first < offsets.size(); first += CHUNK_OFFSETS) {
            int last = Math.min(offsets.size(), first + CHUNK_OFFSETS) - 1;
            byte[] distances = new byte[(last - first) * VARINT_BYTES_MAX];
            CodedOutputStream out = CodedOutputStream.newInstance(distances);
            for (int i = last; i > first; i--) {
                out.writeUInt64NoTag(offsets.get(i) - offsets.get(i - 1));
            }
            update.put(
                    chunkKey(prefix, subject, offsets.get(last)), Arrays.copyOf(distances, out.getTotalBytesWritten()));
        }
    }

    /** The offsets of a chunk, ascending. */
    static long[] offsets(byte[] chunkKey, byte[] value) throws IOException {
        long[] offsets = new long[value.length + 1];
        int first = value.length;
        offsets[first] = lastOffset(chunkKey);
        for (CodedInputStream distances = CodedInputStream.newInstance(value); !distances.isAtEnd(); first--) {
            offsets[first - 1] = offsets[first] - distances.readUInt64();
        }
        return Arrays.copyOfRange(offsets, first, offsets.length);
    }
}
