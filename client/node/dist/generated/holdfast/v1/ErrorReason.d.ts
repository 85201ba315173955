export declare const ErrorReason: {
    readonly ERROR_REASON_UNSPECIFIED: "ERROR_REASON_UNSPECIFIED";
    /**
     * Another node leads the partition. Send the request to the node in `leader_address`.
     * The Java client retries.
     */
    readonly ERROR_REASON_NOT_LEADER: "ERROR_REASON_NOT_LEADER";
    /**
     * No topic has this name. Create it, or correct the name.
     */
    readonly ERROR_REASON_TOPIC_NOT_FOUND: "ERROR_REASON_TOPIC_NOT_FOUND";
    /**
     * The offset is before the start of the log, or after its end. Continue at the start
     * or the end of the log; the error names both.
     */
    readonly ERROR_REASON_OFFSET_OUT_OF_RANGE: "ERROR_REASON_OFFSET_OUT_OF_RANGE";
    /**
     * Another producer has opened the same name. Stop this producer.
     */
    readonly ERROR_REASON_PRODUCER_FENCED: "ERROR_REASON_PRODUCER_FENCED";
    /**
     * An earlier batch of the producer is missing. Send the missing batch first. With the
     * detail `may_resume`, a recovery may have lost it: you can set `may_resume` instead.
     * The Java client retries.
     */
    readonly ERROR_REASON_SEQUENCE_GAP: "ERROR_REASON_SEQUENCE_GAP";
    /**
     * The log does not end at `expected_offset`. Read the new records, and decide again.
     */
    readonly ERROR_REASON_EXPECTED_OFFSET_MISMATCH: "ERROR_REASON_EXPECTED_OFFSET_MISMATCH";
    /**
     * The record or the batch exceeds the limit. Send less, or raise the limit.
     */
    readonly ERROR_REASON_RECORD_TOO_LARGE: "ERROR_REASON_RECORD_TOO_LARGE";
    /**
     * The replica is further behind than the read permits. Retry, or read from another
     * node. The Java client retries.
     */
    readonly ERROR_REASON_READ_TOO_STALE: "ERROR_REASON_READ_TOO_STALE";
    /**
     * The topic has fewer partitions. Use a lower number.
     */
    readonly ERROR_REASON_PARTITION_NOT_FOUND: "ERROR_REASON_PARTITION_NOT_FOUND";
    /**
     * The node cannot decode the batch, or the topic refuses a subject in it. Correct the
     * encoding or the subject.
     */
    readonly ERROR_REASON_INVALID_BATCH: "ERROR_REASON_INVALID_BATCH";
    /**
     * A field is missing or wrong; the message names it. Correct it.
     */
    readonly ERROR_REASON_INVALID_REQUEST: "ERROR_REASON_INVALID_REQUEST";
    /**
     * The partition has forgotten the producer. Start at sequence 0. The Java client
     * retries.
     */
    readonly ERROR_REASON_UNKNOWN_PRODUCER: "ERROR_REASON_UNKNOWN_PRODUCER";
    /**
     * The node or the partition has too many requests in progress. Retry after the given
     * time. The Java client retries.
     */
    readonly ERROR_REASON_OVERLOADED: "ERROR_REASON_OVERLOADED";
    /**
     * The partition has no leader or no majority now, or the node is starting. Retry; if
     * it lasts, run `holdfast doctor`. If a majority is down or lost, the message names
     * the nodes. The Java client retries.
     */
    readonly ERROR_REASON_UNAVAILABLE: "ERROR_REASON_UNAVAILABLE";
    /**
     * A topic has this name already. Choose another name.
     */
    readonly ERROR_REASON_TOPIC_EXISTS: "ERROR_REASON_TOPIC_EXISTS";
    /**
     * The request took longer than its deadline. Allow more time. The Java client
     * retries.
     */
    readonly ERROR_REASON_DEADLINE_EXPIRED: "ERROR_REASON_DEADLINE_EXPIRED";
    /**
     * This replica cannot read the data. Read from another node; the cluster replaces the
     * replica. The Java client retries.
     */
    readonly ERROR_REASON_DATA_DAMAGED: "ERROR_REASON_DATA_DAMAGED";
    /**
     * The disk of the node is nearly full. Shorten the retention of topics, or add disk
     * space. The Java client retries.
     */
    readonly ERROR_REASON_DISK_FULL: "ERROR_REASON_DISK_FULL";
    /**
     * An error in Holdfast. Look at the log of the node, and report it.
     */
    readonly ERROR_REASON_INTERNAL: "ERROR_REASON_INTERNAL";
    /**
     * The lease has expired, or another request has ended it. Another member may process
     * the record too: undo the work, or make it repeatable.
     */
    readonly ERROR_REASON_LEASE_LOST: "ERROR_REASON_LEASE_LOST";
    /**
     * No group has this name. Create it, or correct the name.
     */
    readonly ERROR_REASON_GROUP_NOT_FOUND: "ERROR_REASON_GROUP_NOT_FOUND";
    /**
     * A group has this name already. Choose another name.
     */
    readonly ERROR_REASON_GROUP_EXISTS: "ERROR_REASON_GROUP_EXISTS";
    /**
     * The partition has reached its size limit and may not delete records, or a group's
     * backlog is full. Let the groups process records, or raise the limit. The Java
     * client retries.
     */
    readonly ERROR_REASON_TOPIC_FULL: "ERROR_REASON_TOPIC_FULL";
    /**
     * Another member owns the partition, or a seek has moved the group. Stop working on
     * the partition.
     */
    readonly ERROR_REASON_OWNERSHIP_LOST: "ERROR_REASON_OWNERSHIP_LOST";
    /**
     * The caller is not a member of the consumer group any more. Join with a new member
     * id. The Java client retries.
     */
    readonly ERROR_REASON_MEMBER_FENCED: "ERROR_REASON_MEMBER_FENCED";
    /**
     * Another member has the same `instance_id`. Wait for its session timeout, or use
     * another id. The Java client retries.
     */
    readonly ERROR_REASON_INSTANCE_IN_USE: "ERROR_REASON_INSTANCE_IN_USE";
    /**
     * The consumer group has members. Stop them first.
     */
    readonly ERROR_REASON_GROUP_NOT_EMPTY: "ERROR_REASON_GROUP_NOT_EMPTY";
    /**
     * The cluster has no such node. See `holdfast node list`.
     */
    readonly ERROR_REASON_NODE_NOT_FOUND: "ERROR_REASON_NODE_NOT_FOUND";
    /**
     * The topic has more partitions now. Get the routes, and choose the partition again.
     * The Java client retries.
     */
    readonly ERROR_REASON_KEYS_MOVED: "ERROR_REASON_KEYS_MOVED";
    /**
     * A topic or user exceeds its rate, or a limit on connections, subscriptions, MQTT
     * sessions or retained messages is reached. For a rate, retry after the given time.
     * Otherwise a retry helps only after you have closed or deleted some of these, or
     * raised the limit. The Java client retries.
     */
    readonly ERROR_REASON_QUOTA_EXCEEDED: "ERROR_REASON_QUOTA_EXCEEDED";
    /**
     * The topic was deleted; another one may have its name now. Drop the offsets and ids
     * of the old topic.
     */
    readonly ERROR_REASON_TOPIC_DELETED: "ERROR_REASON_TOPIC_DELETED";
    /**
     * The scheduled record was appended or cancelled, or never existed. Do nothing.
     */
    readonly ERROR_REASON_SCHEDULE_NOT_FOUND: "ERROR_REASON_SCHEDULE_NOT_FOUND";
    /**
     * The topic or group has changed since `expected_version`. Read it again, and repeat
     * the change.
     */
    readonly ERROR_REASON_VERSION_MISMATCH: "ERROR_REASON_VERSION_MISMATCH";
    /**
     * The group has no such dead letter. List the dead letters again.
     */
    readonly ERROR_REASON_DEAD_LETTER_NOT_FOUND: "ERROR_REASON_DEAD_LETTER_NOT_FOUND";
    /**
     * An earlier request has redriven the dead letter. Do nothing.
     */
    readonly ERROR_REASON_DEAD_LETTER_REDRIVEN: "ERROR_REASON_DEAD_LETTER_REDRIVEN";
    /**
     * The record was deleted, and no copy of it exists. The record cannot be redriven;
     * skip it.
     */
    readonly ERROR_REASON_RECORD_NOT_FOUND: "ERROR_REASON_RECORD_NOT_FOUND";
    /**
     * The record is not parked, for example because an operator has already decided about
     * it. Do nothing.
     */
    readonly ERROR_REASON_RECORD_NOT_PARKED: "ERROR_REASON_RECORD_NOT_PARKED";
    /**
     * The lease has reached the `lease_total_max` of its queue group, and cannot be
     * extended. Settle the record before the lease ends.
     */
    readonly ERROR_REASON_LEASE_TOTAL_REACHED: "ERROR_REASON_LEASE_TOTAL_REACHED";
    /**
     * The request has no valid credentials. Give the client a certificate, password, API
     * key or token.
     */
    readonly ERROR_REASON_UNAUTHENTICATED: "ERROR_REASON_UNAUTHENTICATED";
    /**
     * The user may not do this. `holdfast permission check` and
     * SecurityService.CheckPermission say which permission to grant.
     */
    readonly ERROR_REASON_PERMISSION_DENIED: "ERROR_REASON_PERMISSION_DENIED";
    /**
     * No user has this name. Create it, or correct the name.
     */
    readonly ERROR_REASON_USER_NOT_FOUND: "ERROR_REASON_USER_NOT_FOUND";
    /**
     * A user has this name already. Choose another name.
     */
    readonly ERROR_REASON_USER_EXISTS: "ERROR_REASON_USER_EXISTS";
    /**
     * The transactional id was never opened, or was removed after a long time without
     * use. Open it again.
     */
    readonly ERROR_REASON_TRANSACTION_NOT_FOUND: "ERROR_REASON_TRANSACTION_NOT_FOUND";
    /**
     * The timeout or an operator has aborted the transaction. Abort it, and repeat its
     * work in the next one.
     */
    readonly ERROR_REASON_TRANSACTION_EXPIRED: "ERROR_REASON_TRANSACTION_EXPIRED";
    /**
     * The transaction has ended before this request, or the request needs AddParticipants
     * first. Use the transaction that commit or abort returned.
     */
    readonly ERROR_REASON_TRANSACTION_NOT_OPEN: "ERROR_REASON_TRANSACTION_NOT_OPEN";
    /**
     * Nobody has subscribed to the subject of a request. Start a subscriber, or correct
     * the subject.
     */
    readonly ERROR_REASON_NO_RESPONDERS: "ERROR_REASON_NO_RESPONDERS";
    /**
     * Another topic lists some of these subjects. List other subjects, or change that
     * topic first.
     */
    readonly ERROR_REASON_SUBJECT_CLAIMED: "ERROR_REASON_SUBJECT_CLAIMED";
    /**
     * No namespace (virtual host) has this name. Create it, or correct the name.
     */
    readonly ERROR_REASON_NAMESPACE_NOT_FOUND: "ERROR_REASON_NAMESPACE_NOT_FOUND";
    /**
     * The namespace has no such exchange. Declare it, or correct the name.
     */
    readonly ERROR_REASON_EXCHANGE_NOT_FOUND: "ERROR_REASON_EXCHANGE_NOT_FOUND";
    /**
     * The namespace has no such queue; a temporary one may have ended. Declare it, or
     * correct the name.
     */
    readonly ERROR_REASON_QUEUE_NOT_FOUND: "ERROR_REASON_QUEUE_NOT_FOUND";
    /**
     * The exchange or queue exists with other settings; `setting` names the first.
     * Declare it as it is, or delete it first.
     */
    readonly ERROR_REASON_DECLARATION_MISMATCH: "ERROR_REASON_DECLARATION_MISMATCH";
    /**
     * The queue is exclusive to another connection, or only one of two declarations is
     * exclusive. Choose another name.
     */
    readonly ERROR_REASON_QUEUE_LOCKED: "ERROR_REASON_QUEUE_LOCKED";
    /**
     * A deletion with a condition has found bindings, consumers or messages. Remove them,
     * or leave out the condition.
     */
    readonly ERROR_REASON_IN_USE: "ERROR_REASON_IN_USE";
    /**
     * An exclusive consumer cannot share its queue. Wait until the other consumers have
     * left.
     */
    readonly ERROR_REASON_CONSUMER_EXCLUSIVE: "ERROR_REASON_CONSUMER_EXCLUSIVE";
    /**
     * No session has this client id; it may have expired. List the sessions.
     */
    readonly ERROR_REASON_SESSION_NOT_FOUND: "ERROR_REASON_SESSION_NOT_FOUND";
    /**
     * No snapshot has this name; it may have expired. List the snapshots.
     */
    readonly ERROR_REASON_SNAPSHOT_NOT_FOUND: "ERROR_REASON_SNAPSHOT_NOT_FOUND";
    /**
     * A snapshot has this name. Choose another name, or delete that snapshot.
     */
    readonly ERROR_REASON_SNAPSHOT_EXISTS: "ERROR_REASON_SNAPSHOT_EXISTS";
    /**
     * No open connection has this id.
     */
    readonly ERROR_REASON_CONNECTION_NOT_FOUND: "ERROR_REASON_CONNECTION_NOT_FOUND";
    /**
     * The topic is a mirror, or was demoted. Write to its source, or promote it.
     */
    readonly ERROR_REASON_TOPIC_READ_ONLY: "ERROR_REASON_TOPIC_READ_ONLY";
    /**
     * The schema registry has no such subject, version or id. List the schemas.
     */
    readonly ERROR_REASON_SCHEMA_NOT_FOUND: "ERROR_REASON_SCHEMA_NOT_FOUND";
    /**
     * The schema is incompatible, or the state of the registry forbids the change. The
     * message says what to change.
     */
    readonly ERROR_REASON_SCHEMA_CONFLICT: "ERROR_REASON_SCHEMA_CONFLICT";
    /**
     * The prepared record has the opposite decision, which stays. If your database
     * disagrees, publish a record that corrects it.
     */
    readonly ERROR_REASON_ALREADY_DECIDED: "ERROR_REASON_ALREADY_DECIDED";
};
export type ErrorReason = 'ERROR_REASON_UNSPECIFIED' | 0
/**
 * Another node leads the partition. Send the request to the node in `leader_address`.
 * The Java client retries.
 */
 | 'ERROR_REASON_NOT_LEADER' | 1
