package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static io.holdfast.chaos.memory.ProtocolClients.NODE;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import com.google.common.base.Stopwatch;
import io.grpc.ManagedChannel;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.client.HoldfastClient;
import io.holdfast.v1.CreateQueueGroupRequest;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.QueueConfig;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueuePartition;
import io.holdfast.v1.StreamConfig;
import io.holdfast.v1.StreamConsumerConfig;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicServiceGrpc;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** A well-behaved client, and its topic. It repeats a write that has failed. One thread at a time; any thread may describe it. */
final class FastClient {
    private static final int RETRY_MS = 500;
    private static final AtomicInteger TOPICS = new AtomicInteger();

    final ProtocolClients clients;
    private final ManagedChannel api;
    private final boolean isStream;
    private volatile boolean isWaiting;
    private volatile long longestMs;
    private volatile String lastRefusal = "none";

    FastClient(RunningCluster cluster, HoldfastClient admin, ServedProtocol protocol) {
        this.clients = protocol.clients.apply(cluster, protocol.label() + TOPICS.incrementAndGet());
        this.api = cluster.channel(NODE);
        TopicConfig.Builder config =
                TopicConfig.newBuilder().addSubjects(clients.topic).setMaxMessageBytes(17 << 20);
        isStream = protocol == ServedProtocol.JETSTREAM;
        if (isStream) {
            config.setStream(StreamConfig.getDefaultInstance());
        }
        TopicServiceGrpc.newBlockingStub(api)
                .createTopic(CreateTopicRequest.newBuilder()
                        .setName(clients.topic)
                        .setConfig(config)
                        .build());
        cluster.leaderOf(admin, clients.topic, 0);
        createGroups(List.of(ProtocolClients.OWN_GROUP));
    }

    void createGroups(Collection<String> names) {
        CreateQueueGroupRequest.Builder request = CreateQueueGroupRequest.newBuilder()
                .setTopic(clients.topic)
                .setConfig(QueueConfig.newBuilder().setUnlimitedFailures(true));
        if (isStream) {
            request.getConfigBuilder().setStreamConsumer(StreamConsumerConfig.getDefaultInstance());
        }
        names.forEach(name -> QueueGroupServiceGrpc.newBlockingStub(api)
                .createQueueGroup(request.setName(name).build()));
    }

    /** Publishes and receives the messages. Fails if an acknowledged one does not arrive. */
    void roundTrip(List<String> bodies) throws Exception {
        isWaiting = true;
        Stopwatch time = Stopwatch.createStarted();
        for (RoundTrip trip = new RoundTrip(bodies, endOffset()); trip.isWaiting(); ) {
            try {
                clients.run(trip);
            } catch (Exception e) {
                if (trip.isAcknowledged || e instanceof InterruptedException) {
                    throw e;
                }
                lastRefusal = e.toString();
                Thread.sleep(RETRY_MS);
            }
        }
        longestMs = Math.max(longestMs, time.elapsed(MILLISECONDS));
        isWaiting = false;
    }

    long longestMs() {
        return longestMs;
    }

    long endOffset() {
        return describe(ProtocolClients.OWN_GROUP).getEnd();
    }

    QueuePartition describe(String group) {
        DescribeQueueGroupRequest request = DescribeQueueGroupRequest.newBuilder()
                .setTopic(clients.topic)
                .setName(group)
                .build();
        QueuePartition[] answer = new QueuePartition[1];
        await("the counts of " + group, PATIENCE, () -> {
            answer[0] = QueueGroupServiceGrpc.newBlockingStub(api)
                    .describeQueueGroup(request)
                    .getPartitions(0);
            return !answer[0].hasError();
        });
        return answer[0];
    }

    @Override
    public String toString() {
        return (isWaiting ? "waits, " : "") + "slowest " + longestMs + " ms, last refusal: " + lastRefusal;
    }
}
