package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.BackupCut;
import io.holdfast.client.Compaction;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PartitionDescription;
import io.holdfast.client.PartitionKeys;
import io.holdfast.client.Position;
import io.holdfast.client.QueueGroup;
import io.holdfast.client.QueueGroupDescription;
import io.holdfast.client.Topic;
import io.holdfast.client.TopicPartition;
import io.holdfast.consensus.component.SkippedOffsets;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Takes a cut with ordinary calls, where an {@link AtomicCut} is not available. It reads positions and starts, then scheduled records, then
 * ends, and waits for the transactions that are open before these ends. So each input that is marked as done has its results. A transaction
 * that commits meanwhile can be partial, and nothing keeps the cluster from deleting records.
 */
final class OrderedCut implements CutSource {
    /** From this cut on, the backup does without records that were deleted before it could copy them. */
    private static final int LENIENT_CUT = 5;
    /** How often to continue a compacted partition to its new end before giving up. */
    private static final int PASSES_MAX = 100;
    /** Default of the nodes for topics that do not set it. */
    private static final Duration COMPACT_AFTER = Duration.ofMinutes(1);
    /** A little more than the longest timeout of a transaction by default. */
    private static final Duration TRANSACTION_WAIT = Duration.ofMinutes(16);

    private static final Duration LOOK_AGAIN = Duration.ofMillis(100);
    private static final int QUIET_LOOKS = 20;

    private final HoldfastClient client;
    private final BatchCopier copier;
    /** By the id of a topic, from {@link BatchCopier#checkSkippedOffsets}. */
    private final Map<Long, List<List<Long>>> skipped = new HashMap<>();

    private int cuts;
    private long endsNanos;

    OrderedCut(HoldfastClient client, BatchCopier copier) {
        this.client = client;
        this.copier = copier;
    }

    @Override
    public BackupCut take(Schedules schedules) throws IOException {
        cuts++;
        List<BackupCut.Offsets> consumerGroups = new ArrayList<>();
        for (ConsumerGroup group : client.consumerGroups().list()) {
            Deletions.skipping(() -> consumerGroups.add(offsets(group)));
        }
        Map<Long, List<BackupCut.QueuePosition>> positions = new HashMap<>();
        for (QueueGroup group : client.backups().queueGroups()) {
            Deletions.skipping(() -> positions.put(group.id(), positions(group)));
        }
        Map<Long, List<Long>> starts = new HashMap<>();
        ReadableTopics readable = new ReadableTopics(client);
        for (Topic topic : readable.ofUsers()) {
            Deletions.skipping(() -> starts.put(
                    topic.id(), client.topics().offsets(BatchCopier.partitions(topic), Position.earliest())));
        }
        List<Topic> topics = readable.ofUsers(); // a new one can have results
        List<BackupCut.Queue> queues = queues(positions);
        Map<String, byte[]> projects = client.backups().projects().export();
        for (Topic topic : topics) {
            Deletions.skipping(() -> schedules.store(topic, Pages.scheduled(client, topic)));
        }
        endsNanos = System.nanoTime();
        List<BackupCut.Log> logs = new ArrayList<>();
        for (Topic topic : topics) { // by id, so a topic that is found was the topic of its groups
            Deletions.skipping(() -> logs.add(log(topic, starts.getOrDefault(topic.id(), List.of()))));
        }
        Topic registry = readable.registry().orElse(null); // last, because a schema precedes its records
        if (registry != null) {
            Deletions.skipping(() -> logs.add(log(registry, List.of())));
        }
        return new BackupCut(logs, queues, consumerGroups, projects);
    }

    private BackupCut.Offsets offsets(ConsumerGroup group) {
        List<BackupCut.Offset> committed = new ArrayList<>();
        for (ConsumerGroupDescription.Partition one :
                client.consumerGroups().describe(group.name()).partitions()) {
            Long offset = one.committed();
            if (offset != null) {
                committed.add(new BackupCut.Offset(
                        one.partition().topicId(), one.partition().partition(), offset, one.metadata()));
            }
        }
        return new BackupCut.Offsets(group, committed, List.of(), false);
    }

    private List<BackupCut.QueuePosition> positions(QueueGroup group) throws StaleCutException {
        List<BackupCut.QueuePosition> positions = new ArrayList<>();
        for (QueueGroupDescription.Partition one :
                client.queueGroups().describe(group.topic(), group.name()).partitions()) {
            HoldfastException error = one.error();
            if (error != null && Deletions.explain(error)) {
                throw error;
            }
            if (error != null) {
                throw new StaleCutException(
                        "the position of group " + group.name() + " is not known: " + error.getMessage());
            }
            positions.add(new BackupCut.QueuePosition(one.floor(), one.deadLetterState(), List.of(), List.of()));
        }
        return positions;
    }

    /** A group that is newer than the positions begins at the first record. */
    private List<BackupCut.Queue> queues(Map<Long, List<BackupCut.QueuePosition>> positions) {
        List<QueueGroup> groups = client.backups().queueGroups();
        Map<String, DeclaredQueue> declared = new HashMap<>();
        client.exchanges()
                .queues(ExchangeAdmin.ALL_NAMESPACES)
                .forEach(queue -> declared.put(queue.topic() + "/" + queue.group(), queue));
        return groups.stream()
                .map(group -> new BackupCut.Queue(
                        group,
                        declared.get(group.topic() + "/" + group.name()),
                        positions.getOrDefault(group.id(), List.of()),
                        false))
                .toList();
    }

