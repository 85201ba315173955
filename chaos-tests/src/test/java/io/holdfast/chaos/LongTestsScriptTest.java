package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs {@code long-tests.sh} in a repository in which stubs take the place of the suites, Maven and Holdfast. */
class LongTestsScriptTest extends ScriptFolder {
    private static final String SCRIPT = "chaos-tests/long-tests.sh";
    private static final String NATS = "chaos-tests/compat/nats/suite.sh";
    private static final String KAFKA = "chaos-tests/compat/kafka/suite.sh";
    private static final String COMMIT =
            "git -c user.name=test -c user.email=test@example.com commit --allow-empty -m next";

    @BeforeEach
    void createRepository() throws Exception {
        stub(SCRIPT, Files.readString(Path.of("long-tests.sh")));
        stub(NATS, "echo nats >> calls");
        Files.writeString(root.resolve(".gitignore"), "chaos-runs\ntarget\ncalls\nmended\n");
        shell(0, "git init && git add . && " + COMMIT);
    }

    @Test
    void shouldGoOnAfterAFailureAndRepeatOnlyWhatHasNotPassed() throws Exception {
        stub(KAFKA, "echo kafka >> calls; test -e mended");

        assertThat(run(1, "kafka nats")).contains("kafka FAILED", "nats passed", "fuzz not run");
        Files.createFile(root.resolve("mended"));

        assertThat(run(0, "kafka nats")).contains("kafka passed", "nats passed", "fuzz not run");
        assertThat(calls()).containsExactly("kafka", "nats", "kafka");
    }

    @Test
    void shouldCountResultsOnlyForTheSameSources() throws Exception {
        for (String change : List.of(COMMIT, "echo other >> .gitignore", "touch New.java")) {
            run(0, "nats");

            shell(0, change);

            assertThat(shell(0, SCRIPT + " list")).contains("nats not run");
        }
    }

    @Test
    void shouldNotPassAStepThatCannotRun() throws Exception {
        assertThat(run(1, "mqtt")).containsPattern("mqtt not run .*Lacks .*apt-get source mosquitto");
        assertThat(run(2, "nats mqqt")).contains("usage");
        assertThat(root.resolve("calls")).doesNotExist();
    }

    @Test
    void shouldNotPassAnInterruptedStep() throws Exception {
        stub(KAFKA, "kill $PPID");

        run(130, "kafka nats");

        assertThat(shell(0, SCRIPT + " list")).contains("kafka unfinished", "nats not run");
    }

    @Test
    void shouldPassABuildOnlyIfItRanTestsAndSkippedNone() throws Exception {
        String report = " > target/surefire-reports/TEST-A.xml";
        Files.createDirectories(root.resolve("target/surefire-reports"));

        stub("mvnw", "echo '<skipped/>'" + report);
        assertThat(run(1, "long-forms")).contains("long-forms incomplete");
        stub("mvnw", "echo '<testcase/>'" + report);
        assertThat(run(0, "long-forms")).contains("long-forms passed");
        stub("mvnw", "true");
        assertThat(run(1, "long-forms")).contains("long-forms FAILED");
    }

    @Test
    void shouldNotGiveTheEngineOfTheCallerToAStep() throws Exception {
        Files.createDirectories(root.resolve("target/surefire-reports"));
        stub("mvnw", """
                echo "engine=${HOLDFAST_PARTITIONS_ENGINE:-}" >> engines
                echo '<testcase/>' > target/surefire-reports/TEST-A.xml""");

        shell(0, "HOLDFAST_PARTITIONS_ENGINE=shared " + SCRIPT + " run long-forms");

        assertThat(root.resolve("engines")).hasContent("engine=");
    }

    @Test
    void shouldContinueTheSoakWithTheScenariosThatHaveNotPassed() throws Exception {
        stub("holdfast", """
                if [ $2 = list ]; then printf '%s about\\n  needs: nothing\\n' kill pause power; exit; fi
                echo $HOLDFAST_PARTITIONS_ENGINE $4 >> calls
                case $4 in
                  kill) test -e mended && echo 'kill   passed 300' ;;
                  pause) echo 'pause  passed 300' ;;
                  power) echo 'power  skipped the environment cannot' ;;
                esac
                """);

        assertThat(run(1, "soak-shared")).contains("soak-shared FAILED");
        Files.createFile(root.resolve("mended"));

        assertThat(run(1, "soak-shared")).contains("soak-shared incomplete", "soak-ratis not run");
        assertThat(calls())
                .containsExactly("shared kill", "shared pause", "shared power", "shared kill", "shared power");
    }

    @Test
    void shouldLetAScenarioChooseItsEngineInTheSoakOfTheDefaultEngine() throws Exception {
        stub("holdfast", """
                if [ $2 = list ]; then echo 'kill about'; exit; fi
                echo ${HOLDFAST_PARTITIONS_ENGINE-unset} $4 >> calls
                echo 'kill   passed 300'
                """);

        run(0, "soak-ratis");

        assertThat(calls()).containsExactly("unset kill");
    }

    private String run(int exitCode, String steps) throws Exception {
        return shell(exitCode, SCRIPT + " run " + steps);
    }
}
