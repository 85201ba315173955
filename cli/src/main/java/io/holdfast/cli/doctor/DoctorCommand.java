package io.holdfast.cli.doctor;

import io.holdfast.cli.ConnectOptions;
import io.holdfast.client.HoldfastClient;
import io.holdfast.node.config.ConfigSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Examines a cluster, or a machine before a node is started on it. */
@Command(
        name = "doctor",
        description = {
            "Examines a cluster: nodes, their connections, leaders, replicas, disks, clocks, the engine, groups,"
                    + " transactions and prepared records.",
            "With --config it examines this machine before a node is started on it: settings, data directory, disk,"
                    + " ports and limits. Prints each problem and what to do about it. Exit code 1 if there is a"
                    + " problem."
        })
public final class DoctorCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = {"-c", "--config"},
            paramLabel = "FILE",
            description = "Examine this machine for a node with this configuration file.")
    @Nullable
    Path config;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "With --config: one setting, as for holdfast server; may be repeated.")
    List<String> settings = List.of();

    @Override
    public Integer call() throws IOException {
        Findings findings = new Findings();
        if (config != null) {
            new MachineExamination(ConfigSource.load(config, System.getenv(), settings), findings).run();
        } else {
            try (HoldfastClient client = connect.connect()) {
                new ClusterExamination(client, findings).run();
            }
        }
        findings.print();
        return findings.hasProblem() ? 1 : 0;
    }
}
