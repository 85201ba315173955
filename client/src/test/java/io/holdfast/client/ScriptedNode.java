package io.holdfast.client;

import com.google.protobuf.util.Durations;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.holdfast.v1.AssignedPartition;
import io.holdfast.v1.CommitOffsetResult;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.CommitOffsetsResponse;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.GetRoutesResponse;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.GetTopicResponse;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.LeaveConsumerGroupRequest;
import io.holdfast.v1.LeaveConsumerGroupResponse;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.Node;
import io.holdfast.v1.OpenProducerRequest;
import io.holdfast.v1.OpenProducerResponse;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.PublishBatchesRequest;
import io.holdfast.v1.PublishBatchesResponse;
import io.holdfast.v1.PublishStreamRequest;
import io.holdfast.v1.PublishStreamResponse;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadStreamRequest;
import io.holdfast.v1.ReadStreamResponse;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.ReceiveResponse;
import io.holdfast.v1.Route;
import io.holdfast.v1.RouteServiceGrpc;
import io.holdfast.v1.SettleRequest;
import io.holdfast.v1.SettleResponse;
import io.holdfast.v1.SettleResult;
import io.holdfast.v1.Start;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.WatchRoutesRequest;
import io.holdfast.v1.WatchRoutesResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A node with one topic, {@code t}, of one partition, which answers as a test tells it to: at first not at all. */
final class ScriptedNode implements AutoCloseable {
    volatile BiConsumer<PublishStreamRequest, StreamObserver<PublishStreamResponse>> publish = (request, to) -> {};
    volatile BiConsumer<ReadStreamRequest, StreamObserver<ReadStreamResponse>> read = (request, to) -> {};
    volatile BiConsumer<ReceiveRequest, StreamObserver<ReceiveResponse>> receive = (request, to) -> {};
    /** Called when the client has ended its side of a Receive stream. */
    volatile Consumer<StreamObserver<ReceiveResponse>> receiveEnded = StreamObserver::onCompleted;

    volatile BiConsumer<HeartbeatRequest, StreamObserver<HeartbeatResponse>> heartbeat = (request, to) -> {};
    final BlockingQueue<LeaveConsumerGroupRequest> left = new LinkedBlockingQueue<>();
    final BlockingQueue<CommitOffsetsRequest> committed = new LinkedBlockingQueue<>();
    final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    final ScriptedSubjects subjects = new ScriptedSubjects();
    final BlockingQueue<SettleRequest> settled = new LinkedBlockingQueue<>();
    /** The result of each settlement of a single call. */
    volatile Supplier<SettleResult> settleResult = SettleResult::getDefaultInstance;

    private final Queue<StreamObserver<WatchRoutesResponse>> watches = new ConcurrentLinkedQueue<>();
    private final Server server;
    private String advertised = "";
    private long topicId = 1;
    private long version = 1;
    private long keysVersion;

