package io.holdfast.consensus.ratis;

import io.holdfast.consensus.raft.Forgetful;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A follower returns with an older copy of its files, so it lacks entries that it has confirmed to the same leader. */
class OlderDiskTest {
    @TempDir
    private Path folder;

    @Test
    void shouldCatchUpInAnIdleGroup() throws Exception {
        try (RaftTrio trio = new RaftTrio(folder, Duration.ofSeconds(5))) {
            Path disk = folder.resolve("node-" + trio.founders().get(2).nodeId());
            writeToAll(trio);
            trio.hibernate(2);
            copy(disk, folder.resolve("older"));
            trio.open(2);
            writeToAll(trio);

            trio.hibernate(2);
            Files.move(disk, folder.resolve("newer"));
            Files.move(folder.resolve("older"), disk);
            trio.open(2);

            awaitApplied(trio);
        }
    }

    private static void writeToAll(RaftTrio trio) throws Exception {
        for (int i = 0; i < 5; i++) {
            RaftTrio.get(trio.leader().propose(Forgetful.entry("x")));
        }
        awaitApplied(trio);
    }

    private static void awaitApplied(RaftTrio trio) throws InterruptedException {
        RaftTrio.await(
                () -> trio.replica(2).appliedIndex() == trio.leader().logEnd().index());
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
