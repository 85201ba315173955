import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { PublishMessagesRequest as _holdfast_v1_PublishMessagesRequest, PublishMessagesRequest__Output as _holdfast_v1_PublishMessagesRequest__Output } from '../../holdfast/v1/PublishMessagesRequest';
import type { PublishMessagesResponse as _holdfast_v1_PublishMessagesResponse, PublishMessagesResponse__Output as _holdfast_v1_PublishMessagesResponse__Output } from '../../holdfast/v1/PublishMessagesResponse';
import type { RequestReplyRequest as _holdfast_v1_RequestReplyRequest, RequestReplyRequest__Output as _holdfast_v1_RequestReplyRequest__Output } from '../../holdfast/v1/RequestReplyRequest';
import type { RequestReplyResponse as _holdfast_v1_RequestReplyResponse, RequestReplyResponse__Output as _holdfast_v1_RequestReplyResponse__Output } from '../../holdfast/v1/RequestReplyResponse';
import type { SubscribeRequest as _holdfast_v1_SubscribeRequest, SubscribeRequest__Output as _holdfast_v1_SubscribeRequest__Output } from '../../holdfast/v1/SubscribeRequest';
import type { SubscribeResponse as _holdfast_v1_SubscribeResponse, SubscribeResponse__Output as _holdfast_v1_SubscribeResponse__Output } from '../../holdfast/v1/SubscribeResponse';
/**
 * Publish and subscribe. A subject is a list of tokens with dots between them, such as
 * orders.eu.created. In a filter, * stands for one token, and > at the end for one or
 * more. A subject has at most one home: the topic that claims it, and stores its
 * messages. Without a home, only the present subscribers get a message. Any node takes
 * any call.
 */
export interface SubjectServiceClient extends grpc.Client {
    /**
     * Stores each message in the home of its subject, if there is one, and sends it to
     * the live subscribers.
     *
     * It stores first, so live subscribers get no refused message. A scheduled message
     * needs a home. The node repeats a write for 30 s, for 30 minutes while the partition
     * awaits its activation, and for 5 s when the node stops. It
     * removes the headers holdfast-subject and holdfast-reply-to. A node without a majority
     * refuses all but requests and replies. Bound queues also get a message whose id is a
     * duplicate.
     */
    PublishMessages(argument: _holdfast_v1_PublishMessagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    PublishMessages(argument: _holdfast_v1_PublishMessagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    PublishMessages(argument: _holdfast_v1_PublishMessagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    PublishMessages(argument: _holdfast_v1_PublishMessagesRequest, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Stores each message in the home of its subject, if there is one, and sends it to
     * the live subscribers.
     *
     * It stores first, so live subscribers get no refused message. A scheduled message
     * needs a home. The node repeats a write for 30 s, for 30 minutes while the partition
     * awaits its activation, and for 5 s when the node stops. It
     * removes the headers holdfast-subject and holdfast-reply-to. A node without a majority
     * refuses all but requests and replies. Bound queues also get a message whose id is a
     * duplicate.
     */
    publishMessages(argument: _holdfast_v1_PublishMessagesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    publishMessages(argument: _holdfast_v1_PublishMessagesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    publishMessages(argument: _holdfast_v1_PublishMessagesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    publishMessages(argument: _holdfast_v1_PublishMessagesRequest, callback: grpc.requestCallback<_holdfast_v1_PublishMessagesResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Publishes a message with a new subject as its reply_to, and waits for the first
     * message to that subject. Fails at once with NO_RESPONDERS if the subject has no home
     * and nobody has subscribed.
     */
    RequestReply(argument: _holdfast_v1_RequestReplyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    RequestReply(argument: _holdfast_v1_RequestReplyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    RequestReply(argument: _holdfast_v1_RequestReplyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    RequestReply(argument: _holdfast_v1_RequestReplyRequest, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Publishes a message with a new subject as its reply_to, and waits for the first
     * message to that subject. Fails at once with NO_RESPONDERS if the subject has no home
     * and nobody has subscribed.
     */
    requestReply(argument: _holdfast_v1_RequestReplyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    requestReply(argument: _holdfast_v1_RequestReplyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    requestReply(argument: _holdfast_v1_RequestReplyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    requestReply(argument: _holdfast_v1_RequestReplyRequest, callback: grpc.requestCallback<_holdfast_v1_RequestReplyResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Sends the messages that match, until the client cancels the call. The first
     * response has `subscribed`.
     */
    Subscribe(argument: _holdfast_v1_SubscribeRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_SubscribeResponse__Output>;
    Subscribe(argument: _holdfast_v1_SubscribeRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_SubscribeResponse__Output>;
    /**
     * Sends the messages that match, until the client cancels the call. The first
     * response has `subscribed`.
     */
    subscribe(argument: _holdfast_v1_SubscribeRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_SubscribeResponse__Output>;
    subscribe(argument: _holdfast_v1_SubscribeRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_SubscribeResponse__Output>;
}
/**
 * Publish and subscribe. A subject is a list of tokens with dots between them, such as
 * orders.eu.created. In a filter, * stands for one token, and > at the end for one or
 * more. A subject has at most one home: the topic that claims it, and stores its
 * messages. Without a home, only the present subscribers get a message. Any node takes
 * any call.
 */
export interface SubjectServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Stores each message in the home of its subject, if there is one, and sends it to
     * the live subscribers.
     *
     * It stores first, so live subscribers get no refused message. A scheduled message
     * needs a home. The node repeats a write for 30 s, for 30 minutes while the partition
     * awaits its activation, and for 5 s when the node stops. It
     * removes the headers holdfast-subject and holdfast-reply-to. A node without a majority
     * refuses all but requests and replies. Bound queues also get a message whose id is a
     * duplicate.
     */
    PublishMessages: grpc.handleUnaryCall<_holdfast_v1_PublishMessagesRequest__Output, _holdfast_v1_PublishMessagesResponse>;
    /**
     * Publishes a message with a new subject as its reply_to, and waits for the first
     * message to that subject. Fails at once with NO_RESPONDERS if the subject has no home
     * and nobody has subscribed.
     */
    RequestReply: grpc.handleUnaryCall<_holdfast_v1_RequestReplyRequest__Output, _holdfast_v1_RequestReplyResponse>;
    /**
     * Sends the messages that match, until the client cancels the call. The first
     * response has `subscribed`.
     */
    Subscribe: grpc.handleServerStreamingCall<_holdfast_v1_SubscribeRequest__Output, _holdfast_v1_SubscribeResponse>;
}
export interface SubjectServiceDefinition extends grpc.ServiceDefinition {
    PublishMessages: MethodDefinition<_holdfast_v1_PublishMessagesRequest, _holdfast_v1_PublishMessagesResponse, _holdfast_v1_PublishMessagesRequest__Output, _holdfast_v1_PublishMessagesResponse__Output>;
    RequestReply: MethodDefinition<_holdfast_v1_RequestReplyRequest, _holdfast_v1_RequestReplyResponse, _holdfast_v1_RequestReplyRequest__Output, _holdfast_v1_RequestReplyResponse__Output>;
    Subscribe: MethodDefinition<_holdfast_v1_SubscribeRequest, _holdfast_v1_SubscribeResponse, _holdfast_v1_SubscribeRequest__Output, _holdfast_v1_SubscribeResponse__Output>;
}
