package io.holdfast.consensus.session;

import io.holdfast.consensus.Refusal;
import io.holdfast.v1.ErrorReason;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Decides when the outbox repeats the wills that their topics have refused. Each attempt costs Raft entries, so a topic gets one will at a
 * time, and none for a second after a refusal. Its wills take turns, because it can be full for single subjects. In memory only; one thread.
 */
final class PostponedWills {
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** By topic id. */
    private final Map<Long, Line> lines = new HashMap<>();

    /** By number in the outbox. */
    private final Map<Long, Postponed> wills = new HashMap<>();

    private record Postponed(Line line, ErrorReason reason) {}

    private static final class Line {
        final Set<Long> numbers = new LinkedHashSet<>();
        long dueNanos;
    }

    /** Only a decision of an administrator ends a will: a revoked permission, or a sealed stream. */
    static boolean mayWait(Refusal why) {
        return switch (why.reason()) {
            case ERROR_REASON_PERMISSION_DENIED, ERROR_REASON_UNAUTHENTICATED -> false;
            case ERROR_REASON_TOPIC_READ_ONLY -> !why.facts().containsKey(Refusal.STREAM_RULE);
            default -> true;
        };
    }

    /**
     * Returns whether this is the first refusal of the will.
     *
     * @param topicId 0 if the will has not got as far as a topic
     */
    boolean add(long number, long topicId, Refusal why, long nowNanos) {
        Line line = lines.computeIfAbsent(topicId, first -> new Line());
        Postponed before = wills.put(number, new Postponed(line, why.reason()));
        if (before != null) {
            before.line.numbers.remove(number);
        }
        line.numbers.add(number);
        line.dueNanos = nowNanos + PAUSE_NANOS;
        return before == null;
    }

    /** Whether the message is a refused will that does not have its turn. */
    boolean waits(long number, long nowNanos) {
        Postponed will = wills.get(number);
        return will != null
                && (nowNanos - will.line.dueNanos < 0
                        || will.line.numbers.iterator().next() != number);
    }

    /** Whether the will may have become too old for a topic that limits timestamps. */
    boolean needsNewTime(long number) {
        Postponed will = wills.get(number);
        return will != null && will.reason == ErrorReason.ERROR_REASON_INVALID_REQUEST;
    }

    void keepOnly(Set<Long> numbers) {
        wills.keySet().retainAll(numbers);
        lines.values().forEach(line -> line.numbers.retainAll(numbers));
        lines.values().removeIf(line -> line.numbers.isEmpty());
    }
}
