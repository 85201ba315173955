package io.holdfast.chaos.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.FieldMask;
import com.google.protobuf.util.Durations;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.holdfast.chaos.RunningCluster;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.AbortTransactionRequest;
import io.holdfast.v1.Action;
import io.holdfast.v1.CommitOffsetsRequest;
import io.holdfast.v1.CommitTransactionRequest;
import io.holdfast.v1.ConsumerGroupServiceGrpc;
import io.holdfast.v1.CreateTopicRequest;
import io.holdfast.v1.DeleteConsumerGroupRequest;
import io.holdfast.v1.DeleteQueueGroupRequest;
import io.holdfast.v1.DeleteTopicRequest;
import io.holdfast.v1.DescribeConsumerGroupRequest;
import io.holdfast.v1.DescribeQueueGroupRequest;
import io.holdfast.v1.DescribeTransactionRequest;
import io.holdfast.v1.GetTopicRequest;
import io.holdfast.v1.GrantPermissionsRequest;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import io.holdfast.v1.ItemError;
import io.holdfast.v1.ListTopicsRequest;
import io.holdfast.v1.LogServiceGrpc;
import io.holdfast.v1.LookupOffsetsRequest;
import io.holdfast.v1.OffsetCommit;
import io.holdfast.v1.OpenTransactionalIdRequest;
import io.holdfast.v1.Ownership;
import io.holdfast.v1.PartitionOffset;
import io.holdfast.v1.Permission;
import io.holdfast.v1.PollRequest;
import io.holdfast.v1.PublishMessagesRequest;
import io.holdfast.v1.PublishRequest;
import io.holdfast.v1.QueueGroupServiceGrpc;
import io.holdfast.v1.QueueServiceGrpc;
import io.holdfast.v1.ReadRequest;
import io.holdfast.v1.Record;
import io.holdfast.v1.ResourceType;
import io.holdfast.v1.RevokePermissionsRequest;
import io.holdfast.v1.SecurityServiceGrpc;
import io.holdfast.v1.SeekQueueGroupRequest;
import io.holdfast.v1.Start;
import io.holdfast.v1.StoredRecord;
import io.holdfast.v1.SubjectServiceGrpc;
import io.holdfast.v1.SubscribeRequest;
import io.holdfast.v1.SubscribeResponse;
import io.holdfast.v1.Topic;
import io.holdfast.v1.TopicConfig;
import io.holdfast.v1.TopicPartition;
import io.holdfast.v1.TopicServiceGrpc;
import io.holdfast.v1.TransactionRef;
import io.holdfast.v1.TransactionServiceGrpc;
import io.holdfast.v1.TransactionState;
import io.holdfast.v1.TrimTopicRequest;
import io.holdfast.v1.UpdateTopicRequest;
import io.holdfast.v1.UpdateUserRequest;
import io.holdfast.v1.UserLimits;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;

/** The calls of gRPC that have one response. */
final class GrpcGateway implements SubjectGateway {
    private final ManagedChannel connection;
    private final Channel channel;

    GrpcGateway(Login login) {
        try {
            connection = Grpc.newChannelBuilder(
                            login.cluster().address(Login.NODE),
                            login.isEncrypted()
                                    ? TlsChannelCredentials.newBuilder()
                                            .trustManager(login.authority().toFile())
                                            .build()
                                    : InsecureChannelCredentials.create())
                    .build();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), login.basic());
        channel = ClientInterceptors.intercept(connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    Channel channel() {
        return channel;
    }

    private <Q, R> R call(MethodDescriptor<Q, R> method, Q request) {
        try {
            return ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(RunningCluster.PATIENCE), request);
        } catch (StatusRuntimeException e) {
            Refusal refusal = Errors.refusal(e);
            throw Refused.ofApi(refusal.reason().name(), refusal.message());
        }
    }

    private static void check(ItemError error) {
        if (!error.equals(ItemError.getDefaultInstance())) {
            throw Refused.ofApi(error.getReason().name(), error.getMessage());
        }
    }

    private static TopicPartition partition(String topic) {
        return TopicPartition.newBuilder().setTopic(topic).build();
    }

    private static String value(StoredRecord record) {
        return record.getRecord().getValue().toStringUtf8();
    }

    @Override
    public void createTopic(String topic, int partitions) {
        call(
                TopicServiceGrpc.getCreateTopicMethod(),
                CreateTopicRequest.newBuilder()
                        .setName(topic)
                        .setConfig(TopicConfig.newBuilder().setPartitions(partitions))
                        .build());
    }

    @Override
    public int partitions(String topic) {
        return call(
                        TopicServiceGrpc.getGetTopicMethod(),
                        GetTopicRequest.newBuilder().setName(topic).build())
                .getTopic()
                .getConfig()
                .getPartitions();
    }

    @Override
    public List<String> topics() {
        return call(TopicServiceGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance())
                .getTopicsList()
                .stream()
                .map(Topic::getName)
                .toList();
    }

