package io.holdfast.protocols.mqtt.session.delivery;

import com.google.common.collect.Maps;
import com.google.common.collect.TreeMultiset;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.subject.live.LiveMessage;
import io.holdfast.node.subject.live.RecordLocation;
import io.holdfast.node.subject.service.HomeOrder;
import io.holdfast.node.subject.service.HomeSubjects;
import io.holdfast.record.WallClock;
import io.holdfast.subject.SubjectFilter;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The messages that one MQTT session gets from logs, in the order of each partition and of each subject. It reads the next ones when the last
 * ones are taken. Only on the thread of the session, except {@link #follows}.
 */
final class SessionLog implements TopicCursor.Pages, HomeOrder.Subscriber {
    private static final int READS_MAX = 4;

    /** How long a slow partition delays the others. Without it, the fastest one would be first on each connection. */
    private static final Duration HEAD_START = Duration.ofMillis(500);

    private final DeliveryContext resources;
    private final SessionConnection client;
    private final Runnable hasMessages;
    private final TailReaders.Reader reader = new TailReaders.Reader();
    private final LogFollower follower;
    private final SessionReadAhead readAhead;
    private final HomeOrder order;

    /** By the id of the topic. */
    private final Map<Long, TopicCursor> cursors = new TreeMap<>();

    /**
     * Offsets in topics that it does not follow, by their ids. If such a topic becomes a home again, the session continues there, instead
     * of getting its records twice.
     */
    private final Map<Long, List<Long>> unused = new TreeMap<>();

    /** Of one partition. */
    private final Deque<LoggedMessage> waiting = new ArrayDeque<>(0);

    private @Nullable PageMemory ofWaiting;

    /** Null without filters. */
    private volatile @Nullable FollowedTopics topics;

    /** When each subscription was made. */
    private final TreeMultiset<Long> subscribedMs = TreeMultiset.create();

    /** As of the last update. */
    private SubjectHomes homes;

    /** When it last began to refresh the metadata, with success. */
    private long refreshedMs = WallClock.millis();

    private long sinceMs;

    /** Topics with this id or a higher one are younger than all subscriptions. */
    private long firstNewTopic;

    /** Topics with this id or a higher one were unknown at the last update. */
    private long firstUnknownTopic;

    private int lookups;
    private boolean isWanted;
    private boolean isStopped;

    SessionLog(DeliveryContext resources, SessionConnection client, SessionReadAhead readAhead, Runnable hasMessages) {
        this.resources = resources;
        this.client = client;
        this.hasMessages = hasMessages;
        this.readAhead = readAhead;
        homes = resources.image().homes();
        order = new HomeOrder(this, client.thread(), resources.logs().timer());
        follower = new LogFollower(
                READS_MAX,
                client.context().connection(),
                () -> isWanted,
                client::fail,
                client.thread(),
                resources.logs().timer());
        follower.giveReadsHeadStart(HEAD_START);
    }

    /** See {@link FollowedTopics#follows}. */
    boolean follows(LiveMessage message) {
        FollowedTopics now = topics;
        return now != null && now.follows(message);
    }

    /** Call {@link #follow} after the last of some changes. */
    void subscribe(ActiveSubscription added) {
        subscribedMs.add(added.sinceMs);
        FollowedTopics followed = topics;
        for (SubjectFilter filter : added.filters) {
            resources.tails().readers.add(reader, filter);
            if (followed != null) {
                followed.added(filter);
            }
        }
    }

    /** Undoes {@link #subscribe}. */
    void unsubscribe(ActiveSubscription removed) {
        subscribedMs.remove(removed.sinceMs);
        FollowedTopics followed = topics;
        for (SubjectFilter filter : removed.filters) {
            resources.tails().readers.remove(reader, filter);
            if (followed != null) {
                followed.removed();
            }
        }
    }

    /**
     * Follows the topics of its subscriptions.
     *
     * @param offsets where it begins in the topics that it does not follow yet, by their ids
     */
    void follow(Map<Long, List<Long>> offsets) {
        if (subscribedMs.isEmpty()) {
            topics = null;
            unused.clear();
        } else {
            sinceMs = subscribedMs.elementSet().first();
            if (topics == null) {
                topics = new FollowedTopics(resources.node(), client.context(), reader.filters(), false);
            }
            unused.putAll(Maps.filterKeys(offsets, id -> !cursors.containsKey(id)));
        }
        firstNewTopic = resources.image().nextTopicId();
        update();
    }

    /** Follows the homes that the metadata have now. */
    void update() {
        FollowedTopics followed = topics;
        if (isStopped) {
            return;
        }
        homes = resources.image().homes();
        firstUnknownTopic = resources.image().nextTopicId();
        Map<Long, TopicRow> now;
        try {
            now = followed == null ? Map.of() : followed.update(resources.image());
        } catch (Refusal refusal) {
            client.fail(refusal);
            return;
        }
        List.copyOf(cursors.keySet()).stream()
                .filter(id -> !now.containsKey(id))
                .forEach(this::remove);
        List<TopicRow> shuffled = new ArrayList<>(now.values());
        Collections.shuffle(shuffled); // see TopicCursor.begin
        shuffled.forEach(topic -> {
            long id = topic.getTopicId();
            TopicCursor cursor = cursors.get(id);
            if (cursor == null) {
                add(topic, id >= firstNewTopic ? List.of() : unused.remove(id));
            } else {
                cursor.update(topic, follower);
            }
        });
        unused.keySet().removeIf(id -> resources.image().topic(id) == null);
        lookUp();
        follower.resume();
    }

    /** @param offsets null if they are unknown */
    private void add(TopicRow topic, @Nullable List<Long> offsets) {
        TopicCursor cursor =
                new TopicCursor(topic, resources.tails().join(topic), resources.logs(), reader, client.thread(), this);
        cursors.put(topic.getTopicId(), cursor);
        if (offsets != null) {
            cursor.begin(offsets, follower);
        }
    }

    private void remove(long topicId) {
        TopicCursor cursor = Objects.requireNonNull(cursors.remove(topicId));
        follower.remove(cursor);
        cursor.stop();
        resources.tails().leave(topicId);
        if (!waiting.isEmpty() && waiting.element().topicId() == topicId) {
            waiting.clear();
            endPage();
            client.thread().execute(hasMessages); // the QosSender frees the page
        }
    }

    /** After a failure, the next tick repeats it. */
    private void lookUp() {
        if (lookups > 0) {
            return;
        }
        cursors.forEach((id, cursor) -> {
            if (!cursor.hasBegun()) {
                lookups++;
                resources
                        .logs()
                        .reads()
                        .offsets(id, TopicReads.since(sinceMs))
                        .whenCompleteAsync(
                                (offsets, failure) -> {
                                    lookups--;
                                    if (failure == null && cursors.get(id) == cursor) {
                                        cursor.begin(offsets, follower);
                                        follower.resume();
                                    }
                                },
                                client.thread());
            }
        });
    }

    void tick() {
        cursors.values().forEach(TopicCursor::catchUp);
        lookUp();
        follower.resume(); // an added partition waits for its parent
    }

    /** Null if there is none now; {@code hasMessages} runs when there is. */
    @Nullable
    LoggedMessage poll() {
        LoggedMessage next = waiting.poll();
        if (waiting.isEmpty()) {
            endPage();
        }
        if (next == null && !isWanted) {
            isWanted = true;
            follower.resume();
        }
        return next;
    }

    private void endPage() {
        if (ofWaiting != null) {
            readAhead.polled(ofWaiting);
            ofWaiting = null;
        }
    }

    @Override
    public SessionReadAhead readAhead() {
        return readAhead;
    }

    @Override
    public HomeOrder order() {
        return order;
    }

    @Override
    public MetadataImage image() {
        return resources.image();
    }

    @Override
    public long sinceMs() {
        return sinceMs - HomeSubjects.CLOCK_MARGIN_MS;
    }

    @Override
    public LogFollower.@Nullable Source source(long topicId) {
        TopicCursor cursor = isStopped ? null : cursors.get(topicId);
        if (cursor != null) {
            cursor.catchUp();
        }
        return cursor;
    }

    @Override
    public CompletableFuture<List<Long>> ends(long topicId) {
        return resources.logs().ends(topicId);
    }

    /** A record can be here before the claim that let it in, or before the end of a claim. */
    @Override
    public CompletableFuture<List<LoggedMessage>> permitted(List<LoggedMessage> messages) {
        if (messages.stream().allMatch(message -> isPermitted(message) && !mayHaveMoved(message))) {
            return CompletableFuture.completedFuture(messages);
        }
        long nowMs = WallClock.millis();
        return resources
                .refresh()
                .refreshed()
                .thenApplyAsync(
                        ok -> {
                            refreshedMs = nowMs;
                            update();
                            return messages.stream().filter(this::isPermitted).toList();
                        },
                        client.thread());
    }

    /** Whether a new record is in another log than the metadata say. */
    private boolean mayHaveMoved(LoggedMessage message) {
        SubjectHomes.Home home = homes.of(message.message().subject());
        return home != null
                && home.topic().getTopicId() != message.topicId()
                && message.appendMs() > refreshedMs - HomeSubjects.CLOCK_MARGIN_MS;
    }

    boolean isPermitted(LoggedMessage message) {
        FollowedTopics now = topics;
        return now != null && now.has(message.topicId(), message.message(), message.appendMs());
    }

    @Override
    public void take(List<LoggedMessage> messages, PageMemory memory) {
        isWanted = false;
        waiting.addAll(messages);
        ofWaiting = memory;
        memory.sending();
        hasMessages.run();
    }

    @Override
    public void missed(long records) {
        resources.missed().inc(records);
    }

    /** The first offsets that {@link #poll} has not returned, by the id of the topic and by partition. */
    Map<Long, List<Long>> positions() {
        Map<Long, List<Long>> positions = new TreeMap<>(unused);
        cursors.forEach((id, cursor) -> {
            if (cursor.hasBegun()) {
                cursor.catchUp();
                positions.put(id, new ArrayList<>(cursor.next().values()));
            }
        });
        LoggedMessage first = waiting.peek();
        if (first != null) {
            Objects.requireNonNull(positions.get(first.topicId())).set(first.partition(), first.offset());
        }
        return positions;
    }

    /** Whether it has not reached these offsets in a topic that it follows. */
    boolean isBehind(Map<Long, List<Long>> goals) {
        Map<Long, List<Long>> positions = positions();
        return goals.entrySet().stream()
                .anyMatch(goal -> cursors.containsKey(goal.getKey())
                        && SessionOffsets.isBehind(positions.get(goal.getKey()), goal.getValue()));
    }

    Set<SubjectFilter> filters() {
        return reader.filters();
    }

    /** Tests whether {@link #poll} has returned a record by now, or never will. */
    Predicate<RecordLocation> passed() {
        Map<Long, List<Long>> positions = positions();
        return place -> {
            if (!cursors.containsKey(place.topicId())) {
                return topics == null || place.topicId() < firstUnknownTopic;
            }
            List<Long> next = positions.getOrDefault(place.topicId(), List.of());
            return place.partition() < next.size() && place.offset() < next.get(place.partition());
        };
    }

    Set<Long> topicIds() {
        return Set.copyOf(cursors.keySet());
    }

    /** Its positions stay. */
    void stop() {
        isStopped = true;
        follower.stop();
        cursors.forEach((id, cursor) -> {
            cursor.stop();
            resources.tails().leave(id);
        });
        resources.tails().readers.removeAll(reader);
    }
}
