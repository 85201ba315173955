package io.holdfast.cli.backup;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.config.DataDirectories;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A lock on a folder. The kernel holds it for as long as this process lives. */
record FolderHold(FileChannel channel) implements BackupStore.Hold {
    static FolderHold take(Path root) throws IOException {
        Optional<Path> data = DataDirectories.around(root);
        if (data.isPresent()) {
            throw new ConfigException("choose a folder outside of the data directory " + data.get()
                    + ": the backup would be deleted with the data of that node");
        }
        DurableDirectory.createPrivate(root);
        FileChannel channel =
                FileChannel.open(root.resolve(BackupStore.LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            throw new ConfigException("wait: another backup is being made in " + root);
        }
        return new FolderHold(channel);
    }

    @Override
    public void check() {}

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
