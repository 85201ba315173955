package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.request.Errors;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.node.subject.router.FallbackTopic;
import io.holdfast.protocols.mqtt.retained.RetainedMessages.Retained;
import io.holdfast.protocols.mqtt.session.client.PublishHeaders;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.LogRecord;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.ReadRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/**
 * One search for the retained messages that an MQTT session also gets from a log. The session leaves these out, so that its client gets them
 * once, and after the older messages of their subjects. A retained row does not know its offset, so only the log can tell. Only on the thread
 * of the session.
 */
final class LogCopies {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);
    /** A message that was retained so long before a subscription was also stored before it. */
    private static final long STORED_WITHIN_MS = Duration.ofMinutes(5).toMillis();

    private static final int READ_BYTES_MAX = 64 << 10;

    private final DeliveryContext resources;
    private final SessionConnection client;
    private final SessionLog log;
    private final Map<Long, List<Long>> unread;
    /** Those for which it has found no copy so far. */
    private final SetMultimap<Subject, ActiveSubscription> open = HashMultimap.create();

    private final SetMultimap<Subject, ActiveSubscription> found = HashMultimap.create();

    /** @param unread the first offsets that the client has not got, by the id of the topic and by partition */
    LogCopies(DeliveryContext resources, SessionConnection client, SessionLog log, Map<Long, List<Long>> unread) {
        this.resources = resources;
        this.client = client;
        this.log = log;
        this.unread = unread;
    }

    /** Completes with a test of whether a subscription gets the message of a subject, or a later retained one, from a log. */
    CompletableFuture<BiPredicate<Subject, ActiveSubscription>> search(
            List<Retained> messages, List<ActiveSubscription> subscriptions) {
        for (Retained message : messages) {
            subscriptions.stream()
                    .filter(one -> mayGetCopy(one, message))
                    .forEach(one -> open.put(message.subject(), one));
        }
        SetMultimap<Long, Subject> byTopic = HashMultimap.create();
        open.keySet().forEach(subject -> topicIds(subject).forEach(id -> byTopic.put(id, subject)));
        CompletableFuture<Void> searched = DONE;
        for (long id : Sets.intersection(byTopic.keySet(), log.topicIds())) {
            searched = searched.thenCompose(ok -> resources.logs().ends(id))
                    .thenComposeAsync(ends -> searchTopic(id, byTopic.get(id), ends), client.thread());
        }
        return searched.thenApply(ok -> found::containsEntry);
    }

    private static boolean mayGetCopy(ActiveSubscription subscribed, Retained message) {
        return subscribed.readsLogs()
                && message.retainedMs() > subscribed.sinceMs - STORED_WITHIN_MS
                && subscribed.matches(message.subject())
                && LoggedMessage.qos(message.record()) != Qos.AT_MOST_ONCE;
    }

    /** The topics that store the subject, or may have stored it. */
    private List<Long> topicIds(Subject subject) {
        SubjectHomes homes = resources.image().homes();
        List<Long> ids = new ArrayList<>();
        Optional.ofNullable(homes.of(subject))
                .ifPresent(home -> ids.add(home.topic().getTopicId()));
        Optional.ofNullable(FallbackTopic.of(resources.image())).ifPresent(topic -> ids.add(topic.getTopicId()));
        homes.former().overlapping(SubjectFilter.of(subject)).forEach(former -> ids.add(former.topicId()));
        return ids;
    }

    private CompletableFuture<Void> searchTopic(long topicId, Set<Subject> subjects, List<Long> ends) {
        if (!unread.containsKey(topicId)) {
            throw Refusal.of(ErrorReason.ERROR_REASON_UNAVAILABLE, "try again: the session looks up its offsets");
        }
        CompletableFuture<Void> searched = DONE;
        for (List<Subject> some : Iterables.partition(subjects, TopicCursor.FILTERS_MAX)) {
            for (int partition = 0; partition < ends.size(); partition++) {
                RecordLocation end = new RecordLocation(topicId, partition, ends.get(partition));
                searched = searched.thenComposeAsync(ok -> searchPartition(some, start(end), end), client.thread());
            }
        }
        return searched;
    }

    private long start(RecordLocation end) {
        long subscribed = open.values().stream()
                .mapToLong(one -> SessionOffsets.inPartitionOf(end, one.starts))
                .min()
                .orElse(0);
        return Math.max(subscribed, SessionOffsets.inPartitionOf(end, unread));
    }

    private CompletableFuture<Void> searchPartition(List<Subject> subjects, long offset, RecordLocation end) {
        TopicRow topic = resources.image().topic(end.topicId());
        List<String> filters = subjects.stream()
                .filter(open::containsKey)
                .map(Subject::toString)
                .toList();
        if (topic == null || filters.isEmpty() || offset >= end.offset()) {
            return DONE;
        }
        ReadRequest request = TopicReads.request(topic, end.partition(), offset)
                .addAllSubjects(filters)
                .setBytesMax(READ_BYTES_MAX)
                .build();
        HomeReads reads = resources.logs().reads();
        return reads.ofLeader(request)
                .thenApplyAsync(
                        response -> {
                            response.getRecordsList()
                                    .forEach(record ->
                                            TopicReads.message(topic, record).ifPresent(this::note));
                            return response.getNextOffset();
                        },
                        client.thread())
                .exceptionallyCompose(
                        failure -> Errors.refusal(failure).reason() == ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE
                                ? reads.earliest(request.getPartition())
                                : CompletableFuture.failedFuture(failure))
                .thenComposeAsync(next -> next > offset ? searchPartition(subjects, next, end) : DONE, client.thread());
    }

    private void note(LoggedMessage logged) {
        LogRecord record = logged.message().record();
        if (!PublishHeaders.isRetained(record)
                || logged.isOnlyLive()
                || PublishHeaders.isExpired(record, WallClock.millis())
                || !log.isPermitted(logged)) {
            return;
        }
        Subject subject = logged.message().subject();
        open.get(subject).stream().filter(one -> one.takes(logged, client)).forEach(one -> found.put(subject, one));
        open.get(subject).removeAll(found.get(subject));
    }
}
