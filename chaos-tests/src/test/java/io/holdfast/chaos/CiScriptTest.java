package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which classes {@code .ci/run} runs and repeats, and when it passes. */
class CiScriptTest extends ScriptFolder {
    /** Each class costs 500 s. Its results are the lines of the file with its name in the folder "results", and then it passes. */
    private static final String MAVEN = """
            for run in failsafe:excluded shared-engine:excluded-shared; do
              reports=m/target/${run%:*}-reports
              mkdir -p $reports m/target/processor-time
              for source in m/src/test/java/*.java; do
                class=${source##*/} && class=${class%.java} && name=$class
                grep -qx $class.java target/ci/${run#*:}.txt && continue
                if [ ${run%:*} = shared-engine ]; then grep -q both-engines $source && name=$class-shared || continue; fi
                echo $name >> calls
                result=
                if [ -s results/$name ]; then read -r result < results/$name; sed -i.old 1d results/$name; fi
                [ "$result" = nothing ] || echo "<testsuite><testcase>$result</testcase></testsuite>" > $reports/TEST-$class.xml
                echo "replay with seed 7" > $reports/$class-output.txt
                echo "500.0 s" > m/target/processor-time/$name
              done
            done
            exit ${CODE:-0}""";

    private static final String FAILURE = "<failure/>";

    @BeforeEach
    void createRepository() throws Exception {
        assumeTrue(shell(0, "command -v python3 || true").contains("python3"), "needs python3");
        for (String name : List.of("run", "gate.py", "classes.py", "ledger.py", "reports.py")) {
            stub(".ci/" + name, Files.readString(Path.of("../.ci", name)));
        }
        for (String name : List.of("install", "lint", "new-files")) {
            stub(".ci/" + name, "true");
        }
        stub("mvnw", MAVEN);
        addClass("ShortTest");
        addClass("SmokeIT", "smoke", "both-engines");
        addClass("LossIT", "loss");
        addClass("LongTest", "ci");
        shell(0, "mkdir results && git init");
    }

    @Test
    void shouldRunEachClassInSixRunsAndTheCheckersOfLossAlways() throws Exception {
        List<String> others = addClasses(22);
        List<String> all = run(0, "all");
        assertThat(all).containsAll(others).hasSize(27);

        List<List<String>> runs = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            runs.add(run(0, ""));
        }

        assertThat(runs)
                .allSatisfy(run -> assertThat(run)
                        .contains("ShortTest", "SmokeIT", "LossIT")
                        .hasSize(3 + 24 / 6));
        for (int first = 0; first + 6 <= runs.size(); first++) {
            assertThat(runs.subList(first, first + 6).stream().flatMap(List::stream))
                    .containsAll(all);
        }
    }

    @Test
    void shouldRunChangedNewAndFailedClassesOutOfTurn() throws Exception {
        addClasses(18);
        run(0, "all");
        List<String> passed =
                run(0, "").stream().filter(name -> name.startsWith("Other")).toList();

        addClass(passed.get(0), "changed");
        addClass("NewIT");
        results(passed.get(1), FAILURE, FAILURE);
        assertThat(run(1, passed.get(1))).containsExactly(passed.get(1), passed.get(1));

        assertThat(run(0, "")).contains(passed.get(0), passed.get(1), "NewIT").doesNotContain(passed.get(2));
    }

    @Test
    void shouldRepeatThreeClassesAloneAndPrintBothResults() throws Exception {
        for (String name : List.of("ShortTest", "SmokeIT-shared", "LongTest")) {
            results(name, FAILURE);
        }

        assertThat(shell(0, ".ci/run all"))
                .contains("m:SmokeIT@shared FAILED, and then passed alone", "replay with seed 7");

        assertThat(calls().subList(5, calls().size())).containsExactly("LongTest", "ShortTest", "SmokeIT-shared");
        assertThat(shell(0, ".ci/run list")).contains("repeated m:LongTest");
        assertThat(root.resolve("target/ci/first-tries/failsafe-reports-LongTest-output.txt"))
                .exists();
    }

    @Test
    void shouldRepeatNeitherFourClassesNorACheckerOfLoss() throws Exception {
        for (String name : List.of("ShortTest", "SmokeIT", "SmokeIT-shared", "LongTest")) {
            results(name, FAILURE);
        }
        assertThat(run(1, "all")).doesNotHaveDuplicates();

        results("LossIT", FAILURE);
        assertThat(run(1, "")).containsOnlyOnce("LossIT");
    }

    @Test
    void shouldFailForEachKindOfFailure() throws Exception {
        results("ShortTest", "<error/>", FAILURE);
        assertThat(shell(1, ".ci/run short")).contains("m:ShortTest FAILED, and then FAILED alone");
        results("ShortTest", "<skipped/>");
        assertThat(shell(1, ".ci/run short")).contains("m:ShortTest SKIPPED");
        results("SmokeIT-shared", "nothing");
        assertThat(shell(1, ".ci/run smoke")).contains("m:SmokeIT@shared did not run");
        stub("m/src/test/java/OddIT.java", "@Odd void should() {}");
        results("OddIT", FAILURE);
        assertThat(shell(1, ".ci/run short")).contains("m:OddIT FAILED");
        assertThat(shell(1, "CODE=1 .ci/run")).contains("tests FAILED");
        stub(".ci/lint", "false");
        assertThat(shell(1, ".ci/run")).contains("lint FAILED", "tests passed");
        stub(".ci/install", "false");
        assertThat(shell(1, ".ci/run")).doesNotContain("tests passed");
        assertThat(shell(2, ".ci/run nothing")).contains("usage");
    }

    @Test
    void shouldLetAClassInheritTheTagsOfItsParent() throws Exception {
        stub("m/src/test/java/LongerTest.java", "class LongerTest extends LongTest {}");

        assertThat(shell(0, ".ci/run list")).contains("m:LongerTest").doesNotContain("m:ShortTest");
    }

    @Test
    void shouldNotJudgeWhatATestHasPrinted() throws Exception {
        results("ShortTest", "<system-out><![CDATA[<failure/> \uffff]]></system-out>");

        assertThat(run(0, "short")).containsExactly("ShortTest");
    }

    private List<String> addClasses(int count) throws IOException {
        List<String> names = IntStream.range(10, 10 + count)
                .mapToObj(i -> "Other" + i + "IT")
                .toList();
        for (String name : names) {
            addClass(name);
        }
        return names;
    }

    private void addClass(String name, String... tags) throws IOException {
        StringBuilder source = new StringBuilder();
        for (String tag : tags) {
            source.append("@Tag(\"").append(tag).append("\")\n");
        }
        stub("m/src/test/java/" + name + ".java", source + "@Test void should() {}");
    }

    private void results(String name, String... results) throws IOException {
        Files.write(root.resolve("results").resolve(name), List.of(results));
    }

    /** Returns the classes that ran. */
    private List<String> run(int exitCode, String arguments) throws Exception {
        shell(exitCode, "rm -f calls && .ci/run " + arguments);
        return calls();
    }
}
