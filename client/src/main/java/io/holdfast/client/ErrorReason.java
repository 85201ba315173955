package io.holdfast.client;

/** Why a call, or one item of a call, failed. Newer nodes may report reasons that this version maps to {@link #OTHER}. */
public enum ErrorReason {
    /** The node does not lead the partition. Clients find the leader by themselves. */
    NOT_LEADER,
    TOPIC_NOT_FOUND,
    /** The topic that was read or written has been deleted. Another topic may have its name now. */
    TOPIC_DELETED,
    TOPIC_EXISTS,
    PARTITION_NOT_FOUND,
    /** The offset is before the start of the log, or after its end. */
    OFFSET_OUT_OF_RANGE,
    /** Another producer has opened the same producer name or transactional id. */
    PRODUCER_FENCED,
    /** An earlier batch of this producer is missing in the partition. */
    SEQUENCE_GAP,
    /** The log does not end where the request expected. */
    EXPECTED_OFFSET_MISMATCH,
    /** The record or batch exceeds the node's limit. */
    RECORD_TOO_LARGE,
    /** No replica within reach is as fresh as the read asks for. */
    READ_TOO_STALE,
    INVALID_BATCH,
    /** An argument is missing, out of range or contradicts another; the message names it. */
    INVALID_REQUEST,
    UNKNOWN_PRODUCER,
    /** The node is overloaded. Retry after {@link HoldfastException#retryAfter}. */
    OVERLOADED,
    /** No node answers, the partition has no leader or no majority, or the client is closed. */
    UNAVAILABLE,
    /** The call took longer than its timeout. */
    DEADLINE_EXPIRED,
    /** The replica that was read has damaged data there. Another replica may serve the read. */
    DATA_DAMAGED,
    DISK_FULL,
    /** A bug. The log of the node or of this process has details. */
    INTERNAL,
    /** The lease has expired, or the record was settled before. */
    LEASE_LOST,
    /** The lease cannot be extended any more: see {@link QueueGroupConfig#leaseTotalMax}. It is valid until it expires. */
    LEASE_TOTAL_REACHED,
    GROUP_NOT_FOUND,
    GROUP_EXISTS,
    /** The consumer group has members. */
    GROUP_NOT_EMPTY,
    /** The partition has reached the size limit of its topic, which refuses new records. */
    TOPIC_FULL,
    /** The partition belongs to another member of the consumer group, or the group's offset was reset. */
    OWNERSHIP_LOST,
    /** The consumer group no longer counts the caller as a member. */
    MEMBER_FENCED,
    /** Another member of the consumer group uses the same instance name. */
    INSTANCE_IN_USE,
    NODE_NOT_FOUND,
    /** The topic has more partitions than the sender knew, and some keys have another partition now. */
    KEYS_MOVED,
    /** The partition has received as many bytes as its topic allows. Retry after {@link HoldfastException#retryAfter}. */
    QUOTA_EXCEEDED,
    /** The scheduled record has been delivered or cancelled, or never existed. */
    SCHEDULE_NOT_FOUND,
    /** The topic or group has changed since the version that the request expects. */
    VERSION_MISMATCH,
    /** The queue group has no such dead letter. */
    DEAD_LETTER_NOT_FOUND,
    /** An earlier call has given the dead letter back to its group. */
    DEAD_LETTER_REDRIVEN,
    /** The record was deleted, and no copy of it exists. */
    RECORD_NOT_FOUND,
    /** The queue group does not wait for a decision about the record. */
    RECORD_NOT_PARKED,
    /** The cluster requires credentials, and the client has none, or wrong ones. */
    UNAUTHENTICATED,
    /** The user may not do this. {@link SecurityAdmin#check} says why. */
    PERMISSION_DENIED,
    USER_NOT_FOUND,
    USER_EXISTS,
    /** A reason that this version of the client does not know. */
    OTHER,
    /** The transactional id was never opened, or was removed after a long time without use. */
    TRANSACTION_NOT_FOUND,
    /** The transaction was aborted by its timeout, or by an operator. The producer can begin the next one. */
    TRANSACTION_EXPIRED,
    /** The transaction was committed or aborted before this request. */
    TRANSACTION_NOT_OPEN,
    /** Nobody has subscribed to the subject of a request. */
    NO_RESPONDERS,
    /** Another topic claims some of these subjects. */
    SUBJECT_CLAIMED,
    NAMESPACE_NOT_FOUND,
    EXCHANGE_NOT_FOUND,
    /** No queue is declared with this name. */
    QUEUE_NOT_FOUND,
    /** The exchange or queue exists with other settings than the declaration has. */
    DECLARATION_MISMATCH,
    /** The queue is exclusive to another connection. */
    QUEUE_LOCKED,
    /** The exchange or queue was not deleted, because it has bindings, consumers or messages. */
    IN_USE,
    /** The queue has an exclusive consumer, or has consumers and cannot get an exclusive one. */
    CONSUMER_EXCLUSIVE,
    /** No client has a session with this client id. */
    SESSION_NOT_FOUND,
    /** No snapshot has this name. It may have expired. */
    SNAPSHOT_NOT_FOUND,
    /** A snapshot has this name already. */
    SNAPSHOT_EXISTS,
    /** No open connection has this id. */
    CONNECTION_NOT_FOUND,
    /** The topic is a mirror, or was demoted. */
    TOPIC_READ_ONLY,
    /** The schema registry has no such subject, version or id. */
    SCHEMA_NOT_FOUND,
    /** The schema is incompatible, or the state of the registry forbids the change. */
    SCHEMA_CONFLICT,
    /** The prepared record has the opposite decision, which stays. */
    ALREADY_DECIDED,
    /** Records were deleted before the consumer group read them: see {@link RebalanceListener#onDeleted}. */
    RECORDS_DELETED
}
