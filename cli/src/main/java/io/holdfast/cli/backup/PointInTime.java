package io.holdfast.cli.backup;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.holdfast.cli.Output;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.RestoreChoice.Source;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.backup.SpanningTransactions.Decision;
import io.holdfast.cli.declare.DeclarationText;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.cli.declare.Declarations.Name;
import io.holdfast.client.Binding;
import io.holdfast.client.Binding.DestinationType;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.node.config.ConfigException;
import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The state of a cluster at a time between two backups: all of the earlier backup, and the records and new topics that the later one has
 * from before that time. Positions stay those of the earlier backup, so each input that counts as done has its results.
 */
final class PointInTime {
    private final BackupFolder folder;
    private final Snapshot earlier;
    private final Snapshot later;
    private final Instant at;
    private final RelayAtTime relay;
    private final SpanningTransactions spanning = new SpanningTransactions();
    private final RecordProgress progress = new RecordProgress("searching for the time", 0);
    /** The topics of the earlier backup that existed at the time, by name. */
    private final Map<String, TopicPart> kept = new LinkedHashMap<>();
    /** The topics that only the later backup has, by name. */
    private final Map<String, TopicPart> added = new LinkedHashMap<>();

    /** By topic id: see {@link ScheduleAtTime}. */
    private final ListMultimap<Long, ScheduledRecord> scheduled = ArrayListMultimap.create();

    private PointInTime(BackupFolder folder, Snapshot earlier, Snapshot later, Instant at) {
        this.folder = folder;
        this.earlier = earlier;
        this.later = later;
        this.at = at;
        relay = new RelayAtTime(earlier, later, at);
    }

    /**
     * Says on standard error which records no backup has.
     *
     * @param isWanted by name. The records of other topics are not read
     */
    static RestoreChoice choose(BackupFolder folder, Instant at, Predicate<String> isWanted, Decision transactions)
            throws IOException {
        Snapshot later = null;
        for (String id : Lists.reverse(folder.ids())) {
            Snapshot one = folder.read(id);
            if (one.instant().equals(at)) {
                return RestoreChoice.of(one);
            }
            if (!one.completed().isAfter(at)) {
                if (later == null) {
                    throw new ConfigException("name a time before " + one.time() + ", the time of the last backup");
                }
                return new PointInTime(folder, one, later, at).choice(isWanted, transactions, true);
            }
            later = one;
        }
        Snapshot first = Objects.requireNonNull(later, "there are no backups");
        return new PointInTime(folder, withoutTopics(first), first, at).choice(isWanted, transactions, false);
    }

    private RestoreChoice choice(Predicate<String> isWanted, Decision transactions, boolean hasPositions)
            throws IOException {
        chooseTopics(isWanted);
        if (transactions == Decision.NONE && spanning.mayIncludeEarlierOnes()) {
            throw new ConfigException(
                    "add --split-transactions to restore all committed records up to that time, or"
                            + " --whole-transactions to leave out all that may belong to an open transaction: the records are from"
                            + " below feature level 6, and do not show where a transaction of librdkafka or an older Kafka client ends");
        }
        boolean splitsTransactions = transactions == Decision.SPLIT;
        if (!splitsTransactions && spanning.producers() > 0) {
            Output.error("left out the transactions of " + spanning.producers()
                    + " producers that were open at that time. To restore their records too, add --split-transactions");
        }
        Snapshot state = state();
        Predicate<Frame> isLeftOut = frame -> !splitsTransactions && spanning.includes(frame);
        return RestoreChoice.of(
                state,
                hasPositions ? state : null,
                Stream.concat(
                        earlier.topics().stream().map(Source::new),
                        later.topics().stream()
                                .map(topic -> Source.later(topic, isLeftOut, scheduled.get(topic.topicId())))));
    }

    /** Stands for the earlier backup if there is none. */
    private static Snapshot withoutTopics(Snapshot first) {
        return new Snapshot(
                first.time(),
                List.of(),
                List.of(),
                first.consumerGroups(),
                null,
                Map.of(),
                first.namespaces(),
                null,
                null,
                null,
                null,
                null,
                null,
                first.partial(),
                null,
                null,
                first.lacks());
    }

