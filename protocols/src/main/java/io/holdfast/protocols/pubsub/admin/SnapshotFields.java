package io.holdfast.protocols.pubsub.admin;

import com.google.protobuf.Timestamp;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.Timestamps;
import io.grpc.Status;
import io.holdfast.protocols.pubsub.resource.PubSubErrors;
import io.holdfast.protocols.pubsub.resource.ResourceName;
import io.holdfast.protocols.pubsub.resource.ResourceName.Kind;
import io.holdfast.record.SnapshotName;
import io.holdfast.v1.QueuePartition;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Translates the names and lifetimes of Pub/Sub snapshots. */
final class SnapshotFields {
    private static final Duration LIFETIME_MAX = Duration.ofDays(7);
    private static final Duration LIFETIME_MIN = Duration.ofHours(1);

    private SnapshotFields() {}

    static String ownName(ResourceName name) {
        return new SnapshotName(name.project(), name.id()).toString();
    }

    /** Empty if no name of Pub/Sub leads to this snapshot. */
    static Optional<ResourceName> name(String ownName) {
        SnapshotName parsed = SnapshotName.parse(ownName);
        return Optional.of(new ResourceName(parsed.project(), Kind.SNAPSHOT, parsed.id()))
                .filter(name -> name.isValid() && ownName(name).equals(ownName));
    }

    /**
     * A new snapshot expires when the oldest message of the backlog is 7 days old.
     *
     * @throws io.holdfast.consensus.Refusal FAILED_PRECONDITION if that is within an hour
     */
    static Timestamp expireTime(List<QueuePartition> backlog, long nowMs) {
        long ageMs = backlog.stream()
                .mapToLong(partition -> Durations.toMillis(partition.getOldestAge()))
                .max()
                .orElse(0);
        long lifetimeMs = LIFETIME_MAX.toMillis() - ageMs;
        if (lifetimeMs < LIFETIME_MIN.toMillis()) {
            throw PubSubErrors.of(
                    Status.Code.FAILED_PRECONDITION,
                    "acknowledge the oldest messages first: with them, the snapshot would expire within an hour");
        }
        return Timestamps.fromMillis(nowMs + lifetimeMs);
    }
}
