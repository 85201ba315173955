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

    /** Whether an exclusive consumer would meet another consumer. */
    boolean conflicts(Attendance attendance) {
        return attendance.getConsumers() > 0
                && feedStates.values().stream()
                        .anyMatch(other -> !other.member.equals(attendance.getMember())
                                && other.attendance.getConsumers() > 0
                                && (attendance.getExclusive() || other.attendance.getExclusive()));
    }

    /** Continues with the single active consumer that an earlier leader has chosen. */
    void resume(FeedState feedState) {
        active = feedState;
        activeId = feedState.attendance.getCandidate().getId();
    }

    /** The feed of the single active consumer; null without consumers. Another one is chosen only when that consumer has left. */
    @Nullable
    FeedState active() {
        if (active == null || active.attendance.getCandidate().getId() != activeId) {
            active = null;
            feedStates.values().stream()
                    .filter(feedState -> feedState.attendance.hasCandidate())
                    .min(Comparator.comparing(feedState -> feedState.attendance.getCandidate(), NEXT_ACTIVE))
                    .ifPresent(this::resume);
        }
        return active;
    }
}
