package io.holdfast.consensus.partition;

import io.holdfast.storage.log.DurableDirectory;
import io.holdfast.storage.log.OwnFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Keeps the logs of damaged replicas that were replaced, unchanged, so that operators can examine them. It keeps only the latest few. */
public final class DamagedLogs {
    private static final int KEPT = 3;
    private static final Pattern NAME = Pattern.compile("\\p{Nd}{15}-.+");

    private final Path folder;
    private final LongSupplier clockMs;

    public DamagedLogs(Path folder, LongSupplier clockMs) {
        this.folder = folder;
        this.clockMs = clockMs;
    }

    /** Moves the folder of a log into this folder, and deletes the oldest logs if there are too many. */
    public synchronized void take(Path log) throws IOException {
        if (!Files.exists(log)) {
            return;
        }
        DurableDirectory.create(folder);
        // The name starts with the time, so that the names sort by age.
        Path kept = folder.resolve(String.format(Locale.ROOT, "%015d-%s", clockMs.getAsLong(), log.getFileName()));
        Files.move(log, kept, StandardCopyOption.ATOMIC_MOVE);
        List<Path> all = OwnFiles.in(folder, NAME);
        for (Path old : all.subList(0, Math.max(0, all.size() - KEPT))) {
            DurableDirectory.deleteTree(old);
        }
    }

    /** Keeps some files of a log that stays where it is. */
    void link(Path log, List<Path> files) throws IOException {
        Path links = log.resolve(log.getFileName());
        DurableDirectory.deleteTree(links);
        for (Path file : files) {
            Files.createLink(Files.createDirectories(links).resolve(file.getFileName()), file);
        }
        take(links);
    }
}
