package io.holdfast.chaos.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of the latest release, from the history of git. */
public final class ReleasedFiles {
    private ReleasedFiles() {}

    /**
     * Copies files and folders of the release into a folder, at their paths in the repository. Skips the test in a checkout that lacks
     * the release, such as a shallow clone.
     */
    public static void unpack(Path folder, String... paths) throws IOException, InterruptedException {
        String commit = Release.latestCommit();
        Files.createDirectories(folder);
        assumeTrue(start(folder, "git cat-file -e " + commit).waitFor() == 0, "needs git, and commit " + commit);

        Process copy = start(folder, "git archive %s %s | tar -x -C \"$1\"".formatted(commit, String.join(" ", paths)));
        String printed = new String(copy.getInputStream().readAllBytes(), UTF_8);
        assertThat(copy.waitFor()).as(printed).isZero();
    }

    private static Process start(Path folder, String line) throws IOException {
        return new ProcessBuilder(
                        "sh", "-c", line, "sh", folder.toAbsolutePath().toString())
                .directory(Path.of("..").toFile())
                .redirectErrorStream(true)
                .start();
    }
}
