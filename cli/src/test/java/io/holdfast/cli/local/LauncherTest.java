package io.holdfast.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the script ./holdfast gives to Java, which is a script here that writes it down. */
class LauncherTest {
    @TempDir
    Path home;

    @BeforeEach
    void layOut() throws IOException {
        assumeTrue(Files.exists(Path.of("/proc/self/fd")), "there is no /proc to look at");
        Files.copy(Path.of("../holdfast"), home.resolve("holdfast"));
        Files.copy(Path.of("src/main/resources/jvm.options"), home.resolve("jvm.options"));
        Files.createDirectories(home.resolve("lib"));
        Path java = home.resolve("java/bin/java");
        Files.createDirectories(java.getParent());
        Files.writeString(java, """
                #!/bin/sh
                if [ "$1" = -version ]; then echo 'openjdk version "'"${MAJOR:-25}"'.0.1"' >&2; exit; fi
                case $* in *PrintFlagsFinal*) echo "   size_t MaxHeapSize   = $((MIB * 262144))   {product}"; exit ;; esac
                for argument; do echo "$argument"; done >"$SEEN/arguments"
                for n in 0 1 2; do cp -P /proc/$$/fd/$n "$SEEN/$n"; done
                echo "${LC_ALL:-}" >"$SEEN/locale"
                mkdir "$SEEN/folder"
                """);
        assertThat(java.toFile().setExecutable(true)).isTrue();
    }

    /** Returns a folder with a link for each stream, and a file with the locale. */
    private Path run(String redirections, Map<String, String> environment) throws Exception {
        return launch("produce t " + redirections, environment);
    }

    private Path launch(String arguments, Map<String, String> environment) throws Exception {
        Path seen = Files.createTempDirectory(home, "seen");
        assertThat(start(arguments, environment, seen).waitFor()).isZero();
        return seen;
    }

    private Process start(String arguments, Map<String, String> environment, Path seen) throws IOException {
        ProcessBuilder shell = new ProcessBuilder(
                        "sh", "-c", "umask 022; exec sh " + home.getFileName() + "/holdfast " + arguments)
                .directory(home.getParent().toFile());
        shell.environment().keySet().removeIf(name -> name.contains("JAVA_"));
        shell.environment().putAll(environment);
        shell.environment().put("JAVA_HOME", home.resolve("java").toString());
        shell.environment().put("SEEN", seen.toString());
        return shell.start();
    }

    @ParameterizedTest
    @CsvSource({"17", "24"})
    void shouldRefuseAnOlderJava(String major) throws Exception {
        Process launcher = start("server", Map.of("MAJOR", major), home);

        assertThat(launcher.errorReader().readAllAsString())
                .contains("Java 25 or newer is needed", "is " + major, "set JAVA_HOME");
        assertThat(launcher.waitFor()).isOne();
        assertThat(home.resolve("arguments")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"server", "backup create folder", "certificate create"})
    void shouldLetJavaCreateFilesAndFoldersOnlyForTheirOwner(String command) throws Exception {
        Path seen = launch(command, Map.of("MIB", "2048"));

        assertThat(List.of("arguments", "folder"))
                .map(name -> PosixFilePermissions.toString(Files.getPosixFilePermissions(seen.resolve(name))))
                .containsExactly("rw-------", "rwx------");
    }

    @Test
    void shouldStartDevAsALocalNodeIsStarted() throws Exception {
        Path seen =
                launch("dev", Map.of("MAJOR", Integer.toString(Runtime.version().feature())));

        assertThat(Files.readAllLines(seen.resolve("arguments")))
                .filteredOn(option -> option.startsWith("-") && !option.matches("-cp|-XX:OnOutOfMemoryError=.*"))
                .contains("--enable-native-access=ALL-UNNAMED", "-XX:+UseG1GC")
                .containsExactlyInAnyOrderElementsOf(JvmOptions.forNode(JvmOptions.QUICK_COMPILER_ONLY));
    }

    @ParameterizedTest
    @CsvSource({"<&-, 0", ">&-, 1", "<&- >&-, 1", "<&- >&- 2>&-, 2"})
    void shouldOpenWhatIsClosed(String redirections, String stream) throws Exception {
        Path seen = run(redirections, Map.of());
        assertThat(Files.readSymbolicLink(seen.resolve(stream))).hasToString("/dev/null");
    }

