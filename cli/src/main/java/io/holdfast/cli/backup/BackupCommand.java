package io.holdfast.cli.backup;

import io.holdfast.cli.AnyReplicaOption;
import io.holdfast.cli.Arguments;
import io.holdfast.cli.CommandGroup;
import io.holdfast.cli.ConnectOptions;
import io.holdfast.cli.Output;
import io.holdfast.cli.Table;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.exchange.Listing;
import io.holdfast.cli.security.Grantees;
import io.holdfast.client.HoldfastClient;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.databind.ObjectMapper;

/** Backups of a cluster. */
@Command(
        name = "backup",
        subcommands = BackupKeyCommand.class,
        description = {
            "Copies the records, groups, exchanges, sessions, users and settings of a cluster to a folder or an S3 bucket, and restores them.",
            "Each backup copies only the records that earlier backups in the folder do not have."
        },
        footer = {
            "",
            "For a bucket, credentials and region come from the variables, profiles and roles of AWS, except"
                    + " profiles for single sign-on. They must permit to list, get and put objects, and to delete the"
                    + " object 'lock'. Temporary files take up to 1 GB; -Djava.io.tmpdir=DIR in HOLDFAST_JAVA_OPTS"
                    + " chooses their folder. SSE-C is not supported.",
            "",
            "Only one backup runs in a bucket at a time. After an aborted backup, the next can start in 5"
                    + " minutes. If the store has no conditional writes, make sure yourself that two backups do not"
                    + " start together."
        })
public final class BackupCommand extends CommandGroup {
    private static final long FILE_BYTES_MAX = 256L << 20;

    @Command(description = "Backs up the whole cluster while it runs. Run it as often as you like.")
    int create(
            @Mixin ConnectOptions connect,
            @Mixin AnyReplicaOption anyReplica,
            @Mixin PlaceOptions place,
            @Option(
                            names = "--partial",
                            description = "Back up only the topics and groups that the user may see. Without it, the"
                                    + " backup fails unless the user may describe all topics and groups.")
                    boolean partial,
            @Option(
                            names = "--secrets",
                            description =
                                    "Also back up the hashes of passwords and API keys. Needs --key-file, and a connection with TLS.")
                    boolean secrets)
            throws IOException {
        try (HoldfastClient client = connect.connect(anyReplica.isSet());
                BackupStore store = place.open()) {
            if (secrets
                    && !(store instanceof EncryptedStore && client.security().isEncrypted())) {
                throw new ConfigException("give --key-file and certificates: secrets are copied only encrypted");
            }
            String cluster = client.cluster().describe().id();
            BackupFolder.checkUsable(store, cluster); // before the lock is written there
            try (BackupStore.Hold hold = store.hold()) {
                BackupRun run = new BackupRun(client, BackupFolder.openFor(store, cluster), hold, FILE_BYTES_MAX);
                if (secrets) {
                    run.includeSecrets();
                }
                Snapshot made = run.run(partial, anyReplica.isSet());
                Output.line("backup of " + made.time() + ": "
                        + made.topics().size() + " topics, " + records(made)
                        + " records, "
                        + (made.queueGroups().size() + made.consumerGroups().size()) + " groups; copied "
                        + run.copiedRecords() + " records, " + run.copiedBytes() + " bytes");
                made.sessionsText().ifPresent(Output::line);
                noteIfIncomplete(made);
            }
        }
        return 0;
    }

    private static void noteIfIncomplete(Snapshot snapshot) {
        if (snapshot.partial()) {
            Output.error(partialText(snapshot));
        }
        noteIfBehind(snapshot);
    }

    private static void noteIfBehind(Snapshot snapshot) {
        List<String> lacks = snapshot.lacks();
        if (lacks != null) {
            Output.error(
                    "the backup of " + snapshot.time()
                            + " can be behind: it was read from any replica, so the last records and changes can be missing, and transactions can be partial");
            lacks.forEach(lack -> Output.error("it lacks " + lack));
        }
    }

    private static String partialText(Snapshot snapshot) {
        return "the backup of " + snapshot.time() + " is partial: it has only what its user was permitted to see";
    }

    private static long records(Snapshot snapshot) {
        return snapshot.topics().stream().mapToLong(TopicPart::records).sum();
    }

