import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { CommitOffsetsRequest as _holdfast_v1_CommitOffsetsRequest, CommitOffsetsRequest__Output as _holdfast_v1_CommitOffsetsRequest__Output } from '../../holdfast/v1/CommitOffsetsRequest';
import type { CommitOffsetsResponse as _holdfast_v1_CommitOffsetsResponse, CommitOffsetsResponse__Output as _holdfast_v1_CommitOffsetsResponse__Output } from '../../holdfast/v1/CommitOffsetsResponse';
import type { CreateConsumerGroupRequest as _holdfast_v1_CreateConsumerGroupRequest, CreateConsumerGroupRequest__Output as _holdfast_v1_CreateConsumerGroupRequest__Output } from '../../holdfast/v1/CreateConsumerGroupRequest';
import type { CreateConsumerGroupResponse as _holdfast_v1_CreateConsumerGroupResponse, CreateConsumerGroupResponse__Output as _holdfast_v1_CreateConsumerGroupResponse__Output } from '../../holdfast/v1/CreateConsumerGroupResponse';
import type { DeleteConsumerGroupRequest as _holdfast_v1_DeleteConsumerGroupRequest, DeleteConsumerGroupRequest__Output as _holdfast_v1_DeleteConsumerGroupRequest__Output } from '../../holdfast/v1/DeleteConsumerGroupRequest';
import type { DeleteConsumerGroupResponse as _holdfast_v1_DeleteConsumerGroupResponse, DeleteConsumerGroupResponse__Output as _holdfast_v1_DeleteConsumerGroupResponse__Output } from '../../holdfast/v1/DeleteConsumerGroupResponse';
import type { DescribeConsumerGroupRequest as _holdfast_v1_DescribeConsumerGroupRequest, DescribeConsumerGroupRequest__Output as _holdfast_v1_DescribeConsumerGroupRequest__Output } from '../../holdfast/v1/DescribeConsumerGroupRequest';
import type { DescribeConsumerGroupResponse as _holdfast_v1_DescribeConsumerGroupResponse, DescribeConsumerGroupResponse__Output as _holdfast_v1_DescribeConsumerGroupResponse__Output } from '../../holdfast/v1/DescribeConsumerGroupResponse';
import type { HeartbeatRequest as _holdfast_v1_HeartbeatRequest, HeartbeatRequest__Output as _holdfast_v1_HeartbeatRequest__Output } from '../../holdfast/v1/HeartbeatRequest';
import type { HeartbeatResponse as _holdfast_v1_HeartbeatResponse, HeartbeatResponse__Output as _holdfast_v1_HeartbeatResponse__Output } from '../../holdfast/v1/HeartbeatResponse';
import type { LeaveConsumerGroupRequest as _holdfast_v1_LeaveConsumerGroupRequest, LeaveConsumerGroupRequest__Output as _holdfast_v1_LeaveConsumerGroupRequest__Output } from '../../holdfast/v1/LeaveConsumerGroupRequest';
import type { LeaveConsumerGroupResponse as _holdfast_v1_LeaveConsumerGroupResponse, LeaveConsumerGroupResponse__Output as _holdfast_v1_LeaveConsumerGroupResponse__Output } from '../../holdfast/v1/LeaveConsumerGroupResponse';
import type { ListConsumerGroupsRequest as _holdfast_v1_ListConsumerGroupsRequest, ListConsumerGroupsRequest__Output as _holdfast_v1_ListConsumerGroupsRequest__Output } from '../../holdfast/v1/ListConsumerGroupsRequest';
import type { ListConsumerGroupsResponse as _holdfast_v1_ListConsumerGroupsResponse, ListConsumerGroupsResponse__Output as _holdfast_v1_ListConsumerGroupsResponse__Output } from '../../holdfast/v1/ListConsumerGroupsResponse';
import type { SeekConsumerGroupRequest as _holdfast_v1_SeekConsumerGroupRequest, SeekConsumerGroupRequest__Output as _holdfast_v1_SeekConsumerGroupRequest__Output } from '../../holdfast/v1/SeekConsumerGroupRequest';
import type { SeekConsumerGroupResponse as _holdfast_v1_SeekConsumerGroupResponse, SeekConsumerGroupResponse__Output as _holdfast_v1_SeekConsumerGroupResponse__Output } from '../../holdfast/v1/SeekConsumerGroupResponse';
/**
 * Consumer groups: one member at a time owns a partition of the topics of the
 * group, reads it in order, and commits offsets. Any node takes any request.
 *
 * A member joins with its first heartbeat. It reads the partitions that the
 * response assigns, from the given positions, and commits offsets. It stops
 * reading a partition as soon as a response does not assign it any more.
 * Heartbeats say that the application works: a member that hangs must stop sending
 * them, or it keeps its partitions. docs/guide/guarantees.md has the guarantees.
 */
