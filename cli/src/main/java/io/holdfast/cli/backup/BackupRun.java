package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.ItemsPart;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.ScheduledPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.ClusterLevel;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.security.Visibility;
import io.holdfast.client.BackupCut;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.record.WallClock;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Makes a backup while the cluster runs. It copies most records first, then takes a cut, and then copies the rest. So the cluster has to keep
 * the records of the cut only for a short time. Copies only records that no earlier backup in the folder has.
 */
final class BackupRun {
    private static final int CUTS_MAX = 10;
    private static final Duration CUT_AGAIN = Duration.ofMillis(200);
    private static final int PASSES_MAX = 5;
    /** Few records arrive during a pass that has copied less than this. */
    private static final long SHORT_PASS_BYTES = 64 << 20;
    /** A topic that keeps tombstones for less time could lose one between two passes, so it is copied only after the cut. */
    private static final Duration LASTING_TOMBSTONES = Duration.ofDays(1);

    private final HoldfastClient client;
    private final BackupFolder folder;
    private final BackupStore.Hold hold;
    private final BatchCopier copier;
    private boolean withSecrets;

    /**
     * @param hold lock on the folder, so that no other backup writes there
     * @param fileBytesMax size at which a file of records is closed
     */
    BackupRun(HoldfastClient client, BackupFolder folder, BackupStore.Hold hold, long fileBytesMax) {
        this.client = client;
        this.folder = folder;
        this.hold = hold;
        this.copier = new BatchCopier(client, folder, hold, fileBytesMax);
    }

    /** Adds the hashes of passwords and API keys. The folder must be encrypted. */
    void includeSecrets() {
        withSecrets = true;
    }

    long copiedRecords() {
        return copier.records();
    }

    long copiedBytes() {
        return copier.bytes();
    }

    /** @param mayBePartial whether to leave out what the user may not see. Otherwise the backup of such a user fails */
    Snapshot run(boolean mayBePartial) throws IOException {
        return run(mayBePartial, false);
    }

    /** @param fromAnyReplica whether the client is connected to any replica */
    Snapshot run(boolean mayBePartial, boolean fromAnyReplica) throws IOException {
        if (!fromAnyReplica) { // the metadata of a survivor can be older than the level
            ClusterLevel.checkServed(client);
        }
        boolean partial = isPartial(mayBePartial);
        List<Snapshot> earlier = folder.list();
        copyAhead(earlier);
        try (CutSource source = fromAnyReplica ? new SurvivorCut(client, copier, earlier) : source()) {
            for (int cuts = 1; ; cuts++) {
                try {
                    Snapshot snapshot = snapshot(source, earlier, partial, mayBePartial);
                    hold.check();
                    folder.add(snapshot);
                    if (!(source instanceof AtomicCut)) {
                        noteIfWithoutSchemas(snapshot);
                    }
                    return snapshot;
                } catch (StaleCutException e) {
                    if (cuts == CUTS_MAX) {
                        throw new IOException("run it again: " + e.getMessage(), e);
                    }
                    LockSupport.parkNanos(cuts * CUT_AGAIN.toNanos());
                }
            }
        } finally {
            copier.clearProgress();
        }
    }

    private void noteIfWithoutSchemas(Snapshot made) {
        if (made.topics().stream().noneMatch(SchemaRestore::isRegistry)
                && (made.partial() || client.backups().topics().stream().anyMatch(SchemaCopy::isRegistry))) {
            Output.error(
                    "the backup has no schemas. If its records need some, ask an administrator for the permission: holdfast permission grant USER consume "
                            + SchemaTopic.NAME);
        }
    }

    private void copyAhead(List<Snapshot> earlier) throws IOException {
        TombstoneCheck tombstones = new TombstoneCheck(earlier);
        long copied = Long.MAX_VALUE;
        for (int pass = 0; pass < PASSES_MAX && copied >= SHORT_PASS_BYTES; pass++) {
            List<Parallel.Task> tasks = new ArrayList<>();
            for (Topic topic : new ReadableTopics(client).ofUsers()) {
                tombstones.check(topic);
                if (TombstoneCheck.keepTombstones(topic.config()).compareTo(LASTING_TOMBSTONES) >= 0) {
                    Deletions.skipping(() -> tasks.addAll(copiesOf(BatchCopier.partitions(topic))));
                }
            }
            long before = copier.bytes();
            Parallel.run(tasks);
            copied = copier.bytes() - before;
        }
    }

    private List<Parallel.Task> copiesOf(List<TopicPartition> partitions) {
        List<Long> starts = client.topics().offsets(partitions, Position.earliest());
        List<Long> ends = client.topics().offsets(partitions, Position.latest());
        return IntStream.range(0, partitions.size())
                .<Parallel.Task>mapToObj(p -> () ->
                        Deletions.skipping(() -> copier.copyRemaining(partitions.get(p), starts.get(p), ends.get(p))))
                .toList();
    }

    private CutSource source() {
        try {
            return new AtomicCut(client, copier);
        } catch (HoldfastException e) {
            if (e.reason() != ErrorReason.PERMISSION_DENIED) {
                throw e;
            }
            Output.error(
                    "a transaction that commits during this backup can be partial in it, and bound queues can miss the records that wait for them: "
                            + e.getMessage());
            return new OrderedCut(client, copier);
        }
    }

