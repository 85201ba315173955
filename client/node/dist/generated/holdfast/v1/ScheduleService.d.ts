import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { CancelScheduledRequest as _holdfast_v1_CancelScheduledRequest, CancelScheduledRequest__Output as _holdfast_v1_CancelScheduledRequest__Output } from '../../holdfast/v1/CancelScheduledRequest';
import type { CancelScheduledResponse as _holdfast_v1_CancelScheduledResponse, CancelScheduledResponse__Output as _holdfast_v1_CancelScheduledResponse__Output } from '../../holdfast/v1/CancelScheduledResponse';
import type { CommitPreparedRequest as _holdfast_v1_CommitPreparedRequest, CommitPreparedRequest__Output as _holdfast_v1_CommitPreparedRequest__Output } from '../../holdfast/v1/CommitPreparedRequest';
import type { CommitPreparedResponse as _holdfast_v1_CommitPreparedResponse, CommitPreparedResponse__Output as _holdfast_v1_CommitPreparedResponse__Output } from '../../holdfast/v1/CommitPreparedResponse';
import type { ListScheduledRequest as _holdfast_v1_ListScheduledRequest, ListScheduledRequest__Output as _holdfast_v1_ListScheduledRequest__Output } from '../../holdfast/v1/ListScheduledRequest';
import type { ListScheduledResponse as _holdfast_v1_ListScheduledResponse, ListScheduledResponse__Output as _holdfast_v1_ListScheduledResponse__Output } from '../../holdfast/v1/ListScheduledResponse';
import type { RollBackPreparedRequest as _holdfast_v1_RollBackPreparedRequest, RollBackPreparedRequest__Output as _holdfast_v1_RollBackPreparedRequest__Output } from '../../holdfast/v1/RollBackPreparedRequest';
import type { RollBackPreparedResponse as _holdfast_v1_RollBackPreparedResponse, RollBackPreparedResponse__Output as _holdfast_v1_RollBackPreparedResponse__Output } from '../../holdfast/v1/RollBackPreparedResponse';
import type { WatchPreparedRequest as _holdfast_v1_WatchPreparedRequest, WatchPreparedRequest__Output as _holdfast_v1_WatchPreparedRequest__Output } from '../../holdfast/v1/WatchPreparedRequest';
import type { WatchPreparedResponse as _holdfast_v1_WatchPreparedResponse, WatchPreparedResponse__Output as _holdfast_v1_WatchPreparedResponse__Output } from '../../holdfast/v1/WatchPreparedResponse';
/**
 * Lists and cancels scheduled records: those with a `deliver_at` in the future.
 * Their partition keeps them beside its log, and appends them when they are due.
 * Any node takes any request.
 *
 * Records with the same time are appended in the order in which they were sent. Time to
 * live and retention start at the append. If the topic is full then, the record waits. A
 * partition with too many scheduled bytes refuses more with TOPIC_FULL.
 *
 * A prepared record (half message) is a scheduled record that is never due. A producer
 * publishes it with `prepared_by`, commits its own database, and then commits the record
 * or rolls it back. The first decision wins.
 */