    private BackupCut.Log log(Topic topic, List<Long> starts) throws IOException {
        List<PartitionDescription> routes = client.topics().partitions(topic.name());
        List<Long> ends = client.backups().highWatermarks(BatchCopier.partitions(topic));
        List<BackupCut.Partition> partitions = new ArrayList<>();
        for (int p = 0; p < routes.size(); p++) {
            PartitionKeys keys = routes.get(p).keys();
            if (keys.hashFirst() > keys.hashLast() || routes.size() != ends.size()) {
                throw new StaleCutException("topic " + topic.name() + " is getting more partitions");
            }
            long start = p < starts.size() ? starts.get(p) : 0;
            partitions.add(new BackupCut.Partition(
                    start,
                    Math.max(start, ends.get(p)),
                    0,
                    keys,
                    List.of(),
                    List.of(),
                    BackupCut.Schedule.EMPTY,
                    new byte[0],
                    new byte[0],
                    0));
        }
        skipped.put(topic.id(), copier.checkSkippedOffsets(topic));
        return new BackupCut.Log(topic, partitions, false, Map.of());
    }

    @Override
    public @Nullable Range copy(BackupCut.Log log, int partition, String id) throws IOException {
        BackupCut.Partition cut = log.partitions().get(partition);
        TopicPartition source = BatchCopier.partition(log.topic(), partition);
        try {
            awaitStable(source, cut.end());
            // Compacted topics were copied before the registry, and can have got later ends.
            long end = SchemaCopy.isRegistry(log.topic())
                    ? Math.max(cut.end(), client.topics().offset(source, Position.latest()))
                    : cut.end();
            Range copied = copyWithSuccessors(source, new Range(cut.start(), end), compactAfter(log.topic()));
            List<Long> bounds =
                    Objects.requireNonNull(skipped.get(log.topic().id())).get(partition);
            long count = SkippedOffsets.of(bounds).within(copied.start(), copied.end());
            return new Range(copied.start(), copied.end(), count, null);
        } catch (HoldfastException e) {
            if (!Deletions.explain(e)) {
                throw e;
            }
            return null;
        }
    }

    private void awaitStable(TopicPartition source, long end) throws IOException {
        long started = System.nanoTime();
        for (int looks = 0; client.topics().offset(source, Position.latest()) < end; looks++) {
            if (looks == QUIET_LOOKS) {
                Output.error("waiting up to " + TRANSACTION_WAIT.toMinutes() + " minutes for an open transaction in "
                        + source + ": see holdfast transaction list");
            }
            if (System.nanoTime() - started > TRANSACTION_WAIT.toNanos()) {
                throw new IOException("end the open transaction in " + source
                        + " (holdfast transaction abort): committed records can lie behind it");
            }
            LockSupport.parkNanos(LOOK_AGAIN.toNanos());
        }
    }

    /**
     * In a compacted topic, a record can be replaced by one after the end of the range, and deleted before it is copied. That takes at least
     * {@code after}. So this method continues to the new end of the partition, until one pass takes less than {@code after}. Then all
     * records that replaced a missing one are in the copy.
     */
    private Range copyWithSuccessors(TopicPartition source, Range first, @Nullable Duration after) throws IOException {
        Range range = first;
        long started = endsNanos;
        for (int pass = 0; pass < PASSES_MAX; pass++) {
            range = copyRange(source, range);
            if (after == null || System.nanoTime() - started < after.toNanos()) {
                return range;
            }
            started = System.nanoTime();
            range = new Range(
                    range.start(), Math.max(range.end(), client.topics().offset(source, Position.latest())));
        }
        throw new IOException(
                "let topic " + source.topic() + " compact later (--compact-after): it deletes replaced records after "
                        + after + ", which is less than the time that the backup needs to copy new ones");
    }

    private Range copyRange(TopicPartition source, Range range) throws IOException {
        if (cuts < LENIENT_CUT) {
            copier.copy(client.backups()::read, source, range.start(), range.end());
            return range;
        }
        long start = copier.copyRemaining(source, range.start(), range.end());
        if (start > range.start()) {
            Output.error("the backup lacks the records of " + source + " from offset " + range.start() + " to before "
                    + start
                    + ", and perhaps their results: they were deleted meanwhile. Only a complete backup prevents this");
        }
        return new Range(start, range.end());
    }

    /** Null if the topic is not compacted, or if it is compacted at once, when no copy would be fast enough. */
    private static @Nullable Duration compactAfter(Topic topic) {
        Compaction compaction = topic.config().compaction();
        Duration after =
                compaction == null ? Duration.ZERO : Objects.requireNonNullElse(compaction.after(), COMPACT_AFTER);
        return after.isZero() ? null : after;
    }

    @Override
    public @Nullable CutPart finish(BackupCut cut) {
        return null;
    }
}
