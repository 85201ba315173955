import type * as grpc from '@grpc/grpc-js';
import type { MethodDefinition } from '@grpc/proto-loader';
import type { AbortTransactionRequest as _holdfast_v1_AbortTransactionRequest, AbortTransactionRequest__Output as _holdfast_v1_AbortTransactionRequest__Output } from '../../holdfast/v1/AbortTransactionRequest';
import type { AbortTransactionResponse as _holdfast_v1_AbortTransactionResponse, AbortTransactionResponse__Output as _holdfast_v1_AbortTransactionResponse__Output } from '../../holdfast/v1/AbortTransactionResponse';
import type { AddParticipantsRequest as _holdfast_v1_AddParticipantsRequest, AddParticipantsRequest__Output as _holdfast_v1_AddParticipantsRequest__Output } from '../../holdfast/v1/AddParticipantsRequest';
import type { AddParticipantsResponse as _holdfast_v1_AddParticipantsResponse, AddParticipantsResponse__Output as _holdfast_v1_AddParticipantsResponse__Output } from '../../holdfast/v1/AddParticipantsResponse';
import type { CommitTransactionRequest as _holdfast_v1_CommitTransactionRequest, CommitTransactionRequest__Output as _holdfast_v1_CommitTransactionRequest__Output } from '../../holdfast/v1/CommitTransactionRequest';
import type { CommitTransactionResponse as _holdfast_v1_CommitTransactionResponse, CommitTransactionResponse__Output as _holdfast_v1_CommitTransactionResponse__Output } from '../../holdfast/v1/CommitTransactionResponse';
import type { DescribeTransactionRequest as _holdfast_v1_DescribeTransactionRequest, DescribeTransactionRequest__Output as _holdfast_v1_DescribeTransactionRequest__Output } from '../../holdfast/v1/DescribeTransactionRequest';
import type { DescribeTransactionResponse as _holdfast_v1_DescribeTransactionResponse, DescribeTransactionResponse__Output as _holdfast_v1_DescribeTransactionResponse__Output } from '../../holdfast/v1/DescribeTransactionResponse';
import type { ExpireTransactionRequest as _holdfast_v1_ExpireTransactionRequest, ExpireTransactionRequest__Output as _holdfast_v1_ExpireTransactionRequest__Output } from '../../holdfast/v1/ExpireTransactionRequest';
import type { ExpireTransactionResponse as _holdfast_v1_ExpireTransactionResponse, ExpireTransactionResponse__Output as _holdfast_v1_ExpireTransactionResponse__Output } from '../../holdfast/v1/ExpireTransactionResponse';
import type { ListTransactionsRequest as _holdfast_v1_ListTransactionsRequest, ListTransactionsRequest__Output as _holdfast_v1_ListTransactionsRequest__Output } from '../../holdfast/v1/ListTransactionsRequest';
import type { ListTransactionsResponse as _holdfast_v1_ListTransactionsResponse, ListTransactionsResponse__Output as _holdfast_v1_ListTransactionsResponse__Output } from '../../holdfast/v1/ListTransactionsResponse';
import type { OpenTransactionalIdRequest as _holdfast_v1_OpenTransactionalIdRequest, OpenTransactionalIdRequest__Output as _holdfast_v1_OpenTransactionalIdRequest__Output } from '../../holdfast/v1/OpenTransactionalIdRequest';
import type { OpenTransactionalIdResponse as _holdfast_v1_OpenTransactionalIdResponse, OpenTransactionalIdResponse__Output as _holdfast_v1_OpenTransactionalIdResponse__Output } from '../../holdfast/v1/OpenTransactionalIdResponse';
/**
 * Makes records, offsets of consumer groups and settlements of queue groups take
 * effect together, or not at all. Any node takes any request.
 *
 * Open a transactional id once. Set the returned `transaction` in requests to Publish,
 * CommitOffsets and Settle: the first of them begins the transaction. When all have
 * succeeded, commit; otherwise abort. Both return the value for the next transaction.
 * docs/guide/transactions.md has examples, and docs/guide/guarantees.md the guarantees.
 *
 * A seek, purge, trim or deletion of a queue group also ends the leases that a
 * transaction has accepted; the transaction can still commit. The lag and the counts of
 * groups can include aborted records until the group has read past them. Backups have no
 * transactional ids.
 */
