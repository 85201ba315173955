package io.holdfast.cli;

import io.holdfast.client.ClusterAdmin;
import io.holdfast.client.Engine;
import io.holdfast.client.EnginePlan;
import io.holdfast.client.EngineStatus;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Shows and changes the engine of partitions. */
@Command(
        name = "engine",
        description = {
            "Shows the engine of the partitions, or moves all partitions to another one while clients work.",
            "",
            "The command waits until all have moved. If you interrupt it, the move continues: run it again to follow"
                    + " the move, or name the other engine to turn round.",
            "",
            "Exit code 1 if the move has an obstacle, or another command turns it round. Without ENGINE: if a move is"
                    + " stuck."
        },
        footer = {
            "",
            "With --force, partitions with a replica that is down or damaged"
                    + " keep working on the old engine, and move later. So do partitions for which Ratis has no room."
                    + " The shared engine needs free disk space of twice partitions.journal-size for each loop.",
            "",
            "A node has outgrown Ratis if, for four of the last five minutes, at least 16 partitions took"
                    + " records and two waited for a slow entry, or three quarters of partitions.open-max were active."
        })
final class EngineCommand implements Callable<Integer> {
    private static final long POLL_MS = 500;

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "ENGINE",
            description = "ratis: threads for each active partition. shared: a few threads for all partitions of a"
                    + " node, for many busy partitions.")
    @Nullable
    Engine engine;

    @Option(names = "--plan", description = "Only print what would move, what clients would notice, and any obstacles.")
    boolean plan;

    @Option(names = "--no-wait", description = "Do not wait until the partitions have moved.")
    boolean noWait;

    @Option(names = "--force", description = "Start the move in spite of obstacles.")
    boolean force;

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description = "table, or json: one object with the plan, or with the state when the command ends. Default:"
                    + " ${DEFAULT-VALUE}.")
    OutputForm output = OutputForm.table;

    @Override
    public Integer call() throws InterruptedException {
        Engine wanted = engine;
        if (wanted == null && (plan || noWait || force)) {
            throw new IllegalArgumentException("name the engine to move to: ratis or shared");
        }
        try (HoldfastClient client = connect.connect()) {
            ClusterAdmin admin = client.cluster();
            if (wanted == null) {
                EngineStatus status = admin.engine();
                print(status);
                return status.stuck() ? Main.EXIT_FAILED : 0;
            }
            return plan ? plan(admin, wanted) : move(admin, wanted);
        }
    }

    private int plan(ClusterAdmin admin, Engine wanted) {
        EnginePlan planned = admin.planEngine(wanted);
        if (isJson()) {
            Output.line(EngineText.json(wanted, planned));
        } else {
            Output.lines(EngineText.lines(wanted, planned));
        }
        return planned.obstacles().isEmpty() ? 0 : Main.EXIT_FAILED;
    }

    private int move(ClusterAdmin admin, Engine wanted) throws InterruptedException {
        EnginePlan started = force ? admin.forceEngine(wanted) : admin.setEngine(wanted);
        if (started.partitions() > 0) {
            Output.error((started.before() == wanted ? "still moving " : "moving ") + started.partitions()
                    + " partitions to " + EngineText.name(wanted) + "; the move continues if this command ends");
        }
        EngineStatus status = noWait ? admin.engine() : follow(admin, wanted);
        print(status);
        if (!noWait && status.engine() != wanted) {
            Output.error("holdfast cluster engine: another command has turned the move round");
            return Main.EXIT_FAILED;
        }
        return 0;
    }

    /** Returns when the move is complete, or has another goal. */
    private static EngineStatus follow(ClusterAdmin admin, Engine wanted) throws InterruptedException {
        Progress progress = new Progress();
        List<String> shown = List.of();
        while (true) {
            EngineStatus status = status(admin, progress);
            // A node that was down can still name the earlier engine. A plan has the current metadata.
            if (status.engine() == wanted
                    ? status.left() == 0
                    : admin.planEngine(wanted).before() != wanted) {
                progress.clear();
                return status;
            }
            List<String> waits = EngineText.waits(status);
            if (!waits.equals(shown)) {
                shown = waits;
                progress.clear();
                waits.forEach(Output::error);
            }
            progress.show(EngineText.progress(status));
            Thread.sleep(POLL_MS);
        }
    }

    private static EngineStatus status(ClusterAdmin admin, Progress progress) {
        try {
            return admin.engine();
        } catch (HoldfastException e) {
            progress.done("the move continues when the nodes run; repeat this command to follow it");
            throw e;
        }
    }

    private void print(EngineStatus status) {
        if (isJson()) {
            Output.line(EngineText.json(status));
        } else {
            EngineText.print(status);
        }
    }

    private boolean isJson() {
        return output == OutputForm.json;
    }
}
