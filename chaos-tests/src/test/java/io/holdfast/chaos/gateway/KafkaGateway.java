package io.holdfast.chaos.gateway;

import static io.holdfast.chaos.gateway.KafkaWire.check;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestPartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData.DeleteShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.jspecify.annotations.Nullable;

/** Kafka's protocol. Queue groups are share groups there. */
final class KafkaGateway implements Gateway {
    private static final int TIMEOUT_MS = 20_000;
    private static final int BYTES_MAX = 1 << 20;
    private static final int ITERATIONS = 4_096;

    private final Login login;
    private @Nullable KafkaWire wire;

    KafkaGateway(Login login) {
        this.login = login;
    }

    private <T extends ApiMessage> T call(ApiMessage request, int version, T response) {
        if (wire == null) {
            wire = new KafkaWire(login);
            wire.logIn();
        }
        return wire.call(request, version, response);
    }

    private static <T> T only(Iterable<T> all) {
        return all.iterator().next();
    }

    private static List<String> values(BaseRecords records) {
        List<String> values = new ArrayList<>();
        ((MemoryRecords) records)
                .records()
                .forEach(one -> values.add(UTF_8.decode(one.value()).toString()));
        return values;
    }

    @Override
    public void createTopic(String topic, int partitions) {
        CreateTopicsRequestData request = new CreateTopicsRequestData();
        request.topics()
                .add(new CreatableTopic()
                        .setName(topic)
                        .setNumPartitions(partitions)
                        .setReplicationFactor((short) -1));
        check(only(call(request, 7, new CreateTopicsResponseData()).topics()).errorCode());
    }

    private MetadataResponseTopic metadata(String topic) {
        MetadataRequestData request = new MetadataRequestData()
                .setAllowAutoTopicCreation(false)
                .setTopics(List.of(new MetadataRequestTopic().setName(topic)));
        MetadataResponseTopic found =
                only(call(request, 12, new MetadataResponseData()).topics());
        check(found.errorCode());
        return found;
    }

    @Override
    public int partitions(String topic) {
        return metadata(topic).partitions().size();
    }

    @Override
    public List<String> topics() {
        return call(new MetadataRequestData().setTopics(null), 12, new MetadataResponseData()).topics().stream()
                .map(MetadataResponseTopic::name)
                .toList();
    }

