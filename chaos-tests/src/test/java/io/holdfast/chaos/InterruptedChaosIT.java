package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A run that is ended from outside reports what it has seen, and leaves no process. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class InterruptedChaosIT {
    private static final Duration PATIENCE = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    private Process command;
    private List<ProcessHandle> children = List.of();

    @Test
    void shouldStopAtSigtermAndStartNoFurtherScenario() throws Exception {
        start("auto");

        command.destroy();

        assertThat(command.waitFor()).isEqualTo(143);
        assertUnfinished("STOPPED");
        assertThat(folder.resolve("pause")).doesNotExist();
    }

    @Test
    void shouldReportAScenarioWhoseProcessIsKilled() throws Exception {
        start(List.of(), "processes", "kill");

        command.children().forEach(ProcessHandle::destroyForcibly);

        assertThat(command.waitFor()).isEqualTo(1);
        assertUnfinished("BROKEN +exit code 137");
    }

    @Test
    void shouldLeaveNoNodeWhenTheCommandIsKilled() throws Exception {
        start("processes");

        command.destroyForcibly();

        TestCluster.await(
                "the end of all processes", PATIENCE, () -> children.stream().noneMatch(InterruptedChaosIT::runs));
        assertThat(folder.resolve("kill/outcome.json")).doesNotExist();
    }

    /** A terminal sends the signal to the whole process group. */
    @Test
    @Tag("slow")
    void shouldReportTheFaultsAndCountsBeforeCtrlC() throws Exception {
        start(List.of("setsid", "env", "--default-signal=INT"), "auto", "kill");
        DocumentedShell.Job progress = new DocumentedShell.Job("chaos run", command, folder.resolve("err"));
        TestCluster.await(
                "counts after a fault",
                PATIENCE,
                () -> progress.printed().matches("(?s).*fault: node . down.*acknowledged: log [1-9].*"));
        children = command.descendants().toList();

        assertThat(new ProcessBuilder("kill", "-INT", "--", "-" + command.pid())
                        .start()
                        .waitFor())
                .isZero();

        assertThat(command.waitFor()).isEqualTo(130);
        assertUnfinished("STOPPED");
        assertThat(folder.resolve("out"))
                .content()
                .containsPattern("faults: [1-9], ok: [1-9]")
                .doesNotContain("cannot check");
    }

    private void start(String environment) throws IOException {
        start(List.of(), environment, "kill,pause");
    }

    /** Returns when the processes of the nodes exist. */
    private void start(List<String> prefix, String environment, String scenarios) throws IOException {
        List<String> line = new ArrayList<>(prefix);
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(NodeArchive.SHORT_RUN);
        line.addAll(List.of("-Dlogback.configurationFile=holdfast-logback.xml", "-Dholdfast.log=ERROR"));
        line.addAll(List.of("-cp", NodeArchive.classPath(), Main.class.getName(), "chaos", "run"));
        line.addAll(List.of("--scenario", scenarios, "--environment", environment, "--out", folder.toString()));
        command = new ProcessBuilder(line)
                .redirectOutput(folder.resolve("out").toFile())
                .redirectError(folder.resolve("err").toFile())
                .start();
        Path pid = folder.resolve("kill/nodes/node-3/node.pid");
        TestCluster.await("the last node", PATIENCE, () -> pid.toFile().length() > 0 || !command.isAlive());
        children = command.descendants().toList();
        assertThat(children).as(Files.readString(folder.resolve("err"))).hasSizeGreaterThan(3);
    }

    private void assertUnfinished(String result) {
        assertThat(folder.resolve("out"))
                .content()
                .startsWith("scenario ")
                .containsPattern("\nkill +" + result)
                .contains("report.html");
        assertThat(folder.resolve("kill/report.html"))
                .content()
                .contains("not finished")
                .doesNotContain("passed");
        assertThat(children).noneMatch(InterruptedChaosIT::runs);
    }

    /** A dead process that was not reaped counts as alive, but has no command. */
    private static boolean runs(ProcessHandle process) {
        return process.info().command().isPresent();
    }

    @AfterEach
    void kill() {
        command.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