    ScriptedNode() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Routes())
                .addService(new Log())
                .addService(new Topics())
                .addService(new Queues())
                .addService(new Streams())
                .addService(coordinator)
                .addService(subjects)
                .build()
                .start();
        answerOnce();
    }

    /** The first call of a JVM loads gRPC. On a busy machine, that takes longer than clients wait for a first answer. */
    private void answerOnce() {
        ManagedChannel channel =
                NettyChannelBuilder.forTarget(address()).usePlaintext().build();
        try {
            LogServiceGrpc.newBlockingStub(channel).openProducer(OpenProducerRequest.getDefaultInstance());
        } finally {
            channel.shutdownNow();
        }
    }

    String address() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Where it says that it is. */
    synchronized void advertise(String address) {
        advertised = address;
    }

    /** The topic is deleted, and created again under this id; 0 for not created. */
    synchronized void replaceTopic(long id) {
        topicId = id;
        version++;
        watches.forEach(watch -> watch.onNext(routes()));
    }

    /** The partition has lost keys. */
    synchronized void moveKeys() {
        keysVersion++;
        version++;
        watches.forEach(watch -> watch.onNext(routes()));
    }

    private synchronized WatchRoutesResponse routes() {
        GetRoutesResponse.Builder routes = GetRoutesResponse.newBuilder()
                .setMetadataVersion(version)
                .addNodes(Node.newBuilder().setNodeId(1).setAddress(advertised.isEmpty() ? address() : advertised));
        if (topicId != 0) {
            routes.addRoutes(Route.newBuilder()
                    .setPartition(partition())
                    .setLeaderNode(1)
                    .addReplicaNodes(1)
                    .setHashLast(-1)
                    .setKeysVersion(keysVersion));
        }
        return WatchRoutesResponse.newBuilder().setRoutes(routes).build();
    }

    synchronized TopicPartition partition() {
        return TopicPartition.newBuilder().setTopic("t").setTopicId(topicId).build();
    }

    /** The topic's partition belongs to the member of a consumer group that asks. */
    HeartbeatResponse assignment() {
        return HeartbeatResponse.newBuilder()
                .setVersion(1)
                .setSessionTimeout(Durations.fromSeconds(10))
                .addAssigned(AssignedPartition.newBuilder()
                        .setOwnership(
                                Ownership.newBuilder().setPartition(partition()).setOwnershipEpoch(1))
                        .setStart(Start.newBuilder().setEarliest(true)))
                .build();
    }

    @Override
    public void close() {
        server.shutdownNow();
    }

    private static <T> StreamObserver<T> each(Consumer<T> action) {
        return each(action, () -> {});
    }

    private static <T> StreamObserver<T> each(Consumer<T> action, Runnable end) {
        return new StreamObserver<>() {
            @Override
            public void onNext(T request) {
                action.accept(request);
            }

            @Override
            public void onError(Throwable t) {}

            @Override
            public void onCompleted() {
                end.run();
            }
        };
    }

    private final class Routes extends RouteServiceGrpc.RouteServiceImplBase {
        @Override
        public void watchRoutes(WatchRoutesRequest request, StreamObserver<WatchRoutesResponse> to) {
            watches.add(to);
            to.onNext(routes());
        }
    }

    private final class Log extends LogServiceGrpc.LogServiceImplBase {
        @Override
        public void openProducer(OpenProducerRequest request, StreamObserver<OpenProducerResponse> to) {
            to.onNext(OpenProducerResponse.newBuilder().setProducerId(7).build());
            to.onCompleted();
        }

        @Override
        public StreamObserver<PublishBatchesRequest> publishBatches(StreamObserver<PublishBatchesResponse> to) {
            StreamObserver<PublishStreamResponse> results = new StreamObserver<>() {
                @Override
                public void onNext(PublishStreamResponse result) {
                    to.onNext(PublishBatchesResponse.newBuilder()
                            .addResults(result)
                            .build());
                }

                @Override
                public void onError(Throwable failure) {
                    to.onError(failure);
                }

                @Override
                public void onCompleted() {
                    to.onCompleted();
                }
            };
            return each(request -> request.getBatchesList().forEach(batch -> publish.accept(batch, results)));
        }

        @Override
        public StreamObserver<ReadStreamRequest> readStream(StreamObserver<ReadStreamResponse> to) {
            return each(request -> read.accept(request, to));
        }
    }

    private final class Topics extends TopicServiceGrpc.TopicServiceImplBase {
        @Override
        public void getTopic(GetTopicRequest request, StreamObserver<GetTopicResponse> to) {
            to.onNext(GetTopicResponse.newBuilder()
                    .setTopic(Topic.newBuilder()
                            .setName("t")
                            .setTopicId(partition().getTopicId())
                            .setConfig(TopicConfig.newBuilder().setPartitions(1)))
                    .build());
            to.onCompleted();
        }
    }

    private final class Queues extends QueueServiceGrpc.QueueServiceImplBase {
        @Override
        public StreamObserver<ReceiveRequest> receive(StreamObserver<ReceiveResponse> to) {
            return each(request -> receive.accept(request, to), () -> receiveEnded.accept(to));
        }

        @Override
        public void settle(SettleRequest request, StreamObserver<SettleResponse> to) {
            settled.add(request);
            SettleResponse.Builder response = SettleResponse.newBuilder();
            request.getSettlementsList().forEach(settlement -> response.addResults(settleResult.get()));
            to.onNext(response.build());
            to.onCompleted();
        }
    }

    private final class Streams extends ConsumerGroupServiceGrpc.ConsumerGroupServiceImplBase {
        @Override
        public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> to) {
            heartbeat.accept(request, to);
        }

        @Override
        public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> to) {
            committed.add(request);
            CommitOffsetsResponse.Builder response = CommitOffsetsResponse.newBuilder();
            request.getOffsetsList().forEach(offset -> response.addResults(CommitOffsetResult.getDefaultInstance()));
            to.onNext(response.build());
            to.onCompleted();
        }

        @Override
        public void leaveConsumerGroup(
                LeaveConsumerGroupRequest request, StreamObserver<LeaveConsumerGroupResponse> to) {
            left.add(request);
            to.onNext(LeaveConsumerGroupResponse.getDefaultInstance());
            to.onCompleted();
        }
    }

    /** What a node answers about an item that failed. */
    static ItemError error(ErrorReason reason, WriteOutcome outcome) {
        return ItemError.newBuilder()
                .setReason(io.holdfast.v1.ErrorReason.valueOf("ERROR_REASON_" + reason))
                .setOutcome(io.holdfast.v1.WriteOutcome.valueOf("WRITE_OUTCOME_" + outcome))
                .setMessage("refused")
                .build();
    }
}
