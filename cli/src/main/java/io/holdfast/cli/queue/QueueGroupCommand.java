package io.holdfast.cli.queue;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Positions;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupAdmin;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.SeekResult;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The part of {@code holdfast queue} that creates, shows and changes groups. */
@Command(addMethodSubcommands = false)
public abstract class QueueGroupCommand extends CommandGroup {
    @Command(description = "Creates a queue group of a topic.")
    public int create(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP", description = "Name: 1 to 100 characters of a-z A-Z 0-9 . _ -")
                    String name,
            @Mixin GroupOptions options) {
        try (HoldfastClient client = connect.connect()) {
            print(client.queueGroups()
                    .create(
                            topic,
                            name,
                            options.applyTo(QueueGroupConfig.builder()).build()));
        }
        return 0;
    }

    @Command(description = "Changes the settings of a group. Settings that are not given stay as they are.")
    public int update(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name,
            @Mixin GroupOptions options) {
        try (HoldfastClient client = connect.connect()) {
            print(client.queueGroups().update(topic, name, options::applyTo));
        }
        return 0;
    }

    @Command(description = "Stops the delivery of records to a group, until resume.")
    public int pause(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name) {
        return setPaused(connect, topic, name, true);
    }

    @Command(description = "Starts the delivery of records to a paused group again.")
    public int resume(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name) {
        return setPaused(connect, topic, name, false);
    }

    private static int setPaused(ConnectOptions connect, String topic, String name, boolean paused) {
        try (HoldfastClient client = connect.connect()) {
            print(client.queueGroups().update(topic, name, config -> config.paused(paused)));
        }
        return 0;
    }

    private static String order(QueueGroupConfig config) {
        return config.order().name().toLowerCase(Locale.ROOT);
    }

    static void print(QueueGroup group) {
        QueueGroupConfig config = group.config();
        Output.line("group " + group.name() + " of " + group.topic() + ": "
                + order(config)
                + switch (config.priority()) {
                    case STRICT -> ", highest priority first";
                    case WEIGHTED -> ", weighted by priority";
                    case QUORUM -> ", priorities as in a quorum queue";
                    default -> "";
                }
                + ", lease "
                + TimeSpans.text(config.lease()) + " and " + TimeSpans.text(config.leaseTotalMax())
                + " at most, dead "
                + (config.unlimitedFailures() ? "only if rejected" : "after " + config.failuresMax() + " failures")
                + (config.delayAfterLease() ? ", retry delay also after an expired lease" : "")
                + (config.discardDead() ? ", then discarded" : "") + ", retry after "
                + TimeSpans.text(config.retryDelay()) + " to " + TimeSpans.text(config.retryDelayMax())
                + (config.subjects().isEmpty() ? "" : ", only subjects " + String.join(",", config.subjects()))
                + (config.filter() == null ? "" : ", only records with " + config.filter())
                + (config.excludedPartitions().isEmpty()
                        ? ""
                        : ", without the partitions " + config.excludedPartitions())
                + BacklogOptions.text(config)
                + PushOptions.text(config.push())
                + (config.paused() ? ", PAUSED" : ""));
    }

    @Command(description = "Lists queue groups with their settings.")
    public int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "TOPIC",
                            arity = "0..1",
                            defaultValue = "",
                            description = "Only groups of this topic.")
                    String topic) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("TOPIC", "GROUP", "ORDER", "LEASE", "FAILURES", "PAUSED", "KNOWN AS");
            for (QueueGroup group : client.queueGroups().list(topic)) {
                QueueGroupConfig config = group.config();
                table.row(
                        group.topic(),
                        group.name(),
                        order(config),
                        TimeSpans.text(config.lease()),
                        config.unlimitedFailures() ? "unlimited" : config.failuresMax(),
                        config.paused() ? "yes" : group.displayName().isEmpty() ? "" : "no",
                        group.displayName());
            }
            table.print();
        }
        return 0;
    }

    @Command(
            description = "Shows how many records of a group are ready, leased, waiting, parked and dead, and which"
                    + " members hold leases.")
    public int describe(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name) {
        try (HoldfastClient client = connect.connect()) {
            QueueGroupDescription answer = client.queueGroups().describe(topic, name);
            print(answer.group());
            Table table = new Table(
                    "PARTITION",
                    "FLOOR",
                    "NEXT",
                    "END",
                    "READY",
                    "LEASED",
                    "WAITING",
                    "PARKED",
                    "DEAD",
                    "OLDEST",
                    "DRAIN");
            Table members = new Table("MEMBER", "PARTITION", "LEASES");
            int failed = 0;
            for (QueueGroupDescription.Partition partition : answer.partitions()) {
                if (partition.error() != null) {
                    failed++;
                    Output.error("partition " + partition.partition() + ": "
                            + partition.error().getMessage());
                    continue;
                }
                table.row(
                        partition.partition(),
                        partition.floor(),
                        partition.next(),
                        partition.end(),
                        partition.readyIsUpperBound() ? "<=" + partition.ready() : partition.ready(),
                        partition.leased(),
                        partition.waiting(),
                        partition.parked(),
                        partition.dead()
                                + (partition.deadPending() == 0
                                        ? ""
                                        : " (" + partition.deadPending() + " on their way)"),
                        partition.oldestAge() != null ? TimeSpans.text(partition.oldestAge()) : "",
                        partition.drain() != null ? TimeSpans.text(partition.drain()) : "-");
                partition
                        .members()
                        .forEach(member -> members.row(member.name(), partition.partition(), member.leases()));
            }
            table.print();
            if (answer.partitions().stream().anyMatch(p -> !p.members().isEmpty())) {
                members.print();
            }
            return failed == 0 ? 0 : 1;
        }
    }

    @Command(description = "Moves a group to a position. Its leases end, and its members continue from there.")
    public int seek(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name,
            @Option(
                            names = "--to",
                            required = true,
                            converter = Positions.class,
                            paramLabel = "POSITION",
                            description = "New position: " + Positions.FORMS + ".")
                    Position to,
            @Option(
                            names = {"-p", "--partition"},
                            split = ",",
                            description = "Only these partitions, separated by commas. Default: all.")
                    @Nullable
                    List<Integer> partitions,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            QueueGroupAdmin groups = client.queueGroups();
            List<Integer> only = partitions == null ? List.of() : partitions;
            return printSeek(plan ? groups.planSeek(topic, name, only, to) : groups.seek(topic, name, only, to));
        }
    }

    /** Returns the exit code. */
    static int printSeek(List<SeekResult> results) {
        Table table = new Table("PARTITION", "FROM", "TO");
        int failed = 0;
        for (SeekResult sought : results) {
            if (sought.error() != null) {
                failed++;
                Output.error(sought.partition() + ": " + sought.error().getMessage());
            } else {
                table.row(sought.partition().partition(), String.valueOf(sought.from()), sought.to());
            }
        }
        table.print();
        return failed == 0 ? 0 : 1;
    }

    @Command(description = "Deletes a group and its position. Its dead-letter topic stays.")
    public int delete(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String name) {
        try (HoldfastClient client = connect.connect()) {
            client.queueGroups().delete(topic, name);
            Output.line("deleted group " + name + " of " + topic);
        }
        return 0;
    }
}
