package io.holdfast.cli.backup;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.cli.backup.BatchFile.Frame;
import io.holdfast.cli.backup.CutPart.Unrelayed;
import io.holdfast.cli.backup.Snapshot.Range;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.cli.declare.Declarations;
import io.holdfast.consensus.ProducerIdSpace;
import io.holdfast.consensus.relay.RelayCuts;
import io.holdfast.consensus.topology.Namespace;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayRow;
import io.holdfast.record.RecordBatch;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Finds the records that may have waited for bound queues at a time. No backup tells when a record between two backups has reached a queue,
 * so all of them are relayed. {@link RelayedCopies} prevents duplicates. For one thread.
 */
final class RelayAtTime {
    private final Snapshot earlier;
    private final Snapshot later;
    private final Instant at;

    /** By topic id. Sessions also leave records for the relay in topics that list no subjects. */
    private final Set<Long> withSessionRecords = new HashSet<>();

    RelayAtTime(Snapshot earlier, Snapshot later, Instant at) {
        this.earlier = earlier;
        this.later = later;
        this.at = at;
    }

    /** Takes a batch that was appended after the earlier backup. */
    void add(TopicPart topic, Frame frame) {
        if (new RecordBatch(frame.batch()).producerId() >= ProducerIdSpace.OUTBOXES_FROM) {
            withSessionRecords.add(topic.topicId());
        }
    }

    /**
     * Adds such records to the cut of the earlier backup.
     *
     * @param topics with their names and ends at the time
     * @param restored the declarations that the restore creates
     */
    CutPart addTo(CutPart before, List<TopicPart> topics, Declarations restored) throws IOException {
        Map<Long, TopicPart> ofEarlier = Maps.uniqueIndex(earlier.topics(), TopicPart::topicId);
        Map<Long, TopicPart> ofLater = Maps.uniqueIndex(later.topics(), TopicPart::topicId);
        CutPart after = CutPart.in(later);
        boolean hasBindings = restored.bindings().stream()
                .anyMatch(binding -> binding.source().equals(Namespace.SUBJECTS));
        List<Unrelayed> unrelayed = new ArrayList<>();
        Map<String, Map<String, Long>> formerSubjects = new HashMap<>(before.formerSubjects());
        for (TopicPart topic : topics) {
            TopicPart old = ofEarlier.get(topic.topicId());
            List<Range> known = old == null ? List.of() : old.partitions();
            TopicPart next = ofLater.get(topic.topicId());
            String laterName = next == null ? "" : next.name(); // a deleted topic has another name
            Map<String, Long> former = new HashMap<>(before.formerSubjects().getOrDefault(topic.name(), Map.of()));
            former.putAll(after.formerSubjects().getOrDefault(laterName, Map.of()));
            if (next != null) { // the topic gets its earlier settings, and the relay takes only its own subjects
                Sets.difference(subjects(next), subjects(topic)).forEach(one -> former.put(one, at.toEpochMilli()));
            }
            boolean isRelayed = hasBindings
                    && (!subjects(topic).isEmpty()
                            || !former.isEmpty()
                            || withSessionRecords.contains(topic.topicId()));
            for (int p = 0; p < topic.partitions().size(); p++) {
                Range range = topic.partitions().get(p);
                long firstNew = p < known.size() ? known.get(p).end() : range.start();
                RelayCut joined = RelayCuts.join(
                        state(before.unrelayedIn(topic.name(), p)),
                        state(after.unrelayedIn(laterName, p)),
                        isRelayed ? firstNew : range.end(),
                        range.end());
                List<Long> ranges = joined.getRow().getBoundsList();
                if (!ranges.isEmpty()) {
                    unrelayed.add(new Unrelayed(topic.name(), p, ranges, joined.toByteArray()));
                    formerSubjects.put(topic.name(), former);
                }
            }
        }
        return before.with(unrelayed, formerSubjects);
    }

    private static Set<String> subjects(TopicPart topic) {
        return Set.copyOf(SavedTopic.settings(topic).subjects());
    }

    static RelayCut state(Unrelayed saved) throws IOException {
        try {
            return saved.relayState().length > 0
                    ? RelayCut.parseFrom(saved.relayState())
                    : RelayCut.newBuilder()
                            .setRow(RelayRow.newBuilder().addAllBounds(saved.ranges()))
                            .build();
        } catch (InvalidProtocolBufferException e) {
            throw new IOException("the relayState of " + saved.topic() + "/" + saved.partition() + " is damaged", e);
        }
    }
}