/**
 * No topic has this name. Create it, or correct the name.
 */
 | 'ERROR_REASON_TOPIC_NOT_FOUND' | 2
/**
 * The offset is before the start of the log, or after its end. Continue at the start
 * or the end of the log; the error names both.
 */
 | 'ERROR_REASON_OFFSET_OUT_OF_RANGE' | 3
/**
 * Another producer has opened the same name. Stop this producer.
 */
 | 'ERROR_REASON_PRODUCER_FENCED' | 4
/**
 * An earlier batch of the producer is missing. Send the missing batch first. With the
 * detail `may_resume`, a recovery may have lost it: you can set `may_resume` instead.
 * The Java client retries.
 */
 | 'ERROR_REASON_SEQUENCE_GAP' | 5
/**
 * The log does not end at `expected_offset`. Read the new records, and decide again.
 */
 | 'ERROR_REASON_EXPECTED_OFFSET_MISMATCH' | 6
/**
 * The record or the batch exceeds the limit. Send less, or raise the limit.
 */
 | 'ERROR_REASON_RECORD_TOO_LARGE' | 7
/**
 * The replica is further behind than the read permits. Retry, or read from another
 * node. The Java client retries.
 */
 | 'ERROR_REASON_READ_TOO_STALE' | 8
/**
 * The topic has fewer partitions. Use a lower number.
 */
 | 'ERROR_REASON_PARTITION_NOT_FOUND' | 9
