package io.holdfast.cli;

import com.google.common.collect.Iterables;
import io.holdfast.client.ClusterAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.ScrubStatus;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Compares all data on disk with its checksums. */
@Command(
        name = "scrub",
        description = {
            "Makes every node compare all its data on disk with checksums, and waits for the result.",
            "",
            "Nodes also do this by themselves, every storage.scrub-interval. The cluster replaces damaged data with"
                    + " a copy from another replica within seconds: see holdfast cluster events.",
            "Exit code 1 if a node found damage or does not answer."
        })
final class ScrubCommand implements Callable<Integer> {
    private static final long POLL_MS = 300;

    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(names = "--status", description = "Only show the last check, or the one in progress.")
    boolean statusOnly;

    @Option(
            names = "--tier",
            description = "Also download and compare all objects of the tier. Otherwise only their indexes are read.")
    boolean readsObjects;

    @Override
    public Integer call() throws InterruptedException {
        boolean well = true;
        long objects = 0;
        try (HoldfastClient client = connect.connect()) {
            ClusterAdmin admin = client.cluster();
            List<NodeDescription> nodes = admin.describe().nodes();
            for (NodeDescription node : nodes) {
                if (node.reachable() && !statusOnly) {
                    admin.startScrub(node.address(), readsObjects);
                }
            }
            Table table = new Table("NODE", "STATE", "BYTES CHECKED", "OF", "LAST ROUND", "DAMAGED");
            Table damaged = new Table("NODE", "PARTITION", "WHAT");
            for (NodeDescription node : nodes) {
                int id = node.id();
                if (!node.reachable()) {
                    table.row(id, "unreachable", "-", "-", "-", "-");
                    well = false;
                    continue;
                }
                ScrubStatus found = await(admin, node.address());
                table.row(
                        id,
                        found.running() ? "running" : "done",
                        found.bytesChecked(),
                        found.bytesTotal(),
                        found.finished() != null ? found.finished().truncatedTo(ChronoUnit.SECONDS) : "-",
                        found.damaged().size() + found.damagedObjects().size());
                objects += found.objectsChecked();
                for (ScrubStatus.Damage replica : Iterables.concat(found.damaged(), found.damagedObjects())) {
                    damaged.row(id, replica.partition().topicId() == 0 ? "-" : replica.partition(), replica.reason());
                    well = false;
                }
            }
            table.print();
            if (objects > 0) {
                Output.line("checked " + objects + " objects of the tier");
            }
            if (!well) {
                damaged.print();
            }
        }
        return well ? 0 : Main.EXIT_FAILED;
    }

    private ScrubStatus await(ClusterAdmin admin, String address) throws InterruptedException {
        ScrubStatus now = admin.scrubStatus(address);
        while (now.running() && !statusOnly) {
            Thread.sleep(POLL_MS);
            now = admin.scrubStatus(address);
        }
        return now;
    }
}
