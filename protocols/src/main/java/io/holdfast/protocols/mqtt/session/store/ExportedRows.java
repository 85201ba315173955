package io.holdfast.protocols.mqtt.session.store;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.util.Timestamps;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.session.SessionParts;
import io.holdfast.consensus.session.SessionTimes;
import io.holdfast.internal.v1.DeliveryProgress;
import io.holdfast.internal.v1.SessionBackup;
import io.holdfast.internal.v1.SessionRow;
import io.holdfast.internal.v1.StoredFlight;
import io.holdfast.internal.v1.StoredSubscription;
import io.holdfast.internal.v1.StoredSubscriptions;
import io.holdfast.internal.v1.SubscriptionPage;
import io.holdfast.internal.v1.TopicOffsets;
import io.holdfast.subject.InvalidSubjectException;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ExportedSession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Converts between the row of an MQTT session and its form in a backup. A restored topic has its name and offsets again, but another id. */
final class ExportedRows {
    private ExportedRows() {}

    /** A topic of the cluster into which sessions are restored, with the end of each partition. */
    record Topic(long id, List<Long> ends) {}

    /** @param names returns null for a topic that was deleted */
    static SessionBackup of(SessionRow row, LongFunction<@Nullable String> names) {
        SessionBackup.Builder backup = SessionBackup.newBuilder()
                .setRow(row.toBuilder().clearOwner().clearEpoch().clearRepeatsRefused());
        DeliveryProgress progress = SessionParts.progress(row);
        Stream.concat(
                        Stream.concat(
                                        progress.getPositionsList().stream(),
                                        SessionParts.subscriptions(row).getSubscriptionsList().stream()
                                                .flatMap(subscription -> subscription.getStartsList().stream()))
                                .map(TopicOffsets::getTopicId),
                        progress.getFlightsList().stream().map(StoredFlight::getTopicId))
                .forEach(id -> {
                    String name = id == 0 ? null : names.apply(id);
                    if (name != null) {
                        backup.putTopics(id, name);
                    }
                });
        return backup.build();
    }

    /** @throws Refusal if it is not what an export returns */
    static SessionBackup checked(ExportedSession session, int bytesMax) {
        SessionClaims.checkClientId(session.getClientId());
        try {
            SessionBackup backup = SessionBackup.parseFrom(session.getState());
            backup.getEndedClaimsList()
                    .forEach(ended -> SubjectFilter.parse(ended.getClaim().getFilter()));
            SessionRow row = backup.getRow();
            int bytes = row.getPagesList().stream()
                    .mapToInt(SubscriptionPage::getSerializedSize)
                    .reduce(row.toBuilder().clearPages().build().getSerializedSize(), Math::max);
            if (bytes > bytesMax) {
                throw Refusal.invalid(
                        "raise limits.batch-size: session '" + session.getClientId() + "' has " + bytes + " bytes");
            }
            if (row.getClientId().equals(session.getClientId()) && isValid(row)) {
                return backup;
            }
        } catch (InvalidProtocolBufferException | InvalidSubjectException e) {
            // It gets the same refusal as other damage.
        }
        throw Refusal.invalid("send session '" + session.getClientId()
                + "' as ExportSessions has returned it: its state is not valid");
    }

    /** Forgets the other topics. One that was deleted during the backup can have the name of a restored one. */
    static SessionBackup onlyIn(Set<Long> topicIds, SessionBackup backup) {
        return backup.toBuilder()
                .clearTopics()
                .putAllTopics(Maps.filterKeys(backup.getTopicsMap(), topicIds::contains))
                .build();
    }

    private static boolean isValid(SessionRow row) {
        List<StoredSubscription> subscriptions = SessionParts.subscriptions(row).getSubscriptionsList();
        subscriptions.forEach(subscription -> subscription.getFiltersList().forEach(SubjectFilter::parse));
        return Range.closed(1L, SessionTimes.NEVER_SECONDS).contains(row.getExpirySeconds())
                && isTime(row.getConnectMs())
                && subscriptions.stream()
                        .allMatch(one -> one.getFiltersCount() > 0
                                && isQos(one.getQos())
                                && isQos(one.getFormerQos())
                                && isTime(one.getSinceMs()))
                && SessionParts.progress(row).getFlightsList().stream()
                        .allMatch(unacked -> isQos(unacked.getQos())
                                && Range.closed(1, 0xFFFF).contains(unacked.getPacketId()));
    }

    private static boolean isQos(int level) {
        return level >= 0 && level <= 2;
    }

    private static boolean isTime(long ms) {
        return ms >= 0 && ms <= Timestamps.toMillis(Timestamps.MAX_VALUE);
    }

    /**
     * Moves positions back to the ends of logs that are shorter now, and drops what refers to missing topics and records.
     *
     * @param byName the topics that exist
     */
    static SessionRow restored(SessionBackup backup, Map<String, Topic> byName) {
        Map<Long, Topic> topics = new HashMap<>();
        backup.getTopicsMap().forEach((id, name) -> {
            Topic topic = byName.get(name);
            if (topic != null) {
                topics.put(id, topic);
            }
        });
        SessionRow.Builder row = backup.getRow().toBuilder().clearPages();
        SessionParts.pages(backup.getRow()).forEach((number, page) -> {
            if (number == 0) {
                row.setSubscriptions(moved(page, topics).toByteString());
            } else {
                row.addPages(SessionParts.page(number, moved(page, topics)));
            }
        });
        DeliveryProgress before = SessionParts.progress(backup.getRow());
        DeliveryProgress.Builder progress = before.toBuilder()
                .clearPositions()
                .addAllPositions(moved(before.getPositionsList(), topics))
                .clearFlights();
        for (StoredFlight unacked : before.getFlightsList()) {
            Topic topic = topics.get(unacked.getTopicId());
            if (topic != null && unacked.getOffset() < end(topic, unacked.getPartition())) {
                progress.addFlights(unacked.toBuilder().setTopicId(topic.id));
            } else if (unacked.getTopicId() == 0 || unacked.getReleased()) { // a release needs no record
                progress.addFlights(unacked.toBuilder().clearTopicId());
            }
        }
        return row.setProgress(progress.build().toByteString()).build();
    }

    private static StoredSubscriptions moved(StoredSubscriptions page, Map<Long, Topic> topics) {
        StoredSubscriptions.Builder subscriptions = page.toBuilder();
        for (StoredSubscription.Builder subscription : subscriptions.getSubscriptionsBuilderList()) {
            List<TopicOffsets> starts = moved(subscription.getStartsList(), topics);
            List<TopicOffsets> loweredAt = moved(subscription.getLoweredAtList(), topics);
            subscription.clearStarts().addAllStarts(starts).clearLoweredAt().addAllLoweredAt(loweredAt);
        }
        return subscriptions.build();
    }

    private static List<TopicOffsets> moved(List<TopicOffsets> all, Map<Long, Topic> topics) {
        List<TopicOffsets> moved = new ArrayList<>();
        for (TopicOffsets offsets : all) {
            Topic topic = topics.get(offsets.getTopicId());
            if (topic != null) {
                TopicOffsets.Builder one = TopicOffsets.newBuilder().setTopicId(topic.id);
                for (int p = 0; p < Math.min(offsets.getOffsetsCount(), topic.ends.size()); p++) {
                    one.addOffsets(Math.min(offsets.getOffsets(p), end(topic, p)));
                }
                moved.add(one.build());
            }
        }
        return moved;
    }

    private static long end(Topic topic, int partition) {
        return partition >= 0 && partition < topic.ends.size() ? topic.ends.get(partition) : 0;
    }
}
