package io.holdfast.consensus.partition;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.CopiedFile;
import io.holdfast.internal.v1.FetchCheckpointRequest;
import io.holdfast.internal.v1.FetchCheckpointResponse;
import io.holdfast.internal.v1.FileChunk;
import io.holdfast.internal.v1.PartitionCheckpoint;
import io.holdfast.storage.log.CheckpointFiles;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.log.DamagedLogException;
import io.holdfast.storage.log.LargeFiles;
import io.holdfast.storage.log.LogIdentity;
import io.holdfast.storage.log.SegmentFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Receives a checkpoint from another replica, in one or more transfers. Each brings what has changed at the sender since the one before. So
 * the last one is short, however large the partition is, and the sender need not keep its Raft log for long. One thread.
 */
final class CheckpointCopy implements Closeable {
    private final GroupId group;
    private final Path folder;
    private final CheckpointRows tables;
    /** Bytes of the segments that are on disk here. */
    private final Map<String, Long> copied = new TreeMap<>();

    /** Bytes of the segments that earlier transfers have verified. */
    private final Map<String, Long> verified = new TreeMap<>();

    private @Nullable PartitionCheckpoint checkpoint;
    private boolean isComplete;
    private boolean isOutdated;
    private @Nullable String fileName;
    private @Nullable FileChannel file;

    /** @param folder is empty */
    CheckpointCopy(GroupId group, Path folder, CheckpointRows tables) {
        this.group = group;
        this.folder = folder;
        this.tables = tables;
    }

    /** Begins a transfer, and asks for what is missing. The rows of the transfer before must be deleted. */
    FetchCheckpointRequest begin(long minIndex) {
        FetchCheckpointRequest.Builder request = FetchCheckpointRequest.newBuilder()
                .setGroupId(UnsafeByteOperations.unsafeWrap(group.bytes()))
                .setMinIndex(minIndex)
                .setRepeats(true)
                .setLogFolder(checkpoint == null ? "" : checkpoint.getLogFolder());
        copied.forEach((name, bytes) ->
                request.addCopiedFiles(CopiedFile.newBuilder().setFile(name).setBytes(bytes)));
        isComplete = false;
        return request.build();
    }

    /** The room that a part takes on disk. For the first part, the room that the files of the whole transfer take. */
    long bytesNeeded(FetchCheckpointResponse part) {
        if (!part.hasStart()) {
            return part.getSerializedSize();
        }
        return SegmentFiles.of(folder, CheckpointRows.toLog(part.getStart().getPartition())).stream()
                .mapToLong(one -> one.bytes()
                        - copied.getOrDefault(String.valueOf(one.file().getFileName()), 0L))
                .sum();
    }

    void take(FetchCheckpointResponse part) throws IOException {
        switch (part.getPartCase()) {
            case START -> checkpoint = part.getStart().getPartition();
            case CHUNK -> write(part.getChunk());
            case ROWS -> tables.copy(rowsGeneration(), part.getRows().getRowsList());
            case END -> {
                isComplete = true;
                isOutdated = part.getEnd().getOutdated();
            }
            default -> throw new IOException("unknown part of a checkpoint");
        }
    }

    private void write(FileChunk chunk) throws IOException {
        ByteString data = chunk.getData();
        if (Checksums.crc32c(data.asReadOnlyByteBuffer()) != chunk.getCrc()) {
            throw new IOException(
                    "the checksum of a chunk of " + chunk.getFile() + " is wrong: it was damaged in transfer");
        }
        FileChannel to = file;
        if (to == null || !chunk.getFile().equals(fileName)) {
            closeFile();
            to = open(chunk);
            file = to;
            fileName = chunk.getFile();
        }
        if (to.position() != chunk.getPosition()) {
            throw new IOException("the chunks of " + chunk.getFile() + " arrived out of order");
        }
        ByteBuffer bytes = data.asReadOnlyByteBuffer();
        while (bytes.hasRemaining()) {
            to.write(bytes);
        }
        if (LargeFiles.isFlushDue(chunk.getPosition(), to.position())) {
            to.force(false);
        }
    }

    private FileChannel open(FileChunk first) throws IOException {
        FileChannel opened = FileChannel.open(
                folder.resolve(SegmentFiles.checkName(first.getFile())),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        if (first.getPosition() == 0) {
            opened.truncate(0);
            verified.remove(first.getFile());
        }
        return opened.position(opened.size());
    }

    /**
     * Ends a transfer. Its files are then on disk, and match the checksums that were made when their records were written.
     *
     * @return whether another transfer is needed, because the sender has taken newer checkpoints meanwhile
     * @throws IOException if the transfer was incomplete, or the copy is damaged
     */
    boolean end() throws IOException {
        closeFile();
        if (!isComplete || checkpoint == null) {
            throw new IOException("the checkpoint is incomplete: the sender ended the transfer early");
        }
        deleteOthers(checkpoint);
        verify(checkpoint);
        return isOutdated;
    }

    /** The checksum of a chunk says nothing about the sender's disk, and a sender of an earlier version does not verify its files. */
    private void verify(PartitionCheckpoint received) throws IOException {
        LogIdentity identity = new LogIdentity(group.topicId(), group.partition());
        try (CheckpointFiles files = CheckpointFiles.open(folder, identity, CheckpointRows.toLog(received))) {
            for (CheckpointFiles.OpenSegment segment : files.segments()) {
                segment.verify(verified.getOrDefault(segment.data().name(), 0L));
                verified.put(segment.data().name(), segment.data().bytes());
            }
        } catch (DamagedLogException e) { // the replica here is not damaged
            throw new IOException("the copy is not used; run holdfast scrub to check its source: " + e.getMessage());
        }
    }

    /** Deletes files that this checkpoint does not name any more. */
    private void deleteOthers(PartitionCheckpoint current) throws IOException {
        Set<Path> named = new HashSet<>();
        SegmentFiles.of(folder, CheckpointRows.toLog(current)).forEach(part -> named.add(part.file()));
        copied.keySet().removeIf(name -> !named.contains(folder.resolve(name)));
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, file -> !named.contains(file))) {
            for (Path unneeded : files) {
                Files.delete(unneeded);
            }
        }
    }

    PartitionCheckpoint checkpoint() {
        PartitionCheckpoint received = checkpoint;
        if (received == null) {
            throw new IllegalStateException("no checkpoint has been received");
        }
        return received;
    }

    /** The generation of the received rows. It differs from the one in use, which belongs to an earlier checkpoint. */
    long rowsGeneration() {
        return checkpoint().getAppliedIndex();
    }

    private void closeFile() throws IOException {
        FileChannel open = file;
        String name = fileName;
        if (open != null && name != null) {
            open.force(true);
            if (SegmentFiles.isData(name)) {
                copied.put(name, open.size());
            }
            open.close();
            file = null;
        }
    }

    @Override
    public void close() throws IOException {
        closeFile();
    }
}
