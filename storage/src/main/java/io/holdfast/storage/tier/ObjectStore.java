package io.holdfast.storage.tier;

import com.google.common.io.ByteSource;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Objects with names such as {@code a/b/c}. An object is complete and durable, or it does not exist. Thread-safe. Each call can block for
 * long, and a call that fails can still take effect, also later. {@code toString} is the place as the user named it.
 */
public interface ObjectStore extends Closeable {
    void put(String name, ByteSource content) throws IOException;

    /**
     * The stream ends early only if the object does. Any other answer of the store is an exception.
     *
     * @param bytes above 0
     * @throws java.nio.file.NoSuchFileException if there is no such object
     */
    InputStream read(String name, long position, long bytes) throws IOException;

    /** Has no effect if there is no such object. */
    void delete(String name) throws IOException;

    /** Like {@link #delete}, but fails if the store keeps an old version of the object. */
    default void erase(String name) throws IOException {
        delete(name);
    }

    /**
     * The names of some objects below a folder, at any depth. Empty only if it has none.
     *
     * @param folder ends with a slash
     */
    List<String> list(String folder, int namesMax) throws IOException;

    /**
     * What is directly in a folder, without the folder's name. The names of folders end with a slash.
     *
     * @param folder is empty, or ends with a slash
     */
    List<String> children(String folder) throws IOException;

    /** The first parts of all names that have a slash. */
    default List<String> topFolders() throws IOException {
        return children("").stream()
                .filter(name -> name.endsWith("/"))
                .map(name -> name.substring(0, name.length() - 1))
                .toList();
    }
}
