package io.holdfast.consensus.session;

import com.google.common.collect.SortedSetMultimap;
import com.google.common.collect.TreeMultimap;
import io.holdfast.internal.v1.OutboxRow;
import io.holdfast.internal.v1.Shipment;
import io.holdfast.internal.v1.WaitingWill;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The MQTT wills and QoS 2 messages that a shard has accepted and not published yet. Each one waits, or belongs to a shipment: a batch for
 * one partition. A partition has one shipment at a time, because a later one would fence it. Part of {@link SessionTable}.
 */
final class SessionOutbox {
    /** The objects of a message, roughly. Replicas apply it, so a change needs a feature level. */
    static final int OVERHEAD_BYTES = 500;

    private final Map<Long, OutboxRow> messages = new HashMap<>();
    private final NavigableMap<Long, OutboxRow> waiting = new TreeMap<>();
    private final NavigableMap<Long, Shipment> shipments = new TreeMap<>();
    /** Numbers of wills, by client id. */
    private final SortedSetMultimap<String, Long> wills = TreeMultimap.create();
    /** Numbers that changed since the last checkpoint. */
    private final Set<Long> dirty = new HashSet<>();
    /** Those of them that no checkpoint has. Most messages leave before the next one. */
    private final Set<Long> fresh = new HashSet<>();

    private final Map<String, Long> willBytesByUser = new HashMap<>();
    private long bytes;
    private long willBytes;

    void add(OutboxRow message) {
        load(message);
        dirty.add(message.getNumber());
        fresh.add(message.getNumber());
    }

    /** Adds a message that the last checkpoint has. */
    void load(OutboxRow message) {
        messages.put(message.getNumber(), message);
        waiting.put(message.getNumber(), message);
        if (message.getPacketId() == 0) {
            wills.put(message.getClientId(), message.getNumber());
            countWill(message, bytesOf(message));
        }
        bytes += bytesOf(message);
    }

    OutboxRow remove(long number) {
        OutboxRow message = Objects.requireNonNull(messages.remove(number));
        waiting.remove(number);
        if (wills.remove(message.getClientId(), number)) {
            countWill(message, -bytesOf(message));
        }
        bytes -= bytesOf(message);
        if (fresh.remove(number)) {
            dirty.remove(number);
        } else {
            dirty.add(number);
        }
        return message;
    }

    private void countWill(OutboxRow will, long change) {
        willBytes += change;
        willBytesByUser.merge(
                will.getMessage().getWillUser(), change, (old, more) -> old + more == 0 ? null : old + more);
    }

    /** Returns false if the plan is out of date. */
    boolean ship(Shipment shipment) {
        boolean isBusy = shipments.values().stream()
                .anyMatch(other ->
                        other.getTopicId() == shipment.getTopicId() && other.getPartition() == shipment.getPartition());
        if (isBusy || !shipment.getMessagesList().stream().allMatch(waiting::containsKey)) {
            return false;
        }
        shipment.getMessagesList().forEach(waiting::remove);
        shipments.put(shipment.getNumber(), shipment);
        return true;
    }

    /** Ends a shipment, whose messages then wait. Null if it has ended before. */
    @Nullable
    Shipment takeBack(long number) {
        Shipment shipment = shipments.remove(number);
        if (shipment != null) {
            messagesOf(shipment).forEach(message -> waiting.put(message.getNumber(), message));
        }
        return shipment;
    }

    boolean has(long number) {
        return messages.containsKey(number);
    }

    boolean isWaiting(long number) {
        return waiting.containsKey(number);
    }

    /** The number of a client's last will in the outbox; 0 if there is none. */
    long lastWill(String clientId) {
        return wills.containsKey(clientId) ? wills.get(clientId).last() : 0;
    }

    /** The number of the first will with the client and the subject of this one. */
    long firstWillLike(long number) {
        String clientId = Objects.requireNonNull(messages.get(number)).getClientId();
        return wills.get(clientId).stream()
                .filter(other -> subject(other).equals(subject(number)))
                .findFirst()
                .orElse(number);
    }

    private String subject(long number) {
        return Objects.requireNonNull(messages.get(number))
                .getMessage()
                .getRecord()
                .getSubject();
    }

    /** The last will of a client for each subject. */
    Collection<WaitingWill> willsOf(String clientId) {
        Map<String, WaitingWill> bySubject = new HashMap<>();
        for (long number : wills.get(clientId)) {
            String subject = subject(number);
            bySubject.put(
                    subject,
                    WaitingWill.newBuilder()
                            .setClientId(clientId)
                            .setSubject(subject)
                            .setNumber(number)
                            .build());
        }
        return bySubject.values();
    }

    /** Returns false unless the will waits. */
    boolean markRetained(long number) {
        if (!isWaiting(number)) {
            return false;
        }
        OutboxRow.Builder will = remove(number).toBuilder();
        will.getMessageBuilder().clearRetain().clearRetainOnce();
        load(will.build());
        dirty.add(number);
        return true;
    }

    /** The oldest first. */
    Collection<OutboxRow> waiting() {
        return waiting.values();
    }

    Collection<Shipment> shipments() {
        return shipments.values();
    }

    List<OutboxRow> messagesOf(Shipment shipment) {
        return shipment.getMessagesList().stream()
                .map(number -> Objects.requireNonNull(messages.get(number)))
                .toList();
    }

    int count() {
        return messages.size();
    }

    long bytes() {
        return bytes;
    }

    long bytesWithoutWills() {
        return bytes - willBytes;
    }

    long willBytesOf(String user) {
        return willBytesByUser.getOrDefault(user, 0L);
    }

    static long bytesOf(OutboxRow message) {
        return OVERHEAD_BYTES + message.getSerializedSize();
    }

    /** Passes each message that was added since the last call, and null for each removed one. */
    void takeChanges(BiConsumer<Long, @Nullable OutboxRow> to) {
        dirty.forEach(number -> to.accept(number, messages.get(number)));
        dirty.clear();
        fresh.clear();
    }
}
