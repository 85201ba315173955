package io.holdfast.storage.tier;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;

/** A store that also reads objects of unknown size, and takes over files without a needless copy. */
public interface WholeObjects extends ObjectStore {
    /** @throws java.nio.file.NoSuchFileException if there is no such object */
    InputStream open(String name) throws IOException;

    /** A local file to write, and then to {@link #move} into this folder, or to delete. One for each folder at a time. */
    Path scratch(String folder) throws IOException;

    /** Like {@link #put}, but the file is gone afterwards. */
    void move(Path scratch, String name) throws IOException;
}
