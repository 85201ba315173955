package io.holdfast.protocols.mqtt.session.publish;

import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.Subject;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps the order of an MQTT client's messages for each subject. Each QoS takes its own way to the subscribers, and only the messages of one
 * way keep their order. So a message of a connection waits for the earlier ones of its subject that take another way, and for the will of the
 * connection before. Only on the connection's thread.
 */
final class SubjectOrder {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    /** A power of two. Subjects with the same bit only wait without need. */
    private static final int LIVE_BITS = 1024;

    /** Until they are published. Any thread removes one. */
    private final Map<Subject, Supplier<CompletableFuture<Void>>> wills;

    private final Supplier<CompletableFuture<Void>> liveDelivered;

    /** The last message of each subject, until it is stored. Any thread removes one. */
    private final Map<Subject, Storing> storing = new ConcurrentHashMap<>(0);

    /** The hashes of the subjects whose live messages may be on their way to other nodes. */
    private final BitSet live = new BitSet(0);

    private boolean hasSentCopies;

    private record Storing(Qos qos, CompletableFuture<Void> ended) {}

    /**
     * @param wills each begins to wait until the will with this subject is published
     * @param liveDelivered begins to wait until other nodes have the live messages so far
     */
    SubjectOrder(
            Map<Subject, Supplier<CompletableFuture<Void>>> wills, Supplier<CompletableFuture<Void>> liveDelivered) {
        this.wills = new ConcurrentHashMap<>(wills);
        this.liveDelivered = liveDelivered;
    }

    /** Whether a live message has its turn at once. */
    boolean isFree(Subject subject) {
        return (storing.isEmpty() && wills.isEmpty()) || !(storing.containsKey(subject) || wills.containsKey(subject));
    }

    /** Completes when the next message can begin. No other one may begin before. Fails while the topic does not take an earlier will. */
    CompletableFuture<Void> await(Subject subject, Qos qos) {
        Supplier<CompletableFuture<Void>> will = wills.get(subject);
        if (will != null) {
            return will.get().thenRun(() -> wills.remove(subject));
        }
        Storing last = storing.get(subject);
        CompletableFuture<Void> stored = last == null || last.qos == qos ? DONE : last.ended;
        boolean followsLive = qos != Qos.AT_MOST_ONCE && live.get(bit(subject));
        if (followsLive) {
            live.clear();
        }
        // Another node can send the live copy of QoS 2, which must not pass that of QoS 1.
        boolean followsCopy = qos == Qos.EXACTLY_ONCE && (hasSentCopies || !stored.isDone());
        hasSentCopies &= !followsCopy;
        return followsLive || followsCopy ? stored.thenCompose(ok -> liveDelivered.get()) : stored;
    }

    void sentLive(Subject subject) {
        live.set(bit(subject));
    }

    /** @param ended completes when the message is stored or refused; it never fails */
    void storing(Subject subject, Qos qos, CompletableFuture<Void> ended) {
        Storing last = storing.get(subject);
        // A refused message can end before the earlier ones.
        Storing one = new Storing(qos, last == null ? ended : CompletableFuture.allOf(last.ended, ended));
        storing.put(subject, one);
        one.ended.thenRun(() -> storing.remove(subject, one));
        hasSentCopies |= qos == Qos.AT_LEAST_ONCE;
    }

    private static int bit(Subject subject) {
        return subject.hashCode() & (LIVE_BITS - 1);
    }
}