    private Snapshot state() throws IOException {
        List<QueueGroupPart> groups = new ArrayList<>();
        earlier.queueGroups().stream()
                .filter(group -> kept.containsKey(group.topic()))
                .forEach(groups::add);
        List<QueueGroupPart> newGroups = later.queueGroups().stream()
                .filter(group ->
                        added.containsKey(group.topic()) && !CutPart.in(later).isDeleted(group))
                .map(this::atStart)
                .toList();
        groups.addAll(newGroups);
        Map<String, byte[]> projects = new LinkedHashMap<>(projects(earlier, kept));
        projects.putAll(projects(later, added));
        List<GroupSnapshotPart> snapshots = earlier.groupSnapshots();
        List<TopicPart> topics = Stream.concat(
                        kept.values().stream().map(this::withoutMovedSubjects), added.values().stream())
                .toList();
        Declarations declarations = declarations(newGroups);
        return new Snapshot(
                earlier.time(),
                topics,
                groups,
                earlier.consumerGroups().stream().map(this::onKeptTopics).toList(),
                snapshots == null
                        ? null
                        : snapshots.stream()
                                .filter(one -> kept.containsKey(one.topic()))
                                .toList(),
                Maps.filterKeys(earlier.scheduled(), kept::containsKey),
                DeclarationText.json(declarations),
                projects,
                earlier.sessions(),
                earlier.retained(),
                earlier.gaps(),
                earlier.messageIds(),
                earlier.users(),
                earlier.partial() || later.partial(),
                relay.addTo(CutPart.in(earlier).onlyOf(kept.keySet()), topics, declarations),
                null,
                later.lacks() == null ? earlier.lacks() : later.lacks());
    }

    private void chooseTopics(Predicate<String> isWanted) throws IOException {
        Map<Long, TopicPart> ofEarlier = Maps.uniqueIndex(earlier.topics(), TopicPart::topicId);
        Map<Long, TopicPart> ofLater = Maps.uniqueIndex(later.topics(), TopicPart::topicId);
        TopicTimes times = TopicTimes.in(later);
        Set<String> earlierNames = earlier.topics().stream()
                .map(TopicPart::name)
                .filter(name -> !times.isDeletedBefore(name, at))
                .collect(Collectors.toSet());
        for (TopicPart topic : later.topics()) {
            if (!ofEarlier.containsKey(topic.topicId())
                    && isWanted.test(topic.name())
                    && !CutPart.in(later).deletedTopics().contains(topic.name())) {
                TopicPart then = with(topic, topic.settings(), ranges(List.of(), topic));
                if (then.records() > 0
                        || scheduled.get(topic.topicId()).stream().anyMatch(ScheduledRecord::isPrepared)
                        || !(earlierNames.contains(topic.name()) || times.isCreatedAfter(topic.name(), at))) {
                    added.put(topic.name(), then);
                }
            }
        }
        for (TopicPart topic : earlier.topics()) {
            String name = topic.name();
            TopicPart after = ofLater.get(topic.topicId());
            if (added.containsKey(name) || (after == null && times.isDeletedBefore(name, at))) {
                continue;
            }
            kept.put(name, after != null && isWanted.test(name) ? continued(topic, after) : topic);
            if (after == null && isWanted.test(name)) {
                Output.error("topic " + name + " has only its records up to " + earlier.time()
                        + ": the next backup does not have it");
            }
        }
    }

    /** The topic keeps its earlier settings, because a later change may be the mistake that the restore takes back. */
    private TopicPart continued(TopicPart before, TopicPart after) throws IOException {
        List<Range> ranges = ranges(before.partitions(), after);
        int count = before.partitions().size();
        boolean hasGrown = ranges.stream().skip(count).anyMatch(range -> range.end() > range.start())
                || scheduled.get(after.topicId()).stream().anyMatch(one -> one.partition() >= count);
        return hasGrown
                ? new TopicPart(
                        before.name(),
                        before.topicId(),
                        before.settings().deepCopy().put("partitions", ranges.size()),
                        ranges,
                        after.keys(),
                        before.deadLetters())
                : with(before, before.settings(), ranges.subList(0, count));
    }

    private List<Range> ranges(List<Range> before, TopicPart after) throws IOException {
        List<Range> ranges = new ArrayList<>();
        ScheduleAtTime schedule = new ScheduleAtTime(folder, earlier, later, after, at);
        for (int p = 0; p < after.partitions().size(); p++) {
            long start = after.partitions().get(p).start();
            Range known = p < before.size() ? before.get(p) : new Range(start, start);
            if (start > known.end()) {
                Output.error("no backup has the offsets " + known.end() + " to " + (start - 1) + " of " + after.name()
                        + "/" + p + ": they were written and deleted between two backups");
            }
            ranges.add(untilTime(after, p, known, schedule));
        }
        scheduled.putAll(after.topicId(), schedule.records());
        return ranges;
    }

