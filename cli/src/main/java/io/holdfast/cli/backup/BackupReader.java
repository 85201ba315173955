package io.holdfast.cli.backup;

import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the batches of one partition of a backup in order, and checks each of them. Fails if one is missing. */
final class BackupReader implements Closeable {
    private final Deque<BatchFile> files = new ArrayDeque<>();
    private final long end;
    private BatchFile.@Nullable Reader open;
    private long next;

    /** @param from start with the batch that has this offset, or with the first batch of the backup if that is later */
    BackupReader(BackupFolder folder, TopicPart topic, int partition, long from) throws IOException {
        Range range = topic.partitions().get(partition);
        this.end = range.end();
        this.next = Math.max(from, range.start());
        files.addAll(files(folder, topic, partition, next));
    }

    /**
     * The files with the records of a partition from this offset to the end of the backup.
     *
     * @throws IOException if records are missing
     */
    static List<BatchFile> files(BackupFolder folder, TopicPart topic, int partition, long from) throws IOException {
        Range range = topic.partitions().get(partition);
        long end = range.end();
        List<BatchFile> tail = range.tail() == null ? List.of() : folder.data(topic.partition(partition), range.tail());
        // No shared file crosses the first offset of a tail. Later backups continue there.
        List<BatchFile> files = Stream.concat(
                        folder.data(topic, partition).stream().filter(file -> file.first() < range.sharedEnd()),
                        tail.stream())
                .filter(file -> file.end() > from && file.first() < end)
                .toList();
        long next = from;
        for (BatchFile file : files) {
            if (file.first() > next) {
                break;
            }
            next = file.end();
        }
        if (next < end) {
            throw new IOException(
                    topic.name() + "/" + partition + " is damaged: no file has the record at offset " + next);
        }
        return files;
    }

    /**
     * The next batch; null after the last one. The first batch may start before the requested offset, and the last one end after the
     * backup.
     */
    @Nullable
    Frame next() throws IOException {
        while (next < end) {
            if (open == null) {
                open = files.remove().open();
            }
            Frame frame = open.next();
            if (frame == null) {
                open.close();
                open = null;
            } else if (frame.firstOffset() + frame.records() > next) {
                next = frame.firstOffset() + frame.records();
                return frame;
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            open.close();
        }
    }
}
