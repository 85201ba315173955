import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { ConsumeRequest as _holdfast_v1_ConsumeRequest, ConsumeRequest__Output as _holdfast_v1_ConsumeRequest__Output } from '../../holdfast/v1/ConsumeRequest';
import type { ConsumeResponse as _holdfast_v1_ConsumeResponse, ConsumeResponse__Output as _holdfast_v1_ConsumeResponse__Output } from '../../holdfast/v1/ConsumeResponse';
import type { FollowRequest as _holdfast_v1_FollowRequest, FollowRequest__Output as _holdfast_v1_FollowRequest__Output } from '../../holdfast/v1/FollowRequest';
import type { FollowResponse as _holdfast_v1_FollowResponse, FollowResponse__Output as _holdfast_v1_FollowResponse__Output } from '../../holdfast/v1/FollowResponse';
import type { ProduceRequest as _holdfast_v1_ProduceRequest, ProduceRequest__Output as _holdfast_v1_ProduceRequest__Output } from '../../holdfast/v1/ProduceRequest';
import type { ProduceResponse as _holdfast_v1_ProduceResponse, ProduceResponse__Output as _holdfast_v1_ProduceResponse__Output } from '../../holdfast/v1/ProduceResponse';
/**
 * Writes and reads whole topics, for clients that know no partitions and no leaders.
 * Any node takes any call.
 *
 * All calls have one rule for failures. Repeat the call, on the next node, if its code is
 * UNAVAILABLE, UNKNOWN, DEADLINE_EXCEEDED, or CANCELLED without your request, or if it
 * has a google.rpc.RetryInfo. Report other failures to the application.
 */
