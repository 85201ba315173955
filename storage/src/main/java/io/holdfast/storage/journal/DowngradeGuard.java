package io.holdfast.storage.journal;

import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A file that makes a version without {@link JournalRewrite} refuse the journal, and change nothing. It exists while a replacement is not finished.
 * Such a version ignores the replacement, so it would miss entries, or take the journal for damaged. It reads this file first, and finds a
 * record of a newer version.
 */
final class DowngradeGuard {
    static final String NAME = "0000000000-0000000000000000-0000000000000000.journal";

    private DowngradeGuard() {}

    static void place(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        Path incomplete = Path.of(path + JournalRewrite.INCOMPLETE);
        try (JournalFile file = JournalFile.open(path, incomplete)) {
            Batch batch = new Batch();
            batch.unknownRecord();
            file.append(batch, file.firstSequence());
        }
        Files.move(incomplete, path, StandardCopyOption.ATOMIC_MOVE);
        DurableDirectory.force(folder);
    }

    static void remove(Path folder) throws IOException {
        Path path = folder.resolve(NAME);
        if (Files.exists(path)) {
            DurableDirectory.force(folder); // a process may have ended before it flushed the replacement's name
            Files.delete(path);
            DurableDirectory.force(folder);
        }
    }
}
