package io.holdfast.consensus.metadata;

import com.google.protobuf.util.Timestamps;
import io.holdfast.internal.v1.EventsSection;
import io.holdfast.internal.v1.MetadataCommand;
import io.holdfast.internal.v1.MetadataImageRow;
import io.holdfast.internal.v1.RecordRequestsCommand;
import io.holdfast.v1.ClusterEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest events of the cluster, for operators. Metadata commands produce them, so they are the same on all nodes. Each kind has its own
 * limit: requests that are refused cannot displace other events. Immutable.
 *
 * @param changes of the cluster, oldest first
 * @param permitted administrative requests, oldest first
 * @param refused administrative requests, oldest first
 */
public record ClusterEvents(List<ClusterEvent> changes, List<ClusterEvent> permitted, List<ClusterEvent> refused)
        implements MetadataSection {
    static final int CHANGES_KEPT = 1_000;
    static final int PERMITTED_KEPT = 500;
    static final int REFUSED_KEPT = 100;

    public static final ClusterEvents EMPTY = new ClusterEvents(List.of(), List.of(), List.of());

    static ClusterEvents of(MetadataImageRow snapshot) {
        EventsSection events = snapshot.getEvents();
        return new ClusterEvents(
                List.copyOf(events.getEventsList()),
                List.copyOf(events.getPermittedRequestsList()),
                List.copyOf(events.getRefusedRequestsList()));
    }

    @Override
    public void store(MetadataImageRow.Builder snapshot) {
        snapshot.getEventsBuilder()
                .addAllEvents(changes)
                .addAllPermittedRequests(permitted)
                .addAllRefusedRequests(refused);
    }

    static @Nullable MetadataImage apply(MetadataImage image, MetadataCommand command, CommandContext context) {
        if (!command.hasRecordRequests()) {
            return null;
        }
        RecordRequestsCommand requests = command.getRecordRequests();
        ClusterEvents before = image.events();
        return image.with(
                context.index(),
                new ClusterEvents(
                        before.changes,
                        latest(before.permitted, context, requests.getPermittedList(), PERMITTED_KEPT),
                        latest(before.refused, context, requests.getRefusedList(), REFUSED_KEPT)));
    }

    /** With the changes that a command has made. */
    ClusterEvents with(CommandContext command) {
        return new ClusterEvents(latest(changes, command, command.events(), CHANGES_KEPT), permitted, refused);
    }

    private static List<ClusterEvent> latest(
            List<ClusterEvent> before, CommandContext command, List<String> texts, int kept) {
        List<ClusterEvent> all = new ArrayList<>(before);
        for (String text : texts) {
            all.add(ClusterEvent.newBuilder()
                    .setNumber(command.index())
                    .setTime(Timestamps.fromMillis(command.nowMs()))
                    .setText(text)
                    .build());
        }
        return List.copyOf(all.subList(Math.max(0, all.size() - kept), all.size()));
    }

    static String deletionOf(String topic) {
        return "topic " + topic + " was deleted";
    }

    /** The Raft index at which a topic with this name was last deleted; 0 if the events have no such deletion. */
    public long lastDeletionOf(String topic) {
        String deletion = deletionOf(topic);
        return changes.stream()
                .filter(event -> event.getText().equals(deletion))
                .mapToLong(ClusterEvent::getNumber)
                .max()
                .orElse(0);
    }

    /** The events of all kinds with a higher number, oldest first. */
    public List<ClusterEvent> after(long number) {
        return Stream.of(changes, permitted, refused)
                .flatMap(List::stream)
                .filter(event -> event.getNumber() > number)
                .sorted(Comparator.comparingLong(ClusterEvent::getNumber))
                .toList();
    }
}
