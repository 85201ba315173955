package io.holdfast.cli.tier;

import com.google.common.base.Strings;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Main;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.Table;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.NodeDescription;
import io.holdfast.client.ReplicaDescription;
import io.holdfast.client.TierStatus;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.ObjectMapper;

/** Chooses and shows the store to which topics move their older records. */
@Command(name = "tier", description = "Moves the older records of topics to a bucket or a shared folder.")
public final class TierCommand extends CommandGroup {
    /** Also for {@code doctor}. */
    public static final String NOT_ADOPTED =
            "the cluster was recovered, moved or cloned, so it keeps objects that it no longer needs";

    public static final String ADOPT = "unless this is a copy of a cluster that still runs, run holdfast tier adopt";

    @Command(
            name = "set",
            description = {
                "Chooses the store of the cluster. Topics with --retain-local-for or --retain-local-bytes then use it.",
                "",
                "The nodes reach the store, not this command. Each node finds credentials as AWS's tools do. The place cannot change"
                        + " while it has objects of topics."
            })
    int set(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "PLACE",
                            description = "s3://BUCKET/PREFIX, or the absolute path of a folder that all nodes share.")
                    String place,
            @Option(
                            names = "--s3-endpoint",
                            paramLabel = "URL",
                            description = "Address of a server that is compatible with S3.")
                    @Nullable
                    String endpoint) {
        try (HoldfastClient client = connect.connect()) {
            client.tier().set(place, Strings.nullToEmpty(endpoint));
            Output.line("the tier is in " + client.tier().status().place());
        }
        return 0;
    }

    @Command(
            name = "status",
            description = {
                "Shows the store, and what each partition has there.",
                "",
                "Exit code 1 if the store fails, or an object is damaged."
            })
    int status(
            @Mixin ConnectOptions connect,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "table",
                            description = "table or json. Default: ${DEFAULT-VALUE}.")
                    OutputForm output) {
        try (HoldfastClient client = connect.connect()) {
            TierReport report = TierReport.of(client.tier().status(), replicas(client));
            if (output == OutputForm.json) {
                Output.line(new ObjectMapper().valueToTree(report).toString());
            } else {
                print(report);
            }
            return report.problems().isEmpty() && report.damage().isEmpty() ? 0 : Main.EXIT_FAILED;
        }
    }

    private static List<ReplicaDescription> replicas(HoldfastClient client) {
        List<ReplicaDescription> all = new ArrayList<>();
        for (NodeDescription node : client.cluster().describe().nodes()) {
            try {
                all.addAll(client.cluster().describe(node.address()).replicas());
            } catch (HoldfastException e) {
                Output.error("node at " + node.address() + " does not answer");
            }
        }
        return all;
    }

    private static void print(TierReport report) {
        TierStatus store = report.store();
        if (!store.isSet()) {
            Output.line("the cluster has no tier: see holdfast tier set");
            return;
        }
        Output.line("the tier is in " + store.place() + (store.endpoint().isEmpty() ? "" : " at " + store.endpoint()));
        Table table = new Table("TOPIC", "PARTITION", "START", "LOCAL START", "END", "OBJECTS", "BYTES", "TO DELETE");
        report.partitions()
                .forEach(one -> table.row(
                        one.topic(),
                        one.partition(),
                        one.start(),
                        one.localStart(),
                        one.end(),
                        one.objects(),
                        one.bytes(),
                        one.garbageObjects()));
        table.print();
        if (store.deletedTopics() > 0) {
            Output.line("deleted topics whose objects are not deleted yet: " + store.deletedTopics());
        }
        if (store.awaitsAdoption()) {
            Output.line(NOT_ADOPTED + ": " + ADOPT);
        }
        report.problems().forEach(Output::line);
        report.damage().forEach(Output::line);
    }

    @Command(
            name = "adopt",
            description = {
                "Lets a cluster that was recovered, moved or cloned delete the objects that it no longer needs.",
                "",
                "Never run it on a copy of a cluster that still runs: the copy would delete records of that cluster."
            })
    int adopt(@Mixin ConnectOptions connect) {
        try (HoldfastClient client = connect.connect()) {
            client.tier().adopt();
            Output.line("the cluster deletes all objects that it no longer needs");
        }
        return 0;
    }
}
