package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.Position;
import io.holdfast.client.Topic;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
                restoreScheduled(topic, groups);
            }
            groups.restoreQueueGroups(topic, ends);
        }
        GroupSnapshotPart.restore(client, choice, groups);
        DeclarationRestore.of(choice).run(client, groups);
        new ProjectRestore(client, choice).run(groups);
        if (choice.isWhole()) {
            groups.restoreConsumerGroups(ends);
        }
        List<TopicPart> homes = choice.parts().stream()
                .filter(topic -> !topics.config(topic).subjects().isEmpty())
                .toList();
        homes.forEach(topic -> restoreSubjects(topic, groups));
        cut.restoreRest(groups);
        for (TopicPart topic : homes) {
            restoreScheduled(topic, groups);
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

    /** A scheduled record may be older than a lowered limit. So the topic gets the largest message size if a record needs it. */
    private void restoreScheduled(TopicPart topic, GroupRestore groups) throws IOException {
        String name = choice.newName(topic.name());
        WaitingRecords waiting = new WaitingRecords(client, name, folder.readScheduled(choice.records(), topic.name()));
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
