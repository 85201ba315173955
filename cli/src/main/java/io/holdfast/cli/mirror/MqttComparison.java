package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.cli.mirror.PagedPairs.Page;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.ReceivedMessage;
import io.holdfast.client.RetainedMessage;
import io.holdfast.client.RetainedPage;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.SessionFilter;
import io.holdfast.client.SessionPage;
import io.holdfast.client.SessionStatus;
import io.holdfast.client.TopicPartition;
import io.holdfast.record.LogRecord;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares MQTT's retained messages and stored sessions. The target can have more of them.
 *
 * @param topics whose positions count
 * @param isPromoted whether the clients can have moved on at the target
 */
record MqttComparison(
        HoldfastClient source, HoldfastClient target, Set<String> topics, boolean isPromoted, Mismatches found) {
    private static final int PAGE_ITEMS = 1_000;

    void compare() {
        PagedPairs.walk(
                token -> retained(source, token),
                token -> retained(target, token),
                Comparator.comparing(one -> one.message().subject()),
                (either, there, here) -> {
                    if (there != null) {
                        compare(there, here);
                    }
                });
        PagedPairs.walk(
                token -> sessions(source, token),
                token -> sessions(target, token),
                Comparator.comparing(SessionStatus::clientId),
                (either, there, here) -> {
                    if (there != null && !Duration.ZERO.equals(there.expiry())) {
                        compareSessions(there.clientId());
                    }
                });
    }

    private static Page<RetainedMessage> retained(HoldfastClient cluster, String token) {
        RetainedPage page = cluster.retained().list(">", token, PAGE_ITEMS);
        return new Page<>(page.messages(), page.nextPage());
    }

    private void compare(RetainedMessage there, @Nullable RetainedMessage here) {
        Value copy = here == null ? Value.of(null) : value(here);
        boolean isReplaced = isPromoted && here != null && here.retainTime().isAfter(there.retainTime());
        if (!isReplaced && !value(there).equals(copy)) {
            found.add("retained message " + there.path(), value(there), copy);
        }
    }

    private static Value value(RetainedMessage retained) {
        ReceivedMessage message = retained.message();
        return new Value(
                Mismatches.text(new LogRecord(message.timestampMs(), message.key(), message.value(), message.headers()))
                        + " of " + retained.retainTime()
                        + (retained.expireTime() == null ? "" : " until " + retained.expireTime()),
                retained.retainTime().toEpochMilli());
    }

    private static Page<SessionStatus> sessions(HoldfastClient cluster, String token) {
        SessionPage page = cluster.sessions().list(SessionFilter.ALL, token, PAGE_ITEMS);
        return new Page<>(page.sessions(), page.nextPage());
    }

    private void compareSessions(String clientId) {
        String subject = "session " + clientId;
        if (!found.wants(subject)) {
            return;
        }
        SessionDescription here = describe(target, clientId);
        SessionDescription there = describe(source, clientId);
        if (there == null || here == null) {
            found.comparePresence(subject, there != null, here != null);
            return;
        }
        found.compareSettings(subject, settings(there), settings(here));
        Map<TopicPartition, Long> copied = positions(here);
        positions(there).forEach((partition, offset) -> {
            String place = subject + ", topic " + partition.topic() + ", partition " + partition.partition();
            Long copy = copied.get(partition);
            if (copy == null) {
                found.add(place, Value.at(offset), Value.of(null));
            } else if (!isPromoted || copy < offset) {
                found.compareOffsets(place, offset, copy);
            }
        });
    }

    private static @Nullable SessionDescription describe(HoldfastClient cluster, String clientId) {
        try {
            return cluster.sessions().describe(clientId);
        } catch (HoldfastException e) {
            if (e.reason() == ErrorReason.SESSION_NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private static Map<String, Object> settings(SessionDescription session) {
        return Map.of(
                "user", session.status().user(),
                "expiry", Objects.toString(session.status().expiry(), "never"),
                "subscription", Maps.uniqueIndex(session.subscriptions(), SessionDescription.Filter::name));
    }

    /** Without the ids of the topics, which differ. */
    private Map<TopicPartition, Long> positions(SessionDescription session) {
        Map<TopicPartition, Long> positions = new HashMap<>();
        for (SessionDescription.Progress one : session.positions()) {
            if (topics.contains(one.partition().topic())) {
                positions.put(
                        TopicPartition.of(
                                one.partition().topic(), one.partition().partition()),
                        one.offset());
            }
        }
        return positions;
    }
}
