package io.holdfast.cli.bench;

import io.holdfast.bench.ConsumeLoad;
import io.holdfast.bench.EndToEndLoad;
import io.holdfast.bench.HoldfastTarget;
import io.holdfast.bench.LatencyPlot;
import io.holdfast.bench.LeaseLoad;
import io.holdfast.bench.LoadResult;
import io.holdfast.bench.LoadResult.Interval;
import io.holdfast.bench.LoadShape;
import io.holdfast.bench.ProcessCosts;
import io.holdfast.bench.ProduceLoad;
import io.holdfast.bench.QueueTarget;
import io.holdfast.bench.RebalanceLoad;
import io.holdfast.bench.Target;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Progress;
import io.holdfast.client.HoldfastClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Loads on a running cluster. */
@Command(
        name = "bench",
        description = {
            "Runs a load on a cluster, and reports its throughput, latency and use of resources.",
            "",
            "To measure the speed of one producer, and the latency of acknowledgements at a steady rate:",
            "  holdfast bench produce --batch-size 1048576",
            "  holdfast bench e2e --rate 1000 --plot latency.svg"
        })
public final class BenchCommand extends CommandGroup {
    private static final int EXIT_FAILED = 1;

    @Command(name = "produce", description = "One producer sends as fast as possible, or at --rate.")
    int produce(@Mixin ConnectOptions connect, @Mixin LoadOptions load, @Mixin ReportOptions report) throws Exception {
        return measure(
                connect,
                load,
                report,
                client -> new HoldfastTarget(client, null),
                (shape, target, costs, tick) -> new ProduceLoad(shape).run(target, costs, tick));
    }

    @Command(
            name = "consume",
            description = {
                "One consumer reads a topic from its start, as fast as possible.",
                "",
                "Fill the topic first: holdfast bench produce"
            })
    int consume(
            @Mixin ConnectOptions connect,
            @Mixin LoadOptions load,
            @Mixin ReportOptions report,
            @Option(
                            names = "--node",
                            paramLabel = "HOST:PORT",
                            description = "Read all partitions from this node, even if it is not their leader."
                                    + " Default: from the leaders.")
                    @Nullable
                    String node,
            @Option(names = "--again", description = "Start again at the end of the topic, until the time is over.")
                    boolean again)
            throws Exception {
        return measure(
                connect,
                load,
                report,
                client -> new HoldfastTarget(client, node),
                (shape, target, costs, tick) -> new ConsumeLoad(shape, again).run(target, costs, tick));
    }

    @Command(
            name = "e2e",
            description = "A producer and a consumer run in one process. Latency is the time from when a record was due"
                    + " until the consumer had it.")
    int endToEnd(@Mixin ConnectOptions connect, @Mixin LoadOptions load, @Mixin ReportOptions report) throws Exception {
        return measure(
                connect,
                load,
                report,
                client -> new HoldfastTarget(client, null),
                (shape, target, costs, tick) -> new EndToEndLoad(shape).run(target, costs, tick));
    }

    @Command(
            name = "queue",
            description = {
                "A producer, and a member of a queue group that leases and accepts each record, run in one process.",
                "",
                "End to end: the time from when a record was due until the member had it."
            })
    int queue(
            @Mixin ConnectOptions connect,
            @Mixin LoadOptions load,
            @Mixin ReportOptions report,
            @Option(
                            names = "--prefetch",
                            defaultValue = "1000",
                            description = "Most records leased at a time. Default: ${DEFAULT-VALUE}.")
                    int prefetch)
            throws Exception {
        return measure(
                connect,
                load,
                report,
                client -> new QueueTarget(client, prefetch),
                (shape, target, costs, tick) -> new EndToEndLoad(shape).run(target, costs, tick));
    }

