import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { DescribeProducerRequest as _holdfast_v1_DescribeProducerRequest, DescribeProducerRequest__Output as _holdfast_v1_DescribeProducerRequest__Output } from '../../holdfast/v1/DescribeProducerRequest';
import type { DescribeProducerResponse as _holdfast_v1_DescribeProducerResponse, DescribeProducerResponse__Output as _holdfast_v1_DescribeProducerResponse__Output } from '../../holdfast/v1/DescribeProducerResponse';
import type { LookupOffsetsRequest as _holdfast_v1_LookupOffsetsRequest, LookupOffsetsRequest__Output as _holdfast_v1_LookupOffsetsRequest__Output } from '../../holdfast/v1/LookupOffsetsRequest';
import type { LookupOffsetsResponse as _holdfast_v1_LookupOffsetsResponse, LookupOffsetsResponse__Output as _holdfast_v1_LookupOffsetsResponse__Output } from '../../holdfast/v1/LookupOffsetsResponse';
import type { OpenProducerRequest as _holdfast_v1_OpenProducerRequest, OpenProducerRequest__Output as _holdfast_v1_OpenProducerRequest__Output } from '../../holdfast/v1/OpenProducerRequest';
import type { OpenProducerResponse as _holdfast_v1_OpenProducerResponse, OpenProducerResponse__Output as _holdfast_v1_OpenProducerResponse__Output } from '../../holdfast/v1/OpenProducerResponse';
import type { PublishBatchesRequest as _holdfast_v1_PublishBatchesRequest, PublishBatchesRequest__Output as _holdfast_v1_PublishBatchesRequest__Output } from '../../holdfast/v1/PublishBatchesRequest';
import type { PublishBatchesResponse as _holdfast_v1_PublishBatchesResponse, PublishBatchesResponse__Output as _holdfast_v1_PublishBatchesResponse__Output } from '../../holdfast/v1/PublishBatchesResponse';
import type { PublishRequest as _holdfast_v1_PublishRequest, PublishRequest__Output as _holdfast_v1_PublishRequest__Output } from '../../holdfast/v1/PublishRequest';
import type { PublishResponse as _holdfast_v1_PublishResponse, PublishResponse__Output as _holdfast_v1_PublishResponse__Output } from '../../holdfast/v1/PublishResponse';
import type { PublishStreamRequest as _holdfast_v1_PublishStreamRequest, PublishStreamRequest__Output as _holdfast_v1_PublishStreamRequest__Output } from '../../holdfast/v1/PublishStreamRequest';
import type { PublishStreamResponse as _holdfast_v1_PublishStreamResponse, PublishStreamResponse__Output as _holdfast_v1_PublishStreamResponse__Output } from '../../holdfast/v1/PublishStreamResponse';
import type { ReadLastValuesRequest as _holdfast_v1_ReadLastValuesRequest, ReadLastValuesRequest__Output as _holdfast_v1_ReadLastValuesRequest__Output } from '../../holdfast/v1/ReadLastValuesRequest';
import type { ReadLastValuesResponse as _holdfast_v1_ReadLastValuesResponse, ReadLastValuesResponse__Output as _holdfast_v1_ReadLastValuesResponse__Output } from '../../holdfast/v1/ReadLastValuesResponse';
import type { ReadRequest as _holdfast_v1_ReadRequest, ReadRequest__Output as _holdfast_v1_ReadRequest__Output } from '../../holdfast/v1/ReadRequest';
import type { ReadResponse as _holdfast_v1_ReadResponse, ReadResponse__Output as _holdfast_v1_ReadResponse__Output } from '../../holdfast/v1/ReadResponse';
import type { ReadStreamRequest as _holdfast_v1_ReadStreamRequest, ReadStreamRequest__Output as _holdfast_v1_ReadStreamRequest__Output } from '../../holdfast/v1/ReadStreamRequest';
import type { ReadStreamResponse as _holdfast_v1_ReadStreamResponse, ReadStreamResponse__Output as _holdfast_v1_ReadStreamResponse__Output } from '../../holdfast/v1/ReadStreamResponse';
/**
 * Appends records to partitions and reads them. Any node takes a unary call and
 * forwards it to the partition's leader; streams go to the node that the routes
 * name.
 */
