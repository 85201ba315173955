package io.holdfast.cli.backup;

import io.holdfast.cli.backup.Snapshot.ConsumerGroupPart;
import io.holdfast.cli.backup.Snapshot.QueueGroupPart;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.copy.Parallel;
import io.holdfast.cli.declare.ConfigText;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds what would stop a restore, as far as the backup alone tells. A restore runs it before it changes anything, and so does {@code
 * holdfast backup verify}. For one thread.
 */
final class RestoreCheck {
    private final BackupFolder folder;
    private final List<String> problems = new ArrayList<>();
    /** Backups share them. */
    private final Set<BatchFile> files = new LinkedHashSet<>();

    RestoreCheck(BackupFolder folder) {
        this.folder = folder;
    }

    /** Checks everything but the content of the files of records. */
    void plan(RestoreChoice choice) {
        Snapshot backup = choice.records();
        String where = backup.time() + ": ";
        Snapshot sessions = choice.sessions();
        if (sessions != null) {
            attempt(where, () -> folder.checkItems(sessions));
        }
        Snapshot positions = choice.positions();
        Snapshot.ItemsPart gaps = positions == null ? null : positions.gaps();
        if (positions != null && gaps != null) {
            attempt(where, () -> folder.gaps(positions.id()).check(gaps));
        }
        attempt(where, () -> ChosenDeclarations.of(choice));
        for (QueueGroupPart group : backup.queueGroups()) {
            if (choice.topics().containsKey(group.topic())) {
                attempt(
                        where,
                        () -> ConfigText.merge(
                                group.settings(), QueueGroupConfig.builder().build(), group.name()));
            }
        }
        for (ConsumerGroupPart group : choice.isWhole() ? backup.consumerGroups() : List.<ConsumerGroupPart>of()) {
            attempt(
                    where,
                    () -> ConfigText.merge(
                            group.settings(), ConsumerGroupConfig.builder().build(), group.name()));
        }
        for (TopicPart topic : choice.parts()) {
            attempt(where, () -> SavedTopic.settings(topic));
            attempt(where, () -> folder.scheduled(backup.id(), topic.name()).check(backup));
            attempt(where, () -> new MessageIdFiles(folder).check(backup, topic));
            choice.sourcesOf(topic).forEach(source -> findFiles(where, source.topic()));
        }
    }

    private void findFiles(String where, TopicPart topic) {
        for (int p = 0; p < topic.partitions().size(); p++) {
            int partition = p;
            attempt(
                    where,
                    () -> files.addAll(BackupReader.files(
                            folder,
                            topic,
                            partition,
                            topic.partitions().get(partition).start())));
        }
    }

    /** Reads the files of records of all that was planned. Returns their number of records. */
    long readRecords() {
        RecordProgress progress = new RecordProgress("verifying", 0);
        files.forEach(file -> attempt("", () -> file.check(progress)));
        progress.clear();
        return progress.records();
    }

    /** Notes a failure as a problem. */
    void attempt(String where, Parallel.Task check) {
        try {
            check.run();
        } catch (NoSuchFileException e) {
            problems.add(where + e.getMessage() + " is missing");
        } catch (IOException | ConfigException e) {
            problems.add(where + e.getMessage());
        }
    }

    List<String> problems() {
        return problems;
    }
}
