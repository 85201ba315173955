package io.holdfast.protocols.mqtt.session.retention;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.metadata.MetadataImage;
import io.holdfast.consensus.metadata.SubjectHomes;
import io.holdfast.consensus.partition.PartitionReplica;
import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.DeliveryNodeServiceGrpc;
import io.holdfast.internal.v1.ListSlowSessionsRequest;
import io.holdfast.internal.v1.ListSlowSessionsResponse;
import io.holdfast.internal.v1.TopicRow;
import io.holdfast.node.deletion.SessionNeeds;
import io.holdfast.node.metadata.SystemTopics;
import io.holdfast.node.peer.GrpcFutures;
import io.holdfast.node.request.NodeContext;
import io.holdfast.node.request.RepeatedTask;
import io.holdfast.protocols.mqtt.session.delivery.SessionDeliveries;
import io.holdfast.protocols.mqtt.session.delivery.SessionOffsets;
import io.holdfast.protocols.mqtt.session.store.SessionStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the records that MQTT sessions wait for, in the partitions that this node leads. The fallback topic keeps
 * them against its size and its default age. In a topic that lists subjects, a session counts like a group. While a shard of the sessions
 * does not answer, these topics keep all records. Any thread; a thread of its own reads the logs.
 */
public final class SessionRetention implements SessionNeeds, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SessionRetention.class);
    private static final long ROUND_MS = 1_000;
    private static final long ANSWER_SECONDS_MAX = 120;

    /** A round reads all sessions. The next one waits this many times as long as that has taken. */
    private static final int PAUSE_FACTOR = 20;

    private static final long PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);

    private final NodeContext node;
    private final SessionStore store;
    private final SessionDeliveries deliveries;
    private final Map<GroupId, OverdueRecords> partitions = new ConcurrentHashMap<>();
    private final ExecutorService thread = Executors.newSingleThreadExecutor(new ThreadFactoryBuilder()
            .setNameFormat("session-retention")
            .setDaemon(true)
            .build());
    private final RepeatedTask rounds;
    private long nextRoundNanos = System.nanoTime();

    public SessionRetention(NodeContext node, SessionStore store, SessionDeliveries deliveries) {
        this.node = node;
        this.store = store;
        this.deliveries = deliveries;
        rounds = new RepeatedTask(this::round, () -> !partitions.isEmpty(), ROUND_MS, thread, node.timer());
    }

    @Override
    public long firstNeeded(TopicRow topic, PartitionReplica replica, long yieldedOffset, long dueOffset) {
        MetadataImage image = node.state().image();
        if (!(SubjectHomes.storesSubjects(topic) || topic.getEndedClaimsCount() > 0)
                || image.topic(SystemTopics.SESSIONS) == null) {
            return NONE;
        }
        GroupId partition = replica.group().group();
        OverdueRecords overdue = dueOffset <= Math.max(replica.log().localStart(), yieldedOffset)
                ? partitions.get(partition)
                : partitions.computeIfAbsent(
                        partition,
                        first -> new OverdueRecords(replica, node.config().sessionBacklogBytesMax()));
        if (overdue == null) {
            return dueOffset;
        }
        overdue.dueOffset = dueOffset;
        return Math.min(dueOffset, overdue.firstAwaited);
    }

    private void round() {
        long started = System.nanoTime();
        if (started - nextRoundNanos < 0) {
            return;
        }
        try {
            Map<GroupId, Long> due = dueOffsets();
            if (due.isEmpty()) {
                return;
            }
            SessionPositions sessions = positions(due).get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
            nextRoundNanos =
                    System.nanoTime() + Math.min(PAUSE_NANOS_MAX, PAUSE_FACTOR * (System.nanoTime() - started));
            if (node.state().image().holds().keepRecords()) {
                return; // a backup may have older positions
            }
            for (Map.Entry<GroupId, Long> one : due.entrySet()) {
                check(one.getKey(), sessions, one.getValue());
            }
        } catch (ExecutionException | TimeoutException | Refusal e) {
            LOG.info("retention waits for the positions of the sessions: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Also forgets the partitions that have no overdue records here. */
    private Map<GroupId, Long> dueOffsets() {
        Map<GroupId, Long> due = new HashMap<>();
        partitions.forEach((partition, overdue) -> {
            PartitionReplica replica = overdue.replica;
            TopicRow topic = node.state().image().topic(partition.topicId());
            if (topic == null
                    || MetadataImage.isPlain(topic)
                    || node.state().replica(partition) != replica
                    || !node.state().leads(replica)
                    || overdue.dueOffset <= replica.log().localStart()) {
                partitions.remove(partition);
                overdue.close();
            } else {
                due.put(partition, overdue.dueOffset);
            }
        });
        return due;
    }

    /** The shards know the stored sessions. Only their nodes know the others. */
    private CompletableFuture<SessionPositions> positions(Map<GroupId, Long> due) {
        Map<Long, List<Long>> goals = new HashMap<>();
        due.forEach((partition, offset) -> {
            List<Long> ofTopic = goals.computeIfAbsent(partition.topicId(), id -> new ArrayList<>());
            while (ofTopic.size() <= partition.partition()) {
                ofTopic.add(0L);
            }
            ofTopic.set(partition.partition(), offset);
        });
        ListSlowSessionsRequest request = ListSlowSessionsRequest.newBuilder()
                .addAllGoals(SessionOffsets.toStored(goals))
                .build();
        SessionPositions positions = new SessionPositions(goals.keySet());
        Set<Integer> nodes = ConcurrentHashMap.newKeySet();
        return store.forEachPage(page -> {
                    page.getRowsList().forEach(positions::add);
                    nodes.addAll(page.getNodesList());
                })
                .thenCompose(ok -> GrpcFutures.all(
                        nodes.stream().map(id -> slowSessions(id, request)).toList()))
                .thenApply(responses -> {
                    responses.forEach(response -> response.getSessionsList().forEach(positions::add));
                    return positions;
                });
    }

    private CompletableFuture<ListSlowSessionsResponse> slowSessions(int nodeId, ListSlowSessionsRequest request) {
        return node.forwarder()
                .runOn(
                        node.ownRequest(),
                        nodeId,
                        () -> deliveries.slowSessions(request),
                        other -> DeliveryNodeServiceGrpc.newFutureStub(other).listSlowSessions(request));
    }

    private void check(GroupId partition, SessionPositions sessions, long untilOffset) throws InterruptedException {
        OverdueRecords overdue = Objects.requireNonNull(partitions.get(partition));
        MetadataImage image = node.state().image();
        TopicRow topic = image.topic(partition.topicId());
        try {
            if (topic != null) {
                overdue.check(topic, new PartitionReaders(image, topic, overdue.replica, sessions), untilOffset);
            }
        } catch (IOException | Refusal e) {
            LOG.info("cannot apply the retention of {} yet: {}", partition, e.getMessage());
        }
    }

    /** Lets the current work finish, because an interrupt would close the file that is being read. */
    @Override
    public void close() {
        rounds.close();
        thread.shutdown();
    }
}
