package io.holdfast.consensus.ratis.files;

import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.ReadErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * A file of a Raft log in Ratis' format. It starts with {@code RaftLog1}. Each entry consists of its length (a varint), its bytes, and the
 * CRC-32C of both. Preallocated zeros follow the last entry. Ratis flushes a file before it closes it, and then renames it so that the name
 * includes the last index.
 *
 * @param lastIndex null for the file that Ratis appends to
 */
public record RaftLogFile(
        Path path, long firstIndex, @Nullable Long lastIndex) {
    private static final Pattern NAME = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    /**
     * Where the entries of a file end.
     *
     * @param index of the last entry
     * @param position byte after the last entry
     * @param torn whether other bytes than zeros follow {@code position}, as when a power failure left part of another entry
     */
    record End(long index, int position, boolean torn) {}

    /** The file with this path; null if it is not a file of a Raft log. */
    public static @Nullable RaftLogFile of(Path path) {
        Matcher name = NAME.matcher(path.getFileName().toString());
        if (!name.matches()) {
            return null;
        }
        return name.group(1) != null
                ? new RaftLogFile(path, Long.parseLong(name.group(1)), null)
                : new RaftLogFile(path, Long.parseLong(name.group(2)), Long.parseLong(name.group(3)));
    }

    /**
     * Passes all entries to the callback, in order. A closed file can end before the last index in its name: Ratis was about to rename it
     * when the process ended, because entries of a new leader were to replace the others.
     *
     * @throws DamagedLogException if an entry is unreadable and the bytes show that it was once flushed
     */
    public End read(Consumer<LogEntryProto> consumer) throws IOException {
        byte[] bytes = ReadErrors.readAll(path);
        int headerBytes = Arrays.mismatch(bytes, HEADER);
        if (headerBytes >= 0 && headerBytes < HEADER.length) {
            if (lastIndex == null && TornEntry.isZero(bytes, headerBytes, bytes.length)) {
                return new End(firstIndex - 1, 0, false); // Ratis had not written any entry yet
            }
            throw new DamagedLogException(path + " does not start with the header of a Raft log");
        }
        int at = HEADER.length;
        long next = firstIndex;
        while (lastIndex == null || next <= lastIndex) {
            int end = endOfWhole(bytes, at);
            if (end < 0) {
                break;
            }
            LogEntryProto entry = entry(bytes, at, end);
            if (entry.getIndex() != next) {
                throw new DamagedLogException(path + " has entry " + entry.getIndex() + " instead of entry " + next);
            }
            consumer.accept(entry);
            at = end;
            next++;
        }
        boolean torn = !TornEntry.isZero(bytes, at, bytes.length);
        boolean ends = next > firstIndex && at == bytes.length; // Ratis truncates a file before it renames it
        if (lastIndex != null ? next <= lastIndex && !ends : torn && !TornEntry.isAt(bytes, at, next)) {
            throw new DamagedLogException("entry " + next + " at byte " + at + " of " + path + " is damaged");
        }
        return new End(next - 1, at, torn);
    }

    /** Renames the file so that its name says that it ends with this entry. */
    RaftLogFile endingWith(long index) throws IOException {
        Path renamed = path.resolveSibling("log_" + firstIndex + "-" + index);
        Files.move(path, renamed, StandardCopyOption.ATOMIC_MOVE);
        return new RaftLogFile(renamed, firstIndex, index);
    }

    /** The position after the entry that starts here and its checksum; -1 if there is no complete entry. */
    private static int endOfWhole(byte[] bytes, int at) throws IOException {
        if (at == bytes.length || bytes[at] == 0) {
            return -1;
        }
        try {
            CodedInputStream in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
            int length = in.readRawVarint32();
            long sum = (long) at + in.getTotalBytesRead() + length;
            if (length <= 0 || sum + Integer.BYTES > bytes.length) {
                return -1;
            }
            return checksum(bytes, at, (int) sum) == ByteBuffer.wrap(bytes).getInt((int) sum)
                    ? (int) sum + Integer.BYTES
                    : -1;
        } catch (InvalidProtocolBufferException e) { // the bytes are not a valid length
            return -1;
        }
    }

    private static LogEntryProto entry(byte[] bytes, int at, int end) throws IOException {
        CodedInputStream in = CodedInputStream.newInstance(bytes, at, end - Integer.BYTES - at);
        in.readRawVarint32();
        return LogEntryProto.parseFrom(in);
    }

    static int checksum(byte[] bytes, int from, int to) {
        return Checksums.crc32c(ByteBuffer.wrap(bytes, from, to - from));
    }
}