/**
 * The node cannot decode the batch, or the topic refuses a subject in it. Correct the
 * encoding or the subject.
 */
 | 'ERROR_REASON_INVALID_BATCH' | 10
/**
 * A field is missing or wrong; the message names it. Correct it.
 */
 | 'ERROR_REASON_INVALID_REQUEST' | 11
/**
 * The partition has forgotten the producer. Start at sequence 0. The Java client
 * retries.
 */
 | 'ERROR_REASON_UNKNOWN_PRODUCER' | 12
/**
 * The node or the partition has too many requests in progress. Retry after the given
 * time. The Java client retries.
 */
 | 'ERROR_REASON_OVERLOADED' | 13
/**
 * The partition has no leader or no majority now, or the node is starting. Retry; if
 * it lasts, run `holdfast doctor`. If a majority is down or lost, the message names
 * the nodes. The Java client retries.
 */
 | 'ERROR_REASON_UNAVAILABLE' | 14
/**
 * A topic has this name already. Choose another name.
 */
 | 'ERROR_REASON_TOPIC_EXISTS' | 15
/**
 * The request took longer than its deadline. Allow more time. The Java client
 * retries.
 */
 | 'ERROR_REASON_DEADLINE_EXPIRED' | 16
/**
 * This replica cannot read the data. Read from another node; the cluster replaces the
 * replica. The Java client retries.
 */
 | 'ERROR_REASON_DATA_DAMAGED' | 17