    @ParameterizedTest
    @CsvSource({"dev, false", "quickstart, false", "dev --set security.certificates=c, true", "server, true"})
    void shouldOptimizeServersAndNodesThatEncrypt(String command, boolean optimizes) throws Exception {
        Path seen = launch(command, Map.of("MIB", "2048"));

        assertThat(Files.readAllLines(seen.resolve("arguments")).contains("-XX:TieredStopAtLevel=1"))
                .isEqualTo(!optimizes);
    }

    @ParameterizedTest
    @CsvSource({"25, false", "26, true"})
    void shouldAllowChangesOfFinalFieldsWhereJavaHasThatOption(String major, boolean hasOption) throws Exception {
        Path seen = launch("dev", Map.of("MAJOR", major));

        assertThat(Files.readAllLines(seen.resolve("arguments")).contains("--enable-final-field-mutation=ALL-UNNAMED"))
                .isEqualTo(hasOption);
    }

    @Test
    void shouldAddTheJarsOfTheOperatorAfterItsOwn() throws Exception {
        Files.createFile(home.resolve("lib/own.jar"));
        Path seen = launch("mirror run", Map.of("HOLDFAST_CLASSPATH", "/my jars/*:/login.jar"));

        assertThat(Files.readAllLines(seen.resolve("arguments")))
                .containsSequence("-cp", home.resolve("lib/own.jar") + ":/my jars/*:/login.jar");
    }

    @Test
    void shouldFindItsJarsIfTheShellSearchesForFolders() throws Exception {
        Files.createFile(home.resolve("lib/own.jar"));
        Path seen = run("", Map.of("CDPATH", "."));

        assertThat(Files.readAllLines(seen.resolve("arguments")))
                .containsSequence("-cp", home.resolve("lib/own.jar").toString());
    }

    @Test
    void shouldLeaveAloneWhatIsOpen() throws Exception {
        Path seen = run("", Map.of());
        for (String stream : List.of("0", "1", "2")) {
            assertThat(Files.readSymbolicLink(seen.resolve(stream)).toString()).startsWith("pipe:");
        }
    }

    @ParameterizedTest
    @CsvSource({"C", "POSIX", "xx_XX.UTF-8", "en_US.ISO-8859-1"})
    void shouldUseUtf8WhateverTheLocaleSays(String locale) throws Exception {
        Path seen = run("", Map.of("LC_ALL", locale));
        assertThat(Files.readString(seen.resolve("locale"))).containsIgnoringCase("utf");
    }

    @ParameterizedTest
    @CsvSource({
        "server, 1024, HOLDFAST_JAVA_OPTS, -Da=b, -Xmx384m -XX:MaxDirectMemorySize=256m",
        "server, 2048, HOLDFAST_JAVA_OPTS, -Da=b, -Xmx512m -XX:MaxDirectMemorySize=1024m",
        "server, 16384, HOLDFAST_JAVA_OPTS, -Da=b, -Xmx4096m -XX:MaxDirectMemorySize=8192m",
        "server, 1000000, HOLDFAST_JAVA_OPTS, -Da=b, -Xmx16384m -XX:MaxDirectMemorySize=32768m",
        "server, 4096, HOLDFAST_JAVA_OPTS, -Xmx3g, -XX:MaxDirectMemorySize=2048m -Xmx3g",
        "server, 4096, JAVA_TOOL_OPTIONS, -XX:MaxRAMPercentage=40, -XX:MaxDirectMemorySize=2048m",
        "server, 4096, JDK_JAVA_OPTIONS, -XX:MaxDirectMemorySize=1g, -Xmx1024m",
        "dev, 16384, HOLDFAST_JAVA_OPTS, -Da=b, -Xmx512m -XX:MaxDirectMemorySize=2g"
    })
    void shouldSizeTheMemoryThatTheOperatorHasNotSet(
            String command, String machineMib, String variable, String options, String sizes) throws Exception {
        Path seen = launch(command, Map.of("MIB", machineMib, variable, options));

        assertThat(Files.readAllLines(seen.resolve("arguments")))
                .contains("-XX:OnOutOfMemoryError=kill -9 %p")
                .filteredOn(option -> option.matches("-Xmx.*|-XX:MaxDirect.*"))
                .containsExactly(sizes.split(" "));
    }
}