export interface RecordServiceClient extends grpc.Client {
    /**
     * Makes the caller a member of a consumer group while the stream is open. The node sends
     * the heartbeats, delivers the records of the member's partitions, and commits what the
     * client acknowledges. It hands a partition to another member when the client has
     * acknowledged the records that it got from it.
     *
     * To leave, close your side of the stream. The node commits, leaves the group and ends
     * the stream. The group delivers all records without a commit again. So when the
     * stream fails, drop the records that you have not processed yet.
     *
     * Read the responses as they arrive, or a failure waits behind records. The node sends
     * at most 8 MiB of records without an acknowledgement, plus one response. Begin no
     * record while the stream has been silent for over 5 s, because the node may be gone.
     *
     * To commit in a transaction, call CommitOffsets with it, with the `member_id` and the
     * `ownership_epoch`. Acknowledge the records only after the transaction has committed.
     */
    Consume(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ConsumeRequest, _holdfast_v1_ConsumeResponse__Output>;
    Consume(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ConsumeRequest, _holdfast_v1_ConsumeResponse__Output>;
    /**
     * Makes the caller a member of a consumer group while the stream is open. The node sends
     * the heartbeats, delivers the records of the member's partitions, and commits what the
     * client acknowledges. It hands a partition to another member when the client has
     * acknowledged the records that it got from it.
     *
     * To leave, close your side of the stream. The node commits, leaves the group and ends
     * the stream. The group delivers all records without a commit again. So when the
     * stream fails, drop the records that you have not processed yet.
     *
     * Read the responses as they arrive, or a failure waits behind records. The node sends
     * at most 8 MiB of records without an acknowledgement, plus one response. Begin no
     * record while the stream has been silent for over 5 s, because the node may be gone.
     *
     * To commit in a transaction, call CommitOffsets with it, with the `member_id` and the
     * `ownership_epoch`. Acknowledge the records only after the transaction has committed.
     */
    consume(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ConsumeRequest, _holdfast_v1_ConsumeResponse__Output>;
    consume(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ConsumeRequest, _holdfast_v1_ConsumeResponse__Output>;
    /**
     * Reads a topic and follows it, also into new partitions. The records of a key come in
     * order. The node reads only as fast as the client does.
     */
    Follow(argument: _holdfast_v1_FollowRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_FollowResponse__Output>;
    Follow(argument: _holdfast_v1_FollowRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_FollowResponse__Output>;
    /**
     * Reads a topic and follows it, also into new partitions. The records of a key come in
     * order. The node reads only as fast as the client does.
     */
    follow(argument: _holdfast_v1_FollowRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_FollowResponse__Output>;
    follow(argument: _holdfast_v1_FollowRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_FollowResponse__Output>;
    /**
     * Stores each record once, and the records of a key in order, also while partitions are
     * added. A producer writes to one topic, and has one request in progress:
     *
     * 1. Send the records that wait, with the next `sequence` and the latest `producer`.
     * 2. If the call fails, send the same request with `is_retry`.
     * 3. Keep the `producer` of the response. Put the records with `send_again` before all
     * others that wait. The other results are final.
     *
     * To give up on a request, go on with the next sequence. Its records may be stored, but
     * not after later records of their keys. The outcome of a failed call is that of one
     * attempt: the records are certainly not stored only if each attempt says so.
     */
    Produce(argument: _holdfast_v1_ProduceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    Produce(argument: _holdfast_v1_ProduceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    Produce(argument: _holdfast_v1_ProduceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    Produce(argument: _holdfast_v1_ProduceRequest, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Stores each record once, and the records of a key in order, also while partitions are
     * added. A producer writes to one topic, and has one request in progress:
     *
     * 1. Send the records that wait, with the next `sequence` and the latest `producer`.
     * 2. If the call fails, send the same request with `is_retry`.
     * 3. Keep the `producer` of the response. Put the records with `send_again` before all
     * others that wait. The other results are final.
     *
     * To give up on a request, go on with the next sequence. Its records may be stored, but
     * not after later records of their keys. The outcome of a failed call is that of one
     * attempt: the records are certainly not stored only if each attempt says so.
     */
    produce(argument: _holdfast_v1_ProduceRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    produce(argument: _holdfast_v1_ProduceRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    produce(argument: _holdfast_v1_ProduceRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
    produce(argument: _holdfast_v1_ProduceRequest, callback: grpc.requestCallback<_holdfast_v1_ProduceResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * Writes and reads whole topics, for clients that know no partitions and no leaders.
 * Any node takes any call.
 *
 * All calls have one rule for failures. Repeat the call, on the next node, if its code is
 * UNAVAILABLE, UNKNOWN, DEADLINE_EXCEEDED, or CANCELLED without your request, or if it
 * has a google.rpc.RetryInfo. Report other failures to the application.
 */
export interface RecordServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Makes the caller a member of a consumer group while the stream is open. The node sends
     * the heartbeats, delivers the records of the member's partitions, and commits what the
     * client acknowledges. It hands a partition to another member when the client has
     * acknowledged the records that it got from it.
     *
     * To leave, close your side of the stream. The node commits, leaves the group and ends
     * the stream. The group delivers all records without a commit again. So when the
     * stream fails, drop the records that you have not processed yet.
     *
     * Read the responses as they arrive, or a failure waits behind records. The node sends
     * at most 8 MiB of records without an acknowledgement, plus one response. Begin no
     * record while the stream has been silent for over 5 s, because the node may be gone.
     *
     * To commit in a transaction, call CommitOffsets with it, with the `member_id` and the
     * `ownership_epoch`. Acknowledge the records only after the transaction has committed.
     */
    Consume: grpc.handleBidiStreamingCall<_holdfast_v1_ConsumeRequest__Output, _holdfast_v1_ConsumeResponse>;
    /**
     * Reads a topic and follows it, also into new partitions. The records of a key come in
     * order. The node reads only as fast as the client does.
     */
    Follow: grpc.handleServerStreamingCall<_holdfast_v1_FollowRequest__Output, _holdfast_v1_FollowResponse>;
    /**
     * Stores each record once, and the records of a key in order, also while partitions are
     * added. A producer writes to one topic, and has one request in progress:
     *
     * 1. Send the records that wait, with the next `sequence` and the latest `producer`.
     * 2. If the call fails, send the same request with `is_retry`.
     * 3. Keep the `producer` of the response. Put the records with `send_again` before all
     * others that wait. The other results are final.
     *
     * To give up on a request, go on with the next sequence. Its records may be stored, but
     * not after later records of their keys. The outcome of a failed call is that of one
     * attempt: the records are certainly not stored only if each attempt says so.
     */
    Produce: grpc.handleUnaryCall<_holdfast_v1_ProduceRequest__Output, _holdfast_v1_ProduceResponse>;
}
export interface RecordServiceDefinition extends grpc.ServiceDefinition {
    Consume: MethodDefinition<_holdfast_v1_ConsumeRequest, _holdfast_v1_ConsumeResponse, _holdfast_v1_ConsumeRequest__Output, _holdfast_v1_ConsumeResponse__Output>;
    Follow: MethodDefinition<_holdfast_v1_FollowRequest, _holdfast_v1_FollowResponse, _holdfast_v1_FollowRequest__Output, _holdfast_v1_FollowResponse__Output>;
    Produce: MethodDefinition<_holdfast_v1_ProduceRequest, _holdfast_v1_ProduceResponse, _holdfast_v1_ProduceRequest__Output, _holdfast_v1_ProduceResponse__Output>;
}