    @Override
    public void growTopic(String topic, int partitions) {
        update(topic, "partitions", TopicConfig.newBuilder().setPartitions(partitions));
    }

    @Override
    public void retainFor(String topic, Duration time) {
        update(topic, "retain_for", TopicConfig.newBuilder().setRetainFor(Durations.fromMillis(time.toMillis())));
    }

    private void update(String topic, String field, TopicConfig.Builder config) {
        call(
                TopicServiceGrpc.getUpdateTopicMethod(),
                UpdateTopicRequest.newBuilder()
                        .setName(topic)
                        .setConfig(config)
                        .setMoveKeys(true) // as the admin calls of the other protocols
                        .setUpdateMask(FieldMask.newBuilder().addPaths(field))
                        .build());
    }

    @Override
    public void trim(String topic, long beforeOffset) {
        call(
                TopicServiceGrpc.getTrimTopicMethod(),
                TrimTopicRequest.newBuilder()
                        .setPartition(partition(topic))
                        .setBeforeOffset(beforeOffset)
                        .build());
    }

    @Override
    public void deleteTopic(String topic) {
        call(
                TopicServiceGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder().setName(topic).build());
    }

    @Override
    public void publish(String topic, String value) {
        check(call(
                        LogServiceGrpc.getPublishMethod(),
                        PublishRequest.newBuilder()
                                .setTopic(topic)
                                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)))
                                .build())
                .getResults(0)
                .getError());
    }

    @Override
    public List<String> read(String topic) {
        return call(
                        LogServiceGrpc.getReadMethod(),
                        ReadRequest.newBuilder()
                                .setPartition(partition(topic))
                                .setStart(Start.newBuilder().setOffset(0))
                                .build())
                .getRecordsList()
                .stream()
                .map(GrpcGateway::value)
                .toList();
    }

    @Override
    public void publishMessage(String subject, String value) {
        check(call(
                        SubjectServiceGrpc.getPublishMessagesMethod(),
                        PublishMessagesRequest.newBuilder()
                                .addRecords(Record.newBuilder()
                                        .setSubject(subject)
                                        .setValue(ByteString.copyFromUtf8(value)))
                                .build())
                .getResults(0)
                .getError());
    }

    @Override
    public Stream<String> subscribe(String filter) {
        Iterator<SubscribeResponse> responses = SubjectServiceGrpc.newBlockingStub(channel)
                .subscribe(SubscribeRequest.newBuilder()
                        .addSubjects(filter)
                        .setStart(Start.newBuilder().setEarliest(true))
                        .build());
        next(responses);
        return Stream.generate(() -> next(responses))
                .flatMap(response -> response.getMessagesList().stream())
                .map(message -> message.getRecord().getValue().toStringUtf8());
    }

    private static SubscribeResponse next(Iterator<SubscribeResponse> responses) {
        try {
            return responses.next();
        } catch (StatusRuntimeException e) {
            Refusal refusal = Errors.refusal(e);
            throw Refused.ofApi(refusal.reason().name(), refusal.message());
        }
    }

    @Override
    public long endOffset(String topic) {
        PartitionOffset found = call(
                        LogServiceGrpc.getLookupOffsetsMethod(),
                        LookupOffsetsRequest.newBuilder()
                                .addPartitions(partition(topic))
                                .setAt(Start.newBuilder().setLatest(true))
                                .build())
                .getOffsets(0);
        check(found.getError());
        return found.getOffset();
    }

    @Override
    public Member join(String group, String topic) {
        HeartbeatResponse joined = call(
                ConsumerGroupServiceGrpc.getHeartbeatMethod(),
                HeartbeatRequest.newBuilder()
                        .setGroup(group)
                        .setMemberId("member")
                        .setJoin(true)
                        .addTopics(topic)
                        .build());
        if (joined.getAssignedCount() == 0) {
            throw Refused.notAssigned();
        }
        return new Member(
                group, topic, "member", joined.getAssigned(0).getOwnership().getOwnershipEpoch());
    }

    @Override
    public void commit(Member member, long offset) {
        Ownership owned = Ownership.newBuilder()
                .setPartition(partition(member.topic()))
                .setOwnershipEpoch(member.epoch())
                .build();
        check(call(
                        ConsumerGroupServiceGrpc.getCommitOffsetsMethod(),
                        CommitOffsetsRequest.newBuilder()
                                .setGroup(member.group())
                                .setMemberId(member.id())
                                .addOffsets(OffsetCommit.newBuilder()
                                        .setOwnership(owned)
                                        .setOffset(offset))
                                .build())
                .getResults(0)
                .getError());
    }

    @Override
    public long committed(String group, String topic) {
        return call(
                        ConsumerGroupServiceGrpc.getDescribeConsumerGroupMethod(),
                        DescribeConsumerGroupRequest.newBuilder().setName(group).build())
                .getPartitions(0)
                .getCommitted();
    }

    @Override
    public void deleteGroup(String group) {
        call(
                ConsumerGroupServiceGrpc.getDeleteConsumerGroupMethod(),
                DeleteConsumerGroupRequest.newBuilder().setName(group).build());
    }

    @Override
    public List<String> lease(String topic, String group) {
        return call(
                        QueueServiceGrpc.getPollMethod(),
                        PollRequest.newBuilder()
                                .setTopic(topic)
                                .setGroup(group)
                                .setMember("member")
                                .setRecordsMax(10)
                                .setWait(Durations.fromSeconds(20))
                                .build())
                .getDeliveriesList()
                .stream()
                .map(one -> value(one.getRecord()))
                .toList();
    }

    @Override
    public long floor(String topic, String group) {
        return call(
                        QueueGroupServiceGrpc.getDescribeQueueGroupMethod(),
                        DescribeQueueGroupRequest.newBuilder()
                                .setTopic(topic)
                                .setName(group)
                                .build())
                .getPartitions(0)
                .getFloor();
    }

    @Override
    public void seekQueue(String topic, String group, long offset) {
        call(
                QueueGroupServiceGrpc.getSeekQueueGroupMethod(),
                SeekQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName(group)
                        .setTo(Start.newBuilder().setOffset(offset))
                        .build());
    }

    @Override
    public void deleteQueue(String topic, String group) {
        call(
                QueueGroupServiceGrpc.getDeleteQueueGroupMethod(),
                DeleteQueueGroupRequest.newBuilder()
                        .setTopic(topic)
                        .setName(group)
                        .build());
    }

    @Override
    public Transaction openTransactionalId(String id) {
        TransactionRef opened = call(
                        TransactionServiceGrpc.getOpenTransactionalIdMethod(),
                        OpenTransactionalIdRequest.newBuilder()
                                .setId(id)
                                .setTimeout(Durations.fromMinutes(15))
                                .build())
                .getTransaction();
        return new Transaction(id, opened.getProducerId(), opened.getEpoch());
    }

    private static TransactionRef.Builder ref(Transaction transaction) {
        return TransactionRef.newBuilder()
                .setId(transaction.id())
                .setProducerId(transaction.producerId())
                .setEpoch(transaction.epoch());
    }

    @Override
    public void publishIn(Transaction transaction, String topic, String value) {
        check(call(
                        LogServiceGrpc.getPublishMethod(),
                        PublishRequest.newBuilder()
                                .setTopic(topic)
                                .setTransaction(ref(transaction))
                                .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8(value)))
                                .build())
                .getResults(0)
                .getError());
    }

    @Override
    public void commitTransaction(Transaction transaction) {
        call(
                TransactionServiceGrpc.getCommitTransactionMethod(),
                CommitTransactionRequest.newBuilder()
                        .setTransaction(ref(transaction))
                        .build());
    }

    @Override
    public void abortTransaction(Transaction transaction) {
        call(
                TransactionServiceGrpc.getAbortTransactionMethod(),
                AbortTransactionRequest.newBuilder()
                        .setTransaction(ref(transaction))
                        .build());
    }

    @Override
    public boolean hasOpenTransaction(String id) {
        return call(
                                TransactionServiceGrpc.getDescribeTransactionMethod(),
                                DescribeTransactionRequest.newBuilder()
                                        .setId(id)
                                        .build())
                        .getTransaction()
                        .getState()
                == TransactionState.TRANSACTION_STATE_OPEN;
    }

    @Override
    public void setPassword(String user, String password) {
        call(
                SecurityServiceGrpc.getUpdateUserMethod(),
                UpdateUserRequest.newBuilder()
                        .setName(user)
                        .setPassword(password)
                        .build());
    }

    @Override
    public void limitPublishRate(String user, long bytesPerSecond) {
        call(
                SecurityServiceGrpc.getUpdateUserMethod(),
                UpdateUserRequest.newBuilder()
                        .setName(user)
                        .setLimits(UserLimits.newBuilder().setPublishBytesPerSecond(bytesPerSecond))
                        .setUpdateMask(FieldMask.newBuilder().addPaths("publish_bytes_per_second"))
                        .build());
    }

    @Override
    public void grantConsume(String user, String topic) {
        call(
                SecurityServiceGrpc.getGrantPermissionsMethod(),
                GrantPermissionsRequest.newBuilder()
                        .addPermissions(consume(user, topic))
                        .build());
    }

    @Override
    public void revokeConsume(String user, String topic) {
        call(
                SecurityServiceGrpc.getRevokePermissionsMethod(),
                RevokePermissionsRequest.newBuilder()
                        .addPermissions(consume(user, topic))
                        .build());
    }

    private static Permission.Builder consume(String user, String topic) {
        return Permission.newBuilder()
                .setGrantee(user)
                .setAction(Action.ACTION_CONSUME)
                .setResourceType(ResourceType.RESOURCE_TYPE_TOPIC)
                .setResource(topic);
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
