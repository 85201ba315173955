package io.holdfast.node.queue.feed;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.Attendance;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.v1.ErrorReason;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The consumers of a feed, also those that wait for the leader's admission, and what leaders are told about them. Not thread-safe. */
final class FeedConsumers {
    private final String member;
    private final Set<FeedConsumer> consumers = new LinkedHashSet<>();

    private long version = 1;

    /** The version in which a consumer that was admitted left last. */
    private long leftVersion;

    /** The one that is, or would be, the single active consumer. It changes only when it leaves. */
    private @Nullable FeedConsumer candidate;

    FeedConsumers(String member) {
        this.member = member;
    }

    static Refusal conflict(String queue) {
        return Refusal.of(
                ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE,
                "try again when the other consumer has left: queue '" + queue
                        + "' cannot have an exclusive consumer beside another one");
    }

    long version() {
        return version;
    }

    long nextVersion() {
        return ++version;
    }

    long leftVersion() {
        return leftVersion;
    }

    boolean isEmpty() {
        return consumers.isEmpty();
    }

    List<FeedConsumer> all() {
        return List.copyOf(consumers);
    }

    @Nullable
    FeedConsumer candidate() {
        return candidate;
    }

    boolean allows(ConsumerOptions terms) {
        return candidate == null || !(terms.isExclusive() || candidate.terms.isExclusive());
    }

    void add(FeedConsumer consumer) {
        consumers.add(consumer);
        candidate = candidate == null ? consumer : candidate;
    }

    /** Returns false if it was removed before. */
    boolean remove(FeedConsumer consumer) {
        if (!consumers.remove(consumer)) {
            return false;
        }
        version++;
        leftVersion = consumer.admitted.isDone() ? version : leftVersion;
        if (candidate == consumer) {
            candidate = consumers.stream()
                    .min(Comparator.comparing(other -> other.candidate, FeedStates.NEXT_ACTIVE))
                    .orElse(null);
        }
        return true;
    }

    Attendance attendance() {
        Attendance.Builder attendance =
                Attendance.newBuilder().setMember(member).setVersion(version).setConsumers(consumers.size());
        if (candidate != null) {
            attendance.setCandidate(candidate.candidate).setExclusive(candidate.terms.isExclusive());
        }
        return attendance.build();
    }
}
