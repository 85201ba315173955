package io.holdfast.node.gateway.kafka.wire;

import java.util.function.Supplier;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListConfigResourcesRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * The requests that the gateway answers, with the versions that it announces. Kafka's own table, {@code ApiKeys}, would do, but loads the schemas
 * of all messages, which takes a second.
 */
public enum KafkaApi {
    // librdkafka does not compress if a broker does not know version 0. Clients of today send 3 or later.
    PRODUCE(0, 0, 12, 9, ProduceRequestData::new),
    FETCH(1, 4, 18, 12, FetchRequestData::new),
    LIST_OFFSETS(2, 1, 7, 6, ListOffsetsRequestData::new),
    METADATA(3, 0, 13, 9, MetadataRequestData::new),
    OFFSET_COMMIT(8, 2, 9, 8, OffsetCommitRequestData::new),
    OFFSET_FETCH(9, 1, 8, 6, OffsetFetchRequestData::new),
    FIND_COORDINATOR(10, 0, 4, 3, FindCoordinatorRequestData::new),
    JOIN_GROUP(11, 0, 9, 6, JoinGroupRequestData::new),
    HEARTBEAT(12, 0, 4, 4, HeartbeatRequestData::new),
    LEAVE_GROUP(13, 0, 5, 4, LeaveGroupRequestData::new),
    SYNC_GROUP(14, 0, 5, 4, SyncGroupRequestData::new),
    DESCRIBE_GROUPS(15, 0, 6, 5, DescribeGroupsRequestData::new),
    LIST_GROUPS(16, 0, 5, 3, ListGroupsRequestData::new),
    SASL_HANDSHAKE(17, 0, 1, Short.MAX_VALUE, SaslHandshakeRequestData::new),
    API_VERSIONS(18, 0, 4, 3, ApiVersionsRequestData::new),
    CREATE_TOPICS(19, 2, 7, 5, CreateTopicsRequestData::new),
    DELETE_TOPICS(20, 1, 6, 4, DeleteTopicsRequestData::new),
    DELETE_RECORDS(21, 0, 2, 2, DeleteRecordsRequestData::new),
    INIT_PRODUCER_ID(22, 0, 5, 2, InitProducerIdRequestData::new),
    OFFSET_FOR_LEADER_EPOCH(23, 2, 4, 4, OffsetForLeaderEpochRequestData::new),
    ADD_PARTITIONS_TO_TXN(24, 0, 3, 3, AddPartitionsToTxnRequestData::new),
    ADD_OFFSETS_TO_TXN(25, 0, 4, 3, AddOffsetsToTxnRequestData::new),
    END_TXN(26, 0, 5, 3, EndTxnRequestData::new),
    WRITE_TXN_MARKERS(27, 1, 2, 1, WriteTxnMarkersRequestData::new),
    TXN_OFFSET_COMMIT(28, 0, 5, 3, TxnOffsetCommitRequestData::new),
    DESCRIBE_ACLS(29, 1, 3, 2, DescribeAclsRequestData::new),
    CREATE_ACLS(30, 1, 3, 2, CreateAclsRequestData::new),
    DELETE_ACLS(31, 1, 3, 2, DeleteAclsRequestData::new),
    DESCRIBE_CONFIGS(32, 1, 4, 4, DescribeConfigsRequestData::new),
    ALTER_CONFIGS(33, 0, 2, 2, AlterConfigsRequestData::new),
    DESCRIBE_LOG_DIRS(35, 1, 5, 2, DescribeLogDirsRequestData::new),
    SASL_AUTHENTICATE(36, 0, 2, 2, SaslAuthenticateRequestData::new),
    CREATE_PARTITIONS(37, 0, 3, 2, CreatePartitionsRequestData::new),
    DELETE_GROUPS(42, 0, 3, 2, DeleteGroupsRequestData::new),
    INCREMENTAL_ALTER_CONFIGS(44, 0, 1, 1, IncrementalAlterConfigsRequestData::new),
    LIST_PARTITION_REASSIGNMENTS(46, 0, 0, 0, ListPartitionReassignmentsRequestData::new),
    OFFSET_DELETE(47, 0, 0, Short.MAX_VALUE, OffsetDeleteRequestData::new),
    DESCRIBE_CLIENT_QUOTAS(48, 0, 1, 1, DescribeClientQuotasRequestData::new),
    ALTER_CLIENT_QUOTAS(49, 0, 1, 1, AlterClientQuotasRequestData::new),
    DESCRIBE_USER_SCRAM_CREDENTIALS(50, 0, 0, 0, DescribeUserScramCredentialsRequestData::new),
    ALTER_USER_SCRAM_CREDENTIALS(51, 0, 0, 0, AlterUserScramCredentialsRequestData::new),
    DESCRIBE_CLUSTER(60, 0, 2, 0, DescribeClusterRequestData::new),
    DESCRIBE_PRODUCERS(61, 0, 0, 0, DescribeProducersRequestData::new),
    DESCRIBE_TRANSACTIONS(65, 0, 0, 0, DescribeTransactionsRequestData::new),
    LIST_TRANSACTIONS(66, 0, 2, 0, ListTransactionsRequestData::new),
    CONSUMER_GROUP_HEARTBEAT(68, 0, 1, 0, ConsumerGroupHeartbeatRequestData::new),
    CONSUMER_GROUP_DESCRIBE(69, 0, 1, 0, ConsumerGroupDescribeRequestData::new),
    LIST_CONFIG_RESOURCES(74, 0, 1, 0, ListConfigResourcesRequestData::new),
    DESCRIBE_TOPIC_PARTITIONS(75, 0, 0, 0, DescribeTopicPartitionsRequestData::new),
    SHARE_GROUP_HEARTBEAT(76, 1, 1, 0, ShareGroupHeartbeatRequestData::new),
    SHARE_GROUP_DESCRIBE(77, 1, 1, 0, ShareGroupDescribeRequestData::new),
    SHARE_FETCH(78, 1, 2, 0, ShareFetchRequestData::new),
    SHARE_ACKNOWLEDGE(79, 1, 2, 0, ShareAcknowledgeRequestData::new),
    DESCRIBE_SHARE_GROUP_OFFSETS(90, 0, 1, 0, DescribeShareGroupOffsetsRequestData::new),
    ALTER_SHARE_GROUP_OFFSETS(91, 0, 0, 0, AlterShareGroupOffsetsRequestData::new),
    DELETE_SHARE_GROUP_OFFSETS(92, 0, 0, 0, DeleteShareGroupOffsetsRequestData::new);

