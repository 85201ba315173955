package io.holdfast.protocols.mqtt.session.retention;

import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.EndedClaim;
import io.holdfast.internal.v1.GroupRow;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.protocols.mqtt.session.delivery.SharedGroups;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.FilterMap;
import io.holdfast.subject.RecordSubjects;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.Stream;

/** The MQTT sessions and shared subscriptions that read one partition, at one moment. One thread. */
final class PartitionReaders {
    static final SubjectFilter ALL = SubjectFilter.parse(">");

    private final TopicRow topic;
    private final GroupId partition;
    private final SessionPositions sessions;
    private final FilterMap<Reader> shares = new FilterMap<>();
    private final long nowMs = WallClock.millis();

    /** @param nextOffset the first one that it may need */
    record Reader(String name, long nextOffset) {}

    PartitionReaders(MetadataImage image, TopicRow topic, PartitionReplica replica, SessionPositions sessions) {
        this.topic = topic;
        this.sessions = sessions;
        partition = replica.group().group();
        for (GroupRow group : image.groups().of(topic.getName())) {
            if (SharedGroups.isShare(group)) {
                long needed = replica.queues().coordinator().views().needed(List.of(group.getGroupId()));
                group.getConfig().getSubjectsList().stream()
                        .map(SubjectFilter::parse)
                        .filter(filter -> needed < slowest(filter).nextOffset)
                        .forEach(filter -> shares.put(filter, new Reader("group '" + group.getName() + "'", needed)));
            }
        }
    }

    /** Of those with exactly this filter. */
    Reader slowest(SubjectFilter filter) {
        Reader share = shares.get(filter);
        if (share != null) {
            return share;
        }
        SessionPositions.Slowest session = sessions.byFilter.get(filter);
        return session == null
                ? new Reader("", Long.MAX_VALUE)
                : new Reader("session '" + session.clientId() + "'", session.in(partition));
    }

    /** No reader needs a record before this offset. */
    long lowestOffset() {
        LongAccumulator lowest = new LongAccumulator(Math::min, Long.MAX_VALUE);
        sessions.inFlight(partition).stream().findFirst().ifPresent(lowest::accumulate);
        shares.forEach((filter, share) -> lowest.accumulate(share.nextOffset));
        storedSubjects()
                .forEach(stored -> sessions.byFilter.forEachOverlap(
                        stored, (filter, session) -> lowest.accumulate(session.in(partition))));
        return lowest.get();
    }

    private Stream<SubjectFilter> storedSubjects() {
        return topic.getName().equals(FallbackTopic.NAME)
                ? Stream.of(ALL)
                : Stream.concat(
                                topic.getConfig().getSubjectsList().stream(),
                                topic.getEndedClaimsList().stream().map(EndedClaim::getFilter))
                        .map(SubjectFilter::parse);
    }

    boolean isInFlight(long offset) {
        return sessions.inFlight(partition).contains(offset);
    }

    /** The filters of the readers that have yet to read this record. */
    Set<SubjectFilter> waitingFor(long offset, LogRecord record) {
        Subject subject = RecordSubjects.of(record, topic.getName());
        if (subject == null
                || PublishHeaders.qos(record) == Qos.AT_MOST_ONCE
                || PublishHeaders.isExpired(record, nowMs)) {
            return Set.of();
        }
        Set<SubjectFilter> filters = new HashSet<>();
        sessions.byFilter.forEachMatch(subject, (filter, session) -> {
            if (session.in(partition) <= offset) {
                filters.add(filter);
            }
        });
        shares.forEachMatch(subject, (filter, share) -> {
            if (share.nextOffset <= offset) {
                filters.add(filter);
            }
        });
        return filters;
    }
}