/**
 * The disk of the node is nearly full. Shorten the retention of topics, or add disk
 * space. The Java client retries.
 */
 | 'ERROR_REASON_DISK_FULL' | 18
/**
 * An error in Holdfast. Look at the log of the node, and report it.
 */
 | 'ERROR_REASON_INTERNAL' | 19
/**
 * The lease has expired, or another request has ended it. Another member may process
 * the record too: undo the work, or make it repeatable.
 */
 | 'ERROR_REASON_LEASE_LOST' | 20
/**
 * No group has this name. Create it, or correct the name.
 */
 | 'ERROR_REASON_GROUP_NOT_FOUND' | 21
/**
 * A group has this name already. Choose another name.
 */
 | 'ERROR_REASON_GROUP_EXISTS' | 22
/**
 * The partition has reached its size limit and may not delete records, or a group's
 * backlog is full. Let the groups process records, or raise the limit. The Java
 * client retries.
 */
 | 'ERROR_REASON_TOPIC_FULL' | 23
/**
 * Another member owns the partition, or a seek has moved the group. Stop working on
 * the partition.
 */
 | 'ERROR_REASON_OWNERSHIP_LOST' | 24
/**
 * The caller is not a member of the consumer group any more. Join with a new member
 * id. The Java client retries.
 */
 | 'ERROR_REASON_MEMBER_FENCED' | 25
