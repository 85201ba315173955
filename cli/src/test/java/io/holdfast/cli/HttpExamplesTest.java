package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.holdfast.node.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/protocols/http.md, docs/guide/transactions.md, docs/guide/prepared.md and docs/protocols/pubsub.md, in their order, with one node. */
class HttpExamplesTest {
    private static final Pattern TOKEN = Pattern.compile("\"leaseToken\":\"([^\"]+)\"");
    private static final Pattern SCHEDULE_ID = Pattern.compile("\"scheduleId\":\"([^\"]+)\"");
    private static final Pattern TRANSACTION = Pattern.compile("\"(?:transaction|next)\":(\\{[^}]+})");

    @BeforeAll
    static void needsCurl() throws Exception {
        assumeTrue(
                new ProcessBuilder("sh", "-c", "command -v curl").start().waitFor() == 0,
                "needs curl: apt-get install curl");
    }

    @Test
    void shouldRunTheExamples(@TempDir Path data) throws Exception {
        List<String> lines = Files.readAllLines(Path.of("..", "docs", "protocols/http.md"));
        List<String> examples = Stream.of(
                        lines,
                        Files.readAllLines(Path.of("..", "docs", "guide/transactions.md")),
                        Files.readAllLines(Path.of("..", "docs", "guide/prepared.md")))
                .flatMap(List::stream)
                .filter(line -> line.startsWith("    curl ") && line.contains("localhost:7402"))
                .map(String::trim)
                .toList();
        assertThat(examples).hasSizeGreaterThan(20);
        String host = OneNode.newHost();
        try (Node node = OneNode.start(data, host)) {
            assertThat(node.address()).contains(host);
            String token = "";
            String scheduleId = "";
            String transaction = "";
            for (String example : examples) {
                String answer = run(
                        example.replace("localhost", host)
                                .replace("TOKEN", token)
                                .replace("SCHEDULE_ID", scheduleId)
                                .replace("TRANSACTION", transaction)
                                .replace("curl ", "curl -sS --fail-with-body "),
                        example.contains(" -N "));
                assertThat(answer).as(example).doesNotContain("\"error\"");
                Matcher leased = TOKEN.matcher(answer);
                token = leased.find() ? leased.group(1) : token;
                Matcher scheduled = SCHEDULE_ID.matcher(answer);
                scheduleId = scheduled.find() ? scheduled.group(1) : scheduleId;
                Matcher next = TRANSACTION.matcher(answer);
                transaction = next.find() ? next.group(1) : transaction;
            }
            assertThat(token).isNotEmpty();
            assertThat(CommandRun.output("consume", "results", "-n", "1", "-a", node.address()))
                    .contains("result 1");
            assertThat(CommandRun.output("consume", "results", "-a", node.address()))
                    .hasLineCount(1);
            int failing = lines.indexOf("    $ curl localhost:7402/v1/topics/nothing");
            assertThat(run(lines.get(failing).replace("$ curl localhost", "curl -sS " + host), false)
                            .trim())
                    .isEqualTo(lines.get(failing + 1).trim());
        }
    }

    @Test
    void shouldRunTheExamplesOfPubSub(@TempDir Path data) throws Exception {
        String host = OneNode.newHost();
        List<String> answers = new ArrayList<>();
        try (Node node = OneNode.start(data, host)) {
            for (String line : Files.readAllLines(Path.of("..", "docs", "protocols/pubsub.md"))) {
                if (line.startsWith("    curl ")) {
                    answers.add(
                            run(line.replace("localhost", host).replace("curl ", "curl -sS --fail-with-body "), false));
                } else if (line.startsWith("    holdfast ")) {
                    answers.add(CommandRun.output(
                            (line.replace("    holdfast ", "") + " -a " + node.address()).split(" ")));
                }
            }
        }
        assertThat(String.join("", answers)).containsSubsequence("100000000000000", "ackId", "aGVsbG8=", "hello");
    }

    /** @param follows whether the command ends only when it is stopped */
    private static String run(String command, boolean follows) throws IOException, InterruptedException {
        Process process = new ProcessBuilder("sh", "-c", "exec " + command)
                .redirectErrorStream(true)
                .start();
        StringBuilder answer = new StringBuilder();
        try (BufferedReader out = new BufferedReader(new InputStreamReader(process.getInputStream(), UTF_8))) {
            for (String line = out.readLine(); line != null; line = out.readLine()) {
                answer.append(line).append('\n');
                if (follows && line.contains("\"hello\"")) {
                    process.destroy();
                    return answer.toString();
                }
            }
        }
        assertThat(process.waitFor()).as(command + "\n" + answer).isZero();
        return answer.toString();
    }
}
