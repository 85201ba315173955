package io.holdfast.node.gateway.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.holdfast.build.Seeds;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.gateway.EmbeddedGateways;
import io.holdfast.node.gateway.GatewayOperations;
import io.holdfast.node.metadata.ClusterState;
import io.holdfast.node.request.ApiRegistry;
import io.holdfast.node.request.ApiService;
import io.holdfast.node.request.RequestContext;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.LookupOffsetsResponse;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.Record;
import io.holdfast.v1.StoredRecord;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * A client that reads irregularly, and whose connection breaks again and again, receives each record once and in its order, or learns that it
 * was deleted.
 */
class TopicFollowSimulationTest {
    private static final long[] SEEDS = Seeds.many(100);
    private static final int STEPS = 400;
    private static final int PARTITIONS = 3;
    private static final long TOPIC_ID = 7;

    @Test
    void shouldMissAndRepeatNothing() throws IOException {
        for (long seed : SEEDS) {
            new Simulation(seed).run();
        }
    }

    /** The topic, as a node would answer for it. */
    private static final class Topic {
        private final Random random;
        private final long[] start = new long[PARTITIONS];
        private final long[] end = new long[PARTITIONS];
        private final List<Runnable> waiting = new ArrayList<>();

        Topic(Random random) {
            this.random = random;
        }

        CompletableFuture<ReadResponse> read(RequestContext context, ReadRequest request) {
            int partition = request.getPartition().getPartition();
            long offset = request.getStart().getOffset();
            if (random.nextInt(10) == 0) {
                throw Refusal.later(ErrorReason.ERROR_REASON_UNAVAILABLE, "no leader", Duration.ofMillis(50));
            }
            if (offset < end[partition]) {
                return slice(partition, offset);
            }
            CompletableFuture<ReadResponse> later = new CompletableFuture<>();
            waiting.add(() -> slice(partition, offset).whenComplete((response, failure) -> {
                if (failure == null) {
                    later.complete(response);
                } else {
                    later.completeExceptionally(failure);
                }
            }));
            return later;
        }

        private CompletableFuture<ReadResponse> slice(int partition, long offset) {
            if (offset < start[partition]) {
                return CompletableFuture.failedFuture(
                        Refusal.of(ErrorReason.ERROR_REASON_OFFSET_OUT_OF_RANGE, "deleted"));
            }
            ReadResponse.Builder response = ReadResponse.newBuilder();
            long next = Math.min(end[partition], offset + 1 + random.nextInt(5));
            for (long i = offset; i < next; i++) {
                response.addRecords(StoredRecord.newBuilder()
                        .setPartition(partition)
                        .setOffset(i)
                        .setRecord(Record.newBuilder().setValue(ByteString.copyFromUtf8("value\n\n" + i))));
            }
            return CompletableFuture.completedFuture(
                    response.setNextOffset(next).build());
        }

        CompletableFuture<LookupOffsetsResponse> earliest(RequestContext context, LookupOffsetsRequest request) {
            return CompletableFuture.completedFuture(LookupOffsetsResponse.newBuilder()
                    .addOffsets(PartitionOffset.newBuilder()
                            .setOffset(start[request.getPartitions(0).getPartition()]))
                    .build());
        }

        void wake() {
            List<Runnable> now = List.copyOf(waiting);
            waiting.clear();
            now.forEach(Runnable::run);
        }
    }

    private static final class Simulation {
        private final long seed;
        private final Random random;
        private final Topic topic;
        private final GatewayOperations operations = new GatewayOperations(null);
        private final ClusterState state = new ClusterState("cluster", 1);
        /** What the client has, or knows to be deleted: the next offset of each partition. */
        private final TreeMap<Integer, Long> received = new TreeMap<>();

        private String lastId;
        private EmbeddedChannel channel;
        private EventStream stream;
        private CompletableFuture<Void> closed;
        private boolean reads;

        Simulation(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            this.topic = new Topic(random);
            TreeMap<Integer, Long> next = new TreeMap<>();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                next.put(partition, 0L);
                received.put(partition, 0L);
            }
            lastId = new Positions(TOPIC_ID, next).id();
            operations
                    .remembering(new ApiRegistry() {
                        @Override
                        public void add(ApiService service) {}

                        @Override
                        public void addInternal(ApiService service) {}
                    })
                    .add(ApiService.of(LogServiceGrpc.getServiceDescriptor())
                            .unary(LogServiceGrpc.getReadMethod(), topic::read)
                            .unary(LogServiceGrpc.getLookupOffsetsMethod(), topic::earliest)
                            .build());
        }

