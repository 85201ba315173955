package io.holdfast.cli.backup;

import io.holdfast.cli.Output;
import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.client.Topic;
import io.holdfast.record.WallClock;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Restores a backup into a cluster: topics with their settings, records with their offsets and append times, group positions, scheduled
 * records, declarations, retained messages and sessions. It can continue an interrupted restore.
 */
final class RestoreRun {
    private final HoldfastClient client;
    private final BackupFolder folder;
    private final RestoreChoice choice;
    private final TopicRestore topics;
    private final RecordProgress progress;

    RestoreRun(HoldfastClient client, BackupFolder folder, RestoreChoice choice) {
        this.client = client;
        this.folder = folder;
        this.choice = choice;
        this.topics = new TopicRestore(client, choice);
        this.progress = new RecordProgress(
                "restoring",
                choice.parts().stream().mapToLong(TopicPart::records).sum());
    }

    long restoredRecords() {
        return progress.records();
    }

    /** Topics and groups that the cluster already has, of those to restore. */
    List<String> inTheWay() {
        Set<String> names = new HashSet<>(choice.topics().values());
        List<String> found = client.backups().topics().stream()
                .map(Topic::name)
                .filter(names::contains)
                .map(name -> "topic " + name)
                .collect(Collectors.toCollection(ArrayList::new));
        if (choice.isWhole() && choice.positions() != null) {
            Set<String> groups = choice.positions().consumerGroups().stream()
                    .map(ConsumerGroupPart::name)
                    .collect(Collectors.toSet());
            client.consumerGroups().list().stream()
                    .filter(group -> groups.contains(group.name()))
                    .forEach(group -> found.add("consumer group " + group.name()));
        }
        return found;
    }

    /**
     * Checks the backup and the cluster. Call it before {@link #run}.
     *
     * @return a note for each difference from the backup
     */
    List<String> plan() throws IOException {
        RestoreCheck check = new RestoreCheck(folder);
        check.plan(choice);
        if (!check.problems().isEmpty()) {
            throw new IOException(String.join("; ", check.problems()));
        }
        new CutRestore(client, choice).checkFeatureLevel();
        return topics.plan();
    }

    void run() throws IOException {
        SessionRestore sessions = new SessionRestore(folder, choice);
        Map<String, List<Long>> ends = new LinkedHashMap<>();
        List<Parallel.Task> tasks = new ArrayList<>();
        choice.parts().forEach(topics::create);
        for (TopicPart topic : choice.parts()) {
            String name = choice.newName(topic.name());
            ends.put(name, ends(topic));
            List<Long> present = client.topics().offsets(name, Position.latest());
            for (int p = 0; p < topic.partitions().size(); p++) {
                PartitionRestore partition = new PartitionRestore(client, folder, choice, topic, p, progress);
                long end = present.get(p);
                tasks.add(() -> partition.run(end));
            }
        }
        try {
            Parallel.run(tasks);
        } finally {
            progress.clear();
        }
        new GapFile(client, folder).restore(choice);
        CutRestore cut = new CutRestore(client, choice);
        GroupRestore groups = new GroupRestore(client, choice, cut);
        sessions.run(client, groups);
        for (TopicPart topic : choice.parts()) {
            if (topics.config(topic).subjects().isEmpty()) {
                restoreScheduled(topic, scheduled(topic, any -> true), groups);
            }
            groups.restoreQueueGroups(topic, ends);
        }
        GroupSnapshotPart.restore(client, choice, groups);
        DeclarationRestore.of(choice).run(client, groups);
        new ProjectRestore(client, choice).run(groups);
        new ConsumerGroupRestore(client, choice, groups, ends).run();
        List<TopicPart> homes = choice.parts().stream()
                .filter(topic -> !topics.config(topic).subjects().isEmpty())
                .toList();
        cut.restoreFormerSubjects(groups);
        for (TopicPart topic : homes) {
            restoreUnlisted(topic, groups);
            restoreSubjects(topic, groups);
        }
        cut.restoreRest(groups);
        for (TopicPart topic : homes) {
            restoreScheduled(topic, scheduled(topic, unlistedIn(topic).negate()), groups);
        }
        for (TopicPart topic : choice.parts()) { // only now, because the limits delete what no group needs
            groups.restoreSettings(choice.newName(topic.name()), topics.config(topic));
        }
        groups.resumeQueueGroups();
        cut.deleteTopics(groups);
        groups.checkComplete();
    }

    /** Waiting dead letters, and unrelayed or overdue records, are sent as soon as they are restored. Their routes depend on the subjects. */
    private void restoreSubjects(TopicPart topic, GroupRestore groups) {
        List<String> subjects = topics.config(topic).subjects();
        groups.attempt(
                "the subjects of topic " + topic.name(),
                List.of(),
                () -> client.topics().update(topic.name(), config -> config.subjects(subjects)));
    }

    /** Restores the records that were scheduled before a change of the topic's subjects. It refuses them once it has its subjects. */
    private void restoreUnlisted(TopicPart topic, GroupRestore groups) throws IOException {
        List<ScheduledRecord> records = scheduled(topic, unlistedIn(topic));
        restoreScheduled(topic, records, groups);
        if (records.stream().anyMatch(one -> one.deliverAt().isBefore(WallClock.now()))) {
            Output.error(
                    "topic " + topic.name()
                            + " has overdue records of subjects that it no longer lists: read them from the topic, because bound queues may not get them");
        }
    }

    private List<ScheduledRecord> scheduled(TopicPart topic, Predicate<ScheduledRecord> which) throws IOException {
        return folder.readScheduled(choice.records(), topic.name()).stream()
                .filter(which)
                .toList();
    }

    private Predicate<ScheduledRecord> unlistedIn(TopicPart topic) {
        List<SubjectFilter> listed = topics.config(topic).subjects().stream()
                .map(SubjectFilter::parse)
                .toList();
        return one -> {
            Subject subject = RecordSubjects.subject(one.record().headers());
            return subject != null
                    && !subject.toString().equals(topic.name())
                    && listed.stream().noneMatch(filter -> filter.matches(subject));
        };
    }

    /** A scheduled record may be older than a lowered limit. So the topic gets the largest message size if a record needs it. */
    private void restoreScheduled(TopicPart topic, List<ScheduledRecord> records, GroupRestore groups) {
        String name = choice.newName(topic.name());
        WaitingRecords waiting = new WaitingRecords(client, name, records);
        List<Long> ends = ends(choice.sourcesOf(topic).get(0).topic()); // a later backup has those that became due
        groups.attempt("the scheduled records of topic " + name, List.of(), () -> {
            try {
                waiting.restore(ends);
            } catch (HoldfastException e) {
                if (e.reason() != ErrorReason.RECORD_TOO_LARGE) {
                    throw e;
                }
                topics.allowLargestRecords(topic);
                waiting.restore(ends);
            }
        });
    }

    private static List<Long> ends(TopicPart topic) {
        return topic.partitions().stream().map(Range::end).toList();
    }
}