/**
 * Another member has the same `instance_id`. Wait for its session timeout, or use
 * another id. The Java client retries.
 */
 | 'ERROR_REASON_INSTANCE_IN_USE' | 26
/**
 * The consumer group has members. Stop them first.
 */
 | 'ERROR_REASON_GROUP_NOT_EMPTY' | 27
/**
 * The cluster has no such node. See `holdfast node list`.
 */
 | 'ERROR_REASON_NODE_NOT_FOUND' | 28
/**
 * The topic has more partitions now. Get the routes, and choose the partition again.
 * The Java client retries.
 */
 | 'ERROR_REASON_KEYS_MOVED' | 29
/**
 * A topic or user exceeds its rate, or a limit on connections, subscriptions, MQTT
 * sessions or retained messages is reached. For a rate, retry after the given time.
 * Otherwise a retry helps only after you have closed or deleted some of these, or
 * raised the limit. The Java client retries.
 */
 | 'ERROR_REASON_QUOTA_EXCEEDED' | 30
/**
 * The topic was deleted; another one may have its name now. Drop the offsets and ids
 * of the old topic.
 */
 | 'ERROR_REASON_TOPIC_DELETED' | 31
/**
 * The scheduled record was appended or cancelled, or never existed. Do nothing.
 */
 | 'ERROR_REASON_SCHEDULE_NOT_FOUND' | 32
/**
 * The topic or group has changed since `expected_version`. Read it again, and repeat
 * the change.
 */
 | 'ERROR_REASON_VERSION_MISMATCH' | 33
/**
 * The group has no such dead letter. List the dead letters again.
 */
 | 'ERROR_REASON_DEAD_LETTER_NOT_FOUND' | 34
/**
 * An earlier request has redriven the dead letter. Do nothing.
 */
 | 'ERROR_REASON_DEAD_LETTER_REDRIVEN' | 35
/**
 * The record was deleted, and no copy of it exists. The record cannot be redriven;
 * skip it.
 */
 | 'ERROR_REASON_RECORD_NOT_FOUND' | 36
/**
 * The record is not parked, for example because an operator has already decided about
 * it. Do nothing.
 */
 | 'ERROR_REASON_RECORD_NOT_PARKED' | 37
/**
 * The lease has reached the `lease_total_max` of its queue group, and cannot be
 * extended. Settle the record before the lease ends.
 */
 | 'ERROR_REASON_LEASE_TOTAL_REACHED' | 38
