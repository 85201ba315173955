package io.holdfast.chaos.memory;

import static io.holdfast.chaos.RunningCluster.PATIENCE;

import com.google.protobuf.ByteString;
import com.google.protobuf.util.Durations;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.v1.ConsumeOpen;
import io.holdfast.v1.ConsumeRequest;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.Credit;
import io.holdfast.v1.FollowRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.PublishResult;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.ReadResponse;
import io.holdfast.v1.ReadStreamRequest;
import io.holdfast.v1.ReceiveRequest;
import io.holdfast.v1.RecordServiceGrpc;
import io.holdfast.v1.Start;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.TopicPartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Clients of Holdfast's own API. */
final class SlowGrpc extends ProtocolClients {
    private final String address = cluster.address(NODE);

    SlowGrpc(RunningCluster cluster, String topic) {
        super(cluster, topic);
    }

    @Override
    Map<String, Script> readers(String group, String member) {
        Credit credit =
                Credit.newBuilder().setRecords(100_000).setBytes(1 << 30).build();
        PollRequest poll = PollRequest.newBuilder()
                .setTopic(topic)
                .setGroup(group)
                .setMember(member)
                .setRecordsMax(10_000)
                .build();
        SubscribeRequest subscribe =
                SubscribeRequest.newBuilder().addSubjects(topic).build();
        ConsumeOpen.Builder consume = ConsumeOpen.newBuilder()
                .setGroup(topic + "-" + group)
                .addTopics(topic)
                .setCreateWith(ConsumerGroupConfig.getDefaultInstance())
                .setWindowRecords(10_000);
        return Map.of(
                "consume",
                Script.call(
                        address,
                        RecordServiceGrpc.getConsumeMethod(),
                        ConsumeRequest.newBuilder().setOpen(consume).build()),
                "read",
                Script.call(address, LogServiceGrpc.getReadMethod(), read(0)),
                "read stream",
                Script.call(
                        address,
                        LogServiceGrpc.getReadStreamMethod(),
                        ReadStreamRequest.newBuilder().setOpen(read(0)).build(),
                        ReadStreamRequest.newBuilder().setCredit(credit).build()),
                "receive",
                Script.call(
                        address,
                        QueueServiceGrpc.getReceiveMethod(),
                        ReceiveRequest.newBuilder().setOpen(poll).build(),
                        ReceiveRequest.newBuilder().setWindow(credit).build()),
                "follow",
                Script.call(
                        address,
                        RecordServiceGrpc.getFollowMethod(),
                        FollowRequest.newBuilder().setTopic(topic).build()),
                "subscribe",
                Script.call(address, SubjectServiceGrpc.getSubscribeMethod(), subscribe),
                "subscribe live",
                Script.call(
                        address,
                        SubjectServiceGrpc.getSubscribeMethod(),
                        subscribe.toBuilder().setLive(true).build()));
    }

    @Override
    List<Script> uploads(String body) {
        return List.of(Script.call(address, LogServiceGrpc.getPublishMethod(), publish(List.of(body))));
    }

    @Override
    void run(RoundTrip trip) throws IOException {
        ManagedChannel channel = connect(address);
        try {
            var log = LogServiceGrpc.newBlockingStub(channel).withDeadlineAfter(PATIENCE);
            for (PublishResult result : log.publish(publish(trip.bodies)).getResultsList()) {
                if (result.hasError()) {
                    throw new IOException("refused: " + result);
                }
            }
            trip.isAcknowledged = true;
            for (long offset = trip.offset; trip.isWaiting(); ) {
                ReadResponse response = unlessBusy(
                        log::read,
                        read(offset),
                        ReadResponse.newBuilder().setNextOffset(offset).build());
                response.getRecordsList()
                        .forEach(stored ->
                                trip.received(stored.getRecord().getValue().toStringUtf8()));
                offset = response.getNextOffset();
            }
        } finally {
            channel.shutdownNow();
        }
    }

    static ManagedChannel connect(String address) {
        return ManagedChannelBuilder.forTarget(address)
                .usePlaintext()
                .maxInboundMessageSize(Integer.MAX_VALUE)
                .build();
    }

    /** A read that has waited for memory in vain counts as an empty one. */
    static <Q, R> R unlessBusy(Function<Q, R> read, Q request, R empty) {
        try {
            return read.apply(request);
        } catch (StatusRuntimeException e) {
            if (!Set.of(Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE)
                    .contains(e.getStatus().getCode())) {
                throw e;
            }
            return empty;
        }
    }

    private PublishRequest publish(List<String> bodies) {
        PublishRequest.Builder request = PublishRequest.newBuilder().setTopic(topic);
        bodies.forEach(body -> request.addRecordsBuilder().setValue(ByteString.copyFromUtf8(body)));
        return request.build();
    }

    private ReadRequest read(long offset) {
        return ReadRequest.newBuilder()
                .setPartition(TopicPartition.newBuilder().setTopic(topic))
                .setStart(Start.newBuilder().setOffset(offset))
                .setRecordsMax(10_000)
                .setBytesMax(4 << 20)
                .setWait(Durations.fromSeconds(10))
                .build();
    }
}
