package io.holdfast.protocols.mqtt.session.delivery;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.connection.HeldRecords;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.MessageReceiver;
import io.holdfast.node.message.QueueConsumer;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.queue.feed.LeasedMessage;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.service.HomeSubjects;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.record.WallClock;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import io.holdfast.v1.Record;
import io.holdfast.v1.Start;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** One MQTT session as a consumer in the queue groups of one filter of a shared subscription. Only on its thread, except {@link #follows}. */
final class ShareMember {
    private final DeliveryContext resources;
    private final SessionConnection client;
    private final ActiveSubscription subscribed;
    private final SharedGroups.Share share;
    private final SharedInbox inbox;
    private final FollowedTopics topics;

    /** By the id of the topic. */
    private final Map<Long, CompletableFuture<QueueConsumer>> consumers = new HashMap<>(2);

    /** Where a group begins that this member has to create. */
    private Start start;

    private boolean isIncomplete;
    private boolean isClosed;

    ShareMember(
            DeliveryContext resources,
            SessionConnection client,
            ActiveSubscription subscribed,
            SubjectFilter filter,
            SharedInbox inbox,
            boolean isNew) {
        this.resources = resources;
        this.client = client;
        this.subscribed = subscribed;
        this.inbox = inbox;
        share = SharedGroups.Share.of(subscribed.options, filter);
        topics = new FollowedTopics(resources.node(), client.context(), List.of(filter), false);
        start = isNew ? TopicReads.LATEST : TopicReads.since(subscribed.sinceMs);
    }

    /** Whether a queue group delivers this live message too. */
    boolean follows(LiveMessage message) {
        if (!share.filter().matches(message.subject()) || !topics.follows(message)) {
            return false;
        }
        TopicRow home = resources.image().topic(Objects.requireNonNull(message.home()));
        return home == null || SharedGroups.mayHaveGroups(home);
    }

    /**
     * Joins the groups in the topics that the metadata have now. {@link #tick} repeats what has failed.
     *
     * @throws Refusal if the user has lost the permission for a home by name
     */
    CompletableFuture<Void> join() {
        Map<Long, TopicRow> now = isClosed ? Map.of() : topics.update(resources.image());
        isIncomplete = false;
        now.forEach((id, topic) -> {
            if (!consumers.containsKey(id) && SharedGroups.mayHaveGroups(topic)) {
                join(topic);
            }
        });
        if (start.hasLatest()) {
            start = TopicReads.since(subscribed.sinceMs);
        }
        return CompletableFuture.allOf(consumers.values().toArray(CompletableFuture[]::new));
    }

    private void join(TopicRow topic) {
        ConsumerOptions options = new ConsumerOptions(client.id(), false, 0, List.of(inbox.credit));
        CompletableFuture<QueueConsumer> consumer = resources
                .shares()
                .join(
                        topic,
                        share,
                        start,
                        options,
                        new Receiver(topic),
                        client.listener().connection());
        consumers.put(topic.getTopicId(), consumer);
        consumer.whenCompleteAsync(
                (joined, failure) -> {
                    if (failure != null) {
                        lost(topic);
                    }
                },
                client.thread());
    }

    private void lost(TopicRow topic) {
        consumers.remove(topic.getTopicId());
        isIncomplete = true;
    }

    void update() {
        try {
            join();
        } catch (Refusal refusal) {
            client.fail(refusal);
        }
    }

    void tick() {
        if (isIncomplete) {
            update();
        }
    }

    /** The messages that the client has got stay leased until it acknowledges them. */
    void close() {
        isClosed = true;
        consumers.values().forEach(consumer -> consumer.thenAccept(QueueConsumer::cancel));
        inbox.giveBack(subscribed);
    }

    private record ClaimEnd(int partition, long timeMs) {}

    private final class Receiver implements MessageReceiver {
        private final TopicRow topic;

        Receiver(TopicRow topic) {
            this.topic = topic;
        }

        @Override
        public CompletableFuture<?> receive(List<HeldMessage> held) {
            List<SharedInbox.Leased> messages = new ArrayList<>();
            for (HeldMessage one : held) {
                LeasedMessage lease = (LeasedMessage) one;
                Record record = lease.takeRecord();
                Subject subject = LoggedMessage.subject(topic.getName(), record);
                LiveMessage message = subject == null ? null : LoggedMessage.message(topic.getName(), subject, record);
                if (message == null
                        || LoggedMessage.qos(message.record()) == Qos.AT_MOST_ONCE
                        || !subscribed.matches(message.subject())) {
                    lease.settle(HeldMessage.Verdict.ACCEPT);
                } else {
                    messages.add(new SharedInbox.Leased(subscribed, message, lease));
                }
            }
            // A record can be here before the claim that let it in.
            boolean isKnown = messages.stream().allMatch(one -> untilMs(one) == HomeSubjects.ALWAYS);
            CompletableFuture<List<Boolean>> known = isKnown
                    ? CompletableFuture.completedFuture(Collections.nCopies(messages.size(), true))
                    : resources
                            .refresh()
                            .refreshed()
                            .thenRunAsync(ShareMember.this::update, client.thread())
                            .thenCompose(ok -> arePermitted(messages));
            return known.handleAsync((permitted, failure) -> take(messages, permitted), client.thread())
                    .thenCompose(taken -> taken);
        }

        private long untilMs(SharedInbox.Leased one) {
            return topics.untilMs(topic.getTopicId(), one.message());
        }

        /** A lease has no append time, so the end of a claim is compared as an offset. */
        private CompletableFuture<List<Boolean>> arePermitted(List<SharedInbox.Leased> messages) {
            Map<ClaimEnd, CompletableFuture<Long>> ends = new HashMap<>();
            List<CompletableFuture<Boolean>> each = new ArrayList<>();
            for (SharedInbox.Leased one : messages) {
                long untilMs = untilMs(one);
                if (untilMs == HomeSubjects.ALWAYS || untilMs == HomeSubjects.NEVER) {
                    each.add(CompletableFuture.completedFuture(untilMs == HomeSubjects.ALWAYS));
                } else {
                    HeldRecords.Place place = one.lease().place();
                    CompletableFuture<Long> end = ends.computeIfAbsent(
                            new ClaimEnd(place.partition(), untilMs),
                            at -> resources.logs().endAt(topic, at.partition, at.timeMs));
                    each.add(end.thenApply(offset -> place.offset() < offset));
                }
            }
            return GrpcFutures.all(each);
        }

        /** @param arePermitted null if that is unknown */
        private CompletableFuture<Void> take(List<SharedInbox.Leased> messages, @Nullable List<Boolean> arePermitted) {
            List<SharedInbox.Leased> permitted = new ArrayList<>();
            for (int i = 0; i < messages.size(); i++) {
                SharedInbox.Leased one = messages.get(i);
                if (isClosed || arePermitted == null) {
                    one.lease().giveBack();
                } else if (arePermitted.get(i)) {
                    permitted.add(one);
                } else {
                    one.lease().settle(HeldMessage.Verdict.ACCEPT);
                }
            }
            return inbox.add(permitted);
        }

        /** An operator may have deleted the group. The next one does not repeat the old messages. */
        @Override
        public void ended(Refusal cause) {
            client.thread().execute(() -> {
                start = TopicReads.since(WallClock.millis());
                lost(topic);
            });
        }
    }
}
