package io.holdfast.node.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the data directory in which a path lies. Operators and commands delete such a directory as a whole, so it is no place for other data. */
public final class DataDirectories {
    private DataDirectories() {}

    /** The data directory of any node, also a stopped one, that has this path or its target. The path need not exist. */
    public static Optional<Path> around(Path path) throws IOException {
        return Stream.of(path.toAbsolutePath().normalize(), real(path))
                .flatMap(start -> Stream.iterate(start, Objects::nonNull, Path::getParent))
                .filter(folder ->
                        Files.isRegularFile(folder.resolve("lock")) && Files.exists(folder.resolve("state/CURRENT")))
                .findFirst();
    }

    /** The real path, as far as it exists. */
    public static Path real(Path path) throws IOException {
        Path absolute = path.toAbsolutePath();
        Path parent = absolute.getParent();
        return parent == null || Files.exists(absolute)
                ? absolute.toRealPath()
                : real(parent).resolve(absolute.getFileName()).normalize();
    }
}
