import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { CreateTopicRequest as _holdfast_v1_CreateTopicRequest, CreateTopicRequest__Output as _holdfast_v1_CreateTopicRequest__Output } from '../../holdfast/v1/CreateTopicRequest';
import type { CreateTopicResponse as _holdfast_v1_CreateTopicResponse, CreateTopicResponse__Output as _holdfast_v1_CreateTopicResponse__Output } from '../../holdfast/v1/CreateTopicResponse';
import type { DeleteTopicRequest as _holdfast_v1_DeleteTopicRequest, DeleteTopicRequest__Output as _holdfast_v1_DeleteTopicRequest__Output } from '../../holdfast/v1/DeleteTopicRequest';
import type { DeleteTopicResponse as _holdfast_v1_DeleteTopicResponse, DeleteTopicResponse__Output as _holdfast_v1_DeleteTopicResponse__Output } from '../../holdfast/v1/DeleteTopicResponse';
import type { GetTopicRequest as _holdfast_v1_GetTopicRequest, GetTopicRequest__Output as _holdfast_v1_GetTopicRequest__Output } from '../../holdfast/v1/GetTopicRequest';
import type { GetTopicResponse as _holdfast_v1_GetTopicResponse, GetTopicResponse__Output as _holdfast_v1_GetTopicResponse__Output } from '../../holdfast/v1/GetTopicResponse';
import type { ListTopicsRequest as _holdfast_v1_ListTopicsRequest, ListTopicsRequest__Output as _holdfast_v1_ListTopicsRequest__Output } from '../../holdfast/v1/ListTopicsRequest';
import type { ListTopicsResponse as _holdfast_v1_ListTopicsResponse, ListTopicsResponse__Output as _holdfast_v1_ListTopicsResponse__Output } from '../../holdfast/v1/ListTopicsResponse';
import type { TrimTopicRequest as _holdfast_v1_TrimTopicRequest, TrimTopicRequest__Output as _holdfast_v1_TrimTopicRequest__Output } from '../../holdfast/v1/TrimTopicRequest';
import type { TrimTopicResponse as _holdfast_v1_TrimTopicResponse, TrimTopicResponse__Output as _holdfast_v1_TrimTopicResponse__Output } from '../../holdfast/v1/TrimTopicResponse';
import type { UpdateTopicRequest as _holdfast_v1_UpdateTopicRequest, UpdateTopicRequest__Output as _holdfast_v1_UpdateTopicRequest__Output } from '../../holdfast/v1/UpdateTopicRequest';
import type { UpdateTopicResponse as _holdfast_v1_UpdateTopicResponse, UpdateTopicResponse__Output as _holdfast_v1_UpdateTopicResponse__Output } from '../../holdfast/v1/UpdateTopicResponse';
/**
 * Creates, changes and deletes topics. Any node takes any request.
 */
