package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.protocols.mqtt.session.client.ClientDelivery;
import io.holdfast.protocols.mqtt.session.client.SessionListener;
import io.holdfast.record.LogRecord;
import io.holdfast.subject.Subject;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds the live messages of an MQTT session back until its client has got the older messages of their subjects: the retained ones, and those
 * of the log. The live copy of a stored message says where the log has it. Held messages count for the connection's backlog. Any thread.
 */
final class LiveOrder {
    /** With more subjects, it remembers only their partitions. */
    static final int SUBJECTS_MAX = 256;

    /** The objects of a held message, roughly. */
    private static final int MESSAGE_BYTES = 400;

    private final SessionListener listener;
    private final Runnable onHolding;

    /** The last stored message of each subject, until the client has it. Guarded by this object, like all that follows. */
    private final Map<Subject, RecordLocation> lastStored = new HashMap<>(0);

    private final Set<Held> held = new LinkedHashSet<>(0);
    private final Map<Subject, Deque<Held>> heldBySubject = new HashMap<>(0);

    /** In each partition, the last unsent record that may have any subject. Held messages share it, so each change replaces it. */
    private Map<GroupId, RecordLocation> lastOfAny = Map.of();

    /** It has no places and no messages, so a message needs no lock. */
    private volatile boolean isEmpty = true;

    /** The client has got all messages of the scans with lower numbers. */
    private volatile long firstScan = 1;

    private static final class Held {
        final ClientDelivery delivery;
        final @Nullable RecordLocation after;
        final Map<GroupId, RecordLocation> afterAny;
        long scan;

        Held(
                ClientDelivery delivery,
                long scan,
                @Nullable RecordLocation after,
                Map<GroupId, RecordLocation> afterAny) {
            this.delivery = delivery;
            this.scan = scan;
            this.after = after;
            this.afterAny = afterAny;
        }

        Subject subject() {
            return delivery.message().subject();
        }

        LogRecord record() {
            return delivery.message().record();
        }
    }

    /** @param onHolding runs when it begins to hold messages, and must not block */
    LiveOrder(SessionListener listener, Runnable onHolding) {
        this.listener = listener;
        this.onHolding = onHolding;
    }

    boolean isEmpty() {
        return isEmpty;
    }

    synchronized boolean isHolding() {
        return !held.isEmpty();
    }

    /** Later messages of the subject wait for this record. */
    synchronized void expect(Subject subject, RecordLocation place) {
        if (lastStored.size() == SUBJECTS_MAX && !lastStored.containsKey(subject)) {
            expectAny(lastStored.values());
            lastStored.clear();
        }
        lastStored.merge(subject, place, LiveOrder::later);
        isEmpty = false;
    }

    /** Later messages of all subjects wait for these records. */
    synchronized void expectAny(Collection<RecordLocation> places) {
        Map<GroupId, RecordLocation> merged = new HashMap<>(lastOfAny);
        places.forEach(place -> merged.merge(partition(place), place, LiveOrder::later));
        lastOfAny = merged;
        isEmpty = false;
    }

    private static RecordLocation later(RecordLocation known, RecordLocation added) {
        return isBefore(added, known) ? known : added;
    }

    private static boolean isBefore(RecordLocation one, RecordLocation other) {
        return one.topicId() == other.topicId()
                && one.partition() == other.partition()
                && one.offset() < other.offset();
    }

    private static GroupId partition(RecordLocation place) {
        return GroupId.ofPartition(place.topicId(), place.partition());
    }

    /** Sends a message now or later. The result is that of {@link SessionListener#deliverLive}. */
    boolean send(ClientDelivery delivery, SubscriptionMatch match) {
        return isEmpty && match.scan() < firstScan ? listener.deliverLive(delivery) : sendOrHold(delivery, match);
    }

    private synchronized boolean sendOrHold(ClientDelivery delivery, SubscriptionMatch match) {
        Held one = new Held(
                delivery,
                match.scan(),
                lastStored.get(delivery.message().subject()),
                match.readsLogs() ? lastOfAny : Map.of());
        if (held.isEmpty() && isDue(one, place -> false)) {
            return listener.deliverLive(delivery);
        }
        if (listener.backlog().offer(MESSAGE_BYTES, one.record(), one.record().sizeInBytes())) {
            isEmpty = false;
            held.add(one);
            heldBySubject
                    .computeIfAbsent(one.subject(), first -> new ArrayDeque<>(1))
                    .add(one);
            if (held.size() == 1) {
                onHolding.run();
            }
        }
        return true;
    }

    private boolean isDue(Held one, Predicate<RecordLocation> isSent) {
        return one.scan < firstScan
                && (one.after == null || isSent.test(one.after))
                && one.afterAny.values().stream().allMatch(isSent);
    }

    void scannedUntil(long scanExclusive) {
        firstScan = scanExclusive;
    }

    /** The client gets a record of the log next. Sends the messages that are older. */
    synchronized void releaseBefore(Subject subject, RecordLocation next) {
        if (held.isEmpty()) {
            return;
        }
        releaseWhile(held, one -> isDue(one, place -> isBefore(place, next)));
        Deque<Held> ofSubject = heldBySubject.get(subject);
        if (ofSubject != null) {
            releaseWhile(
                    ofSubject,
                    one -> Stream.of(one.after, one.afterAny.get(partition(next)))
                            .allMatch(place -> place == null || isBefore(place, next)));
        }
    }

    /** Sends the first messages, as far as they are due. */
    synchronized void release(Predicate<RecordLocation> isSent) {
        releaseWhile(held, one -> isDue(one, isSent));
        lastStored.values().removeIf(isSent);
        if (lastOfAny.values().stream().anyMatch(isSent)) {
            lastOfAny = new HashMap<>(lastOfAny);
            lastOfAny.values().removeIf(isSent);
        }
        isEmpty = held.isEmpty() && lastStored.isEmpty() && lastOfAny.isEmpty();
    }

    /** Sends all messages that are due, so that one subject does not hold up the others. */
    synchronized void releaseEachSubject(Predicate<RecordLocation> isSent) {
        for (Held one : List.copyOf(held)) {
            if (one.equals(ofSubject(one).peek()) && isDue(one, isSent)) {
                deliver(one);
            }
        }
        release(isSent);
    }

    /** @param skip makes the scans leave out a subject, and returns whether they will */
    synchronized void stopWaitingForScans(Predicate<Subject> skip) {
        for (Held one : held) {
            if (one.scan >= firstScan && skip.test(one.subject())) {
                one.scan = 0;
            }
        }
    }

    private void releaseWhile(Collection<Held> line, Predicate<Held> isDue) {
        while (!line.isEmpty() && isDue.test(line.iterator().next())) {
            deliver(line.iterator().next());
        }
    }

    private void deliver(Held first) {
        held.remove(first);
        Deque<Held> line = ofSubject(first);
        line.remove();
        if (line.isEmpty()) {
            heldBySubject.remove(first.subject());
        }
        listener.backlog().release(MESSAGE_BYTES, first.record(), first.record().sizeInBytes());
        listener.deliverLive(first.delivery);
    }

    private Deque<Held> ofSubject(Held one) {
        return Objects.requireNonNull(heldBySubject.get(one.subject()));
    }
}
