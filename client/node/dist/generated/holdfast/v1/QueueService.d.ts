import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { PollRequest as _holdfast_v1_PollRequest, PollRequest__Output as _holdfast_v1_PollRequest__Output } from '../../holdfast/v1/PollRequest';
import type { PollResponse as _holdfast_v1_PollResponse, PollResponse__Output as _holdfast_v1_PollResponse__Output } from '../../holdfast/v1/PollResponse';
import type { ReceiveRequest as _holdfast_v1_ReceiveRequest, ReceiveRequest__Output as _holdfast_v1_ReceiveRequest__Output } from '../../holdfast/v1/ReceiveRequest';
import type { ReceiveResponse as _holdfast_v1_ReceiveResponse, ReceiveResponse__Output as _holdfast_v1_ReceiveResponse__Output } from '../../holdfast/v1/ReceiveResponse';
import type { SettleRequest as _holdfast_v1_SettleRequest, SettleRequest__Output as _holdfast_v1_SettleRequest__Output } from '../../holdfast/v1/SettleRequest';
import type { SettleResponse as _holdfast_v1_SettleResponse, SettleResponse__Output as _holdfast_v1_SettleResponse__Output } from '../../holdfast/v1/SettleResponse';
/**
 * Delivers the records of a topic to the members of a queue group. Each record is
 * leased to one member at a time, until a member settles it. Any node takes any
 * request.
 *
 * To create a group, call QueueGroupService.CreateQueueGroup, or set `create_with`
 * in a poll. docs/guide/guarantees.md has the guarantees.
 */
export interface QueueServiceClient extends grpc.Client {
    /**
     * Leases records. If there are none, it waits for them, at most `wait`.
     *
     * While the leader searches a long backlog for a filter or for priorities, the call can
     * take 5 s more, and then fails with UNAVAILABLE; the search continues. If the caller
     * has disconnected, the node releases the records. For 15 minutes after a member's
     * lease has expired, other waiting members learn of ready records 200 ms before it.
     */
    Poll(argument: _holdfast_v1_PollRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    Poll(argument: _holdfast_v1_PollRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    Poll(argument: _holdfast_v1_PollRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    Poll(argument: _holdfast_v1_PollRequest, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Leases records. If there are none, it waits for them, at most `wait`.
     *
     * While the leader searches a long backlog for a filter or for priorities, the call can
     * take 5 s more, and then fails with UNAVAILABLE; the search continues. If the caller
     * has disconnected, the node releases the records. For 15 minutes after a member's
     * lease has expired, other waiting members learn of ready records 200 ms before it.
     */
    poll(argument: _holdfast_v1_PollRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    poll(argument: _holdfast_v1_PollRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    poll(argument: _holdfast_v1_PollRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    poll(argument: _holdfast_v1_PollRequest, callback: grpc.requestCallback<_holdfast_v1_PollResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Poll and Settle on one stream. The node leases only as many records as the client
     * has given credit for. When the client ends its side of the stream, the node leases
     * nothing more, sends what it has leased before, and ends the stream. To release
     * these records, use Settle, or another stream without credit.
     */
    Receive(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReceiveRequest, _holdfast_v1_ReceiveResponse__Output>;
    Receive(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReceiveRequest, _holdfast_v1_ReceiveResponse__Output>;
    /**
     * Poll and Settle on one stream. The node leases only as many records as the client
     * has given credit for. When the client ends its side of the stream, the node leases
     * nothing more, sends what it has leased before, and ends the stream. To release
     * these records, use Settle, or another stream without credit.
     */
    receive(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReceiveRequest, _holdfast_v1_ReceiveResponse__Output>;
    receive(options?: grpc.CallOptions): grpc.ClientDuplexStream<_holdfast_v1_ReceiveRequest, _holdfast_v1_ReceiveResponse__Output>;
    /**
     * Accepts, releases, retries or rejects leased records, or extends their leases. It
     * takes effect only while the lease is live.
     */
    Settle(argument: _holdfast_v1_SettleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    Settle(argument: _holdfast_v1_SettleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    Settle(argument: _holdfast_v1_SettleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    Settle(argument: _holdfast_v1_SettleRequest, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Accepts, releases, retries or rejects leased records, or extends their leases. It
     * takes effect only while the lease is live.
     */
    settle(argument: _holdfast_v1_SettleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    settle(argument: _holdfast_v1_SettleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    settle(argument: _holdfast_v1_SettleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
    settle(argument: _holdfast_v1_SettleRequest, callback: grpc.requestCallback<_holdfast_v1_SettleResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * Delivers the records of a topic to the members of a queue group. Each record is
 * leased to one member at a time, until a member settles it. Any node takes any
 * request.
 *
 * To create a group, call QueueGroupService.CreateQueueGroup, or set `create_with`
 * in a poll. docs/guide/guarantees.md has the guarantees.
 */
export interface QueueServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Leases records. If there are none, it waits for them, at most `wait`.
     *
     * While the leader searches a long backlog for a filter or for priorities, the call can
     * take 5 s more, and then fails with UNAVAILABLE; the search continues. If the caller
     * has disconnected, the node releases the records. For 15 minutes after a member's
     * lease has expired, other waiting members learn of ready records 200 ms before it.
     */
    Poll: grpc.handleUnaryCall<_holdfast_v1_PollRequest__Output, _holdfast_v1_PollResponse>;
    /**
     * Poll and Settle on one stream. The node leases only as many records as the client
     * has given credit for. When the client ends its side of the stream, the node leases
     * nothing more, sends what it has leased before, and ends the stream. To release
     * these records, use Settle, or another stream without credit.
     */
    Receive: grpc.handleBidiStreamingCall<_holdfast_v1_ReceiveRequest__Output, _holdfast_v1_ReceiveResponse>;
    /**
     * Accepts, releases, retries or rejects leased records, or extends their leases. It
     * takes effect only while the lease is live.
     */
    Settle: grpc.handleUnaryCall<_holdfast_v1_SettleRequest__Output, _holdfast_v1_SettleResponse>;
}
export interface QueueServiceDefinition extends grpc.ServiceDefinition {
    Poll: MethodDefinition<_holdfast_v1_PollRequest, _holdfast_v1_PollResponse, _holdfast_v1_PollRequest__Output, _holdfast_v1_PollResponse__Output>;
    Receive: MethodDefinition<_holdfast_v1_ReceiveRequest, _holdfast_v1_ReceiveResponse, _holdfast_v1_ReceiveRequest__Output, _holdfast_v1_ReceiveResponse__Output>;
    Settle: MethodDefinition<_holdfast_v1_SettleRequest, _holdfast_v1_SettleResponse, _holdfast_v1_SettleRequest__Output, _holdfast_v1_SettleResponse__Output>;
}