    @Command(description = "Lists the backups in a folder.")
    int list(@Mixin PlaceOptions place, @Mixin Listing listing) throws IOException {
        try (BackupStore store = place.open()) {
            BackupFolder backups = BackupFolder.open(store);
            RestoreCheck check = new RestoreCheck(backups);
            List<Summary> all = new ArrayList<>();
            for (String id : backups.ids()) {
                check.attempt("", () -> all.add(Summary.of(read(backups, id))));
            }
            listing.print(
                    all,
                    new ObjectMapper()::valueToTree,
                    new Table("TIME", "TOPICS", "RECORDS", "SCHEDULED", "QUEUE GROUPS", "CONSUMER GROUPS"),
                    one -> List.of(
                            one.time, one.topics, one.records, one.scheduled, one.queueGroups, one.consumerGroups));
            check.problems().forEach(Output::error);
            return check.problems().isEmpty() ? 0 : 1;
        }
    }

    /** A line of the list. */
    record Summary(
            String id,
            String time,
            int topics,
            long records,
            int scheduled,
            int queueGroups,
            int consumerGroups,
            boolean partial,
            boolean anyReplica) {
        static Summary of(Snapshot one) {
            int scheduled = one.scheduled().values().stream()
                    .mapToInt(Snapshot.ScheduledPart::records)
                    .sum();
            return new Summary(
                    one.id(),
                    one.time(),
                    one.topics().size(),
                    BackupCommand.records(one),
                    scheduled,
                    one.queueGroups().size(),
                    one.consumerGroups().size(),
                    one.partial(),
                    one.lacks() != null);
        }
    }

    private static Snapshot read(BackupFolder backups, String id) throws IOException {
        Snapshot one = backups.read(id);
        noteIfIncomplete(one);
        return one;
    }

    @Command(
            description = {
                "Checks the backups in a folder as a restore does, and compares all their files with their checksums.",
                "Exit code 1 if a file is damaged or missing. The output names it."
            })
    int verify(
            @Mixin PlaceOptions place,
            @Option(
                            names = "--backup",
                            paramLabel = "TIME",
                            description =
                                    "Check only this backup, as holdfast backup list shows it. Default: all backups.")
                    @Nullable
                    String chosen)
            throws IOException {
        try (BackupStore store = place.open()) {
            BackupFolder backups = BackupFolder.open(store);
            List<String> ids = chosen == null ? backups.ids() : List.of(backups.find(chosen));
            RestoreCheck check = new RestoreCheck(backups);
            ids.forEach(id -> check.attempt("", () -> check.plan(RestoreChoice.of(read(backups, id)))));
            long records = check.readRecords();
            List<String> bad = ids.isEmpty() ? List.of("there is no finished backup") : check.problems();
            bad.forEach(Output::line);
            Output.line(ids.size() + " backups, " + records + " records read, " + bad.size() + " problems");
            return bad.isEmpty() ? 0 : 1;
        }
    }