export interface ScheduleServiceClient extends grpc.Client {
    /**
     * A record is either cancelled or appended, never both. Refuses the id of a prepared
     * record, unless the topic is read-only: use RollBackPrepared.
     */
    CancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    CancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    CancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    CancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    /**
     * A record is either cancelled or appended, never both. Refuses the id of a prepared
     * record, unless the topic is read-only: use RollBackPrepared.
     */
    cancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    cancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    cancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    cancelScheduled(argument: _holdfast_v1_CancelScheduledRequest, callback: grpc.requestCallback<_holdfast_v1_CancelScheduledResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Appends a prepared record to the log, once. Needs the permission to publish.
     *
     * ALREADY_DECIDED: it was rolled back. SCHEDULE_NOT_FOUND: no record has both ids, or the
     * partition has forgotten the decision, because it has decided a record whose number
     * differs by a multiple of 65,536.
     */
    CommitPrepared(argument: _holdfast_v1_CommitPreparedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    CommitPrepared(argument: _holdfast_v1_CommitPreparedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    CommitPrepared(argument: _holdfast_v1_CommitPreparedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    CommitPrepared(argument: _holdfast_v1_CommitPreparedRequest, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Appends a prepared record to the log, once. Needs the permission to publish.
     *
     * ALREADY_DECIDED: it was rolled back. SCHEDULE_NOT_FOUND: no record has both ids, or the
     * partition has forgotten the decision, because it has decided a record whose number
     * differs by a multiple of 65,536.
     */
    commitPrepared(argument: _holdfast_v1_CommitPreparedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    commitPrepared(argument: _holdfast_v1_CommitPreparedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    commitPrepared(argument: _holdfast_v1_CommitPreparedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    commitPrepared(argument: _holdfast_v1_CommitPreparedRequest, callback: grpc.requestCallback<_holdfast_v1_CommitPreparedResponse__Output>): grpc.ClientUnaryCall;
    /**
     * By time, over all partitions of the request. Prepared records come last: by partition,
     * and there the oldest first.
     */
    ListScheduled(argument: _holdfast_v1_ListScheduledRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    ListScheduled(argument: _holdfast_v1_ListScheduledRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    ListScheduled(argument: _holdfast_v1_ListScheduledRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    ListScheduled(argument: _holdfast_v1_ListScheduledRequest, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    /**
     * By time, over all partitions of the request. Prepared records come last: by partition,
     * and there the oldest first.
     */
    listScheduled(argument: _holdfast_v1_ListScheduledRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    listScheduled(argument: _holdfast_v1_ListScheduledRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    listScheduled(argument: _holdfast_v1_ListScheduledRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    listScheduled(argument: _holdfast_v1_ListScheduledRequest, callback: grpc.requestCallback<_holdfast_v1_ListScheduledResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes a prepared record. ALREADY_DECIDED: it was committed. Otherwise like
     * CommitPrepared.
     */
    RollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    RollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    RollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    RollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Deletes a prepared record. ALREADY_DECIDED: it was committed. Otherwise like
     * CommitPrepared.
     */
    rollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    rollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    rollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    rollBackPrepared(argument: _holdfast_v1_RollBackPreparedRequest, callback: grpc.requestCallback<_holdfast_v1_RollBackPreparedResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Receives questions about the undecided records of a producer group, in all topics to
     * which the caller may publish. The cluster asks one watcher of the group 6 s after the
     * prepare, and then every 30 s without end. Answer with CommitPrepared or
     * RollBackPrepared, or not at all while the outcome is unknown. A watcher that does not
     * read is passed over. If the stream ends, open it again at any node.
     */
    WatchPrepared(argument: _holdfast_v1_WatchPreparedRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_WatchPreparedResponse__Output>;
    WatchPrepared(argument: _holdfast_v1_WatchPreparedRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_WatchPreparedResponse__Output>;
    /**
     * Receives questions about the undecided records of a producer group, in all topics to
     * which the caller may publish. The cluster asks one watcher of the group 6 s after the
     * prepare, and then every 30 s without end. Answer with CommitPrepared or
     * RollBackPrepared, or not at all while the outcome is unknown. A watcher that does not
     * read is passed over. If the stream ends, open it again at any node.
     */
    watchPrepared(argument: _holdfast_v1_WatchPreparedRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_WatchPreparedResponse__Output>;
    watchPrepared(argument: _holdfast_v1_WatchPreparedRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_holdfast_v1_WatchPreparedResponse__Output>;
}
/**
 * Lists and cancels scheduled records: those with a `deliver_at` in the future.
 * Their partition keeps them beside its log, and appends them when they are due.
 * Any node takes any request.
 *
 * Records with the same time are appended in the order in which they were sent. Time to
 * live and retention start at the append. If the topic is full then, the record waits. A
 * partition with too many scheduled bytes refuses more with TOPIC_FULL.
 *
 * A prepared record (half message) is a scheduled record that is never due. A producer
 * publishes it with `prepared_by`, commits its own database, and then commits the record
 * or rolls it back. The first decision wins.
 */
export interface ScheduleServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * A record is either cancelled or appended, never both. Refuses the id of a prepared
     * record, unless the topic is read-only: use RollBackPrepared.
     */
    CancelScheduled: grpc.handleUnaryCall<_holdfast_v1_CancelScheduledRequest__Output, _holdfast_v1_CancelScheduledResponse>;
    /**
     * Appends a prepared record to the log, once. Needs the permission to publish.
     *
     * ALREADY_DECIDED: it was rolled back. SCHEDULE_NOT_FOUND: no record has both ids, or the
     * partition has forgotten the decision, because it has decided a record whose number
     * differs by a multiple of 65,536.
     */
    CommitPrepared: grpc.handleUnaryCall<_holdfast_v1_CommitPreparedRequest__Output, _holdfast_v1_CommitPreparedResponse>;
    /**
     * By time, over all partitions of the request. Prepared records come last: by partition,
     * and there the oldest first.
     */
    ListScheduled: grpc.handleUnaryCall<_holdfast_v1_ListScheduledRequest__Output, _holdfast_v1_ListScheduledResponse>;
    /**
     * Deletes a prepared record. ALREADY_DECIDED: it was committed. Otherwise like
     * CommitPrepared.
     */
    RollBackPrepared: grpc.handleUnaryCall<_holdfast_v1_RollBackPreparedRequest__Output, _holdfast_v1_RollBackPreparedResponse>;
    /**
     * Receives questions about the undecided records of a producer group, in all topics to
     * which the caller may publish. The cluster asks one watcher of the group 6 s after the
     * prepare, and then every 30 s without end. Answer with CommitPrepared or
     * RollBackPrepared, or not at all while the outcome is unknown. A watcher that does not
     * read is passed over. If the stream ends, open it again at any node.
     */
    WatchPrepared: grpc.handleServerStreamingCall<_holdfast_v1_WatchPreparedRequest__Output, _holdfast_v1_WatchPreparedResponse>;
}
export interface ScheduleServiceDefinition extends grpc.ServiceDefinition {
    CancelScheduled: MethodDefinition<_holdfast_v1_CancelScheduledRequest, _holdfast_v1_CancelScheduledResponse, _holdfast_v1_CancelScheduledRequest__Output, _holdfast_v1_CancelScheduledResponse__Output>;
    CommitPrepared: MethodDefinition<_holdfast_v1_CommitPreparedRequest, _holdfast_v1_CommitPreparedResponse, _holdfast_v1_CommitPreparedRequest__Output, _holdfast_v1_CommitPreparedResponse__Output>;
    ListScheduled: MethodDefinition<_holdfast_v1_ListScheduledRequest, _holdfast_v1_ListScheduledResponse, _holdfast_v1_ListScheduledRequest__Output, _holdfast_v1_ListScheduledResponse__Output>;
    RollBackPrepared: MethodDefinition<_holdfast_v1_RollBackPreparedRequest, _holdfast_v1_RollBackPreparedResponse, _holdfast_v1_RollBackPreparedRequest__Output, _holdfast_v1_RollBackPreparedResponse__Output>;
    WatchPrepared: MethodDefinition<_holdfast_v1_WatchPreparedRequest, _holdfast_v1_WatchPreparedResponse, _holdfast_v1_WatchPreparedRequest__Output, _holdfast_v1_WatchPreparedResponse__Output>;
}