export interface TransactionServiceClient extends grpc.Client {
    /**
     * Aborts. It is safe to repeat the call. It also succeeds for a transaction that has
     * expired, so that the producer can continue.
     */
    AbortTransaction(argument: _holdfast_v1_AbortTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    AbortTransaction(argument: _holdfast_v1_AbortTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    AbortTransaction(argument: _holdfast_v1_AbortTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    AbortTransaction(argument: _holdfast_v1_AbortTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Aborts. It is safe to repeat the call. It also succeeds for a transaction that has
     * expired, so that the producer can continue.
     */
    abortTransaction(argument: _holdfast_v1_AbortTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    abortTransaction(argument: _holdfast_v1_AbortTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    abortTransaction(argument: _holdfast_v1_AbortTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    abortTransaction(argument: _holdfast_v1_AbortTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_AbortTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Announces partitions and consumer groups, and begins the transaction if it is not
     * open. Only transactions with `keeps_epoch` need this call.
     */
    AddParticipants(argument: _holdfast_v1_AddParticipantsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    AddParticipants(argument: _holdfast_v1_AddParticipantsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    AddParticipants(argument: _holdfast_v1_AddParticipantsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    AddParticipants(argument: _holdfast_v1_AddParticipantsRequest, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Announces partitions and consumer groups, and begins the transaction if it is not
     * open. Only transactions with `keeps_epoch` need this call.
     */
    addParticipants(argument: _holdfast_v1_AddParticipantsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    addParticipants(argument: _holdfast_v1_AddParticipantsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    addParticipants(argument: _holdfast_v1_AddParticipantsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    addParticipants(argument: _holdfast_v1_AddParticipantsRequest, callback: grpc.requestCallback<_holdfast_v1_AddParticipantsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Commits. It is safe to repeat the call. If it fails with PRODUCER_FENCED or one of
     * the reasons TRANSACTION_*, the outcome of the error says whether the transaction
     * was committed.
     *
     * That outcome is unknown if a later transaction has committed, or the id was removed.
     */
    CommitTransaction(argument: _holdfast_v1_CommitTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    CommitTransaction(argument: _holdfast_v1_CommitTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    CommitTransaction(argument: _holdfast_v1_CommitTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    CommitTransaction(argument: _holdfast_v1_CommitTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Commits. It is safe to repeat the call. If it fails with PRODUCER_FENCED or one of
     * the reasons TRANSACTION_*, the outcome of the error says whether the transaction
     * was committed.
     *
     * That outcome is unknown if a later transaction has committed, or the id was removed.
     */
    commitTransaction(argument: _holdfast_v1_CommitTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    commitTransaction(argument: _holdfast_v1_CommitTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    commitTransaction(argument: _holdfast_v1_CommitTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    commitTransaction(argument: _holdfast_v1_CommitTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_CommitTransactionResponse__Output>): grpc.ClientUnaryCall;
    DescribeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    DescribeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    DescribeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    DescribeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    describeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    describeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    describeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    describeTransaction(argument: _holdfast_v1_DescribeTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_DescribeTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * For operators: aborts the open transaction of an id as its timeout would. A
     * transaction that is committing is not changed.
     */
    ExpireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    ExpireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    ExpireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    ExpireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * For operators: aborts the open transaction of an id as its timeout would. A
     * transaction that is committing is not changed.
     */
    expireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    expireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    expireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    expireTransaction(argument: _holdfast_v1_ExpireTransactionRequest, callback: grpc.requestCallback<_holdfast_v1_ExpireTransactionResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Lists the transactional ids that the caller may see.
     */
    ListTransactions(argument: _holdfast_v1_ListTransactionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    ListTransactions(argument: _holdfast_v1_ListTransactionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    ListTransactions(argument: _holdfast_v1_ListTransactionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    ListTransactions(argument: _holdfast_v1_ListTransactionsRequest, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Lists the transactional ids that the caller may see.
     */
    listTransactions(argument: _holdfast_v1_ListTransactionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    listTransactions(argument: _holdfast_v1_ListTransactionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    listTransactions(argument: _holdfast_v1_ListTransactionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    listTransactions(argument: _holdfast_v1_ListTransactionsRequest, callback: grpc.requestCallback<_holdfast_v1_ListTransactionsResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Takes over a transactional id, and creates it if necessary. The instance that had
     * it is fenced, and its open transaction is aborted.
     */
    OpenTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    OpenTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    OpenTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    OpenTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    /**
     * Takes over a transactional id, and creates it if necessary. The instance that had
     * it is fenced, and its open transaction is aborted.
     */
    openTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    openTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    openTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
    openTransactionalId(argument: _holdfast_v1_OpenTransactionalIdRequest, callback: grpc.requestCallback<_holdfast_v1_OpenTransactionalIdResponse__Output>): grpc.ClientUnaryCall;
}
/**
 * Makes records, offsets of consumer groups and settlements of queue groups take
 * effect together, or not at all. Any node takes any request.
 *
 * Open a transactional id once. Set the returned `transaction` in requests to Publish,
 * CommitOffsets and Settle: the first of them begins the transaction. When all have
 * succeeded, commit; otherwise abort. Both return the value for the next transaction.
 * docs/guide/transactions.md has examples, and docs/guide/guarantees.md the guarantees.
 *
 * A seek, purge, trim or deletion of a queue group also ends the leases that a
 * transaction has accepted; the transaction can still commit. The lag and the counts of
 * groups can include aborted records until the group has read past them. Backups have no
 * transactional ids.
 */
export interface TransactionServiceHandlers extends grpc.UntypedServiceImplementation {
    /**
     * Aborts. It is safe to repeat the call. It also succeeds for a transaction that has
     * expired, so that the producer can continue.
     */
    AbortTransaction: grpc.handleUnaryCall<_holdfast_v1_AbortTransactionRequest__Output, _holdfast_v1_AbortTransactionResponse>;
    /**
     * Announces partitions and consumer groups, and begins the transaction if it is not
     * open. Only transactions with `keeps_epoch` need this call.
     */
    AddParticipants: grpc.handleUnaryCall<_holdfast_v1_AddParticipantsRequest__Output, _holdfast_v1_AddParticipantsResponse>;
    /**
     * Commits. It is safe to repeat the call. If it fails with PRODUCER_FENCED or one of
     * the reasons TRANSACTION_*, the outcome of the error says whether the transaction
     * was committed.
     *
     * That outcome is unknown if a later transaction has committed, or the id was removed.
     */
    CommitTransaction: grpc.handleUnaryCall<_holdfast_v1_CommitTransactionRequest__Output, _holdfast_v1_CommitTransactionResponse>;
    DescribeTransaction: grpc.handleUnaryCall<_holdfast_v1_DescribeTransactionRequest__Output, _holdfast_v1_DescribeTransactionResponse>;
    /**
     * For operators: aborts the open transaction of an id as its timeout would. A
     * transaction that is committing is not changed.
     */
    ExpireTransaction: grpc.handleUnaryCall<_holdfast_v1_ExpireTransactionRequest__Output, _holdfast_v1_ExpireTransactionResponse>;
    /**
     * Lists the transactional ids that the caller may see.
     */
    ListTransactions: grpc.handleUnaryCall<_holdfast_v1_ListTransactionsRequest__Output, _holdfast_v1_ListTransactionsResponse>;
    /**
     * Takes over a transactional id, and creates it if necessary. The instance that had
     * it is fenced, and its open transaction is aborted.
     */
    OpenTransactionalId: grpc.handleUnaryCall<_holdfast_v1_OpenTransactionalIdRequest__Output, _holdfast_v1_OpenTransactionalIdResponse>;
}
export interface TransactionServiceDefinition extends grpc.ServiceDefinition {
    AbortTransaction: MethodDefinition<_holdfast_v1_AbortTransactionRequest, _holdfast_v1_AbortTransactionResponse, _holdfast_v1_AbortTransactionRequest__Output, _holdfast_v1_AbortTransactionResponse__Output>;
    AddParticipants: MethodDefinition<_holdfast_v1_AddParticipantsRequest, _holdfast_v1_AddParticipantsResponse, _holdfast_v1_AddParticipantsRequest__Output, _holdfast_v1_AddParticipantsResponse__Output>;
    CommitTransaction: MethodDefinition<_holdfast_v1_CommitTransactionRequest, _holdfast_v1_CommitTransactionResponse, _holdfast_v1_CommitTransactionRequest__Output, _holdfast_v1_CommitTransactionResponse__Output>;
    DescribeTransaction: MethodDefinition<_holdfast_v1_DescribeTransactionRequest, _holdfast_v1_DescribeTransactionResponse, _holdfast_v1_DescribeTransactionRequest__Output, _holdfast_v1_DescribeTransactionResponse__Output>;
    ExpireTransaction: MethodDefinition<_holdfast_v1_ExpireTransactionRequest, _holdfast_v1_ExpireTransactionResponse, _holdfast_v1_ExpireTransactionRequest__Output, _holdfast_v1_ExpireTransactionResponse__Output>;
    ListTransactions: MethodDefinition<_holdfast_v1_ListTransactionsRequest, _holdfast_v1_ListTransactionsResponse, _holdfast_v1_ListTransactionsRequest__Output, _holdfast_v1_ListTransactionsResponse__Output>;
    OpenTransactionalId: MethodDefinition<_holdfast_v1_OpenTransactionalIdRequest, _holdfast_v1_OpenTransactionalIdResponse, _holdfast_v1_OpenTransactionalIdRequest__Output, _holdfast_v1_OpenTransactionalIdResponse__Output>;
}
