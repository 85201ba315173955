package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.client.HoldfastClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Restores the retained messages and sessions of MQTT, from the backup that has the positions of groups. They belong to no topic, so they
 * come only with the whole cluster. What the cluster has already stays.
 */
final class SessionRestore {
    private final BackupFolder folder;
    private final @Nullable Snapshot source;

    SessionRestore(BackupFolder folder, RestoreChoice choice) {
        this.folder = folder;
        this.source = choice.isWhole() ? choice.positions() : null;
    }

    /** A line with the numbers, or none if there is nothing to restore. */
    List<String> plan() {
        return source == null ? List.of() : source.sessionsText().stream().toList();
    }

    /** @throws IOException if a file is missing or damaged */
    void check() throws IOException {
        if (source != null) {
            folder.checkItems(source);
        }
    }

    /**
     * Call it after the records, which limit the positions. Call it before the queue groups, because the cluster deletes the group of a
     * shared subscription that no session has.
     *
     * @param progress gets the refusals
     */
    void run(HoldfastClient client, GroupRestore progress) throws IOException {
        if (source == null) {
            return;
        }
        // Older nodes refuse the ids, and must still take the backups that were made from them.
        List<Long> topicIds = CutPart.in(source).time().isEmpty()
                ? List.of()
                : source.topics().stream().map(Snapshot.TopicPart::topicId).toList();
        try {
            // First, because a session can have a retained message in flight.
            restore(
                    "retained messages",
                    folder.retained(source.id()),
                    source.retained(),
                    client.backups()::restoreRetained,
                    progress);
            restore(
                    "sessions",
                    folder.sessions(source.id()),
                    source.sessions(),
                    sessions -> client.backups().restoreSessions(sessions, topicIds),
                    progress);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    private static void restore(
            String what,
            ItemFile file,
            @Nullable ItemsPart part,
            ToIntFunction<List<byte[]>> call,
            GroupRestore progress) {
        if (part == null) {
            return;
        }
        progress.attempt(what, List.of(), () -> {
            try {
                long restored = file.restore(part, call);
                long others = part.count() - restored;
                Output.line("restored " + restored + " " + what
                        + (others == 0 ? "" : "; " + others + " more are in the cluster already, or have expired"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
