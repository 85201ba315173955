package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When the script ./holdfast builds. Maven and Java are scripts here: one writes a jar, the other prints its content. */
class SourceCheckoutTest {
    private static final Instant LONG_AGO = Instant.parse("2020-01-01T00:00:00Z");

    @TempDir
    Path home;

    private Path source;

    @BeforeEach
    void layOut() throws IOException {
        Files.createDirectories(home.resolve("cli/src/main/resources"));
        Files.copy(Path.of("src/main/resources/jvm.options"), home.resolve("cli/src/main/resources/jvm.options"));
        Files.copy(Path.of("../holdfast"), home.resolve("holdfast"));
        Files.copy(Path.of("build.sh"), home.resolve("cli/build.sh"));
        source = Files.writeString(home.resolve("cli/src/main/Source"), "first");
        Files.setLastModifiedTime(source, FileTime.from(LONG_AGO));
        program("mvnw", """
                for word in "$@"; do case $word in -Dlauncher=*) lib=${word#*=} ;; esac; done
                echo '[INFO] Building Holdfast cli 1.0 [1/1]'
                grep broken cli/src/main/Source && exit 1
                cp cli/src/main/Source "$lib/cli.jar"
                case "$*" in *"-pl chaos-tests"*) touch "$lib/chaos.jar" ;; esac
                """);
        program("java/bin/java", """
                if [ "$1" = -version ]; then echo 'openjdk version "25.0.1"' >&2; exit; fi
                case "$*" in *"Main chaos"*) echo "$*" ;; esac
                cat "${HOME_OF_TEST}"/target/launcher/cli/cli.jar
                """);
    }

    private void program(String name, String script) throws IOException {
        Path file = home.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + script);
        assertThat(file.toFile().setExecutable(true)).isTrue();
    }

    /** Returns what the command prints, errors included. */
    private String run() throws Exception {
        return run("topic");
    }

    private String run(String name) throws Exception {
        ProcessBuilder command =
                new ProcessBuilder("sh", home.resolve("holdfast").toString(), name, "list");
        command.environment().put("JAVA_HOME", home.resolve("java").toString());
        command.environment().put("HOME_OF_TEST", home.toString());
        Process process = command.redirectErrorStream(true).start();
        return new String(process.getInputStream().readAllBytes(), UTF_8);
    }

    private void change(String text) throws IOException {
        Files.writeString(source, text);
        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(60)));
    }

    @Test
    void shouldBuildOnce() throws Exception {
        assertThat(run()).contains("building").contains("[1/1] cli").endsWith("first");
        assertThat(run()).isEqualTo("first");
    }

    @Test
    void shouldAddTheFaultTestsToTheBuildThatExists() throws Exception {
        run();
        Path compiled = Files.createDirectories(home.resolve("proto/target/launcher"));
        Files.createDirectories(home.resolve("proto/src"));
        Path jars = home.resolve("target/launcher");

        assertThat(run("chaos"))
                .containsOnlyOnce("building")
                .contains("-cp " + jars.resolve("cli/cli.jar") + ":" + jars.resolve("chaos-tests/chaos.jar") + " ");
        assertThat(compiled).exists();
        assertThat(run("chaos")).doesNotContain("building");
    }

    @Test
    void shouldNotBuildAgainAfterTheFaultTests() throws Exception {
        run("chaos");
        assertThat(run()).isEqualTo("first");
    }

    @Test
    void shouldBuildAgainAfterAChange() throws Exception {
        run();
        change("second");
        assertThat(run()).contains("building").endsWith("second");
    }

    @Test
    void shouldKeepTheLastBuildWhenOneFails() throws Exception {
        run();
        change("broken");
        assertThat(run()).contains("broken").endsWith("the build failed, see above\n");
        assertThat(home.resolve("target/launcher/cli/cli.jar")).hasContent("first");
        change("third");
        assertThat(run()).endsWith("third");
    }
}
