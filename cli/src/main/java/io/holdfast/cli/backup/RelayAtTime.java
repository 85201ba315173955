package io.holdfast.cli.backup;

import com.google.protobuf.InvalidProtocolBufferException;
import io.holdfast.cli.backup.CutPart.Unrelayed;
import io.holdfast.cli.backup.Snapshot.TopicPart;
import io.holdfast.consensus.relay.RelayCuts;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Finds the records that waited for bound queues at a time. A record from before it that waits in the later backup has waited then too. */
final class RelayAtTime {
    private RelayAtTime() {}

    /**
     * Adds such records to the cut of the earlier backup.
     *
     * @param topics with their names and ends at the time
     */
    static CutPart add(CutPart earlier, Snapshot later, List<TopicPart> topics) throws IOException {
        Map<Long, String> laterNames =
                later.topics().stream().collect(Collectors.toMap(TopicPart::topicId, TopicPart::name));
        CutPart after = CutPart.in(later);
        List<Unrelayed> unrelayed = new ArrayList<>();
        Map<String, Map<String, Long>> formerSubjects = new HashMap<>(earlier.formerSubjects());
        for (TopicPart topic : topics) {
            String laterName = laterNames.getOrDefault(topic.topicId(), ""); // a deleted topic has another name
            for (int p = 0; p < topic.partitions().size(); p++) {
                RelayCut joined = RelayCuts.join(
                        state(earlier.unrelayedIn(topic.name(), p)),
                        state(after.unrelayedIn(laterName, p)),
                        topic.partitions().get(p).end());
                List<Long> ranges = joined.getRow().getBoundsList();
                if (!ranges.isEmpty()) {
                    unrelayed.add(new Unrelayed(topic.name(), p, ranges, joined.toByteArray()));
                    formerSubjects.putIfAbsent(
                            topic.name(), after.formerSubjects().getOrDefault(laterName, Map.of()));
                }
            }
        }
        return earlier.with(unrelayed, formerSubjects);
    }

    private static RelayCut state(Unrelayed saved) throws IOException {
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