    @Override
    public void growTopic(String topic, int partitions) {
        CreatePartitionsRequestData request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsTopic()
                        .setName(topic)
                        .setCount(partitions)
                        .setAssignments(null));
        check(only(call(request, 3, new CreatePartitionsResponseData()).results())
                .errorCode());
    }

    @Override
    public void retainFor(String topic, Duration time) {
        AlterConfigsResource resource = new AlterConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName(topic);
        resource.configs().add(new AlterableConfig().setName("retention.ms").setValue(Long.toString(time.toMillis())));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        check(only(call(request, 1, new IncrementalAlterConfigsResponseData()).responses())
                .errorCode());
    }

    @Override
    public void trim(String topic, long beforeOffset) {
        DeleteRecordsRequestData request = new DeleteRecordsRequestData()
                .setTopics(List.of(new DeleteRecordsTopic()
                        .setName(topic)
                        .setPartitions(List.of(new DeleteRecordsPartition().setOffset(beforeOffset)))));
        check(only(only(call(request, 2, new DeleteRecordsResponseData()).topics())
                        .partitions())
                .errorCode());
    }

    @Override
    public void deleteTopic(String topic) {
        check(only(call(new DeleteTopicsRequestData().setTopicNames(List.of(topic)), 5, new DeleteTopicsResponseData())
                        .responses())
                .errorCode());
    }

    @Override
    public void publish(String topic, String value) {
        MemoryRecords batch = MemoryRecords.withRecords(
                Compression.NONE, new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8)));
        produce(null, topic, batch);
    }

    private void produce(@Nullable String transactionalId, String topic, MemoryRecords batch) {
        ProduceRequestData request = new ProduceRequestData()
                .setTransactionalId(transactionalId)
                .setAcks((short) -1)
                .setTimeoutMs(TIMEOUT_MS);
        request.topicData()
                .add(new TopicProduceData()
                        .setName(topic)
                        .setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        check(only(only(call(request, 12, new ProduceResponseData()).responses())
                        .partitionResponses())
                .errorCode());
    }

    @Override
    public List<String> read(String topic) {
        FetchRequestData request = new FetchRequestData()
                .setMaxBytes(BYTES_MAX)
                .setTopics(List.of(new FetchTopic()
                        .setTopic(topic)
                        .setPartitions(List.of(new FetchPartition().setPartitionMaxBytes(BYTES_MAX)))));
        var found = only(
                only(call(request, 12, new FetchResponseData()).responses()).partitions());
        check(found.errorCode());
        return values(found.records());
    }

    @Override
    public long endOffset(String topic) {
        ListOffsetsRequestData request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTopics(List.of(new ListOffsetsTopic()
                        .setName(topic)
                        .setPartitions(List.of(
                                new ListOffsetsPartition().setTimestamp(ListOffsetsRequest.LATEST_TIMESTAMP)))));
        var found = only(
                only(call(request, 7, new ListOffsetsResponseData()).topics()).partitions());
        check(found.errorCode());
        return found.offset();
    }

    @Override
    public Member join(String group, String topic) {
        ConsumerGroupHeartbeatRequestData request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId("member")
                .setRebalanceTimeoutMs(TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(topic))
                .setTopicPartitions(List.of());
        ConsumerGroupHeartbeatResponseData joined = call(request, 1, new ConsumerGroupHeartbeatResponseData());
        check(joined.errorCode());
        if (joined.assignment() == null || joined.assignment().topicPartitions().isEmpty()) {
            throw Refused.notAssigned();
        }
        return new Member(group, topic, joined.memberId(), joined.memberEpoch());
    }

    @Override
    public void commit(Member member, long offset) {
        OffsetCommitRequestData request = new OffsetCommitRequestData()
                .setGroupId(member.group())
                .setMemberId(member.id())
                .setGenerationIdOrMemberEpoch((int) member.epoch())
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(member.topic())
                        .setPartitions(List.of(new OffsetCommitRequestPartition().setCommittedOffset(offset)))));
        check(only(only(call(request, 9, new OffsetCommitResponseData()).topics())
                        .partitions())
                .errorCode());
    }

    @Override
    public long committed(String group, String topic) {
        OffsetFetchRequestData request = new OffsetFetchRequestData()
                .setGroupId(group)
                .setTopics(List.of(new OffsetFetchRequestTopic().setName(topic).setPartitionIndexes(List.of(0))));
        OffsetFetchResponseData response = call(request, 7, new OffsetFetchResponseData());
        check(response.errorCode());
        var found = only(only(response.topics()).partitions());
        check(found.errorCode());
        return found.committedOffset();
    }

    @Override
    public void deleteGroup(String group) {
        check(only(call(new DeleteGroupsRequestData().setGroupsNames(List.of(group)), 2, new DeleteGroupsResponseData())
                        .results())
                .errorCode());
    }

    @Override
    public List<String> lease(String topic, String group) {
        Uuid id;
        try (KafkaGateway administrator = new KafkaGateway(login.ofAdministrator())) {
            id = administrator.metadata(topic).topicId();
        }
        var wanted = new ShareFetchRequestData.FetchTopic().setTopicId(id);
        wanted.partitions().add(new ShareFetchRequestData.FetchPartition());
        ShareFetchRequestData request = new ShareFetchRequestData()
                .setGroupId(group)
                .setMemberId(Uuid.randomUuid().toString())
                .setMaxRecords(10)
                .setMaxBytes(BYTES_MAX)
                .setMaxWaitMs(TIMEOUT_MS);
        request.topics().add(wanted);
        ShareFetchResponseData response = call(request, 1, new ShareFetchResponseData());
        check(response.errorCode());
        var found = only(only(response.responses()).partitions());
        check(found.errorCode());
        return values(found.records());
    }

    @Override
    public long floor(String topic, String group) {
        DescribeShareGroupOffsetsRequestData request = new DescribeShareGroupOffsetsRequestData()
                .setGroups(List.of(new DescribeShareGroupOffsetsRequestGroup()
                        .setGroupId(group)
                        .setTopics(List.of(new DescribeShareGroupOffsetsRequestTopic().setTopicName(topic)))));
        var found = only(
                call(request, 0, new DescribeShareGroupOffsetsResponseData()).groups());
        check(found.errorCode());
        return only(only(found.topics()).partitions()).startOffset();
    }

    @Override
    public void seekQueue(String topic, String group, long offset) {
        AlterShareGroupOffsetsRequestData request = new AlterShareGroupOffsetsRequestData().setGroupId(group);
        request.topics()
                .add(new AlterShareGroupOffsetsRequestTopic()
                        .setTopicName(topic)
                        .setPartitions(List.of(new AlterShareGroupOffsetsRequestPartition().setStartOffset(offset))));
        check(only(only(call(request, 0, new AlterShareGroupOffsetsResponseData())
                                .responses())
                        .partitions())
                .errorCode());
    }

    @Override
    public void deleteQueue(String topic, String group) {
        DeleteShareGroupOffsetsRequestData request = new DeleteShareGroupOffsetsRequestData()
                .setGroupId(group)
                .setTopics(List.of(new DeleteShareGroupOffsetsRequestTopic().setTopicName(topic)));
        check(only(call(request, 0, new DeleteShareGroupOffsetsResponseData()).responses())
                .errorCode());
    }

    @Override
    public Transaction openTransactionalId(String id) {
        InitProducerIdResponseData opened = call(
                new InitProducerIdRequestData().setTransactionalId(id).setTransactionTimeoutMs(900_000),
                5,
                new InitProducerIdResponseData());
        check(opened.errorCode());
        return new Transaction(id, opened.producerId(), opened.producerEpoch());
    }

    @Override
    public void publishIn(Transaction transaction, String topic, String value) {
        SimpleRecord record = new SimpleRecord(System.currentTimeMillis(), value.getBytes(UTF_8));
        produce(
                transaction.id(),
                topic,
                MemoryRecords.withTransactionalRecords(
                        Compression.NONE, transaction.producerId(), (short) transaction.epoch(), 0, record));
    }

    @Override
    public void commitTransaction(Transaction transaction) {
        end(transaction, true);
    }

    @Override
    public void abortTransaction(Transaction transaction) {
        end(transaction, false);
    }

    private void end(Transaction transaction, boolean commit) {
        EndTxnRequestData request = new EndTxnRequestData()
                .setTransactionalId(transaction.id())
                .setProducerId(transaction.producerId())
                .setProducerEpoch((short) transaction.epoch())
                .setCommitted(commit);
        check(call(request, 5, new EndTxnResponseData()).errorCode());
    }

    @Override
    public boolean hasOpenTransaction(String id) {
        var found = only(call(
                        new DescribeTransactionsRequestData().setTransactionalIds(List.of(id)),
                        0,
                        new DescribeTransactionsResponseData())
                .transactionStates());
        check(found.errorCode());
        return found.transactionState().equals("Ongoing");
    }

    @Override
    public void setPassword(String user, String password) {
        byte[] salt = "0123456789abcdefghijklmno".getBytes(UTF_8);
        ScramCredentialUpsertion change = new ScramCredentialUpsertion()
                .setName(user)
                .setMechanism(ScramMechanism.SCRAM_SHA_256.type())
                .setIterations(ITERATIONS)
                .setSalt(salt);
        try {
            change.setSaltedPassword(
                    new ScramFormatter(ScramMechanism.SCRAM_SHA_256).saltedPassword(password, salt, ITERATIONS));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        check(only(call(
                                new AlterUserScramCredentialsRequestData().setUpsertions(List.of(change)),
                                0,
                                new AlterUserScramCredentialsResponseData())
                        .results())
                .errorCode());
    }

    @Override
    public void limitPublishRate(String user, long bytesPerSecond) {
        EntryData entry = new EntryData()
                .setEntity(List.of(new EntityData().setEntityType("user").setEntityName(user)))
                .setOps(List.of(new OpData().setKey("producer_byte_rate").setValue((double) bytesPerSecond)));
        check(only(call(
                                new AlterClientQuotasRequestData().setEntries(List.of(entry)),
                                1,
                                new AlterClientQuotasResponseData())
                        .entries())
                .errorCode());
    }

    @Override
    public void grantConsume(String user, String topic) {
        AclCreation acl = new AclCreation()
                .setResourceType(ResourceType.TOPIC.code())
                .setResourceName(topic)
                .setResourcePatternType(PatternType.LITERAL.code())
                .setPrincipal("User:" + user)
                .setHost("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
        check(only(call(new CreateAclsRequestData().setCreations(List.of(acl)), 3, new CreateAclsResponseData())
                        .results())
                .errorCode());
    }

    @Override
    public void revokeConsume(String user, String topic) {
        DeleteAclsFilter filter = new DeleteAclsFilter()
                .setResourceTypeFilter(ResourceType.TOPIC.code())
                .setResourceNameFilter(topic)
                .setPatternTypeFilter(PatternType.LITERAL.code())
                .setPrincipalFilter("User:" + user)
                .setHostFilter("*")
                .setOperation(AclOperation.READ.code())
                .setPermissionType(AclPermissionType.ALLOW.code());
        check(only(call(new DeleteAclsRequestData().setFilters(List.of(filter)), 3, new DeleteAclsResponseData())
                        .filterResults())
                .errorCode());
    }

    @Override
    public void close() {
        if (wire != null) {
            wire.close();
        }
    }
}
