package io.holdfast.cli.mirror;

import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.TimeSpans;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.exchange.Listing;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorStatus;
import io.holdfast.consensus.metadata.Recoveries;
import io.holdfast.consensus.metadata.SchemaTopic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Mirrors of topics. */
@Command(
        name = "mirror",
        addMethodSubcommands = false,
        description =
                "Copies topics from Kafka or another Holdfast cluster, with their offsets. --address names the target.")
public final class MirrorCommand extends CommandGroup {
    private static final String PLAN = "Only print what would change.";

    @Command(
            name = "run",
            description =
                    "Copies records, settings and the positions of groups until it is stopped. It keeps no state, and several can run at once.")
    int copy(
            @Mixin ConnectOptions connect,
            @Mixin SourceOptions from,
            @Mixin TopicChoice choice,
            @Option(names = "--replicas", paramLabel = "N", description = "Of new topics. Default: that of the target.")
                    int replicas,
            @Option(
                            names = "--users",
                            description =
                                    "Also copy users, roles and permissions. Those that the target has created itself stay as they are.")
                    boolean users,
            @Option(
                            names = "--secrets",
                            description =
                                    "With --users: also copy the hashes of passwords and API keys. Both connections must use TLS. A mirror without it removes the copied ones.")
                    boolean secrets,
            @Option(names = "--plan", description = PLAN) boolean plan)
            throws IOException, InterruptedException {
        try (HoldfastClient client = connect.connect();
                MirrorSource source = from.open(client)) {
            choice.leaveOutOwnFallback(client);
            UserChoice userChoice = UserChoice.of(users, secrets, source, client);
            if (plan) {
                return new MirrorPlan(client, source, choice, false).print(false, userChoice) ? 0 : 1;
            }
            Notes notes = new Notes();
            FirstCopy progress = new FirstCopy(notes);
            try (MirrorRun run = new MirrorRun(client, source, choice, replicas, userChoice, notes)) {
                while (true) {
                    run.round();
                    progress.show(run);
                    run.pause();
                }
            }
        }
    }

    @Command(
            description = {
                "Lists the mirrors of a cluster. LAG counts offsets. BEHIND is the time since the last moment whose records are all copied. STOPPED counts partitions. MISSED records were deleted at the source before they were copied.",
                "",
                "Exit code 1 if a mirror has a problem."
            })
    int status(@Mixin ConnectOptions connect, @Mixin Listing listing) {
        try (HoldfastClient client = connect.connect()) {
            List<MirrorStatus> mirrors = client.mirrors().known().stream()
                    .filter(one -> one.isReadOnly() || !one.isFromBackup())
                    .toList();
            listing.print(mirrors, StatusText::json, StatusText.table(), StatusText::cells);
            return mirrors.stream().allMatch(one -> StatusText.problem(one).isEmpty()) ? 0 : 1;
        }
    }

    @Command(
            description = {
                "Compares topics with their source: records, settings, the positions of groups, declared queues, scheduled and prepared records, and snapshots; with '*' also MQTT's sessions and retained messages; and users if a mirror has copied some. It changes nothing. The source can be in use, and the topics can be promoted.",
                "",
                "Exit code 1 if there are differences. It prints the first 100."
            })
    int verify(
            @Mixin ConnectOptions connect,
            @Mixin SourceOptions from,
            @Mixin TopicChoice choice,
            @Option(
                            names = "--wait",
                            paramLabel = "TIME",
                            defaultValue = "1m",
                            converter = TimeSpans.class,
                            description =
                                    "How long a mirror may take to reach what its source has now. Default: ${DEFAULT-VALUE}.")
                    Duration wait)
            throws IOException, InterruptedException {
        try (HoldfastClient client = connect.connect();
                MirrorSource source = from.open(client)) {
            return new Verification(new Sides(client, source, choice, new Notes()), wait).run() ? 0 : 1;
        }
    }

