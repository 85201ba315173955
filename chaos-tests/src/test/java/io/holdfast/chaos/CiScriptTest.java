package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which parts {@code .ci/run} runs, and when it takes one for passed. */
class CiScriptTest extends ScriptFolder {
    @BeforeEach
    void createRepository() throws Exception {
        for (String name : List.of("run", "classes", "check-reports", "tree-id", "parts.txt")) {
            stub(".ci/" + name, Files.readString(Path.of("../.ci", name)));
        }
        for (String name : List.of("install", "lint", "new-files")) {
            stub(".ci/" + name, "true");
        }
        stub("m/src/test/java/NsqIT.java", "@Test void should() {}");
        stub("m/src/test/java/MqttIT.java", "@Tag(\"both-engines\")\n@Test void should() {}");
        stub("mvnw", """
    for run in failsafe/NsqIT failsafe/MqttIT $SHARED; do
      grep -q ${run#*/} target/ci/$(.ci/tree-id)/excluded.txt && continue
      echo $run >> calls
      mkdir -p m/target/${run%/*}-reports
      printf '<testsuite name="x" time="2.0">\\n<testcase />\\n%s\\n' "$RESULT" > m/target/${run%/*}-reports/TEST-${run#*/}.xml
    done
    exit ${CODE:-0}""");
        Files.writeString(root.resolve(".gitignore"), "target\ncalls\n");
        shell(0, "git init && git add .");
    }

    @Test
    void shouldRepeatOnlyWhatHasNotPassedOnTheseFiles() throws Exception {
        assertThat(shell(0, ".ci/run nsq")).contains("nsq passed 2", "mqtt not run");
        assertThat(shell(0, "SHARED=shared/MqttIT .ci/run")).contains("mqtt passed 4", "lint passed");
        shell(0, ".ci/run");
        assertThat(calls()).containsExactly("failsafe/NsqIT", "failsafe/MqttIT", "shared/MqttIT");

        stub("new-file", "");
        assertThat(shell(0, ".ci/run list")).contains("nsq not run");
    }

    @Test
    void shouldFailForEachKindOfFailure() throws Exception {
        assertThat(shell(1, ".ci/run mqtt")).contains("mqtt incomplete");
        assertThat(shell(1, "RESULT='<failure/>' .ci/run nsq")).contains("nsq FAILED");
        assertThat(shell(1, "RESULT='<skipped/>' .ci/run nsq")).contains("nsq FAILED");
        assertThat(shell(1, "CODE=1 .ci/run nsq")).contains("build FAILED");
        stub(".ci/lint", "false");
        assertThat(shell(1, ".ci/run lint")).contains("lint FAILED");
        assertThat(shell(2, ".ci/run nothing")).contains("usage");
    }
}
