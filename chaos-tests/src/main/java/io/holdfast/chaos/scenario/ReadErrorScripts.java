package io.holdfast.chaos.scenario;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/** A script in which a running node cannot read sectors of its files. */
final class ReadErrorScripts {
    private static final int ATTEMPTS_MAX = 10;

    private ReadErrorScripts() {}

    /** The node must keep running, and the others must stay intact. */
    static void unreadableSectors(Run run) throws Exception {
        int victim = run.leader();
        for (int round = 0; run.goesOn() || round < 2; round++) {
            run.calm(2, 4);
            failReads(run, victim, round % 2 == 0);
            run.awaitProgress(Scenarios.PROGRESS);
            if (!run.isRunning(victim)) {
                throw new IllegalStateException("node " + victim + " has stopped because of a read error");
            }
            run.awaitRepaired(victim);
            run.checkUndamaged(run.others(victim));
        }
    }

    /** Returns when a read has failed. The node can delete the chosen file before it reads it. */
    private static void failReads(Run run, int node, boolean inSegment) throws IOException {
        long before = run.failedReads(node);
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            if (chooseSector(run, node, inSegment)) {
                run.scrub(node);
            }
            if (run.failedReads(node) > before) {
                return;
            }
        }
        throw new IllegalStateException("node " + node + " has not read an unreadable sector");
    }

    private static boolean chooseSector(Run run, int node, boolean inSegment) throws IOException {
        Path data = Path.of(run.operator().dataDirectory(node));
        try {
            List<Path> files = inSegment
                    ? Damage.Kind.SEGMENTS.files(data)
                    : Damage.Kind.RAFT_LOG.files(data).stream()
                            .filter(file -> file.toString().endsWith(".journal"))
                            .toList();
            Path file = files.get(run.random().nextInt(files.size()));
            // A file of a journal can be longer than its batches.
            run.failReads(node, file, inSegment ? (long) (run.random().nextDouble() * Files.size(file)) : 0);
            return true;
        } catch (NoSuchFileException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }
}
