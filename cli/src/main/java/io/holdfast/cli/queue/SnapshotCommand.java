package io.holdfast.cli.queue;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.GroupSnapshot;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.SnapshotAdmin;
import io.holdfast.client.SnapshotConfig;
import io.holdfast.client.SnapshotDescription;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Snapshots of queue groups. */
@Command(
        name = "snapshot",
        addMethodSubcommands = false,
        description = {
            "Keeps the state of a queue group, and returns groups to it.",
            "A snapshot has the records that the group had not settled, and all later ones."
        })
public final class SnapshotCommand extends CommandGroup {
    /** Settings of a snapshot. */
    static final class Settings {
        @Option(
                names = "--expire-in",
                converter = TimeSpans.class,
                paramLabel = "TIME",
                description =
                        "Delete the snapshot after this time from now. A snapshot lasts 7d by default, and 31d at most.")
        @Nullable
        Duration expireIn;

        @Option(names = "--label", paramLabel = "KEY=VALUE", description = "Set a label; may be repeated.")
        Map<String, String> labels = new LinkedHashMap<>();

        @Nullable
        Instant expireTime() {
            return expireIn == null ? null : Instant.now().plus(expireIn);
        }
    }

    @Command(description = "Creates a snapshot of a queue group. Retention keeps its records until it expires.")
    int create(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SNAPSHOT", description = "Name, unique in the cluster.") String name,
            @Parameters(paramLabel = "TOPIC") String topic,
            @Parameters(paramLabel = "GROUP") String group,
            @Mixin Settings settings) {
        try (HoldfastClient client = connect.connect()) {
            print(client.snapshots()
                    .create(name, topic, group, new SnapshotConfig(settings.expireTime(), settings.labels)));
        }
        return 0;
    }

    @Command(description = "Lists snapshots by name.")
    int list(
            @Mixin ConnectOptions connect,
            @Parameters(
                            paramLabel = "TOPIC",
                            arity = "0..1",
                            defaultValue = "",
                            description = "Only snapshots of this topic.")
                    String topic) {
        try (HoldfastClient client = connect.connect()) {
            Table table = new Table("SNAPSHOT", "TOPIC", "GROUP", "CREATED", "EXPIRES", "LABELS");
            for (GroupSnapshot one : client.snapshots().list(topic)) {
                table.row(
                        one.name(), one.topic(), one.group(), text(one.created()), text(one.expireTime()), labels(one));
            }
            table.print();
        }
        return 0;
    }

    @Command(
            description =
                    "Shows how many records a seek to the snapshot would make ready in each partition. TRIMMED: a trim"
                            + " or the size limit of the topic has deleted some.")
    int describe(@Mixin ConnectOptions connect, @Parameters(paramLabel = "SNAPSHOT") String name) {
        try (HoldfastClient client = connect.connect()) {
            SnapshotDescription described = client.snapshots().describe(name);
            print(described.snapshot());
            Table table = new Table("PARTITION", "FLOOR", "RECORDS", "TRIMMED");
            int failed = 0;
            for (SnapshotDescription.Partition one : described.partitions()) {
                HoldfastException error = one.error();
                if (error != null) {
                    failed++;
                    Output.error("partition " + one.partition() + ": " + error.getMessage());
                } else {
                    table.row(one.partition(), one.floor(), one.records(), one.isTrimmed() ? "yes" : "");
                }
            }
            table.print();
            return failed == 0 ? 0 : 1;
        }
    }

    @Command(description = "Changes when a snapshot expires, or its labels. What is not given stays as it is.")
    int update(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SNAPSHOT") String name,
            @Mixin Settings settings,
            @Option(names = "--remove-label", paramLabel = "KEY", description = "Remove a label; may be repeated.")
                    @Nullable
                    List<String> removed) {
        try (HoldfastClient client = connect.connect()) {
            SnapshotAdmin snapshots = client.snapshots();
            Instant expireTime = settings.expireTime();
            GroupSnapshot snapshot =
                    expireTime == null ? snapshots.get(name) : snapshots.setExpireTime(name, expireTime);
            Map<String, String> labels = new TreeMap<>(snapshot.labels());
            if (removed != null) {
                removed.forEach(labels::remove);
            }
            labels.putAll(settings.labels);
            print(labels.equals(snapshot.labels()) ? snapshot : snapshots.setLabels(name, labels));
        }
        return 0;
    }

    @Command(
            description = "Makes the records of a snapshot ready for a group of its topic, and settles all others. The"
                    + " leases of the group end.")
    int seek(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SNAPSHOT") String name,
            @Parameters(paramLabel = "GROUP") String group,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan) {
        try (HoldfastClient client = connect.connect()) {
            SnapshotAdmin snapshots = client.snapshots();
            return QueueGroupCommand.printSeek(plan ? snapshots.planSeek(name, group) : snapshots.seek(name, group));
        }
    }

    @Command(
            description =
                    "Creates a queue group that starts with the records of a snapshot. It takes the options of queue"
                            + " create, except --from.")
    int fork(
            @Mixin ConnectOptions connect,
            @Parameters(paramLabel = "SNAPSHOT") String name,
            @Parameters(paramLabel = "GROUP", description = "Name of the new group.") String group,
            @Mixin GroupOptions options) {
        try (HoldfastClient client = connect.connect()) {
            QueueGroupCommand.print(client.snapshots()
                    .createGroup(
                            name,
                            group,
                            options.applyTo(QueueGroupConfig.builder()).build()));
        }
        return 0;
    }

    @Command(
            description = "Deletes a snapshot. Retention can then delete the records that only this snapshot has kept.")
    int delete(@Mixin ConnectOptions connect, @Parameters(paramLabel = "SNAPSHOT") String name) {
        try (HoldfastClient client = connect.connect()) {
            client.snapshots().delete(name);
            Output.line("deleted snapshot " + name);
        }
        return 0;
    }

    private static void print(GroupSnapshot snapshot) {
        Output.line("snapshot " + snapshot.name() + " of group " + snapshot.group() + " of " + snapshot.topic()
                + ": created " + text(snapshot.created()) + ", expires " + text(snapshot.expireTime())
                + (snapshot.labels().isEmpty() ? "" : ", labels " + labels(snapshot)));
    }

    private static String text(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS).toString();
    }

    private static String labels(GroupSnapshot snapshot) {
        return new TreeMap<>(snapshot.labels())
                .entrySet().stream()
                        .map(label -> label.getKey() + "=" + label.getValue())
                        .collect(Collectors.joining(","));
    }
}
