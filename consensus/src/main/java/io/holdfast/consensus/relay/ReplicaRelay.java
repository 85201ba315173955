package io.holdfast.consensus.relay;

import com.google.protobuf.Empty;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.component.Replica;
import io.holdfast.consensus.component.ReplicaComponent;
import io.holdfast.consensus.component.ReplicaLeadership;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.RelayedTopics;
import io.holdfast.internal.v1.RelayCut;
import io.holdfast.internal.v1.RelayProgress;
import io.holdfast.internal.v1.RelayTerms;
import io.holdfast.internal.v1.RelayedCommand;
import io.holdfast.internal.v1.RemovedRoute;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import io.holdfast.v1.ErrorReason;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The records of a replica that its leader relays to the AMQP queues of their subjects, because their publishers do not. Any thread. */
public final class ReplicaRelay extends ReplicaLeadership implements ReplicaComponent {
    /** Half of what a {@link RelayTable} takes, which leaves room for the batches in flight. */
    private static final int RANGES_MAX = 50_000;

    private volatile Supplier<MetadataImage> metadata = () -> MetadataImage.EMPTY;
    private volatile boolean isBlocked;

    /** Changed under the lock of this object. */
    private volatile long restoresBegun;

    private final AtomicLong restoresEnded = new AtomicLong();

    public ReplicaRelay(Replica replica) {
        super(replica);
    }

    /** @param current the metadata of the node */
    public void setMetadata(Supplier<MetadataImage> current) {
        metadata = current;
    }

    /** See {@link RelayRules#ofDue}. */
    public @Nullable RelayTerms termsOfDue(RelayTerms accepted) {
        return RelayRules.ofDue(metadata.get(), replica().group().group().topicId(), accepted);
    }

    /** @throws Refusal if no further records may wait. Its reason lets every sender try again */
    public void checkRoom() {
        if (replica().number(RelayTable.TYPE, RelayTable::size) >= RANGES_MAX) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "make room in the queues that are bound to this topic's subjects: " + RANGES_MAX
                            + " ranges of records wait for them",
                    Duration.ofSeconds(1));
        }
    }

    /** The first unfinished offset; {@link Long#MAX_VALUE} if there is none. */
    public long needed() {
        return replica().number(RelayTable.TYPE, RelayTable::first);
    }

    /** The offset after the last unfinished record, which can lie behind an open transaction; 0 if there is none. */
    public long end() {
        return replica().ask(RelayTable.TYPE, RelayTable::end);
    }

    /** The first unfinished ranges from an offset on. */
    public List<RelayRange> unfinished(long from, int rangesMax) {
        return replica().ask(RelayTable.TYPE, table -> table.from(from, rangesMax));
    }

    /** Where a new leader continues. */
    public RelayProgress progress() {
        return replica().ask(RelayTable.TYPE, RelayTable::progress);
    }

    /** False if no binding can take a waiting record to a queue. */
    public boolean mayHaveQueues() {
        MetadataImage image = metadata.get();
        TopicRow topic = image.topicIncludingDeleted(replica().group().group().topicId());
        return (topic != null && RelayedTopics.hasRoutes(image, topic))
                || !replica().ask(RelayTable.TYPE, RelayTable::restoredRoutes).isEmpty();
    }

    /** See {@link RelayRules#subject}. */
    public @Nullable Subject subject(TopicRow topic, RelayTerms terms, LogRecord record) {
        return RelayRules.subject(metadata.get(), topic, terms, record);
    }

    /** The removed routes that records on these terms use, the newest first. */
    public List<RemovedRoute> removedRoutes(MetadataImage image, RelayTerms terms) {
        List<RemovedRoute> restored =
                terms.getRestoredRoutes() == 0 ? List.of() : replica().ask(RelayTable.TYPE, RelayTable::restoredRoutes);
        return Stream.concat(
                        image.removedRoutes().after(terms.getRoutesVersion()).stream(),
                        restored.stream().limit(Integer.toUnsignedLong(terms.getRestoredRoutes())))
                .toList();
    }

    /** The unfinished records need the routes that were removed after this version. Empty without such records. */
    public OptionalLong routesVersion() {
        return needed() == Long.MAX_VALUE
                ? OptionalLong.empty()
                : replica().ask(RelayTable.TYPE, RelayTable::routesVersion);
    }

    /** The number of restores that have ended. Their ranges can lie before the offset that a relay has reached. */
    public long generation() {
        return restoresEnded.get();
    }

    /** Whether no restore has begun that this generation does not count. */
    public boolean isCurrent(long generation) {
        return generation == restoresBegun;
    }

    /**
     * Proposes to forget the records before an offset. Repeat it until {@link #needed} and {@link #progress} show that.
     *
     * @param generation in which the caller has begun to read the ranges. Nothing happens during or after a later restore
     */
    public synchronized void finish(long beforeOffset, RelayProgress progress, long generation) {
        if (isCurrent(generation)) {
            RelayedCommand.Builder command = RelayedCommand.newBuilder().setBeforeOffset(beforeOffset);
            replica()
                    .proposeQuietly(
                            RelayTable.TYPE,
                            (progress.getSerializedSize() == 0 ? command : command.setProgress(progress)).build());
        }
    }

    /** The state of the records before an offset, for {@link #restore(RelayCut)}. Empty if none waits. */
    public RelayCut cut(long end) {
        MetadataImage image = metadata.get(); // first: a route is forgotten only after its records
        return RelayCuts.take(replica().ask(RelayTable.TYPE, RelayTable::toRow), image, end);
    }

    /** Adds the records of a cut. The replica must be open. */
    public CompletableFuture<Empty> restore(RelayCut cut) {
        return propose(RelayCuts.commands(cut, metadata.get()));
    }

    /** Adds unfinished ranges without terms: the first offset of each and the offset after it, in turn. The replica must be open. */
    public CompletableFuture<Empty> restore(List<Long> bounds) {
        return propose(
                List.of(RelayedCommand.newBuilder().addAllRestoredBounds(bounds).build()));
    }

    private synchronized CompletableFuture<Empty> propose(List<RelayedCommand> parts) {
        restoresBegun = restoresBegun + 1;
        CompletableFuture<Empty> applied = CompletableFuture.completedFuture(Empty.getDefaultInstance());
        for (RelayedCommand part : parts) {
            // Not on the apply thread, which completes the part before.
            applied = applied.thenComposeAsync(ok -> replica().propose(RelayTable.TYPE, part, Empty.parser()));
        }
        return applied.whenComplete((reply, failure) -> restoresEnded.incrementAndGet());
    }

    /** Whether the leader waits for a queue that is full or does not answer. */
    public boolean isBlocked() {
        return isBlocked;
    }

    public void setBlocked(boolean blocked) {
        isBlocked = blocked;
    }

    @Override
    public void leadershipLost(Refusal notLeader) {
        isBlocked = false;
    }

    /** Whether records wait for the relay. Other code reports a replica that cannot be read. */
    @Override
    public boolean isActive() {
        try {
            return needed() != Long.MAX_VALUE;
        } catch (Refusal unreadable) {
            return false;
        }
    }
}
