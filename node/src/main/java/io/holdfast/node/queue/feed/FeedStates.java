package io.holdfast.node.queue.feed;

import io.holdfast.internal.v1.Attendance;
import io.holdfast.internal.v1.Candidate;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The feeds of a group at the leader of one partition, and the rules between their consumers. Not stored, and not thread-safe. */
final class FeedStates {
    /** Between feeds. Each feed has chosen its own candidate. */
    static final Comparator<Candidate> NEXT_ACTIVE =
            Comparator.comparingInt(Candidate::getPriority).reversed().thenComparingLong(Candidate::getSinceMs);

    private static final Comparator<FeedState> OWNERS = Comparator.comparingInt(FeedState::priority)
            .reversed()
            .thenComparing(feed -> feed.attendance.getTerms().getBound().getSortKey())
            .thenComparingLong(feed -> feed.attendance.getCandidate().getSinceMs());

    private final Map<String, FeedState> feedStates = new LinkedHashMap<>();

    private @Nullable FeedState active;
    private long activeId;

    /** The state of a feed that has given a sign of life. */
    FeedState of(String member) {
        FeedState feedState = feedStates.computeIfAbsent(member, FeedState::new);
        feedState.silentTicks = 0;
        return feedState;
    }

    List<FeedState> all() {
        return List.copyOf(feedStates.values());
    }

    void remove(FeedState feedState) {
        feedStates.remove(feedState.member);
        feedState.attendance = Attendance.getDefaultInstance();
        feedState.isReconciled = false;
    }

    int consumers() {
        return feedStates.values().stream()
                .mapToInt(feedState -> feedState.attendance.getConsumers())
                .sum();
    }

    boolean hasBoundConsumer() {
        return feedStates.values().stream().anyMatch(feed -> feed.isBound() && feed.attendance.getConsumers() > 0);
    }

    /** Whether an exclusive consumer would meet another consumer. Between feeds of all partitions, only the first partition decides. */
    boolean conflicts(Attendance attendance, int partition) {
        return attendance.getConsumers() > 0
                && feedStates.values().stream()
                        .anyMatch(other -> !other.member.equals(attendance.getMember())
                                && other.attendance.getConsumers() > 0
                                && (partition == 0
                                        || other.isBound()
                                        || attendance.getTerms().hasBound())
                                && (attendance.getExclusive() || other.attendance.getExclusive()));
    }

    /** Continues with the single active consumer that an earlier leader has chosen. */
    void resume(FeedState feedState) {
        active = feedState;
        activeId = feedState.attendance.getCandidate().getId();
    }

    /** The feed of the single active consumer; null without consumers. Unless it is bound, it stays until that consumer has left. */
    @Nullable
    FeedState active() {
        if (active == null || active.attendance.getCandidate().getId() != activeId) {
            active = null;
            feedStates.values().stream()
                    .filter(feedState -> feedState.attendance.hasCandidate())
                    .min(Comparator.comparing(feedState -> feedState.attendance.getCandidate(), NEXT_ACTIVE))
                    .ifPresent(this::resume);
        }
        if (active != null && active.isBound()) {
            resume(ownerOf(active.attendance.getTerms().getBound().getPartition()));
        }
        return active;
    }

    /** Divides the partitions among the consumers of the highest priority, although each leader decides alone. */
    private FeedState ownerOf(int partition) {
        List<FeedState> sorted = feedStates.values().stream()
                .filter(feed -> feed.attendance.hasCandidate())
                .sorted(OWNERS)
                .toList();
        int top = sorted.get(0).priority();
        return sorted.get(partition
                % (int) sorted.stream().filter(feed -> feed.priority() == top).count());
    }
}