    @Command(
            name = "rebalance",
            description = {
                "Members join and leave a consumer group. Measures the time until each partition has an owner and"
                        + " all members have equal shares.",
                "",
                "Creates a topic and a group for this, and deletes them afterwards."
            })
    int rebalance(
            @Mixin ConnectOptions connect,
            @Option(
                            names = "--partitions",
                            defaultValue = "1000",
                            description = "Number of partitions. Default: ${DEFAULT-VALUE}.")
                    int partitions,
            @Option(
                            names = "--members",
                            defaultValue = "10",
                            description = "Number of members. Default: ${DEFAULT-VALUE}.")
                    int members)
            throws Exception {
        String name = "bench-rebalance-" + System.currentTimeMillis();
        try (HoldfastClient client = connect.connect()) {
            client.topics().create(name, partitions, 0);
            new RebalanceLoad(client, name, partitions).run(name, members).forEach(Output::line);
            client.consumerGroups().delete(name);
            client.topics().delete(name);
        }
        return 0;
    }

    @Command(
            name = "lease",
            description = {
                "Leases and accepts one record after the other, with a call for each step, at --rate.",
                "",
                "Fill the topic first: holdfast bench produce. \"acknowledged\" is the time of the lease, \"end to"
                        + " end\" that of both steps."
            })
    int lease(
            @Mixin ConnectOptions connect,
            @Mixin LoadOptions load,
            @Mixin ReportOptions report,
            @Option(
                            names = "--group",
                            defaultValue = "bench",
                            description = "Name of the queue group. Default: ${DEFAULT-VALUE}.")
                    String group,
            @Option(
                            names = "--held",
                            defaultValue = "0",
                            description = "Leases to take before the measurement and to hold during it. Default:"
                                    + " ${DEFAULT-VALUE}.")
                    int held)
            throws Exception {
        LoadShape shape;
        LeaseLoad leases;
        try {
            shape = load.shape();
            leases = new LeaseLoad(shape, group, held);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        try (HoldfastClient client = connect.connect()) {
            LoadResult result = leases.run(client, new ProcessCosts(report.serverPids), interval -> {});
            report.write(result);
            return result.failed() == 0 && result.records() > 0 ? 0 : EXIT_FAILED;
        }
    }

    private interface Load {
        LoadResult run(LoadShape shape, Target target, ProcessCosts costs, Consumer<Interval> onInterval)
                throws Exception;
    }

    private int measure(
            ConnectOptions connect,
            LoadOptions options,
            ReportOptions report,
            Function<HoldfastClient, Target> targets,
            Load load)
            throws Exception {
        LoadShape shape;
        try {
            shape = options.shape();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        Progress progress = new Progress();
        progress.show("warming up for " + shape.warmUp().toSeconds() + " s");
        try (HoldfastClient client = connect.connect();
                Target target = targets.apply(client)) {
            target.createTopic(shape.topic(), shape.partitions(), options.replicas);
            LoadResult result = load.run(
                    shape,
                    target,
                    new ProcessCosts(report.serverPids),
                    interval -> progress.show(String.format(
                            Locale.ROOT,
                            "%3.0f s  %7.1f MB/s  p50 %.2f ms  p99 %.2f ms",
                            interval.atSeconds(),
                            interval.megabytesPerSecond(),
                            interval.p50Ms(),
                            interval.p99Ms())));
            progress.done("");
            report.write(result);
            return result.failed() == 0 && result.records() > 0 ? 0 : EXIT_FAILED;
        }
    }

    /** Options for the output of the result. */
    static final class ReportOptions {
        @Option(
                names = "--server-pid",
                paramLabel = "PID",
                split = ",",
                description = "Process ids of nodes on this machine, separated by commas. Their use of resources is"
                        + " measured, too.")
        List<Long> serverPids = List.of();

        @Option(
                names = "--json",
                paramLabel = "FILE",
                description = "Write the complete result to this file; - for standard output.")
        @Nullable
        String json;

        @Option(
                names = "--plot",
                paramLabel = "FILE.svg",
                description = "Draw latency by percentile with --rate, or else throughput over time.")
        @Nullable
        Path plot;

        void write(LoadResult result) throws java.io.IOException {
            boolean toStandardOutput = "-".equals(json);
            result.summary().forEach(toStandardOutput ? Output::error : Output::line);
            if (toStandardOutput) {
                Output.lines(result.toJson().lines().toList());
            } else if (json != null) {
                Files.writeString(Path.of(json), result.toJson() + "\n");
            }
            if (plot != null) {
                LatencyPlot.write(result, plot);
            }
        }
    }
}
