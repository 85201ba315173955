package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.RecoveryAdmin;
import io.holdfast.client.RecoveryPlan;
import java.io.Console;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Continues partitions that have lost their majority. */
@Command(
        name = "recover",
        description = {
            "Continues partitions that have lost most of their replicas for good, from the best survivor. Without --lost, it repairs the partitions that damaged files have stopped, also on a single node. Shows what may be lost, and asks first.",
            "",
            "If the metadata have lost their majority too, run holdfast node recover first. If you interrupt the command, the recovery continues: run it again to follow it.",
            "",
            "Exit code 1 if the plan has an obstacle, or is not confirmed."
        })
final class RecoverCommand implements Callable<Integer> {
    private static final long POLL_MS = 250;

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "NODE",
            description = "Ids of the nodes whose data are lost. They may run again with empty disks.")
    List<Integer> lost = new ArrayList<>();

    @Option(
            names = "--skip",
            paramLabel = "OFFSETS",
            description =
                    "How many offsets each partition leaves unused: more than it can have lost. Default and minimum: 1000000000.")
    long skip;

    @Option(
            names = "--accept-empty",
            description = "Start partitions without a survivor empty. Needs a --skip above all their offsets.")
    boolean acceptEmpty;

    @Option(names = "--plan", description = "Only print what would change.")
    boolean planOnly;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description =
                    "table, or json: one object with the plan and the result, which needs --plan or --yes. Default: ${DEFAULT-VALUE}.")
    OutputForm output = OutputForm.table;

    @Override
    public Integer call() throws InterruptedException {
        try (HoldfastClient client = connect.connect()) {
            RecoveryAdmin admin = client.cluster().recovery();
            RecoveryPlan plan = admin.plan(lost, skip, acceptEmpty);
            if (!isJson()) {
                RecoveryText.print(plan);
            }
            plan.obstacles().forEach(obstacle -> Output.error("holdfast cluster recover: " + obstacle));
            boolean isPossible = plan.obstacles().isEmpty();
            boolean isRecovered = isPossible && !planOnly && start(admin, plan) && follow(admin);
            List<RecoveryAdmin.Abort> aborts = isRecovered ? admin.finish() : List.of();
            List<RecoveryAdmin.Dropped> dropped = isRecovered ? dropped(admin, plan) : List.of();
            if (isJson()) {
                Output.line(RecoveryText.json(plan, isRecovered, aborts, dropped));
            } else if (isRecovered) {
                RecoveryText.printResult(plan, aborts, dropped);
            }
            return isRecovered || (planOnly && isPossible) ? 0 : Main.EXIT_FAILED;
        }
    }

    /** Without those of earlier recoveries. A command that only follows a recovery has no plan, and shows all. */
    private static List<RecoveryAdmin.Dropped> dropped(RecoveryAdmin admin, RecoveryPlan plan) {
        Set<String> planned = plan.partitions().stream()
                .map(one -> one.topic() + "/" + one.partition())
                .collect(Collectors.toSet());
        return admin.dropped().stream()
                .filter(one -> planned.isEmpty() || planned.contains(one.topic() + "/" + one.partition()))
                .toList();
    }

    /** Returns false if the plan is not confirmed. */
    private boolean start(RecoveryAdmin admin, RecoveryPlan plan) {
        if (plan.partitions().isEmpty()) {
            return true;
        }
        if (!yes && !isConfirmed(plan)) {
            Output.error("nothing was changed: confirm with yes, or add --yes");
            return false;
        }
        admin.start(plan);
        admin.start(plan); // for topics that were placed on the lost nodes while the first call removed them
        return true;
    }

    private boolean isConfirmed(RecoveryPlan plan) {
        Console console = System.console();
        return console != null
                && !isJson()
                && "yes"
                        .equals(console.readLine(
                                "recover these %d partitions? yes or no: ",
                                plan.partitions().size()));
    }

    /** Returns whether all partitions are recovered. */
    private static boolean follow(RecoveryAdmin admin) throws InterruptedException {
        Progress progress = new Progress();
        RecoveryAdmin.Status status = admin.status();
        while (!status.awaitedNodes().isEmpty()) {
            progress.show(status.partitionsLeft() + " partitions wait for nodes " + status.awaitedNodes());
            Thread.sleep(POLL_MS);
            status = admin.status();
        }
        progress.clear();
        if (status.partitionsLeft() > 0) {
            Output.error("holdfast cluster recover: run the command again for a new plan: the survivors of "
                    + status.partitionsLeft() + " partitions are damaged or lost");
        }
        return status.partitionsLeft() == 0;
    }

    private boolean isJson() {
        return output == OutputForm.json;
    }
}
