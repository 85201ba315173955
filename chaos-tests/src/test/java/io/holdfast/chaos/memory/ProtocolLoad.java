package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.memory.ProtocolClients.NODE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import com.google.common.math.IntMath;
import io.grpc.ManagedChannel;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.chaos.memory.RoundTrip.Overload;
import io.holdfast.chaos.memory.SlowClient.Plan;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import java.io.IOException;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The topic of one protocol, with its slow clients and its well-behaved client. One thread at a time; any thread may describe it. */
final class ProtocolLoad {
    /** Each queue group delivers all messages, so a few large ones keep many consumers busy. */
    private static final int CLIENTS_PER_GROUP = 2;

    private static final int GROUPS_MAX = 300;
    private static final int RETRY_MS = 500;
    private static final int FAST_UPLOAD_BYTES_MAX = 3 << 20;
    private static final AtomicInteger TOPICS = new AtomicInteger();

    private final ServedProtocol protocol;
    private final MessageSize size;
    private final HoldfastClient client;
    private final ProtocolClients clients;
    private final ManagedChannel api;
    private final List<String> groups = new ArrayList<>();
    private final ListMultimap<String, Plan> readers =
            MultimapBuilder.treeKeys().arrayListValues().build();
    private final List<Plan> uploaders = new ArrayList<>();
    private long acknowledged;
    private volatile String activity = "prepares";
    private volatile String lastRefusal = "none";
    private volatile long longestSmallMs;
    private volatile long bulkMs;

    ProtocolLoad(RunningCluster cluster, HoldfastClient client, ServedProtocol protocol, MessageSize size) {
        this.protocol = protocol;
        this.size = size;
        this.client = client;
        this.clients = protocol.clients.apply(cluster, protocol.label() + TOPICS.incrementAndGet());
        this.api = cluster.channel(NODE);
    }