    /** Sessions and snapshots of groups are positions, so they precede the cut. Retained messages can be results, so they follow it. */
    private Snapshot snapshot(CutSource source, List<Snapshot> earlier, boolean wasPartial, boolean mayBePartial)
            throws IOException {
        String time = now();
        String id = Snapshot.id(time);
        Set<Long> olderTopics =
                client.backups().topics().stream().map(Topic::id).collect(Collectors.toSet());
        List<GroupSnapshotPart> groupSnapshots = GroupSnapshotPart.read(client);
        ItemsPart sessions = folder.sessions(id).write(client.backups()::exportSessions, hold);
        ItemsPart gaps = new GapFile(client, folder).write(id, hold);
        Map<String, ItemsPart> messageIds = source instanceof SurvivorCut // the partitions may have no leaders
                ? Map.of()
                : new MessageIdFiles(folder).write(client, id, hold);
        Map<String, ScheduledPart> scheduled = new LinkedHashMap<>();
        Declarations routesBefore = routes();
        BackupCut taken = source.take((topic, records) -> {
            ScheduledPart part = folder.scheduled(id, topic.name()).write(records, hold);
            if (part != null) {
                scheduled.put(topic.name(), part);
            }
        });
        Declarations routes = routes();
        routes.addMissing(routesBefore); // the cut has only the routes that were removed before it
        boolean partial = isPartial(mayBePartial) || wasPartial; // a permission may have been revoked meanwhile
        ItemsPart retained = null;
        try {
            retained = folder.retained(id).write(client.backups()::exportRetained, hold);
        } catch (HoldfastException e) {
            requireOnlyHidden(e, mayBePartial);
            partial = true;
        }
        Map<String, TopicPart> topics = copy(source, taken, id, earlier);
        BackupCut cut = new BackupCut(
                taken.logs().stream()
                        .filter(log -> topics.containsKey(log.topic().name()))
                        .toList(),
                taken.queueGroups(),
                taken.consumerGroups(),
                taken.projects());
        scheduled.keySet().retainAll(topics.keySet());
        Set<String> lasting = topics.values().stream()
                .filter(topic -> olderTopics.contains(topic.topicId()))
                .map(TopicPart::name)
                .collect(Collectors.toSet());
        CutPart finished = source.finish(cut);
        ItemsPart users = SavedUsers.write(client, folder.users(id), withSecrets, hold);
        return new Snapshot(
                time,
                List.copyOf(topics.values()),
                SnapshotParts.queueGroups(cut),
                SnapshotParts.consumerGroups(cut),
                groupSnapshots.stream()
                        .filter(part -> lasting.contains(part.topic()))
                        .toList(),
                scheduled,
                SnapshotParts.namespaces(cut, routes),
                cut.projects().isEmpty() ? null : cut.projects(),
                sessions,
                retained,
                gaps,
                messageIds,
                users,
                partial,
                finished,
                finished == null ? null : TopicTimes.read(client, earlier, Instant.parse(finished.time())),
                source.lacks());
    }

    private Declarations routes() {
        return Declarations.of(client.exchanges(), List.of());
    }

    static String now() {
        return WallClock.now().truncatedTo(ChronoUnit.MILLIS).toString();
    }

    /** Returns the topics whose records are complete, by name. */
    private static Map<String, TopicPart> copy(CutSource source, BackupCut cut, String id, List<Snapshot> earlier)
            throws IOException {
        TombstoneCheck tombstones = new TombstoneCheck(earlier);
        Map<String, TopicPart> topics = new LinkedHashMap<>();
        Set<String> deleted = ConcurrentHashMap.newKeySet();
        List<Parallel.Task> tasks = new ArrayList<>();
        List<Parallel.Task> ofRegistry = new ArrayList<>();
        for (BackupCut.Log log : cut.logs()) {
            List<Parallel.Task> round = SchemaCopy.isRegistry(log.topic()) ? ofRegistry : tasks;
            tombstones.check(log.topic());
            Range[] ranges = new Range[log.partitions().size()];
            topics.put(log.topic().name(), SnapshotParts.topic(log, Arrays.asList(ranges)));
            IntStream.range(0, ranges.length)
                    .forEach(p -> round.add(() -> {
                        Range range = source.copy(log, p, id);
                        if (range == null) {
                            deleted.add(log.topic().name());
                        } else {
                            ranges[p] = range;
                        }
                    }));
        }
        runAll(tasks);
        runAll(ofRegistry);
        topics.keySet().removeAll(deleted);
        return topics;
    }

    /** A stale cut does not stop the other tasks: none may still write when the next cut begins, and that one needs their records too. */
    private static void runAll(List<Parallel.Task> tasks) throws IOException {
        Queue<StaleCutException> stale = new ConcurrentLinkedQueue<>();
        Parallel.run(tasks.stream()
                .<Parallel.Task>map(task -> () -> {
                    try {
                        task.run();
                    } catch (StaleCutException e) {
                        stale.add(e);
                    }
                })
                .toList());
        if (!stale.isEmpty()) {
            throw stale.remove();
        }
    }

    private boolean isPartial(boolean mayBePartial) throws IOException {
        Visibility visibility = Visibility.of(client);
        if (!mayBePartial) {
            visibility.requireComplete("the backup");
        }
        return !visibility.isComplete();
    }

    /** Returns only if the retained messages may be left out. */
    private static void requireOnlyHidden(HoldfastException failure, boolean mayBePartial) throws IOException {
        if (failure.reason() != ErrorReason.PERMISSION_DENIED) {
            throw failure;
        }
        if (!mayBePartial) {
            throw new IOException(
                    "ask an administrator for the permission (holdfast permission grant USER consume --subject '>'),"
                            + " or add --partial: this user may not read all retained messages",
                    failure);
        }
    }
}