    /** Also reads the records after the time, because they tell which transactions were open, and which records waited. */
    private Range untilTime(TopicPart topic, int partition, Range known, ScheduleAtTime schedule) throws IOException {
        long end = known.end();
        long skipped = known.skipped();
        try (PartitionBatches batches = new PartitionBatches(
                folder, List.of(new Source(topic)), partition, known.sharedEnd(), Long.MAX_VALUE)) {
            for (Frame frame = batches.next(); frame != null; frame = batches.next()) {
                boolean isBefore = frame.appendMs() <= at.toEpochMilli();
                if (isBefore) {
                    skipped += Math.max(0, frame.firstOffset() - end);
                    end = Math.max(end, frame.end());
                    relay.add(topic, frame);
                } else {
                    schedule.add(partition, frame);
                }
                spanning.add(frame, isBefore);
                progress.add(frame.recordCount(), frame.batch().remaining());
            }
        } finally {
            progress.clear();
        }
        return new Range(known.start(), end, skipped, null);
    }

    /** A subject has one home. A new topic may have taken it over. */
    private TopicPart withoutMovedSubjects(TopicPart topic) {
        ObjectNode settings = topic.settings().deepCopy();
        if (settings.get("subjects") instanceof ArrayNode subjects
                && !topic.name().equals(SubjectHomes.FALLBACK)) {
            subjects.removeIf(subject -> added.values().stream()
                    .filter(other -> !other.name().equals(SubjectHomes.FALLBACK))
                    .flatMap(other -> other.settings().path("subjects").valueStream())
                    .anyMatch(taken -> SubjectFilter.parse(taken.asString(""))
                            .overlaps(SubjectFilter.parse(subject.asString("")))));
        }
        return with(topic, settings, topic.partitions());
    }

    private static TopicPart with(TopicPart topic, ObjectNode settings, List<Range> ranges) {
        return new TopicPart(topic.name(), topic.topicId(), settings, ranges, topic.keys(), topic.deadLetters());
    }

    private QueueGroupPart atStart(QueueGroupPart group) {
        List<Long> starts = Objects.requireNonNull(added.get(group.topic())).partitions().stream()
                .map(Range::start)
                .toList();
        return new QueueGroupPart(group.topic(), group.name(), group.settings(), starts, null, group.queue());
    }

    private ConsumerGroupPart onKeptTopics(ConsumerGroupPart group) {
        return new ConsumerGroupPart(
                group.name(),
                group.settings(),
                group.committed().stream()
                        .filter(one -> kept.containsKey(one.topic()))
                        .toList());
    }

    private static Map<String, byte[]> projects(Snapshot backup, Map<String, TopicPart> topics) {
        Map<String, byte[]> entries = backup.projects();
        return entries == null ? Map.of() : Maps.filterKeys(entries, key -> topics.containsKey(key.split("/", 2)[0]));
    }

    /**
     * Those of the earlier backup, the queues of new topics, and the later exchanges and bindings. No backup tells when a binding was added,
     * and a queue that lacked it would miss messages.
     */
    private Declarations declarations(List<QueueGroupPart> newGroups) {
        Declarations all = ChosenDeclarations.savedIn(earlier);
        Declarations after = ChosenDeclarations.savedIn(later);
        Set<Name> queues = queuesOf(newGroups.stream());
        Predicate<Binding> isNew = binding ->
                binding.destinationType() == DestinationType.QUEUE && queues.contains(Name.destination(binding));
        all.queues().keySet().removeAll(queues);
        all.bindings().removeIf(isNew);
        Maps.filterKeys(after.queues(), queues::contains).values().forEach(all::add);
        after.exchanges().forEach((name, exchange) -> {
            if (!all.exchanges().containsKey(name)) {
                all.add(exchange);
            }
        });
        Set<Name> lasting = lastingQueues();
        for (Binding binding : after.bindings()) {
            boolean isAdded = !all.bindings().contains(binding)
                    && (binding.destinationType() != DestinationType.QUEUE
                            || lasting.contains(Name.destination(binding)));
            if (isAdded) {
                Output.error("the restore has the binding of " + Declarations.text(binding)
                        + ", although it can be newer than the time");
            }
            if (isAdded || isNew.test(binding)) {
                all.add(binding);
            }
        }
        return all;
    }

    /** The queues that both backups have, on the same topic. */
    private Set<Name> lastingQueues() {
        Set<String> topics = later.topics().stream()
                .filter(topic -> kept.containsKey(topic.name())
                        && Objects.requireNonNull(kept.get(topic.name())).topicId() == topic.topicId())
                .map(TopicPart::name)
                .collect(Collectors.toSet());
        return queuesOf(earlier.queueGroups().stream().filter(group -> topics.contains(group.topic())));
    }

    private static Set<Name> queuesOf(Stream<QueueGroupPart> groups) {
        return groups.map(QueueGroupPart::queue)
                .filter(Objects::nonNull)
                .map(queue -> new Name(queue.namespace(), queue.name()))
                .collect(Collectors.toSet());
    }
}
