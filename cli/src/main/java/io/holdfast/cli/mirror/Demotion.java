package io.holdfast.cli.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Maps;
import io.holdfast.cli.Output;
import io.holdfast.cli.PrivateFile;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.copy.ScheduleCopy;
import io.holdfast.cli.copy.SchemaCopy;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.ScheduledRecord;
import io.holdfast.consensus.metadata.SchemaTopic;
import io.holdfast.storage.log.DurableDirectory;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Makes topics read-only, and takes out the records that a forced promotion has left behind in them. */
record Demotion(HoldfastClient client, TopicChoice choice, boolean isPlan) {
    void demote() {
        for (MirrorStatus topic : choice.in(client)) {
            if (!isPlan) {
                client.mirrors().demote(topic);
            }
            Output.line((isPlan ? "would demote" : "demoted") + " topic "
                    + topic.topic().name() + ": it takes no records, and its queue groups deliver none");
        }
    }

    /** No record is removed before all are on the disk. */
    void demoteFor(MirrorSource source, Path file) throws IOException {
        if (Files.exists(file)) {
            throw new IllegalArgumentException("name a new file for --save: " + file + " exists");
        }
        leaveOutOwnRegistry(source);
        successors(source); // before anything changes
        demote();
        List<Lineage> topics = successors(source);
        if (isPlan) {
            topics.forEach(both -> Output.line("would save up to "
                    + IntStream.range(0, both.to().partitions().size())
                            .mapToLong(p -> both.to().partitions().get(p).offsetsFrom(both.divergesAt(p))
                                    + both.to().partitions().get(p).scheduled())
                            .sum()
                    + " records of topic " + both.to().name() + ", which the source lacks"));
            return;
        }
        if (!topics.stream().allMatch(Lineage::isSettled)) {
            throw new IOException(
                    "run the command again in a moment: a partition does not answer, or has an open transaction");
        }
        keepSchemas(source);
        // Listed before the records are saved, because an open transaction can still add some.
        Map<Lineage, List<String>> scheduled = Maps.toMap(topics, this::scheduleIds);
        Output.line("saved " + save(source, topics, file) + " records that the source lacks to " + file);
        scheduled.forEach(this::discard);
    }

    /** If the source's registry has never been a mirror of this one, both stay in use. */
    private void leaveOutOwnRegistry(MirrorSource source) throws IOException {
        MirroredTopic from = source.describe(choice, new Notes()).found().get(SchemaTopic.NAME);
        choice.leaveOutOwnRegistry(client.mirrors().list().stream()
                .filter(one -> SchemaCopy.isRegistry(one.topic()))
                .filter(one ->
                        from == null || !new Lineage(from, client.mirrors().describe(SchemaTopic.NAME)).isSuccessor())
                .toList());
    }

    /** The saved records can need schemas that the source lacks. */
    private void keepSchemas(MirrorSource source) throws IOException {
        HoldfastClient other = source.client();
        try {
            int added = other == null || !choice.needsSchemas()
                    ? 0
                    : SchemaCopy.of(client).mergeInto(other);
            if (added > 0) {
                Output.line("added " + added + " versions to the schema registry of the source");
            }
        } catch (HoldfastException e) {
            throw new IOException(SchemaGate.failure(e), e);
        }
    }

    private List<Lineage> successors(MirrorSource source) throws IOException {
        DescribedTopics sources = source.describe(choice, new Notes());
        List<Lineage> topics = new ArrayList<>();
        for (MirrorStatus topic : choice.in(client)) {
            String name = topic.topic().name();
            MirroredTopic from = sources.found().get(name);
            Lineage both =
                    from == null ? null : new Lineage(from, client.mirrors().describe(name));
            if (both != null && both.isSuccessor()) {
                topics.add(both);
            } else if (both == null || !both.isFollowing() || !topic.isReadOnly()) {
                throw new IOException("check the source, or leave out topic " + name + " with --except: "
                        + sources.failures().getOrDefault(name, "the source has no promoted mirror of it"));
            }
        }
        return topics;
    }

    private List<String> scheduleIds(Lineage both) {
        return Pages.scheduled(client, both.to().status().topic())
                .map(ScheduledRecord::id)
                .toList();
    }

    private long save(MirrorSource source, List<Lineage> topics, Path file) throws IOException {
        long count = 0;
        PrivateFile.create(file);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            Writer out = new OutputStreamWriter(Channels.newOutputStream(channel), UTF_8);
            for (Lineage both : topics) {
                if (SchemaCopy.isRegistry(both.to().status().topic())) {
                    continue;
                }
                count += new DivergedRecords(client, Objects.requireNonNull(source.client()), both).save(out);
            }
            out.flush();
            channel.force(true);
        }
        DurableDirectory.force(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        return count;
    }

    /** @param scheduled also those that the source has. Once it has delivered one, the mirror could not tell that from an unsaved one */
    private void discard(Lineage both, List<String> scheduled) {
        if (both.needsWholeCopy() && SchemaCopy.isRegistry(both.to().status().topic())) {
            client.topics().delete(SchemaTopic.NAME, both.to().status().topic().id());
            Output.line("deleted topic " + SchemaTopic.NAME
                    + ": the source has all its schemas, and the mirror copies them");
            return;
        }
        if (both.needsWholeCopy()) {
            Output.line("topic " + both.to().name() + " cannot drop its own changes alone. " + SourceCheck.COPY_AGAIN);
            return;
        }
        for (int p : DivergedRecords.partitions(both)) {
            client.mirrors()
                    .discard(
                            both.to().status(),
                            p,
                            both.divergesAt(p),
                            both.to().partitions().get(p).end());
        }
        ScheduleCopy.cancelIds(client, both.to().name(), scheduled);
        Output.line("topic " + both.to().name() + " can follow the source");
    }
}
