package io.holdfast.cli.mirror;

import com.google.common.collect.Maps;
import com.google.common.hash.Hashing;
import com.google.protobuf.util.Timestamps;
import io.holdfast.cli.copy.Pages;
import io.holdfast.cli.mirror.Mismatches.Value;
import io.holdfast.client.ErrorReason;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.SessionDescription;
import io.holdfast.client.TopicPartition;
import io.holdfast.v1.ExportedSession;
import io.holdfast.v1.RetainedMessage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares MQTT's retained messages and stored sessions. The target can have further ones of its own.
 *
 * @param topics whose positions count
 * @param isPromoted whether the clients can have moved on at the target
 */
record MqttComparison(
        HoldfastClient source, HoldfastClient target, Set<String> topics, boolean isPromoted, Mismatches found) {
    void compareRetained() {
        Pages.match(
                Pages.parsed(Pages.of(source.backups()::exportRetained), RetainedMessage.parser()),
                Pages.parsed(Pages.of(target.backups()::exportRetained), RetainedMessage.parser()),
                Pages.BY_SUBJECT,
                (there, here) -> {
                    boolean isOwn = here != null && !here.getCopied() && (there == null || isPromoted);
                    if (!isOwn && !value(there).equals(value(here))) {
                        String path = Objects.requireNonNull(there != null ? there : here)
                                .getPath();
                        found.add("retained message " + path, value(there), value(here));
                    }
                });
    }

    private static Value value(@Nullable RetainedMessage message) {
        if (message == null) {
            return Value.of(null);
        }
        return new Value(
                message.getValueBytes() + " bytes with checksum "
                        + Hashing.crc32c()
                                .hashBytes(message.toBuilder()
                                        .clearCopied()
                                        .build()
                                        .toByteArray()),
                Timestamps.toMillis(message.getRetainTime()));
    }

    void compareSessions() {
        Pages.match(
                Pages.parsed(Pages.of(source.backups()::exportSessions), ExportedSession.parser()),
                Pages.parsed(Pages.of(target.backups()::exportSessions), ExportedSession.parser()),
                Comparator.comparing(ExportedSession::getClientId),
                (there, here) -> {
                    if (there != null) {
                        compareSession(there.getClientId());
                    } else if (here != null && here.getCopied()) {
                        found.comparePresence("session " + here.getClientId(), false, true);
                    }
                });
    }

    /** The exported states have the ids of topics, which differ. */
    private void compareSession(String clientId) {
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
