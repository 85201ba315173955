package io.holdfast.node.subject.service;

import com.google.common.collect.Lists;
import io.holdfast.consensus.FutureFailures;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.Timer;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.log.IntactReplicas;
import io.holdfast.node.log.follow.HomeReads;
import io.holdfast.node.log.follow.LogFollower;
import io.holdfast.node.request.Headers;
import io.holdfast.record.WallClock;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicPartition;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the stored messages of one Subscribe call. It finds the homes of the filters as they come and go, looks up where each partition
 * begins, sends the last values, and then lets a {@link LogFollower} read the partitions. All methods run in {@code inOrder}.
 */
final class StoredSubscriptionReader implements HomeOrder.Subscriber {
    private static final int READS_MAX = 4;
    private static final int PARTITIONS_OF_LOOKUP = 32;

    private final SubscribeCalls.Shared shared;
    private final HomeAccess access;
    private final SubscriberPosition position;
    private final SubscribeResponses responses;
    private final Executor inOrder;
    private final Consumer<Refusal> onFailure;
    private final SortedMap<Long, FollowedHome> homes = new TreeMap<>();
    private final LastValueSender lastValues;
    private final LogFollower follower;
    private final HomeOrder order;

    private MetadataImage known = MetadataImage.EMPTY;
    private int lookups;
    /** Whether partitions may have an offset that the follower does not know. */
    private boolean hasNewPartitions;

    private boolean isRunning;

    /** Any thread reads it. */
    private volatile boolean isStopped;

    /** @param onFailure gets the reason why following cannot continue */
    StoredSubscriptionReader(
            SubscribeCalls.Shared shared,
            HomeAccess access,
            SubscriberPosition position,
            SubscribeResponses responses,
            Executor inOrder,
            Consumer<Refusal> onFailure) {
        this.shared = shared;
        this.access = access;
        this.position = position;
        this.responses = responses;
        this.inOrder = inOrder;
        this.onFailure = onFailure;
        this.lastValues = new LastValueSender(position, homes, responses, inOrder, this::resume, onFailure);
        this.order = new HomeOrder(this, inOrder, Timer.of(shared.node().timer()));
        this.follower = new LogFollower(
                READS_MAX,
                responses.context().connection(),
                responses::isReady,
                onFailure,
                inOrder,
                Timer.of(shared.node().timer()));
    }

    List<String> topics() {
        return homes.values().stream()
                .map(home -> home.topic().getName())
                .sorted()
                .toList();
    }

    /**
     * Follows the homes that the metadata have now. A topic that is no longer a home stays, because its last records may be unread.
     *
     * @throws Refusal if the subscriber has lost a permission, or the homes have too many partitions
     */
    void update(MetadataImage image) {
        if (image == known) {
            return;
        }
        position.forget(id -> id < image.nextTopicId() && image.topic(id) == null);
        for (Iterator<FollowedHome> all = homes.values().iterator(); all.hasNext(); ) {
            FollowedHome home = all.next();
            if (!position.has(home.topic().getTopicId())) {
                follower.remove(home);
                all.remove();
            }
        }
        Map<Long, HomeAccess.Claims> claimed =
                access.claims(image, position::has, position.sinceMs() + HomeSubjects.CLOCK_MARGIN_MS);
        claimed.forEach((id, claims) -> homes.computeIfAbsent(id, unknown -> newHome(claims.topic())));
        long nowMs = WallClock.millis();
        homes.forEach((id, home) -> {
            TopicRow topic = image.topic(id);
            if (topic != null) {
                position.offsets(id, topic.getAssignmentsCount());
                home.subjects().update(claimed.get(id), nowMs);
                home.update(topic);
            }
        });
        hasNewPartitions = true;
        known = image;
    }

    private FollowedHome newHome(TopicRow topic) {
        return new FollowedHome(
                topic,
                new HomeSubjects(access.filters()),
                position.offsets(topic.getTopicId(), topic.getAssignmentsCount()),
                shared,
                this::refresh,
                responses,
                order,
                inOrder);
    }

    @Override
    public MetadataImage image() {
        return known;
    }

    @Override
    public long sinceMs() {
        return position.sinceMs();
    }

    @Override
    public LogFollower.@Nullable Source source(long topicId) {
        return isStopped ? null : homes.get(topicId);
    }

    @Override
    public CompletableFuture<List<Long>> ends(long topicId) {
        return shared.reads()
                .offsets(topicId, Start.newBuilder().setLatest(true).build());
    }

    /** Any thread. */
    private CompletableFuture<Void> refresh() {
        return shared.refresh()
                .refreshed()
                .thenRunAsync(() -> update(shared.node().state().image()), inOrder);
    }

    /** Finds the offsets that are unknown. Never fails: partitions that do not answer in time are left to {@link #retry}. */
    CompletableFuture<Void> lookUp(Start at) {
        List<TopicPartition> unknown = new ArrayList<>();
        for (FollowedHome home : homes.values()) {
            home.next().forEach((partition, offset) -> {
                if (offset == SubscriberPosition.UNKNOWN) {
                    unknown.add(home.partition(partition));
                }
            });
        }
        boolean wasRunning = isRunning;
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (List<TopicPartition> some : Lists.partition(unknown, PARTITIONS_OF_LOOKUP)) {
            lookups++;
            all.add(shared.reads()
                    // Only a new subscription waits for a leader.
                    .lookup(
                            some,
                            at,
                            partition ->
                                    !isStopped && !(wasRunning && shared.reads().isSilent(partition)))
                    .handleAsync(
                            (offsets, failure) -> {
                                // An end that is found after the start may be behind messages that the subscriber
                                // expects.
                                found(failure == null && isRunning == wasRunning ? offsets : List.of());
                                if (failure != null
                                        && FutureFailures.of(failure) instanceof Refusal refusal
                                        && IntactReplicas.isDamagedEverywhere(refusal)) {
                                    onFailure.accept(refusal);
                                }
                                return null;
                            },
                            inOrder));
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, HomeReads.LOOKUP_PATIENCE.toSeconds(), TimeUnit.SECONDS);
    }

    private void found(List<PartitionOffset> offsets) {
        lookups--;
        for (PartitionOffset offset : offsets) {
            FollowedHome home = homes.get(offset.getPartition().getTopicId());
            if (home != null) {
                home.next()
                        .replace(offset.getPartition().getPartition(), SubscriberPosition.UNKNOWN, offset.getOffset());
                hasNewPartitions = true;
            }
        }
        inOrder.execute(this::resume);
    }

    /** Sends messages from now on. */
    void start() {
        isRunning = true;
        retry();
    }

    /** Repeats what has failed, and looks up the partitions of new homes. To be called regularly, and after {@link #update}. */
    void retry() {
        if (isRunning && lookups == 0 && responses.isReady()) {
            lookUp(Start.newBuilder()
                    .setTime(Headers.timestamp(position.sinceMs()))
                    .build());
        }
        resume();
    }

    /** Sends what the subscriber takes now. */
    void resume() {
        if (!isRunning || !lastValues.send()) {
            return;
        }
        if (hasNewPartitions) {
            hasNewPartitions = false;
            for (FollowedHome home : homes.values()) {
                home.next().forEach((partition, offset) -> {
                    // The position can come from a node that knows more partitions.
                    if (offset != SubscriberPosition.UNKNOWN
                            && partition < home.topic().getAssignmentsCount()) {
                        follower.add(home, partition);
                    }
                });
            }
        }
        follower.resume();
    }

    void stop() {
        isRunning = false;
        isStopped = true;
        follower.stop();
    }
}
