package io.holdfast.cli.queue;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.PurgePlan;
import io.holdfast.client.PurgeResult;
import io.holdfast.client.RecordPhase;
import java.io.Console;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Settles records of a queue group without processing them. */
@Command(
        name = "purge",
        description = {
            "Settles all unsettled records of a group, so that they are not delivered. Shows how many there are, and"
                    + " asks first.",
            "Does not affect records that arrive later. To deliver purged records again, use seek, unless the topic"
                    + " deletes settled records."
        })
public final class PurgeCommand implements Callable<Integer> {
    /** As {@link RecordPhase}. */
    enum State {
        waiting,
        parked
    }

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Mixin
    GroupPartitions from = new GroupPartitions();

    @Option(
            names = "--state",
            paramLabel = "STATE",
            split = ",",
            description = "Only records in these states: ${COMPLETION-CANDIDATES}. Default: all, leased ones included.")
    List<State> states = new ArrayList<>();

    @Option(names = "--plan", description = "Only print what would change.")
    boolean planOnly;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Override
    public Integer call() {
        List<RecordPhase> phases = states.stream()
                .map(state -> RecordPhase.valueOf(state.name().toUpperCase(Locale.ROOT)))
                .distinct()
                .toList();
        try (HoldfastClient client = connect.connect()) {
            PurgePlan plan = client.queueGroups().planPurge(from.topic, from.group, phases, from.partitions);
            boolean isWhole = print(plan);
            if (planOnly) {
                Output.line("would settle " + plan.records() + " records");
                return isWhole ? 0 : 1;
            }
            if (!yes && plan.records() > 0 && !isConfirmed(plan)) {
                Output.error("nothing was settled: confirm with yes, or add --yes");
                return 1;
            }
            return settle(client, plan) && isWhole ? 0 : 1;
        }
    }

    /** False if a partition could not be planned. */
    private static boolean print(PurgePlan plan) {
        Table table = new Table("PARTITION", "RECORDS", "LEASED", "OLDEST", "NEWEST");
        boolean isWhole = true;
        for (PurgePlan.Partition partition : plan.partitions()) {
            if (partition.error() != null) {
                isWhole = false;
                Output.error("partition " + partition.partition() + ": "
                        + partition.error().getMessage());
            } else if (partition.records() > 0) {
                table.row(
                        partition.partition(),
                        partition.records(),
                        partition.leased(),
                        text(partition.oldest()),
                        text(partition.newest()));
            }
        }
        table.print();
        return isWhole;
    }

    private static String text(@Nullable Instant time) {
        return time == null ? "?" : time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static boolean isConfirmed(PurgePlan plan) {
        Console console = System.console();
        return console != null
                && "yes".equals(console.readLine("settle these %d records? yes or no: ", plan.records()));
    }

    private static boolean settle(HoldfastClient client, PurgePlan plan) {
        long settled = 0;
        boolean isWhole = true;
        for (PurgeResult result : client.queueGroups().purge(plan)) {
            settled += result.records();
            if (result.error() != null) {
                isWhole = false;
                Output.error("partition " + result.partition() + ": "
                        + result.error().getMessage());
            }
        }
        Output.line("settled " + settled + " records");
        return isWhole;
    }
}
