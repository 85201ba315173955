package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/** Every option and parameter of every command gets values that make no sense. */
class MistakesTest {
    private static final List<String> NONSENSE = List.of(
            "0",
            "-1",
            "",
            "x",
            "é\n",
            "2147483647",
            "99999999999999999999",
            "99999999999999d",
            "@-1",
            "[",
            "http://x:1");

    /** What needs a value, so that only one argument is wrong. */
    private static final Map<String, String> VALUES = Map.of(
            "TOPIC", "t",
            "PARTITION", "0",
            "OFFSET", "0",
            "NODE", "7",
            "LEASE", "0@0:1",
            "RECORD", "0@0",
            "TOPIC/PARTITION@OFFSET", "t/0@0");

    @Test
    void shouldSayInOneLineWhatIsWrong() {
        SoftAssertions all = new SoftAssertions();
        check(Main.commandLine(""), all);
        all.assertAll();
    }

    private static void check(CommandLine command, SoftAssertions all) {
        command.getSubcommands().values().forEach(subcommand -> check(subcommand, all));
        for (ArgSpec argument : command.getCommandSpec().args()) {
            if (argument.arity().max() > 0) {
                NONSENSE.forEach(value -> check(command, argument, value, all));
            }
        }
    }

    private static void check(CommandLine command, ArgSpec wrong, String value, SoftAssertions all) {
        List<String> names = List.of(command.getCommandSpec().qualifiedName().split(" "));
        List<String> line = new ArrayList<>(names.subList(1, names.size()));
        for (OptionSpec option : command.getCommandSpec().options()) {
            if (option == wrong || option.required()) {
                line.add(option.longestName() + "=" + (option == wrong ? value : value(option)));
            }
        }
        for (PositionalParamSpec parameter : command.getCommandSpec().positionalParameters()) {
            if (parameter == wrong || parameter.required()) {
                line.add(parameter == wrong ? value : value(parameter));
            }
        }
        try {
            command.getCommandSpec().root().commandLine().parseArgs(line.toArray(String[]::new));
        } catch (CommandLine.ParameterException e) {
            all.assertThat(Failures.refusal(e))
                    .as("%s", line)
                    .startsWith(command.getCommandSpec().qualifiedName() + ": ")
                    .doesNotContain("Exception")
                    .hasLineCount(1)
                    .hasSizeLessThan(400);
        }
    }

    private static String value(ArgSpec argument) {
        return VALUES.getOrDefault(argument.paramLabel(), argument.paramLabel().equals("<decision>") ? "done" : "x");
    }

    @ParameterizedTest
    @CsvSource({
        "produce t --priority 99, 0 to 9",
        "produce t --timeout 0, at least 1",
        "produce t --ttl 99999999999999d, 36500d",
        "topic trim t -1 1 --plan, whole number",
        "queue ack t g 99999999999@1:1, not a lease",
        "topic list -a http://host:7400, HOST:PORT",
        "topic list -a host:99999, HOST:PORT",
        "group seek g --topic t --to @-1, @OFFSET",
        "topic create t --retain-for 6M, ambiguous",
        "topic create t --retain-bytes 10G, 10GiB",
        "consume t --from 6M, ambiguous",
        "consume t --from 0, @OFFSET",
        "consume t --from 01/02/2026, 2026-01-31",
        "produce t --key m\uFFFDller, UTF-8",
        "topic create, TOPIC",
        "topic create t -p 0, from 1",
        "topic create t -r 0, from 1",
        "topic update t -p 0, from 1",
        "produce t --key-separator=, separator",
        "consume t --queue g --until latest, queue seek",
        "consume t --queue g --from earliest, queue seek",
        "subscribe orders., in quotes",
        "subscribe a.>.b, last token",
        "subscribe a --live --last, only new messages",
        "subscribe a --from 1h --last, not both",
        "subscribe a --from @5, one partition",
        "publish a.* x, only in filters",
        "publish a x -H trace, NAME=VALUE",
        "publish a x -i json, standard input",
        "request a x --timeout 1h, 10 minutes",
        "consume t -o xml, json"
    })
    void shouldSayWhatIsAllowed(String line, String allowed) {
        CommandRun run = CommandRun.of(line.split(" "));
        assertThat(run.code()).as(run.err()).isEqualTo(2);
        assertThat(run.err()).contains(allowed).hasLineCount(1);
    }

    @Test
    void shouldSayThatAHostIsUnknown() {
        CommandRun run = CommandRun.of("topic", "list", "-a", "no-such-host.invalid:7400");
        assertThat(run.code()).isEqualTo(1);
        assertThat(run.err()).contains("no-such-host.invalid").hasLineCount(1);
    }
}