export interface LogServiceClient extends grpc.Client {
    /**
     * Returns the epoch and the next sequence of a producer in a partition, so that the
     * producer can continue after a restart.
     */
    DescribeProducer(argument: _holdfast_v1_DescribeProducerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    DescribeProducer(argument: _holdfast_v1_DescribeProducerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    DescribeProducer(argument: _holdfast_v1_DescribeProducerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    DescribeProducer(argument: _holdfast_v1_DescribeProducerRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Returns the epoch and the next sequence of a producer in a partition, so that the
     * producer can continue after a restart.
     */
    describeProducer(argument: _holdfast_v1_DescribeProducerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    describeProducer(argument: _holdfast_v1_DescribeProducerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    describeProducer(argument: _holdfast_v1_DescribeProducerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    describeProducer(argument: _holdfast_v1_DescribeProducerRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeProducerResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Turns a position (earliest, latest, a time) into offsets.
     */
    LookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    LookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    LookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    LookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Turns a position (earliest, latest, a time) into offsets.
     */
    lookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    lookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    lookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    lookupOffsets(argument: _holdfast_v1_LookupOffsetsRequest, callback: grpc.requestCallback<_holdfast_v1_LookupOffsetsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Gives a producer its id. With an id retries are safe: a batch that reaches a
     * partition twice is stored once.
     *
     * The cluster forgets a name that was not opened for 30 days, and the oldest names
     * beyond 10,000. A forgotten name gets its old id again, with a higher epoch.
     */
    OpenProducer(argument: _holdfast_v1_OpenProducerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    OpenProducer(argument: _holdfast_v1_OpenProducerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    OpenProducer(argument: _holdfast_v1_OpenProducerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    OpenProducer(argument: _holdfast_v1_OpenProducerRequest, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Gives a producer its id. With an id retries are safe: a batch that reaches a
     * partition twice is stored once.
     *
     * The cluster forgets a name that was not opened for 30 days, and the oldest names
     * beyond 10,000. A forgotten name gets its old id again, with a higher epoch.
     */
    openProducer(argument: _holdfast_v1_OpenProducerRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    openProducer(argument: _holdfast_v1_OpenProducerRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    openProducer(argument: _holdfast_v1_OpenProducerRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    openProducer(argument: _holdfast_v1_OpenProducerRequest, callback: grpc.requestCallback<_holdfast_v1_OpenProducerResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Appends records. Without a partition, each record with a key goes to the
     * partition of its key, and all others together to one partition.
     */
    Publish(argument: _holdfast_v1_PublishRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    Publish(argument: _holdfast_v1_PublishRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    Publish(argument: _holdfast_v1_PublishRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    Publish(argument: _holdfast_v1_PublishRequest, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Appends records. Without a partition, each record with a key goes to the
     * partition of its key, and all others together to one partition.
     */
    publish(argument: _holdfast_v1_PublishRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    publish(argument: _holdfast_v1_PublishRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    publish(argument: _holdfast_v1_PublishRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    publish(argument: _holdfast_v1_PublishRequest, callback: grpc.requestCallback<_holdfast_v1_PublishResponse__Output>): grpc.ClientUnaryCall;
    /**
     * The same as PublishStream, with several batches in each message. It needs less
     * processor time if a client writes small batches to many partitions.
     */
    PublishBatches(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishBatchesRequest, _holdfast_v1_PublishBatchesResponse__Output>;
    PublishBatches(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishBatchesRequest, _holdfast_v1_PublishBatchesResponse__Output>;
    /**
     * The same as PublishStream, with several batches in each message. It needs less
     * processor time if a client writes small batches to many partitions.
     */
    publishBatches(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishBatchesRequest, _holdfast_v1_PublishBatchesResponse__Output>;
    publishBatches(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishBatchesRequest, _holdfast_v1_PublishBatchesResponse__Output>;
    /**
     * Appends encoded batches. Several can be in flight; the responses of each
     * partition come in the order of its requests.
     */
    PublishStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishStreamRequest, _holdfast_v1_PublishStreamResponse__Output>;
    PublishStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishStreamRequest, _holdfast_v1_PublishStreamResponse__Output>;
    /**
     * Appends encoded batches. Several can be in flight; the responses of each
     * partition come in the order of its requests.
     */
    publishStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishStreamRequest, _holdfast_v1_PublishStreamResponse__Output>;
    publishStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_PublishStreamRequest, _holdfast_v1_PublishStreamResponse__Output>;
    /**
     * Reads once. At the end of the log it waits for records, at most `wait`.
     *
     * A read before the start of the log fails with OFFSET_OUT_OF_RANGE, which names the
     * start and the end. A stored batch that cannot be decoded appears as one record
     * without key and value, with the reason in the header holdfast-undecodable.
     */
    Read(argument: _holdfast_v1_ReadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    Read(argument: _holdfast_v1_ReadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    Read(argument: _holdfast_v1_ReadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    Read(argument: _holdfast_v1_ReadRequest, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Reads once. At the end of the log it waits for records, at most `wait`.
     *
     * A read before the start of the log fails with OFFSET_OUT_OF_RANGE, which names the
     * start and the end. A stored batch that cannot be decoded appears as one record
     * without key and value, with the reason in the header holdfast-undecodable.
     */
    read(argument: _holdfast_v1_ReadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    read(argument: _holdfast_v1_ReadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    read(argument: _holdfast_v1_ReadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    read(argument: _holdfast_v1_ReadRequest, callback: grpc.requestCallback<_holdfast_v1_ReadResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Reads the last record of each subject in a partition, in the order of the subjects.
     *
     * The pages lack records that retention or compaction removes meanwhile.
     */
    ReadLastValues(argument: _holdfast_v1_ReadLastValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    ReadLastValues(argument: _holdfast_v1_ReadLastValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    ReadLastValues(argument: _holdfast_v1_ReadLastValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    ReadLastValues(argument: _holdfast_v1_ReadLastValuesRequest, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Reads the last record of each subject in a partition, in the order of the subjects.
     *
     * The pages lack records that retention or compaction removes meanwhile.
     */
    readLastValues(argument: _holdfast_v1_ReadLastValuesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    readLastValues(argument: _holdfast_v1_ReadLastValuesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    readLastValues(argument: _holdfast_v1_ReadLastValuesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    readLastValues(argument: _holdfast_v1_ReadLastValuesRequest, callback: grpc.requestCallback<_holdfast_v1_ReadLastValuesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Reads and follows the log. The node sends only what the client has given
     * credit for.
     */
    ReadStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReadStreamRequest, _holdfast_v1_ReadStreamResponse__Output>;
    ReadStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReadStreamRequest, _holdfast_v1_ReadStreamResponse__Output>;
    /**
     * Reads and follows the log. The node sends only what the client has given
     * credit for.
     */
    readStream(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReadStreamRequest, _holdfast_v1_ReadStreamResponse__Output>;
    readStream(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReadStreamRequest, _holdfast_v1_ReadStreamResponse__Output>;
}
/**
 * Appends records to partitions and reads them. Any node takes a unary call and
 * forwards it to the partition's leader; streams go to the node that the routes
 * name.
 */
export interface LogServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Returns the epoch and the next sequence of a producer in a partition, so that the
     * producer can continue after a restart.
     */
    DescribeProducer: grpc.handleUnaryCall<_holdfast_v1_DescribeProducerRequest__Output, _holdfast_v1_DescribeProducerResponse>;
    /**
     * Turns a position (earliest, latest, a time) into offsets.
     */
    LookupOffsets: grpc.handleUnaryCall<_holdfast_v1_LookupOffsetsRequest__Output, _holdfast_v1_LookupOffsetsResponse>;
    /**
     * Gives a producer its id. With an id retries are safe: a batch that reaches a
     * partition twice is stored once.
     *
     * The cluster forgets a name that was not opened for 30 days, and the oldest names
     * beyond 10,000. A forgotten name gets its old id again, with a higher epoch.
     */
    OpenProducer: grpc.handleUnaryCall<_holdfast_v1_OpenProducerRequest__Output, _holdfast_v1_OpenProducerResponse>;
    /**
     * Appends records. Without a partition, each record with a key goes to the
     * partition of its key, and all others together to one partition.
     */
    Publish: grpc.handleUnaryCall<_holdfast_v1_PublishRequest__Output, _holdfast_v1_PublishResponse>;
    /**
     * The same as PublishStream, with several batches in each message. It needs less
     * processor time if a client writes small batches to many partitions.
     */
    PublishBatches: grpc.handleBidiStreamingCall<_holdfast_v1_PublishBatchesRequest__Output, _holdfast_v1_PublishBatchesResponse>;
    /**
     * Appends encoded batches. Several can be in flight; the responses of each
     * partition come in the order of its requests.
     */
    PublishStream: grpc.handleBidiStreamingCall<_holdfast_v1_PublishStreamRequest__Output, _holdfast_v1_PublishStreamResponse>;
    /**
     * Reads once. At the end of the log it waits for records, at most `wait`.
     *
     * A read before the start of the log fails with OFFSET_OUT_OF_RANGE, which names the
     * start and the end. A stored batch that cannot be decoded appears as one record
     * without key and value, with the reason in the header holdfast-undecodable.
     */
    Read: grpc.handleUnaryCall<_holdfast_v1_ReadRequest__Output, _holdfast_v1_ReadResponse>;
    /**
     * Reads the last record of each subject in a partition, in the order of the subjects.
     *
     * The pages lack records that retention or compaction removes meanwhile.
     */
    ReadLastValues: grpc.handleUnaryCall<_holdfast_v1_ReadLastValuesRequest__Output, _holdfast_v1_ReadLastValuesResponse>;
    /**
     * Reads and follows the log. The node sends only what the client has given
     * credit for.
     */
    ReadStream: grpc.handleBidiStreamingCall<_holdfast_v1_ReadStreamRequest__Output, _holdfast_v1_ReadStreamResponse>;
}
export interface LogServiceDefinition extends grpc.ServiceDefinition {
    DescribeProducer: MethodDefinition<_holdfast_v1_DescribeProducerRequest, _holdfast_v1_DescribeProducerResponse, _holdfast_v1_DescribeProducerRequest__Output, _holdfast_v1_DescribeProducerResponse__Output>;
    LookupOffsets: MethodDefinition<_holdfast_v1_LookupOffsetsRequest, _holdfast_v1_LookupOffsetsResponse, _holdfast_v1_LookupOffsetsRequest__Output, _holdfast_v1_LookupOffsetsResponse__Output>;
    OpenProducer: MethodDefinition<_holdfast_v1_OpenProducerRequest, _holdfast_v1_OpenProducerResponse, _holdfast_v1_OpenProducerRequest__Output, _holdfast_v1_OpenProducerResponse__Output>;
    Publish: MethodDefinition<_holdfast_v1_PublishRequest, _holdfast_v1_PublishResponse, _holdfast_v1_PublishRequest__Output, _holdfast_v1_PublishResponse__Output>;
    PublishBatches: MethodDefinition<_holdfast_v1_PublishBatchesRequest, _holdfast_v1_PublishBatchesResponse, _holdfast_v1_PublishBatchesRequest__Output, _holdfast_v1_PublishBatchesResponse__Output>;
    PublishStream: MethodDefinition<_holdfast_v1_PublishStreamRequest, _holdfast_v1_PublishStreamResponse, _holdfast_v1_PublishStreamRequest__Output, _holdfast_v1_PublishStreamResponse__Output>;
    Read: MethodDefinition<_holdfast_v1_ReadRequest, _holdfast_v1_ReadResponse, _holdfast_v1_ReadRequest__Output, _holdfast_v1_ReadResponse__Output>;
    ReadLastValues: MethodDefinition<_holdfast_v1_ReadLastValuesRequest, _holdfast_v1_ReadLastValuesResponse, _holdfast_v1_ReadLastValuesRequest__Output, _holdfast_v1_ReadLastValuesResponse__Output>;
    ReadStream: MethodDefinition<_holdfast_v1_ReadStreamRequest, _holdfast_v1_ReadStreamResponse, _holdfast_v1_ReadStreamRequest__Output, _holdfast_v1_ReadStreamResponse__Output>;
}