        void run() throws IOException {
            connect();
            for (int step = 0; step < STEPS; step++) {
                act();
            }
            reads(true);
            for (int i = 0; i < 100 * STEPS && !hasAll(); i++) {
                pass(Duration.ofSeconds(1));
                topic.wake();
                receive(Integer.MAX_VALUE);
            }
            assertThat(received.values()).as("seed %d", seed).containsExactly(topic.end[0], topic.end[1], topic.end[2]);
        }

        private boolean hasAll() {
            return received.entrySet().stream().allMatch(entry -> entry.getValue() == topic.end[entry.getKey()]);
        }

        private void act() throws IOException {
            int partition = random.nextInt(PARTITIONS);
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> topic.end[partition] += random.nextInt(4);
                case 3 -> topic.wake();
                case 4 -> pass(Duration.ofMillis(random.nextInt(3_000)));
                case 5 -> reads(random.nextBoolean());
                case 6 -> {
                    if (random.nextInt(4) == 0) { // retention
                        long deleted = random.nextInt((int) (topic.end[partition] - topic.start[partition]) + 1);
                        topic.start[partition] += deleted;
                    }
                }
                default -> {
                    if (random.nextInt(3) == 0) {
                        receive(random.nextInt(200));
                        closed.complete(null);
                        connect();
                    }
                }
            }
            channel.runPendingTasks();
            if (reads) {
                receive(Integer.MAX_VALUE);
            } else {
                assertThat((Object) channel.readOutbound())
                        .as("seed %d: sent to a client that does not read", seed)
                        .isNull();
            }
        }

        private void connect() {
            channel = new EmbeddedChannel();
            channel.freezeTime();
            closed = new CompletableFuture<>();
            stream = new EventStream(channel, closed, (written, bytes) -> {});
            reads = true;
            new TopicFollow(
                            EmbeddedGateways.context(state, operations, channel.eventLoop()),
                            RequestContext.ofNode(1),
                            new TopicFollow.Choice("topic", Set.of(), List.of()),
                            Positions.of(lastId),
                            new MessageJson(RecordFormat.TEXT),
                            stream)
                    .start();
            channel.runPendingTasks();
        }

        private void pass(Duration time) {
            channel.advanceTimeBy(time.toMillis(), TimeUnit.MILLISECONDS);
            channel.runScheduledPendingTasks();
            channel.runPendingTasks();
        }

        /** Whether the client reads, and the node can therefore send. */
        private void reads(boolean now) throws IOException {
            if (reads && !now) {
                receive(Integer.MAX_VALUE);
            }
            reads = now;
            channel.unsafe().outboundBuffer().setUserDefinedWritability(1, now);
            if (now) {
                stream.ready();
            }
            channel.runPendingTasks();
        }

        /** @param characters that arrive; the rest is lost */
        private void receive(int characters) throws IOException {
            StringBuilder text = new StringBuilder();
            for (HttpContent part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
                text.append(part.content().toString(UTF_8));
                part.release();
            }
            String arrived = text.substring(0, Math.min(characters, text.length()));
            int complete = Math.max(0, arrived.lastIndexOf("\n\n"));
            for (String event : arrived.substring(0, complete).split("\n\n", -1)) {
                event(event);
            }
        }

        private void event(String event) throws IOException {
            JsonNode data = null;
            for (String line : event.split("\n", -1)) {
                if (line.startsWith("id: ")) {
                    lastId = line.substring(4);
                } else if (line.startsWith("data: ")) {
                    data = new ObjectMapper().readTree(line.substring(6));
                }
            }
            if (event.startsWith("event: deleted")) {
                int partition = data.get("partition").asInt();
                assertThat(received.put(partition, data.get("to").asLong()))
                        .as("seed %d: deleted before %s", seed, data)
                        .isEqualTo(data.get("from").asLong());
            } else if (data != null && data.has("offset")) {
                assertThat(received.merge(data.get("partition").asInt(), 1L, Long::sum))
                        .as("seed %d: after %s", seed, data)
                        .isEqualTo(data.get("offset").asLong() + 1);
            }
        }
    }
}