    void createTopic() {
        TopicServiceGrpc.newBlockingStub(api)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(clients.topic)
                        .setConfig(TopicConfig.newBuilder()
                                .addSubjects(clients.topic)
                                .setMaxMessageBytes(17 << 20))
                        .build());
        clients.cluster.leaderOf(client, clients.topic, 0);
        createGroup(ProtocolClients.OWN_GROUP);
    }

    /** Publishes the first messages, and divides the clients among the behaviours. */
    void prepare(int count, List<Behaviour> behaviours) throws Exception {
        roundTrip(size.bodies(protocol));
        int each = IntMath.divide(count, behaviours.size(), RoundingMode.UP);
        for (Behaviour behaviour : behaviours) {
            if (behaviour == Behaviour.UPLOADS_SLOWLY) {
                planUploaders(each);
            } else {
                planReaders(each, behaviour);
            }
        }
        roundTrip(List.of(Bodies.next(MessageSize.SMALL_BYTES))); // also consumes the uploads
    }

    private void createGroup(String name) {
        QueueConfig.Builder config = QueueConfig.newBuilder().setUnlimitedFailures(true);
        QueueGroupServiceGrpc.newBlockingStub(api)
                .createQueueGroup(CreateQueueGroupRequest.newBuilder()
                        .setTopic(clients.topic)
                        .setName(name)
                        .setConfig(config)
                        .build());
    }

    private void planUploaders(int count) throws IOException {
        List<Script> uploads = clients.uploads(Bodies.next(size.bytes(protocol)));
        uploads.forEach(this::checkUpload);
        int fastBytes = Math.min(size.bytes(protocol) / 4 * 3, FAST_UPLOAD_BYTES_MAX);
        for (int i = 0; i < count; i++) {
            uploaders.add(new Plan(uploads.get(i / 2 % uploads.size()), Behaviour.UPLOADS_SLOWLY, i % 2 * fastBytes));
        }
    }

    /** The node would refuse a malformed upload, and need no memory for it. */
    private void checkUpload(Script upload) {
        long before = endOffset();
        try (SlowConnections connections = new SlowConnections()) {
            connections.connect(new Plan(upload, Behaviour.UPLOADS_SLOWLY, upload.request().length));
            await("an upload of " + protocol + " at full speed", PATIENCE, () -> endOffset() > before);
        }
    }

    private void planReaders(int count, Behaviour behaviour) throws IOException {
        List<String> ways =
                clients.readers("any", "any").keySet().stream().sorted().toList();
        // The members of a group all read in the same way, so that each way gets messages.
        int groupCount = ways.size() * Math.max(1, Math.min(count / CLIENTS_PER_GROUP, GROUPS_MAX) / ways.size());
        for (int i = 0; i < count; i++) {
            String group = "slow-" + behaviour.ordinal() + "-" + i % groupCount;
            if (i < groupCount) {
                createGroup(group);
                groups.add(group);
            }
            String way = ways.get(i % ways.size());
            Script script = clients.readers(group, "member" + i).get(way);
            readers.put(way, new Plan(script, behaviour, script.request().length));
        }
    }

    List<Plan> plans() {
        return Stream.concat(readers.values().stream(), uploaders.stream()).toList();
    }

    /** Whether all slow clients have logged in and begun their requests. */
    boolean haveAllAsked() {
        return plans().stream().allMatch(plan -> plan.hasAsked);
    }

    /** Whether the node has sent messages to readers of each kind. It may let the other readers wait. */
    boolean haveReadersReceived() {
        return readers.asMap().values().stream().allMatch(way -> way.stream().anyMatch(plan -> plan.hasReceived));
    }

    /** The well-behaved client publishes and receives a small message. */
    void sendOne() throws Exception {
        longestSmallMs = Math.max(longestSmallMs, roundTrip(List.of(Bodies.next(MessageSize.SMALL_BYTES))));
    }

    /** The same with many small messages, or with the largest ones. The slow readers get them too. */
    void sendBulk() throws Exception {
        List<String> bodies = size.bodies(protocol);
        if (!readers.isEmpty()) {
            activity = "broadcasts";
            clients.broadcast(bodies);
        }
        bulkMs = roundTrip(bodies);
    }

    /** Returns its milliseconds. */
    private long roundTrip(List<String> bodies) throws Exception {
        activity = "waits for " + bodies.size() + " x " + bodies.get(0).length() + " bytes";
        Stopwatch time = Stopwatch.createStarted();
        for (RoundTrip trip = new RoundTrip(bodies, endOffset()); trip.isWaiting(); ) {
            try {
                clients.run(trip);
            } catch (Overload e) {
                lastRefusal = e.getMessage();
                Thread.sleep(RETRY_MS);
            }
        }
        acknowledged += bodies.size();
        activity = "is idle";
        return time.elapsed(MILLISECONDS);
    }

    private long endOffset() {
        ReadRequest request = ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(clients.topic))
                .setStart(Start.newBuilder().setLatest(true))
                .build();
        return LogServiceGrpc.newBlockingStub(api)
                .withDeadlineAfter(PATIENCE)
                .read(request)
                .getHighWatermark();
    }

    long longestSmallMs() {
        return longestSmallMs;
    }

    /** The slow clients have acknowledged nothing, so their groups must still have every message. */
    void assertNothingLost() {
        assertThat(endOffset()).as("records of %s", clients.topic).isGreaterThanOrEqualTo(acknowledged);
        for (String group : groups) {
            DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                    .setTopic(clients.topic)
                    .setName(group)
                    .build();
            await("all records of " + clients.topic + " in " + group, PATIENCE, () -> {
                var counts = QueueGroupServiceGrpc.newBlockingStub(api)
                        .describeQueueGroup(request)
                        .getPartitions(0);
                return counts.getReady() + counts.getLeased() + counts.getWaiting() == endOffset();
            });
        }
    }

    void deleteTopic() {
        client.topics().delete(clients.topic);
    }

    @Override
    public String toString() {
        return "%s: the well-behaved client %s; slowest small message %s ms, bulk %s ms, last refusal: %s; %s of %s slow clients have asked; readers with messages: %s"
                .formatted(
                        protocol,
                        activity,
                        longestSmallMs,
                        bulkMs,
                        lastRefusal,
                        plans().stream().filter(plan -> plan.hasAsked).count(),
                        plans().size(),
                        Maps.transformValues(Multimaps.asMap(readers), ProtocolLoad::describe));
    }

    private static String describe(List<Plan> way) {
        long served = way.stream().filter(plan -> plan.hasReceived).count();
        return served + "/" + way.size()
                + (served > 0 ? "" : " after " + way.get(0).lastHeard.replaceAll("\\P{Print}+", " "));
    }
}
