package io.holdfast.protocols.nats.jetstream;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.CommandConnection;
import io.holdfast.node.gateway.GatewayReader;
import io.holdfast.node.request.Errors;
import io.holdfast.node.request.RequestContext;
import io.holdfast.subject.Subject;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.QueueGroup;
import io.holdfast.v1.QueueServiceGrpc;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Has a feed for each consumer from which one connection wants messages. On the event loop. */
final class ConsumerFeeds {
    private static final int FEED_BYTES = 4 << 10;

    private final JetStream jetStream;
    private final CommandConnection connection;
    private final ClientInboxes inboxes;
    private final ConsumerAcks acknowledgements;
    private final String member;
    private final Map<ConsumerName, ConsumerFeed> feeds = new HashMap<>();
    private final Multiset<ConsumerName> declaring = HashMultiset.create();
    private boolean isClosed;

    ConsumerFeeds(
            JetStream jetStream, CommandConnection connection, ClientInboxes inboxes, ConsumerAcks acknowledgements) {

        this.jetStream = jetStream;
        this.connection = connection;
        this.inboxes = inboxes;
        this.acknowledgements = acknowledgements;
        member = "nats-" + jetStream.catalog.nodeId() + "-"
                + connection.socket().channel().id().asShortText();
    }

    private @Nullable ConsumerSource find(ConsumerName name) {
        GatewayReader reader = jetStream.findReader(connection.context(), name);
        if (reader != null) {
            return new ReaderConsumer(jetStream, reader);
        }
        QueueGroup group = jetStream.findConsumer(connection.context(), name);
        return group == null ? null : new GroupConsumer(jetStream, connection, acknowledgements, name, group, member);
    }

    /** Completes when the pull waits or is refused. */
    CompletableFuture<?> pull(ConsumerName name, Subject inbox, String body) {
        if (tryPull(name, inbox, body)) {
            return CompletableFuture.completedFuture(null);
        }
        PollRequest names = PollRequest.newBuilder()
                .setTopic(name.topic())
                .setGroup(name.group())
                .build();
        return jetStream
                .gateway
                .operations()
                .checked(connection.context(), QueueServiceGrpc.getPollMethod(), names, jetStream::refreshed)
                .whenCompleteAsync(
                        (ok, failure) -> {
                            if (failure != null && ApiError.of(failure, 0).status() == 403) {
                                inboxes.refuse(JetStreamSession.PULL + name.tokens(), Errors.refusal(failure));
                            }
                            if (failure != null || !tryPull(name, inbox, body)) {
                                inboxes.answer(Replies.status(inbox, "503"));
                            }
                        },
                        connection.loop());
    }

    /** Returns false if the consumer is unknown. */
    private boolean tryPull(ConsumerName name, Subject inbox, String body) {
        ConsumerFeed feed = feeds.get(name);
        if (feed != null && feed.source.declaration() == null) {
            feed.close(ConsumerFeed.DELETED);
            feed = null;
        }
        ConsumerSource source = feed == null ? find(name) : feed.source;
        ConsumerDeclaration consumer = source == null ? null : source.declaration();
        if (source == null || consumer == null) {
            return false;
        }
        if (consumer.isPush()) {
            inboxes.answer(Replies.status(inbox, "409 Consumer is push based"));
            return true;
        }
        feed = feed == null ? open(name, source, new PullDemand(inboxes, connection.socket())) : feed;
        if (feed != null && feed.demand instanceof PullDemand pulls) {
            if (pulls.add(consumer, inbox, body, System.nanoTime())) {
                feed.interrupt();
            }
            feed.proceed();
        }
        return true;
    }

    /** Null if the connection has no memory left, or has closed. */
    private @Nullable ConsumerFeed open(ConsumerName name, ConsumerSource source, Demand demand) {
        if (isClosed) {
            return null;
        }
        try {
            connection.socket().takeMemory(FEED_BYTES);
        } catch (Refusal noMemory) {
            inboxes.refuse(JetStreamSession.PULL + name.tokens(), noMemory);
            return null;
        }
        ConsumerFeed feed = new ConsumerFeed(connection, inboxes, name, source, demand, () -> {
            feeds.remove(name);
            connection.socket().releaseMemory(FEED_BYTES);
            if (demand instanceof PushDemand && demand.isOver()) {
                pushIfWanted(name);
            } // its subject may have changed
        });
        feeds.put(name, feed);
        return feed;
    }

    /** Pushes nothing until the answer is ready: clients count the pending messages in it to know where a list of keys ends. */
    <T> CompletableFuture<T> whileDeclaring(ConsumerName name, CompletableFuture<T> answer) {
        declaring.add(name);
        return answer.whenCompleteAsync(
                (ok, failure) -> {
                    declaring.remove(name);
                    declared(name);
                },
                connection.loop());
    }

    /** The client has created, changed or deleted a consumer. */
    void declared(ConsumerName name) {
        ConsumerFeed feed = feeds.get(name);
        if (feed != null) {
            feed.interrupt();
        }
        pushIfWanted(name);
    }

    /** The client has subscribed to a subject, or the consumers that deliver to it may have changed. */
    void subscribed(String subject) {
        RequestContext context = connection.context();
        Stream.concat(
                        jetStream.catalog.groupsDeliveringTo(context, subject).stream(),
                        jetStream.readers.deliveringTo(context, subject).stream())
                .map(group -> jetStream.nameOf(context, group))
                .filter(Objects::nonNull)
                .forEach(this::pushIfWanted);
    }

    private void pushIfWanted(ConsumerName name) {
        if (declaring.contains(name)) {
            return;
        }
        Optional.ofNullable(feeds.get(name)).ifPresent(ConsumerFeed::proceed);
        ConsumerSource source = feeds.containsKey(name) ? null : find(name);
        ConsumerDeclaration consumer = source == null ? null : source.declaration();
        if (source != null && consumer != null && PushDemand.isWanted(inboxes, consumer)) {
            Optional.ofNullable(open(name, source, new PushDemand(inboxes, name, consumer)))
                    .ifPresent(ConsumerFeed::proceed);
        }
    }

    void flowConfirmed(ConsumerName name, String subject) {
        ConsumerFeed feed = feeds.get(name);
        if (feed != null && feed.demand instanceof PushDemand push) {
            push.confirmed(subject);
            feed.proceed();
        }
    }

    int waitingPulls(ConsumerName name) {
        ConsumerFeed feed = feeds.get(name);
        return feed != null && feed.demand instanceof PullDemand pulls ? pulls.waiting() : 0;
    }

    void close() {
        isClosed = true;
        List.copyOf(feeds.values()).forEach(feed -> feed.close(null));
    }
}
