package io.holdfast.chaos;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** A secured node, and a shell for the tests, examples and guide of a client package. */
abstract class PackageTests extends HealthyCluster {
    static final Path ROOT = Path.of("..").toAbsolutePath().normalize();
    private static final String PASSWORD = "correct:horse:battery";
    static final String ORDER = "customer-\\d order \\d";

    @TempDir
    Path folder;

    DocumentedShell shell;

    @BeforeAll
    static void start() throws IOException {
        shareSecured(1, List.of());
        client.security().createUser("billing", PASSWORD, List.of());
    }

    @BeforeEach
    void openShell() throws IOException {
        shell = new DocumentedShell(folder);
    }

    @AfterEach
    void closeShell() {
        shell.close();
    }

    void exportVariables() throws Exception {
        shell.run("export HOLDFAST_ADDRESS=" + cluster.address(1));
        shell.run("export HOLDFAST_CERTIFICATES=" + cluster.certificates().resolve("admin"));
        shell.run("export BILLING_PASSWORD=" + PASSWORD);
        shell.run("export BILLING_KEY="
                + client.security().createApiKey("billing", "for a test", null).secret());
    }

    /**
     * Commits the files of the checkout that git does not ignore to the branch main of a new repository. It has only these paths.
     *
     * @return its folder
     */
    static Path freshClone(DocumentedShell shell, Path folder, String paths) throws Exception {
        Path clone = folder.resolve("clone");
        // With a fixed date, the same files give the same commit, so the caches of the package managers do not grow.
        shell.run("""
                set -e
                git init --quiet --initial-branch main '%1$s'
                (cd %2$s && git ls-files -z --cached --others --exclude-standard %3$s | xargs -0 tar -c) | tar -x -C '%1$s'
                cd '%1$s'
                git add --all
                export GIT_AUTHOR_DATE=2026-01-01T00:00:00Z GIT_COMMITTER_DATE=2026-01-01T00:00:00Z
                git -c user.name=test -c user.email=test@holdfast.invalid -c commit.gpgSign=false commit --quiet --message test
                """.formatted(clone, quoted(""), paths));
        return clone;
    }

    static List<String> find(String pattern, String file) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(ROOT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    static String quoted(String file) {
        return "'" + ROOT.resolve(file) + "'";
    }
}
