package io.holdfast.cli.consumer;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Positions;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Position;
import io.holdfast.client.SeekResult;
import io.holdfast.client.SeekTarget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** Consumer groups. */
@Command(
        name = "group",
        addMethodSubcommands = false,
        description = "Creates, lists, describes and deletes consumer groups, and sets their offsets.")
public final class ConsumerGroupCommand extends CommandGroup {
    @Command(
            description = "Creates a group with settings of its own. A group with default settings is created when"
                    + " its first member joins.")
    int create(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "GROUP", description = "Name: any text.") String name,
            @Option(
                            names = "--start",
                            converter = Positions.class,
                            paramLabel = "POSITION",
                            description = "Where to start in partitions that exist now: earliest, latest or a time."
                                    + " Default: earliest.")
                    @Nullable
                    Position start,
            @Option(
                            names = "--session-timeout",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "A member loses its partitions when the cluster has not heard from it for"
                                    + " this time. Default: 10s.")
                    @Nullable
                    Duration session,
            @Option(
                            names = "--rebalance-timeout",
                            converter = TimeSpans.class,
                            paramLabel = "TIME",
                            description = "A member loses all its partitions if it keeps one for longer than this"
                                    + " after it was asked to release it. Default: 1m, or a member's own processing"
                                    + " timeout if that is longer.")
                    @Nullable
                    Duration rebalance) {
        ConsumerGroupConfig.Builder config = ConsumerGroupConfig.builder();
        if (start != null) {
            config.start(start);
        }
        if (session != null) {
            config.sessionTimeout(session);
        }
        if (rebalance != null) {
            config.rebalanceTimeout(rebalance);
        }
        try (HoldfastClient client = connect.connect()) {
            print(client.consumerGroups().create(name, config.build()));
        }
        return 0;
    }

    private static void print(ConsumerGroup group) {
        ConsumerGroupConfig config = group.config();
        Output.line("consumer group " + group.name() + ": starts at "
                + Positions.text(config.start()) + ", session timeout "
                + TimeSpans.text(config.sessionTimeout()) + ", rebalance timeout "
                + TimeSpans.text(config.rebalanceTimeout()));
    }

    @Command(description = "Lists consumer groups.")
    int list(@Mixin ConnectOptions connect) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("GROUP", "MEMBERS", "TOPICS");
            for (ConsumerGroup group : client.consumerGroups().list()) {
                table.row(group.name(), group.members(), String.join(" ", group.topics()));
            }
            table.print();
        }
        return 0;
    }

    @Command(
            description = {
                "Shows the owner, the committed offset and the lag of each partition. LAG is in records. BEHIND is"
                        + " the time since the first record of the lag was appended. DRAINED IN is the time until"
                        + " the lag is 0 at the rates of the last minute."
            })
    int describe(@Mixin ConnectOptions connect, @Parameters(paramLabel = "GROUP") String name) {
        try (HoldfastClient client = connect.connect()) {
            ConsumerGroupDescription answer = client.consumerGroups().describe(name);
            print(answer.group());
            Table table = new Table(
                    "TOPIC", "PARTITION", "COMMITTED", "END", "LAG", "BEHIND", "IN/S", "OUT/S", "DRAINED IN", "OWNER");
            int failed = 0;
            for (ConsumerGroupDescription.Partition partition : answer.partitions()) {
                if (partition.error() != null) {
                    failed++;
                    Output.error(
                            partition.partition() + ": " + partition.error().getMessage());
                    continue;
                }
                table.row(
                        partition.partition().topic(),
                        partition.partition().partition(),
                        partition.committed() != null ? partition.committed() : "-",
                        partition.end(),
                        partition.lag(),
                        partition.lagTime() != null ? TimeSpans.text(partition.lagTime()) : "0s",
                        String.format(Locale.ROOT, "%.1f", partition.producedPerSecond()),
                        String.format(Locale.ROOT, "%.1f", partition.consumedPerSecond()),
                        partition.drain() != null ? TimeSpans.text(partition.drain()) : "-",
                        owner(partition));
            }
            table.print();
            if (!answer.members().isEmpty()) {
                print(answer.members());
            }
            return failed == 0 ? 0 : 1;
        }
    }

    private static String owner(ConsumerGroupDescription.Partition partition) {
        String owner = partition.member().isEmpty() ? "-" : partition.member();
        return partition.nextMember().isEmpty() ? owner : owner + " -> " + partition.nextMember();
    }

    private static String withFilter(String topic, ConsumerGroupDescription.Member member) {
        String filter = member.filters().getOrDefault(topic, "*");
        return filter.equals("*") ? topic : topic + " (" + filter + ")";
    }

    private static void print(List<ConsumerGroupDescription.Member> members) {
        Table table = new Table("MEMBER", "INSTANCE", "RACK", "PARTITIONS", "SUBSCRIBES TO");
        for (ConsumerGroupDescription.Member member : members) {
            table.row(
                    member.id() + (member.away() ? " (away)" : "") + (member.broadcast() ? " (broadcast)" : ""),
                    member.instance(),
                    member.rack(),
                    member.owned(),
                    member.topics().stream()
                            .map(topic -> withFilter(topic, member))
                            .collect(Collectors.joining(" ")));
        }
        table.print();
    }

    @Command(
            description = {
                "Sets the committed offsets of a group. Its members continue from there.",
                "",
                "The file for --file has lines of the form TOPIC PARTITION OFFSET."
            })
    int seek(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "GROUP") String name,
            @Option(names = "--topic", description = "Topic to set the offsets of. Needs --to.") @Nullable String topic,
            @Option(
                            names = {"-p", "--partition"},
                            split = ",",
                            description = "Only these partitions, separated by commas. Default: all.")
                    @Nullable
                    List<Integer> partitions,
            @Option(
                            names = "--to",
                            converter = Positions.class,
                            paramLabel = "POSITION",
                            description = "New position: " + Positions.FORMS + ".")
                    @Nullable
                    Position to,
            @Option(names = "--file", description = "File with offsets, instead of --topic and --to.") @Nullable
                    Path file,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan)
            throws IOException {
        List<SeekTarget> targets = new ArrayList<>();
        if (file != null && topic == null && to == null) {
            targets.addAll(SeekFile.read(file));
        } else if (file == null && topic != null && to != null) {
            if (partitions == null) {
                targets.add(new SeekTarget(topic, null, to, ""));
            } else {
                partitions.forEach(partition -> targets.add(new SeekTarget(topic, partition, to, "")));
            }
        } else {
            throw new ParameterException(spec.commandLine(), "give --topic and --to, or --file");
        }
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("TOPIC", "PARTITION", "FROM", "TO");
            for (SeekResult sought : plan
                    ? client.consumerGroups().planSeek(name, targets)
                    : client.consumerGroups().seek(name, targets)) {
                table.row(
                        sought.partition().topic(),
                        sought.partition().partition(),
                        sought.from() != null ? sought.from() : "-",
                        sought.to());
            }
            table.print();
        }
        return 0;
    }

    @Command(description = "Deletes a group and its offsets. The group must have no members.")
    int delete(@Mixin ConnectOptions connect, @Parameters(paramLabel = "GROUP") String name) {
        try (HoldfastClient client = connect.connect()) {
            client.consumerGroups().delete(name);
            Output.line("deleted consumer group " + name);
        }
        return 0;
    }
}