/**
 * The request has no valid credentials. Give the client a certificate, password, API
 * key or token.
 */
 | 'ERROR_REASON_UNAUTHENTICATED' | 39
/**
 * The user may not do this. `holdfast permission check` and
 * SecurityService.CheckPermission say which permission to grant.
 */
 | 'ERROR_REASON_PERMISSION_DENIED' | 40
/**
 * No user has this name. Create it, or correct the name.
 */
 | 'ERROR_REASON_USER_NOT_FOUND' | 41
/**
 * A user has this name already. Choose another name.
 */
 | 'ERROR_REASON_USER_EXISTS' | 42
/**
 * The transactional id was never opened, or was removed after a long time without
 * use. Open it again.
 */
 | 'ERROR_REASON_TRANSACTION_NOT_FOUND' | 43
/**
 * The timeout or an operator has aborted the transaction. Abort it, and repeat its
 * work in the next one.
 */
 | 'ERROR_REASON_TRANSACTION_EXPIRED' | 44
/**
 * The transaction has ended before this request, or the request needs AddParticipants
 * first. Use the transaction that commit or abort returned.
 */
 | 'ERROR_REASON_TRANSACTION_NOT_OPEN' | 45
/**
 * Nobody has subscribed to the subject of a request. Start a subscriber, or correct
 * the subject.
 */
 | 'ERROR_REASON_NO_RESPONDERS' | 46
/**
 * Another topic lists some of these subjects. List other subjects, or change that
 * topic first.
 */
 | 'ERROR_REASON_SUBJECT_CLAIMED' | 47
/**
 * No namespace (virtual host) has this name. Create it, or correct the name.
 */
 | 'ERROR_REASON_NAMESPACE_NOT_FOUND' | 48
/**
 * The namespace has no such exchange. Declare it, or correct the name.
 */
 | 'ERROR_REASON_EXCHANGE_NOT_FOUND' | 49
/**
 * The namespace has no such queue; a temporary one may have ended. Declare it, or
 * correct the name.
 */
 | 'ERROR_REASON_QUEUE_NOT_FOUND' | 50
/**
 * The exchange or queue exists with other settings; `setting` names the first.
 * Declare it as it is, or delete it first.
 */
 | 'ERROR_REASON_DECLARATION_MISMATCH' | 51
/**
 * The queue is exclusive to another connection, or only one of two declarations is
 * exclusive. Choose another name.
 */
 | 'ERROR_REASON_QUEUE_LOCKED' | 52
/**
 * A deletion with a condition has found bindings, consumers or messages. Remove them,
 * or leave out the condition.
 */
 | 'ERROR_REASON_IN_USE' | 53
/**
 * An exclusive consumer cannot share its queue. Wait until the other consumers have
 * left.
 */
 | 'ERROR_REASON_CONSUMER_EXCLUSIVE' | 54
/**
 * No session has this client id; it may have expired. List the sessions.
 */
 | 'ERROR_REASON_SESSION_NOT_FOUND' | 55
/**
 * No snapshot has this name; it may have expired. List the snapshots.
 */
 | 'ERROR_REASON_SNAPSHOT_NOT_FOUND' | 56
/**
 * A snapshot has this name. Choose another name, or delete that snapshot.
 */
 | 'ERROR_REASON_SNAPSHOT_EXISTS' | 57
/**
 * No open connection has this id.
 */
 | 'ERROR_REASON_CONNECTION_NOT_FOUND' | 58
/**
 * The topic is a mirror, or was demoted. Write to its source, or promote it.
 */
 | 'ERROR_REASON_TOPIC_READ_ONLY' | 59
/**
 * The schema registry has no such subject, version or id. List the schemas.
 */
 | 'ERROR_REASON_SCHEMA_NOT_FOUND' | 60
/**
 * The schema is incompatible, or the state of the registry forbids the change. The
 * message says what to change.
 */
 | 'ERROR_REASON_SCHEMA_CONFLICT' | 61
/**
 * The prepared record has the opposite decision, which stays. If your database
 * disagrees, publish a record that corrects it.
 */
 | 'ERROR_REASON_ALREADY_DECIDED' | 62;
export type ErrorReason__Output = typeof ErrorReason[keyof typeof ErrorReason];