    public final short key;
    public final short oldest;
    public final short newest;
    private final int flexibleFrom;
    private final Supplier<ApiMessage> request;

    /** @param flexibleFrom version from which on headers have tagged fields */
    KafkaApi(int key, int oldest, int newest, int flexibleFrom, Supplier<ApiMessage> request) {
        this.key = (short) key;
        this.oldest = (short) oldest;
        this.newest = (short) newest;
        this.flexibleFrom = flexibleFrom;
        this.request = request;
    }

    static @Nullable KafkaApi of(short key) {
        for (KafkaApi api : values()) {
            if (api.key == key) {
                return api;
            }
        }
        return null;
    }

    /** Whether responses contain records. */
    public boolean consumes() {
        return this == FETCH || this == SHARE_FETCH;
    }

    /** Whether a short request can have a long response, and can be repeated. */
    public boolean lists() {
        return switch (this) {
            case METADATA,
                    OFFSET_FETCH,
                    DESCRIBE_GROUPS,
                    LIST_GROUPS,
                    DESCRIBE_ACLS,
                    DESCRIBE_CONFIGS,
                    DESCRIBE_LOG_DIRS,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_CLIENT_QUOTAS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS,
                    DESCRIBE_PRODUCERS,
                    DESCRIBE_TRANSACTIONS,
                    LIST_TRANSACTIONS,
                    CONSUMER_GROUP_DESCRIBE,
                    LIST_CONFIG_RESOURCES,
                    DESCRIBE_TOPIC_PARTITIONS,
                    SHARE_GROUP_DESCRIBE,
                    DESCRIBE_SHARE_GROUP_OFFSETS -> true;
            default -> false;
        };
    }

    ApiMessage newRequest() {
        return request.get();
    }

    short requestHeader(short version) {
        return (short) (version >= flexibleFrom ? 2 : 1);
    }

    /** A client that asks for versions does not know yet which header to expect. */
    short responseHeader(short version) {
        return (short) (version >= flexibleFrom && this != API_VERSIONS ? 1 : 0);
    }
}
