package io.holdfast.cli;

import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.GroupBacklogs.Backlog;
import io.holdfast.client.HoldfastClient;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The remaining work of all groups. */
@Command(
        name = "backlogs",
        description = {
            "Shows how many records each queue group and consumer group has not finished, most first.",
            "The values are as of the last ten seconds.",
            "",
            "Exit code 1 if a node does not answer, because the records of its partitions are missing then."
        })
final class BacklogsCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "Only groups of this topic.")
    String topic = "";

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description = "table, or json: one object per group and line. Default: ${DEFAULT-VALUE}.")
    OutputForm output = OutputForm.table;

    @Override
    public Integer call() throws JacksonException {
        try (HoldfastClient client = connect.connect()) {
            GroupBacklogs backlogs = client.cluster().backlogs(topic);
            List<Backlog> groups = backlogs.groups().stream()
                    .sorted(Comparator.comparingLong(Backlog::records).reversed())
                    .toList();
            if (output == OutputForm.json) {
                printJson(groups);
            } else {
                printTable(groups);
            }
            if (!backlogs.missingNodes().isEmpty()) {
                Output.error("these nodes do not answer: " + backlogs.missingNodes());
                return Main.EXIT_FAILED;
            }
            return 0;
        }
    }

    private static void printTable(List<Backlog> groups) {
        Table table =
                new Table("TOPIC", "GROUP", "KIND", "RECORDS", "OLDEST", "DEAD LETTERS", "FINISHED/S", "KNOWN AS");
        for (Backlog one : groups) {
            Duration age = one.oldestAge();
            table.row(
                    one.topic(),
                    one.group(),
                    kind(one),
                    one.records(),
                    age == null ? "-" : TimeSpans.text(Duration.ofSeconds(age.toSeconds())),
                    one.isQueue() ? one.deadLetters() : "-",
                    one.finishedPerSecond() == null ? "?" : Math.round(one.finishedPerSecond()),
                    one.displayName());
        }
        table.print();
    }

    private static void printJson(List<Backlog> groups) throws JacksonException {
        ObjectMapper json = new ObjectMapper();
        for (Backlog one : groups) {
            ObjectNode object = json.createObjectNode()
                    .put("topic", one.topic())
                    .put("group", one.group())
                    .put("kind", kind(one))
                    .put("records", one.records());
            Duration age = one.oldestAge();
            if (age != null) {
                object.put("oldestSeconds", age.toMillis() / 1000.0);
            }
            if (one.isQueue()) {
                object.put("deadLetters", one.deadLetters());
            }
            Output.line(json.writeValueAsString(object));
        }
    }

    private static String kind(Backlog backlog) {
        return backlog.isQueue() ? "queue" : "consumer";
    }
}