    @Command(
            description =
                    "Lets mirrors take records. It demotes a source that is Holdfast, and waits for the producers of Kafka to stop. It then copies the rest, so nothing is lost. If it is interrupted, run it again.")
    int promote(
            @Mixin ConnectOptions connect,
            @Mixin SourceOptions from,
            @Mixin TopicChoice choice,
            @Option(names = "--force", description = "Without the source. What is not copied is lost.") boolean force,
            @Option(
                            names = "--skip",
                            paramLabel = "N",
                            defaultValue = "" + Recoveries.SKIP_MIN,
                            description =
                                    "With --force: more offsets than the source can have used since the last report. Default and minimum: ${DEFAULT-VALUE}.")
                    long skip,
            @Option(
                            names = "--quiet-time",
                            paramLabel = "TIME",
                            defaultValue = "5s",
                            converter = TimeSpans.class,
                            description = "How long the source must get no records. Default: ${DEFAULT-VALUE}.")
                    Duration quiet,
            @Option(
                            names = "--timeout",
                            paramLabel = "TIME",
                            defaultValue = "2m",
                            converter = TimeSpans.class,
                            description = "Of each wait. Default: ${DEFAULT-VALUE}.")
                    Duration timeout,
            @Option(
                            names = "--with-members",
                            description =
                                    "Do not wait until the consumer groups of the source are empty. They can then get records twice.")
                    boolean withMembers,
            @Option(
                            names = "--apply-retention",
                            description =
                                    "Promote even if the limits of age or size then delete records that Kafka still has.")
                    boolean appliesRetention,
            @Option(names = "--plan", description = PLAN) boolean plan)
            throws IOException, InterruptedException {
        if (force == from.isGiven()) {
            throw new IllegalArgumentException(
                    "give either the source, with --from, --from-context or --from-kafka, or --force if it is lost");
        }
        try (HoldfastClient client = connect.connect();
                MirrorSource source = force ? null : from.open(client)) {
            noteIfRegistryStays(client, choice);
            if (source == null) {
                return new ForcedPromotion(client, skip, plan).run(choice) ? 0 : 1;
            }
            choice.leaveOutOwnFallback(client);
            boolean checksRetention = source.client() == null && !appliesRetention;
            if (plan) {
                return new MirrorPlan(client, source, choice, checksRetention)
                                .print(true, UserChoice.asCopied(source, client))
                        ? 0
                        : 1;
            } else {
                try (PlannedPromotion promotion = new PlannedPromotion(
                        client,
                        source,
                        choice,
                        new PlannedPromotion.Waits(quiet, timeout, !withMembers, checksRetention))) {
                    promotion.run();
                }
            }
        }
        return 0;
    }

    private static void noteIfRegistryStays(HoldfastClient client, TopicChoice choice) {
        if (client.mirrors().known().stream()
                .anyMatch(one -> SchemaCopy.isRegistry(one.topic()) && one.isReadOnly() && !choice.includes(one))) {
            Output.error("the schema registry stays a mirror, and takes no new schemas until you promote "
                    + SchemaTopic.NAME);
        }
    }

    @Command(description = "Makes topics read-only, so that they can follow the cluster that has taken their place.")
    int demote(
            @Mixin ConnectOptions connect,
            @Mixin SourceOptions from,
            @Mixin TopicChoice choice,
            @Option(
                            names = "--save",
                            paramLabel = "FILE",
                            description =
                                    "After a forced promotion of the cluster in --from: write the records that it lacks to this new file, as lines of JSON, and remove them here.")
                    @Nullable
                    Path file,
            @Option(names = "--plan", description = PLAN) boolean plan)
            throws IOException {
        if (from.isGiven() != (file != null)) {
            throw new IllegalArgumentException("give --save and the new source together, or neither");
        }
        try (HoldfastClient client = connect.connect()) {
            if (file == null) {
                new Demotion(client, choice, plan).demote();
            } else {
                try (MirrorSource source = from.open(client)) {
                    new Demotion(client, choice, plan).demoteFor(source, file);
                }
            }
        }
        return 0;
    }
}
