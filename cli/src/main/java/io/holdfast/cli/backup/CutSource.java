package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses the positions and ends of a backup, and copies the records between them. One thread takes cuts; any thread copies. */
interface CutSource extends AutoCloseable {
    /** Gets the scheduled records of one topic at a time. */
    interface Schedules {
        void store(Topic topic, Stream<ScheduledRecord> records) throws IOException;
    }

    BackupCut take(Schedules schedules) throws IOException;

    /**
     * @param id of the backup
     * @return null if the topic was deleted, and the backup must do without it
     */
    @Nullable
    Range copy(BackupCut.Log log, int partition, String id) throws IOException;

    /** Call it after the copy. Returns what the backup must store besides positions and ends, or null. */
    @Nullable
    CutPart finish(BackupCut cut) throws IOException;

    /** Call it after the copy. See {@link Snapshot#lacks}. */
    default @Nullable List<String> lacks() {
        return null;
    }

    @Override
    default void close() {}
}
