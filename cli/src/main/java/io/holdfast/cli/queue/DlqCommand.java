package io.holdfast.cli.queue;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.schema.DecodeOption;
import io.holdfast.cli.schema.RecordDecoder;
import io.holdfast.client.DeadLetterCounts;
import io.holdfast.client.DeadLetters;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.RedriveCounts;
import java.io.IOException;
import java.util.Comparator;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.ObjectMapper;

/** Dead letters of queue groups. */
@Command(
        name = "dlq",
        addMethodSubcommands = false,
        description = "Lists, shows, redrives and purges the dead letters of a queue group.")
public final class DlqCommand extends CommandGroup {
    @Command(
            description = {
                "Counts the dead letters of a group by reason.",
                "Reasons that differ only in numbers are one row, with <n> for each number."
            })
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Mixin ReasonOptions reasons) {
        try (HoldfastClient client = connect.connect()) {
            DeadLetterCounts counts = client.deadLetters(topic, group).countByReason(reasons.toFilter());
            Table table = new Table("RECORDS", "FIRST", "LAST", "REASON");
            counts.reasons().stream()
                    .sorted(Comparator.comparing(DeadLetterCounts.Reason::reason))
                    .forEach(row -> table.row(row.letters(), row.first(), row.last(), row.reason()));
            if (counts.otherLetters() > 0) {
                table.row(counts.otherLetters(), "-", "-", "(further reasons: choose some with --filter)");
            }
            table.print();
        }
        return 0;
    }

    @Command(description = "Prints dead letters with their headers, as JSON objects.")
    int show(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(
                            names = {"-n", "--count"},
                            description = "Stop after this many dead letters.")
                    @Nullable
                    Integer count,
            @Mixin ReasonOptions reasons,
            @Mixin DecodeOption decode)
            throws IOException {
        long limit = limit(count);
        try (HoldfastClient client = connect.connect()) {
            RecordDecoder decoder = decode.decoder(client);
            ObjectMapper json = new ObjectMapper();
            Iterator<DeadLetters.Letter> letters =
                    client.deadLetters(topic, group).stream(reasons.toFilter()).iterator();
            for (long shown = 0; shown < limit && letters.hasNext(); shown++) {
                Output.line(json.writeValueAsString(decoder.json(letters.next().record())));
            }
        }
        return 0;
    }

    private static long limit(@Nullable Integer count) {
        return count == null ? Long.MAX_VALUE : count;
    }

    @Command(
            description = {
                "Delivers dead letters again, only to the group that failed on them.",
                "You can repeat the command: it skips dead letters that were redriven before."
            })
    int redrive(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(
                            names = {"-n", "--count"},
                            description = "Redrive at most this many dead letters. The next run takes the next ones.")
                    @Nullable
                    Integer count,
            @Mixin ReasonOptions reasons,
            @Option(
                            names = "--rate",
                            converter = Arguments.FromOne.class,
                            description = "Dead letters to redrive per second. Default: as fast as possible.")
                    @Nullable
                    Integer rate,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan)
            throws InterruptedException {
        long limit = limit(count);
        try (HoldfastClient client = connect.connect()) {
            DeadLetters letters = client.deadLetters(topic, group);
            DeadLetters.RedrivePlan planned = letters.planRedrive(reasons.toFilter(), limit);
            if (plan) {
                Output.line("would redrive " + planned.counts().redriven()
                        + " dead letters, except those that were redriven before");
                return exitCode(planned.counts());
            }
            RedriveCounts done = rate == null ? letters.redrive(planned) : letters.redrive(planned, rate);
            Output.line(done.redriven() + " redriven, "
                    + done.redrivenBefore() + " redriven before, "
                    + done.gone() + " trimmed from " + topic + ", "
                    + done.unknown() + " unknown to the group, "
                    + done.failed() + " failed");
            return exitCode(done);
        }
    }

    private static int exitCode(RedriveCounts counts) {
        HoldfastException error = counts.error();
        if (error == null) {
            return 0;
        }
        Output.error(error.getMessage());
        return 1;
    }

    @Command(description = "Deletes all present dead letters of a group. This cannot be undone.")
    int purge(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            DeadLetters letters = client.deadLetters(topic, group);
            DeadLetters.DeletionPlan planned = letters.planPurge();
            long count = plan ? planned.letters() : letters.purge(planned);
            Output.line((plan ? "would delete " : "deleted ") + count + " dead letters");
        }
        return 0;
    }
}
