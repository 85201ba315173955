package io.holdfast.node;

import io.holdfast.consensus.metadata.FeatureLevel;
import io.holdfast.node.config.ConfigException;
import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.state.StateTables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the format of the files in a data directory. An empty file has the format number in its name, and the feature level from level 2
 * on. So a node can refuse files that it would misread before it opens any of them. The level in the metadata comes too late for that: a
 * node opens its partitions while it reads the metadata. Any thread.
 */
final class DataFormat {
    private static final Logger LOG = LoggerFactory.getLogger(DataFormat.class);

    /** Increased by every change after which earlier versions would misread the state tables, the Raft log or the segments. */
    private static final int NUMBER = 2;

    private static final String AT_LEVEL_1 = "format-" + NUMBER;
    private static final Pattern NAME = Pattern.compile(AT_LEVEL_1 + "(?:-level-([1-9]\\d{0,5}))?");

    private final Path data;
    private volatile int level;

    private DataFormat(Path data, int level) {
        this.data = data;
        this.level = level;
    }

    /**
     * Checks the format, and records it for a new directory. Call it before anything else is written there.
     *
     * @throws ConfigException if the files have another format, or a feature level that this version does not know
     */
    static DataFormat check(Path data) throws IOException {
        int level = levelIn(data);
        if (level > FeatureLevel.KNOWN) {
            throw new ConfigException("install a newer version: the files in " + data + " are at feature level " + level
                    + ", but this version supports only " + FeatureLevel.KNOWN);
        }
        if (level > 0) {
            return new DataFormat(data, level);
        }
        if (isMissing(data)) {
            throw new ConfigException("run 'holdfast node repair " + data + "': the file " + data.resolve(AT_LEVEL_1)
                    + "* is missing, which names the format of the other files");
        }
        if (Files.exists(data.resolve(DataFolders.STATE))) {
            throw new ConfigException(
                    "the files in " + data + " were written by another version, and this one cannot read them:"
                            + " install that version again, or move the data with 'holdfast backup' (docs/operate/upgrade.md)");
        }
        return create(data, 1);
    }

    /** 0 if the directory does not exist, or names no level. Changes nothing. */
    static int levelIn(Path data) throws IOException {
        if (!Files.isDirectory(data)) {
            return 0;
        }
        try (Stream<Path> files = Files.list(data)) {
            return files.mapToInt(DataFormat::levelOf).max().orElse(0);
        }
    }

    /** Whether the directory has been used, but names no format at all. */
    static boolean isMissing(Path data) throws IOException {
        try (Stream<Path> files = Files.list(data)) {
            return Files.exists(data.resolve(DataFolders.STATE)) && files.noneMatch(DataFormat::isFormatFile);
        }
    }

    static boolean isFormatFile(Path file) {
        return file.getFileName().toString().matches("format-\\d.*");
    }

    static DataFormat create(Path data, int level) throws IOException {
        Files.createFile(data.resolve(name(level)));
        DurableDirectory.force(data);
        return new DataFormat(data, level);
    }

    /** Opens the state tables of the directory. Each version from feature level 2 on has given them a mark. */
    StateTables openTables(Path libraries) throws IOException {
        Path tables = data.resolve(DataFolders.STATE);
        if (supports(FeatureLevel.SECOND)) {
            StateTables.checkMarked(tables);
        }
        return StateTables.open(tables, libraries);
    }

    /** 0 for any other file. */
    private static int levelOf(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        if (!name.matches()) {
            return 0;
        }
        return name.group(1) == null ? 1 : Integer.parseInt(name.group(1));
    }

    private static String name(int level) {
        return level == 1 ? AT_LEVEL_1 : AT_LEVEL_1 + "-level-" + level;
    }

    /** Records the cluster's feature level if it is higher than that of the directory. Only then does it wait for the disk. */
    void raiseTo(int clusterLevel) {
        if (clusterLevel > level) {
            rename(clusterLevel);
        }
    }

    /** Whether earlier versions refuse the directory, so that it may have files of this level. */
    boolean supports(int wanted) {
        return level >= wanted;
    }

    private synchronized void rename(int higher) {
        if (higher <= level) {
            return;
        }
        Path file = data.resolve(name(level));
        try {
            Files.move(file, data.resolve(name(higher)), StandardCopyOption.ATOMIC_MOVE);
            DurableDirectory.force(data);
        } catch (IOException e) {
            LOG.warn(
                    "cannot record feature level {} in {}; the next start tries again: {}", higher, data, e.toString());
        }
        level = higher; // one attempt for each start
    }
}
