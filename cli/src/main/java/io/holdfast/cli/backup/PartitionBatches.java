package io.holdfast.cli.backup;

import com.google.common.collect.RangeSet;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.RestoreChoice.Source;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the batches of a partition in order from the backups that have it. An offset gets its record from the first backup that has one
 * there. Offsets without records are left out. For one thread.
 */
final class PartitionBatches implements Closeable {
    private final List<Cursor> cursors = new ArrayList<>();
    private long next;

    /** @param backups the same topic in one or more backups, oldest first */
    PartitionBatches(BackupFolder folder, List<Source> backups, int partition, long from, long until)
            throws IOException {
        next = from;
        long sharedEnd = from;
        for (Source source : backups) {
            TopicPart topic = source.topic();
            if (partition < topic.partitions().size()) {
                Range range = topic.partitions().get(partition);
                long start = Math.max(sharedEnd, range.start());
                long end = Math.min(until, range.end());
                if (start < end) {
                    cursors.add(new Cursor(
                            new BackupReader(folder, topic, partition, start),
                            source.isLeftOut(),
                            source.relayed().apply(partition),
                            start,
                            end));
                }
                sharedEnd = Math.max(from, range.sharedEnd()); // a later backup has the transactions that were open
            }
        }
    }

    /** Null after the last batch. */
    @Nullable
    Frame next() throws IOException {
        Frame first = null;
        for (Cursor cursor : cursors) {
            Frame head = cursor.peek(next);
            if (head != null && (first == null || head.firstOffset() < first.firstOffset())) {
                first = head;
            }
        }
        if (first != null) {
            next = first.end();
        }
        return first;
    }

    @Override
    public void close() throws IOException {
        for (Cursor cursor : cursors) {
            cursor.reader.close();
        }
    }

    private static final class Cursor {
        private final BackupReader reader;
        private final Predicate<Frame> isLeftOut;
        private final RangeSet<Long> relayed;
        private final long start;
        private final long end;
        private @Nullable Frame head = Frame.gap(0, 0);

        Cursor(BackupReader reader, Predicate<Frame> isLeftOut, RangeSet<Long> relayed, long start, long end) {
            this.relayed = relayed;
            this.isLeftOut = isLeftOut;
            this.reader = reader;
            this.start = start;
            this.end = end;
        }

        /** The first batch from an offset on; null if there is none. */
        @Nullable
        Frame peek(long offset) throws IOException {
            long from = Math.max(start, offset);
            while (head != null && Math.max(from, head.firstOffset()) < end) {
                if (head.end() > from) {
                    head = head.between(from, end).without(relayed);
                    if (!head.isGap() && !isLeftOut.test(head)) {
                        return head;
                    }
                }
                head = reader.next();
            }
            return null;
        }
    }
}