export interface ConsumerGroupServiceClient extends grpc.Client {
    /**
     * Stores the offsets up to which partitions are processed. Only the owner of a
     * partition can commit. An offset below the committed one changes nothing.
     *
     * If a partition does not name its end within 2 s, the offset is stored unchecked.
     */
    CommitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    CommitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    CommitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    CommitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Stores the offsets up to which partitions are processed. Only the owner of a
     * partition can commit. An offset below the committed one changes nothing.
     *
     * If a partition does not name its end within 2 s, the offset is stored unchecked.
     */
    commitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    commitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    commitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    commitOffsets(argument: _holdfast_v1_CommitOffsetsRequest, callback: grpc.requestCallback<_holdfast_v1_CommitOffsetsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Creates a group. A member can also create it when it joins.
     */
    CreateConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    CreateConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    CreateConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    CreateConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Creates a group. A member can also create it when it joins.
     */
    createConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    createConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    createConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    createConsumerGroup(argument: _holdfast_v1_CreateConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_CreateConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the group and its offsets. It must have no members.
     */
    DeleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DeleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DeleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DeleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes the group and its offsets. It must have no members.
     */
    deleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    deleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    deleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    deleteConsumerGroup(argument: _holdfast_v1_DeleteConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_DeleteConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Members, owners of partitions, committed offsets, and lag.
     */
    DescribeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DescribeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DescribeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    DescribeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Members, owners of partitions, committed offsets, and lag.
     */
    describeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    describeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    describeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    describeConsumerGroup(argument: _holdfast_v1_DescribeConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Joins the group, keeps the member alive, and returns its partitions. Answers
     * when these change, or after `wait`.
     */
    Heartbeat(argument: _holdfast_v1_HeartbeatRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    Heartbeat(argument: _holdfast_v1_HeartbeatRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    Heartbeat(argument: _holdfast_v1_HeartbeatRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    Heartbeat(argument: _holdfast_v1_HeartbeatRequest, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Joins the group, keeps the member alive, and returns its partitions. Answers
     * when these change, or after `wait`.
     */
    heartbeat(argument: _holdfast_v1_HeartbeatRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    heartbeat(argument: _holdfast_v1_HeartbeatRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    heartbeat(argument: _holdfast_v1_HeartbeatRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    heartbeat(argument: _holdfast_v1_HeartbeatRequest, callback: grpc.requestCallback<_holdfast_v1_HeartbeatResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Ends the membership and gives up all partitions, so that other members need
     * not wait for the session timeout.
     */
    LeaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    LeaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    LeaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    LeaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Ends the membership and gives up all partitions, so that other members need
     * not wait for the session timeout.
     */
    leaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    leaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    leaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    leaveConsumerGroup(argument: _holdfast_v1_LeaveConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_LeaveConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    ListConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    ListConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    ListConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    ListConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    listConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    listConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    listConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    listConsumerGroups(argument: _holdfast_v1_ListConsumerGroupsRequest, callback: grpc.requestCallback<_holdfast_v1_ListConsumerGroupsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Sets committed offsets. The owners of the partitions continue from there. An
     * offset outside of the log fails the whole call with OFFSET_OUT_OF_RANGE.
     */
    SeekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    SeekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    SeekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    SeekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Sets committed offsets. The owners of the partitions continue from there. An
     * offset outside of the log fails the whole call with OFFSET_OUT_OF_RANGE.
     */
    seekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    seekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    seekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
    seekConsumerGroup(argument: _holdfast_v1_SeekConsumerGroupRequest, callback: grpc.requestCallback<_holdfast_v1_SeekConsumerGroupResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * Consumer groups: one member at a time owns a partition of the topics of the
 * group, reads it in order, and commits offsets. Any node takes any request.
 *
 * A member joins with its first heartbeat. It reads the partitions that the
 * response assigns, from the given positions, and commits offsets. It stops
 * reading a partition as soon as a response does not assign it any more.
 * Heartbeats say that the application works: a member that hangs must stop sending
 * them, or it keeps its partitions. docs/guide/guarantees.md has the guarantees.
 */
export interface ConsumerGroupServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Stores the offsets up to which partitions are processed. Only the owner of a
     * partition can commit. An offset below the committed one changes nothing.
     *
     * If a partition does not name its end within 2 s, the offset is stored unchecked.
     */
    CommitOffsets: grpc.handleUnaryCall<_holdfast_v1_CommitOffsetsRequest__Output, _holdfast_v1_CommitOffsetsResponse>;
    /**
     * Creates a group. A member can also create it when it joins.
     */
    CreateConsumerGroup: grpc.handleUnaryCall<_holdfast_v1_CreateConsumerGroupRequest__Output, _holdfast_v1_CreateConsumerGroupResponse>;
    /**
     * Deletes the group and its offsets. It must have no members.
     */
    DeleteConsumerGroup: grpc.handleUnaryCall<_holdfast_v1_DeleteConsumerGroupRequest__Output, _holdfast_v1_DeleteConsumerGroupResponse>;
    /**
     * Members, owners of partitions, committed offsets, and lag.
     */
    DescribeConsumerGroup: grpc.handleUnaryCall<_holdfast_v1_DescribeConsumerGroupRequest__Output, _holdfast_v1_DescribeConsumerGroupResponse>;
    /**
     * Joins the group, keeps the member alive, and returns its partitions. Answers
     * when these change, or after `wait`.
     */
    Heartbeat: grpc.handleUnaryCall<_holdfast_v1_HeartbeatRequest__Output, _holdfast_v1_HeartbeatResponse>;
    /**
     * Ends the membership and gives up all partitions, so that other members need
     * not wait for the session timeout.
     */
    LeaveConsumerGroup: grpc.handleUnaryCall<_holdfast_v1_LeaveConsumerGroupRequest__Output, _holdfast_v1_LeaveConsumerGroupResponse>;
    ListConsumerGroups: grpc.handleUnaryCall<_holdfast_v1_ListConsumerGroupsRequest__Output, _holdfast_v1_ListConsumerGroupsResponse>;
    /**
     * Sets committed offsets. The owners of the partitions continue from there. An
     * offset outside of the log fails the whole call with OFFSET_OUT_OF_RANGE.
     */
    SeekConsumerGroup: grpc.handleUnaryCall<_holdfast_v1_SeekConsumerGroupRequest__Output, _holdfast_v1_SeekConsumerGroupResponse>;
}
export interface ConsumerGroupServiceDefinition extends grpc.ServiceDefinition {
    CommitOffsets: MethodDefinition<_holdfast_v1_CommitOffsetsRequest, _holdfast_v1_CommitOffsetsResponse, _holdfast_v1_CommitOffsetsRequest__Output, _holdfast_v1_CommitOffsetsResponse__Output>;
    CreateConsumerGroup: MethodDefinition<_holdfast_v1_CreateConsumerGroupRequest, _holdfast_v1_CreateConsumerGroupResponse, _holdfast_v1_CreateConsumerGroupRequest__Output, _holdfast_v1_CreateConsumerGroupResponse__Output>;
    DeleteConsumerGroup: MethodDefinition<_holdfast_v1_DeleteConsumerGroupRequest, _holdfast_v1_DeleteConsumerGroupResponse, _holdfast_v1_DeleteConsumerGroupRequest__Output, _holdfast_v1_DeleteConsumerGroupResponse__Output>;
    DescribeConsumerGroup: MethodDefinition<_holdfast_v1_DescribeConsumerGroupRequest, _holdfast_v1_DescribeConsumerGroupResponse, _holdfast_v1_DescribeConsumerGroupRequest__Output, _holdfast_v1_DescribeConsumerGroupResponse__Output>;
    Heartbeat: MethodDefinition<_holdfast_v1_HeartbeatRequest, _holdfast_v1_HeartbeatResponse, _holdfast_v1_HeartbeatRequest__Output, _holdfast_v1_HeartbeatResponse__Output>;
    LeaveConsumerGroup: MethodDefinition<_holdfast_v1_LeaveConsumerGroupRequest, _holdfast_v1_LeaveConsumerGroupResponse, _holdfast_v1_LeaveConsumerGroupRequest__Output, _holdfast_v1_LeaveConsumerGroupResponse__Output>;
    ListConsumerGroups: MethodDefinition<_holdfast_v1_ListConsumerGroupsRequest, _holdfast_v1_ListConsumerGroupsResponse, _holdfast_v1_ListConsumerGroupsRequest__Output, _holdfast_v1_ListConsumerGroupsResponse__Output>;
    SeekConsumerGroup: MethodDefinition<_holdfast_v1_SeekConsumerGroupRequest, _holdfast_v1_SeekConsumerGroupResponse, _holdfast_v1_SeekConsumerGroupRequest__Output, _holdfast_v1_SeekConsumerGroupResponse__Output>;
}
