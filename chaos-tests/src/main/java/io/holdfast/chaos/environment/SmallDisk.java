package io.holdfast.chaos.environment;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** A separate disk for the data of one node. It is small, so that it can be filled, and in memory. Only inside a {@link Sandbox}. */
final class SmallDisk {
    private static final String BALLAST = "ballast";
    private static final int PAGE_BYTES = 4096;

    private final Path data;
    private final int mebibytes;

    /** @param data existing folder, which becomes the root of the disk */
    SmallDisk(Path data, int mebibytes) throws IOException {
        this.data = data;
        this.mebibytes = mebibytes;
        mount();
    }

    private void mount() throws IOException {
        Commands.run("mount", "-t", "tmpfs", "-o", "size=" + mebibytes + "m", "none", data.toString());
    }

    /** Replaces the disk by an empty one. */
    void replace() throws IOException {
        Commands.run("umount", data.toString());
        mount();
    }

    void fill(long bytesLeft) throws IOException {
        byte[] block = new byte[1 << 20];
        FileStore disk = Files.getFileStore(data);
        try (OutputStream out = new FileOutputStream(data.resolve(BALLAST).toFile(), true)) {
            for (long free = disk.getUsableSpace(); free > bytesLeft; free = disk.getUsableSpace()) {
                out.write(block, 0, (int) Math.min(block.length, free - bytesLeft));
            }
        } catch (IOException e) {
            if (disk.getUsableSpace() >= PAGE_BYTES) {
                throw e;
            }
        }
    }

    /** Reverses {@link #fill}. */
    void free() throws IOException {
        Files.deleteIfExists(data.resolve(BALLAST));
    }
}