    @Command(
            description = {
                "Restores a backup into a cluster: settings, records with their offsets and times, group positions,"
                        + " snapshots, scheduled and prepared records, exchanges with their queues, and the sessions and retained messages of"
                        + " MQTT. The cluster must not have topics with the same names. If the backup is partial or from below feature level 3, a queue"
                        + " group can get records again that it had settled out of order."
            },
            footer = {
                "",
                "The restore does not start if another topic lists a subject of a restored topic. A group whose"
                        + " dead_letter_topic is missing afterwards loses that setting. Sessions and retained messages that"
                        + " the cluster already has stay as they are. The expiry of restored sessions and queues begins"
                        + " again.",
                "",
                "Topics named holdfast-deleted-ID hold the dead letters of deleted queues. The restore sends"
                        + " these letters, and deletes the topics."
            })
    int restore(
            @Mixin ConnectOptions connect,
            @Mixin PlaceOptions place,
            @Option(
                            names = "--at",
                            paramLabel = "TIME",
                            description =
                                    "Restore the state at this time, such as 2026-01-31T12:00:00Z: the records up to"
                                            + " then, and the group positions, sessions and retained messages of the last"
                                            + " backup before. Default:"
                                            + " the state of the last backup.")
                    @Nullable
                    Instant at,
            @Option(
                            names = "--split-transactions",
                            description =
                                    "With --at, also restore the records that open transactions had written by then.")
                    boolean splitsTransactions,
            @Option(
                            names = "--whole-transactions",
                            description =
                                    "With --at and records from below feature level 6, leave out all transactions that may have been open then.")
                    boolean keepsTransactionsWhole,
            @Option(
                            names = "--backup",
                            paramLabel = "TIME",
                            description =
                                    "Restore this backup, as holdfast backup list shows it. Default: the last one.")
                    @Nullable
                    String chosen,
            @Option(
                            names = {"-t", "--topic"},
                            paramLabel = "TOPIC[=NAME]",
                            description =
                                    "Restore only this topic, its groups, and its declared queue with the bindings; may be"
                                            + " repeated. Under another name, it lists no subjects, has no snapshots or consumer groups, and is no declared queue."
                                            + " Default: all topics.")
                    @Nullable
                    List<String> only,
            @Option(
                            names = {"-r", "--replicas"},
                            converter = Arguments.FromOne.class,
                            description =
                                    "Copies of each partition. Default: as in the backup, if the cluster has enough nodes.")
                    @Nullable
                    Integer replicas,
            @Option(names = "--partial", description = "Also accept a backup that was made with --partial.")
                    boolean partial,
            @Option(
                            names = "--keep-records",
                            description =
                                    "Restore the topics without their limits of age and size, which would delete old records at once.")
                    boolean keepsRecords,
            @Option(
                            names = "--apply-retention",
                            description = "Restore even if the limits of age or size then delete restored records.")
                    boolean appliesRetention,
            @Option(
                            names = "--without-schemas",
                            description =
                                    "Leave out the schemas. Otherwise they come with any topic, and their ids must not have other schemas in the cluster.")
                    boolean withoutSchemas,
            @Option(
                            names = "--without-users",
                            description =
                                    "Leave out the users, roles and permissions. Otherwise a restore of all topics adds those that the cluster lacks.")
                    boolean withoutUsers,
            @Option(names = "--resume", description = "Continue an interrupted restore.") boolean resume,
            @Option(names = "--plan", description = "Only print what would change.") boolean plan)
            throws IOException {
        RestoredLimits.Decision limits = RestoredLimits.Decision.of(keepsRecords, appliesRetention);
        SpanningTransactions.Decision transactions =
                SpanningTransactions.Decision.of(splitsTransactions, keepsTransactionsWhole);
        try (HoldfastClient client = connect.connect();
                BackupStore store = place.open()) {
            BackupFolder backups = BackupFolder.open(store);
            List<String> ids = backups.ids();
            if (ids.isEmpty()) {
                throw new ConfigException(store + " contains no backups");
            }
            if (at != null && chosen != null) {
                throw new ConfigException("use either --at or --backup");
            }
            RestoreChoice whole = at != null
                    ? PointInTime.choose(
                            backups,
                            at,
                            name -> only == null || only.stream().anyMatch(one -> (one + "=").startsWith(name + "=")),
                            transactions)
                    : RestoreChoice.of(backups.read(chosen == null ? ids.get(ids.size() - 1) : backups.find(chosen)));
            if (whole.records().partial() && !partial) {
                throw new ConfigException(
                        "add --partial, or choose another backup with --backup: " + partialText(whole.records()));
            }
            noteIfBehind(whole.records());
            SchemaRestore schemas = SchemaRestore.of(client, whole.with(only, replicas), withoutSchemas);
            RestoreChoice choice = at == null ? schemas.choice() : RelayedCopies.leaveOut(backups, schemas.choice());
            List<String> inTheWay = RestorePlan.inTheWay(client, choice);
            if (!inTheWay.isEmpty() && !resume) {
                throw new ConfigException("the cluster already has " + String.join(", ", inTheWay)
                        + ". Delete them, restore under another name with --topic TOPIC=NAME, or continue with"
                        + " --resume");
            }
            RestorePlan planned = RestorePlan.of(client, backups, choice, limits);
            planned.chooseUsers(withoutUsers);
            schemas.merge(backups, plan);
            planned.notes().forEach(Output::error);
            String what = choice.parts().size() + " topics of the backup of "
                    + choice.records().time();
            if (plan) {
                for (TopicPart topic : choice.parts()) {
                    Output.line("topic " + choice.topics().get(topic.name()) + ", "
                            + topic.partitions().size() + " partitions, "
                            + (at == null ? "" : "at most ") + topic.records() + " records");
                }
                ChosenDeclarations.of(choice).plan().forEach(Output::line);
                Optional.ofNullable(choice.sessions())
                        .flatMap(Snapshot::sessionsText)
                        .ifPresent(Output::line);
                planned.userChanges().forEach(one -> Output.line(Grantees.text(one.name())));
                Output.line("would restore " + what);
            } else {
                Output.line("restored " + new RestoreRun(client, planned, limits).run() + " records, " + what);
            }
        }
        return 0;
    }
}
