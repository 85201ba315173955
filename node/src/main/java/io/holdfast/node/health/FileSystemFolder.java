package io.holdfast.node.health;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A file system that a node writes to, and the first of the node's folders on it. */
public record FileSystemFolder(FileStore store, Path path) {

    /**
     * One for each file system. The first is that of the data directory.
     *
     * @param folders of the data directory; each may be a mount point or a link
     */
    public static List<FileSystemFolder> of(Path data, List<String> folders) throws IOException {
        Map<FileStore, Path> first = new LinkedHashMap<>(Map.of(Files.getFileStore(data), data));
        for (String name : folders) {
            Path folder = data.resolve(name);
            if (Files.isDirectory(folder)) {
                first.putIfAbsent(Files.getFileStore(folder), folder);
            }
        }
        return first.entrySet().stream()
                .map(one -> new FileSystemFolder(one.getKey(), one.getValue()))
                .toList();
    }

    /** 0 if the disk cannot be measured, because the node must not rely on it then. */
    public long freeBytes() {
        try {
            return store.getUsableSpace();
        } catch (IOException e) {
            return 0;
        }
    }

    /** 0 if it is unknown. */
    public long totalBytes() {
        try {
            return store.getTotalSpace();
        } catch (IOException e) {
            return 0;
        }
    }
}
