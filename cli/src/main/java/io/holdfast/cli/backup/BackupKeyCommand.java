package io.holdfast.cli.backup;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.Output;
import java.io.IOException;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Key files for encrypted backups. */
@Command(name = "key", description = "Creates and rotates the keys of encrypted backups.")
final class BackupKeyCommand extends CommandGroup {
    @Command(description = "Writes a new key file, for --key-file.")
    int create(@Parameters(paramLabel = "FILE", description = "The key file. It must not exist.") Path file)
            throws IOException {
        BackupKey key = BackupKey.random();
        key.create(file);
        Output.line("wrote key " + key + " to " + file
                + ". Keep a copy apart from the backups: no restore works without it");
        return 0;
    }

    @Command(description = "Adds a key for new files. The older keys stay, because older files need them.")
    int rotate(@Parameters(paramLabel = "FILE", description = "The key file.") Path file) throws IOException {
        BackupKey key = BackupKey.random();
        key.addTo(file);
        Output.line("added key " + key + " to " + file + ". Replace your copies of the file");
        return 0;
    }
}
