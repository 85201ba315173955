package io.holdfast.chaos.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.chaos.NodeArchive;
import io.holdfast.chaos.environment.Sandbox;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The clients of all languages run at once, while nodes are killed and cut off, and partitions are added. Each record is stored once and in
 * the order of its key, readers and subscribers get it once, and groups and workers skip none. Transactions copy it once. Requests get
 * their replies, and prepared records their decisions.
 */
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class ClientScenariosIT {
    private static final long SEED = Seeds.first();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path folder;

    @Test
    void shouldSurviveACutAndAKill() throws Exception {
        run(false);
    }

    @Test
    @Tag("slow")
    void shouldSurviveTheCutAndTheKillOfEachNode() throws Exception {
        run(true);
    }

    private void run(boolean isLong) throws Exception {
        Packages.assumePrograms();
        Packages.ofCheckout(folder).buildGoDriver();
        List<String> jvm = new ArrayList<>(NodeArchive.SHORT_RUN);
        jvm.addAll(NodeArchive.options());
        List<String> arguments = List.of(folder.toString(), Long.toString(SEED), Boolean.toString(isLong));

        Sandbox.run(Sandbox.command(), command(ClientScenarios.class, arguments, jvm), () -> false);

        assertThat(Files.readString(folder.resolve("result")))
                .as("seed %d; the history and the logs are in %s", SEED, folder)
                .isEqualTo(ClientScenarios.PASSED);
    }

    /** @param jvm options of the scenario, which also gets them as its last arguments */
    static List<String> command(Class<?> scenario, List<String> arguments, List<String> jvm) {
        List<String> command = new ArrayList<>(jvm);
        command.add(0, Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-Xmx512m", "-Dlogback.configurationFile=holdfast-logback.xml", "-Dholdfast.log=ERROR"));
        command.addAll(List.of("-cp", NodeArchive.classPath(), scenario.getName()));
        command.addAll(arguments);
        command.addAll(jvm);
        return command;
    }
}