export interface TopicServiceClient extends grpc.Client {
    CreateTopic(argument: _holdfast_v1_CreateTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    CreateTopic(argument: _holdfast_v1_CreateTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    CreateTopic(argument: _holdfast_v1_CreateTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    CreateTopic(argument: _holdfast_v1_CreateTopicRequest, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    createTopic(argument: _holdfast_v1_CreateTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    createTopic(argument: _holdfast_v1_CreateTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    createTopic(argument: _holdfast_v1_CreateTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    createTopic(argument: _holdfast_v1_CreateTopicRequest, callback: grpc.requestCallback<_holdfast_v1_CreateTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the topic and all its records. This cannot be undone.
     */
    DeleteTopic(argument: _holdfast_v1_DeleteTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    DeleteTopic(argument: _holdfast_v1_DeleteTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    DeleteTopic(argument: _holdfast_v1_DeleteTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    DeleteTopic(argument: _holdfast_v1_DeleteTopicRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the topic and all its records. This cannot be undone.
     */
    deleteTopic(argument: _holdfast_v1_DeleteTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    deleteTopic(argument: _holdfast_v1_DeleteTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    deleteTopic(argument: _holdfast_v1_DeleteTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    deleteTopic(argument: _holdfast_v1_DeleteTopicRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Set `linearizable` for work that must cover all partitions. Backups, seeks, purges
     * and reads of a whole topic do so, and therefore need a majority for the metadata.
     */
    GetTopic(argument: _holdfast_v1_GetTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    GetTopic(argument: _holdfast_v1_GetTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    GetTopic(argument: _holdfast_v1_GetTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    GetTopic(argument: _holdfast_v1_GetTopicRequest, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Set `linearizable` for work that must cover all partitions. Backups, seeks, purges
     * and reads of a whole topic do so, and therefore need a majority for the metadata.
     */
    getTopic(argument: _holdfast_v1_GetTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    getTopic(argument: _holdfast_v1_GetTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    getTopic(argument: _holdfast_v1_GetTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    getTopic(argument: _holdfast_v1_GetTopicRequest, callback: grpc.requestCallback<_holdfast_v1_GetTopicResponse__Output>): grpc.ClientUnaryCall;
    ListTopics(argument: _holdfast_v1_ListTopicsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    ListTopics(argument: _holdfast_v1_ListTopicsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    ListTopics(argument: _holdfast_v1_ListTopicsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    ListTopics(argument: _holdfast_v1_ListTopicsRequest, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    listTopics(argument: _holdfast_v1_ListTopicsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    listTopics(argument: _holdfast_v1_ListTopicsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    listTopics(argument: _holdfast_v1_ListTopicsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    listTopics(argument: _holdfast_v1_ListTopicsRequest, callback: grpc.requestCallback<_holdfast_v1_ListTopicsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the records of a partition before an offset.
     */
    TrimTopic(argument: _holdfast_v1_TrimTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    TrimTopic(argument: _holdfast_v1_TrimTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    TrimTopic(argument: _holdfast_v1_TrimTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    TrimTopic(argument: _holdfast_v1_TrimTopicRequest, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the records of a partition before an offset.
     */
    trimTopic(argument: _holdfast_v1_TrimTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    trimTopic(argument: _holdfast_v1_TrimTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    trimTopic(argument: _holdfast_v1_TrimTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    trimTopic(argument: _holdfast_v1_TrimTopicRequest, callback: grpc.requestCallback<_holdfast_v1_TrimTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Changes settings of a topic, all or none. They take effect within seconds; replicas
     * are copied or deleted in the background.
     */
    UpdateTopic(argument: _holdfast_v1_UpdateTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    UpdateTopic(argument: _holdfast_v1_UpdateTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    UpdateTopic(argument: _holdfast_v1_UpdateTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    UpdateTopic(argument: _holdfast_v1_UpdateTopicRequest, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Changes settings of a topic, all or none. They take effect within seconds; replicas
     * are copied or deleted in the background.
     */
    updateTopic(argument: _holdfast_v1_UpdateTopicRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    updateTopic(argument: _holdfast_v1_UpdateTopicRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    updateTopic(argument: _holdfast_v1_UpdateTopicRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
    updateTopic(argument: _holdfast_v1_UpdateTopicRequest, callback: grpc.requestCallback<_holdfast_v1_UpdateTopicResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * Creates, changes and deletes topics. Any node takes any request.
 */
export interface TopicServiceHandlers extends grpc.UntypedServiceImplementation {
    CreateTopic: grpc.handleUnaryCall<_holdfast_v1_CreateTopicRequest__Output, _holdfast_v1_CreateTopicResponse>;
    /**
     * Deletes the topic and all its records. This cannot be undone.
     */
    DeleteTopic: grpc.handleUnaryCall<_holdfast_v1_DeleteTopicRequest__Output, _holdfast_v1_DeleteTopicResponse>;
    /**
     * Set `linearizable` for work that must cover all partitions. Backups, seeks, purges
     * and reads of a whole topic do so, and therefore need a majority for the metadata.
     */
    GetTopic: grpc.handleUnaryCall<_holdfast_v1_GetTopicRequest__Output, _holdfast_v1_GetTopicResponse>;
    ListTopics: grpc.handleUnaryCall<_holdfast_v1_ListTopicsRequest__Output, _holdfast_v1_ListTopicsResponse>;
    /**
     * Deletes the records of a partition before an offset.
     */
    TrimTopic: grpc.handleUnaryCall<_holdfast_v1_TrimTopicRequest__Output, _holdfast_v1_TrimTopicResponse>;
    /**
     * Changes settings of a topic, all or none. They take effect within seconds; replicas
     * are copied or deleted in the background.
     */
    UpdateTopic: grpc.handleUnaryCall<_holdfast_v1_UpdateTopicRequest__Output, _holdfast_v1_UpdateTopicResponse>;
}
export interface TopicServiceDefinition extends grpc.ServiceDefinition {
    CreateTopic: MethodDefinition<_holdfast_v1_CreateTopicRequest, _holdfast_v1_CreateTopicResponse, _holdfast_v1_CreateTopicRequest__Output, _holdfast_v1_CreateTopicResponse__Output>;
    DeleteTopic: MethodDefinition<_holdfast_v1_DeleteTopicRequest, _holdfast_v1_DeleteTopicResponse, _holdfast_v1_DeleteTopicRequest__Output, _holdfast_v1_DeleteTopicResponse__Output>;
    GetTopic: MethodDefinition<_holdfast_v1_GetTopicRequest, _holdfast_v1_GetTopicResponse, _holdfast_v1_GetTopicRequest__Output, _holdfast_v1_GetTopicResponse__Output>;
    ListTopics: MethodDefinition<_holdfast_v1_ListTopicsRequest, _holdfast_v1_ListTopicsResponse, _holdfast_v1_ListTopicsRequest__Output, _holdfast_v1_ListTopicsResponse__Output>;
    TrimTopic: MethodDefinition<_holdfast_v1_TrimTopicRequest, _holdfast_v1_TrimTopicResponse, _holdfast_v1_TrimTopicRequest__Output, _holdfast_v1_TrimTopicResponse__Output>;
    UpdateTopic: MethodDefinition<_holdfast_v1_UpdateTopicRequest, _holdfast_v1_UpdateTopicResponse, _holdfast_v1_UpdateTopicRequest__Output, _holdfast_v1_UpdateTopicResponse__Output>;
}
