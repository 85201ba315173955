package io.holdfast.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The failed sends of a client whose futures the program has not looked at. A flush or a close throws each of them once. Each of them also
 * prevents the acknowledgement of the inputs that the program held when it made the send, so no later input suffers. A send on the thread
 * of a handler concerns only that thread. Thread-safe.
 */
final class UnseenFailures {
    private static final int GROUPS_MAX = 1000;

    private final SequencedMap<Origin, Group> groups = new LinkedHashMap<>();
    /** For each sender, a group that was removed for lack of room before anything had reported it. */
    private final Map<Object, Group> overflow = new HashMap<>();
    /** The latest group that was removed for lack of room. All inputs from before it count as failed. */
    private @Nullable Group lastRemoved;

    /** @param time see {@link SendLedger#sending} */
    record Origin(Object sender, Thread thread, long time, ErrorReason reason, WriteOutcome outcome) {}

    /** Failures with the same origin. */
    static final class Group {
        private final Origin origin;
        private final HoldfastException first;
        private long count;
        private boolean isReported;
        /** The last thread on which a flush or a close has thrown them. */
        private @Nullable Thread told;

        private Group(Origin origin, HoldfastException first) {
            this.origin = origin;
            this.first = first;
        }

        private boolean concerns(Thread thread) {
            return origin.thread == thread || !Callbacks.runsHandlers(origin.thread);
        }

        /** If another thread has got the failure first, the thread of the send must still learn of it. */
        private boolean isNewTo(Thread thread) {
            return !isReported || (origin.thread == thread && told != null && told != thread);
        }
    }

    synchronized Group add(Origin origin, HoldfastException failure) {
        Group group = groups.computeIfAbsent(origin, any -> new Group(origin, failure));
        group.count++;
        group.isReported = false;
        group.told = null;
        if (groups.size() > GROUPS_MAX) {
            Group oldest = groups.pollFirstEntry().getValue();
            if (lastRemoved == null || lastRemoved.origin.time < oldest.origin.time) {
                lastRemoved = oldest;
            }
            if (!oldest.isReported) {
                overflow.putIfAbsent(oldest.origin.sender, oldest);
            }
        }
        return group;
    }

    /** The program has seen one failure of the group. */
    synchronized void remove(Group group) {
        if (--group.count == 0) {
            groups.remove(group.origin, group);
        }
    }

    /** Why an input must not be acknowledged at this time; empty if it can be. */
    synchronized Optional<HoldfastException> among(SendLedger.Input input, long time, Thread acknowledger) {
        Group found = lastRemoved != null && lastRemoved.origin.time >= input.time() ? lastRemoved : null;
        for (Group group : groups.values()) {
            Origin origin = group.origin;
            if (origin.time >= input.time()
                    && origin.time < time
                    && group.told != acknowledger
                    && (group.concerns(input.taker()) || group.concerns(acknowledger))) {
                found = group;
                // The input comes again, and its thread repeats the send.
                group.isReported |= origin.thread == input.taker() || origin.thread == acknowledger;
            }
        }
        return Optional.ofNullable(found)
                .map(group ->
                        because(group, WriteOutcome.NOT_APPLIED, "the input is not acknowledged, because a send"));
    }

    /**
     * @throws HoldfastException if these senders have failures that were not reported. Its outcome is UNKNOWN, because their other records
     *     can be stored
     */
    synchronized void report(Predicate<Object> senders) {
        Thread caller = Thread.currentThread();
        List<Group> due = new ArrayList<>();
        overflow.values().removeIf(group -> senders.test(group.origin.sender) && due.add(group));
        for (Group group : groups.values()) {
            if (senders.test(group.origin.sender)
                    && group.isNewTo(caller)
                    && (group.concerns(caller) || !Callbacks.runsHandlers(caller))) {
                group.isReported = true;
                group.told = caller;
                due.add(group);
            }
        }
        if (!due.isEmpty()) {
            long count = due.stream().mapToLong(group -> group.count).sum();
            HoldfastException all =
                    because(due.getFirst(), WriteOutcome.UNKNOWN, count > 1 ? "more than one send" : "a send");
            due.stream().skip(1).forEach(group -> all.addSuppressed(group.first));
            throw all;
        }
    }

    private static HoldfastException because(Group group, WriteOutcome outcome, String subject) {
        HoldfastException cause = group.first;
        HoldfastException failure = new HoldfastException(
                cause.reason(),
                outcome,
                cause.getMessage() + "; " + subject + " has failed with this error",
                cause.retryAfter(),
                cause.details());
        failure.initCause(cause);
        return failure;
    }
}
