package io.holdfast.storage.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Why a file of a log is opened. */
enum Access {
    /** To continue it as its only writer. What the checkpoint does not cover is cut off first. */
    WRITE,
    /** To read what the checkpoint covers. Another process may be writing. */
    READ;

    FileChannel open(Path file) throws IOException {
        try {
            return this == WRITE
                    ? FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)
                    : FileChannel.open(file, StandardOpenOption.READ);
        } catch (IOException e) {
            throw ReadErrors.of(file, e);
        }
    }

    /**
     * Opens a file whose start a checkpoint covers.
     *
     * @throws DamagedLogException if it is missing, or shorter than the checkpoint says
     */
    FileChannel open(Path file, long bytes) throws IOException {
        if (!Files.exists(file)) {
            throw new DamagedLogException("the checkpoint names " + file + " but it is not there");
        }
        FileChannel channel = open(file);
        boolean opened = false;
        try {
            long size = channel.size();
            if (size < bytes) {
                throw new DamagedLogException(file + " has " + size + " bytes, but the checkpoint has " + bytes);
            }
            if (this == WRITE) {
                channel.truncate(bytes);
            }
            opened = true;
            return channel;
        } finally {
            if (!opened) {
                channel.close();
            }
        }
    }
}
