import type { Start as _holdfast_v1_Start, Start__Output as _holdfast_v1_Start__Output } from '../../holdfast/v1/Start';
import type { Duration as _google_protobuf_Duration, Duration__Output as _google_protobuf_Duration__Output } from '../../google/protobuf/Duration';
import type { QueueOrder as _holdfast_v1_QueueOrder, QueueOrder__Output as _holdfast_v1_QueueOrder__Output } from '../../holdfast/v1/QueueOrder';
import type { QueuePriority as _holdfast_v1_QueuePriority, QueuePriority__Output as _holdfast_v1_QueuePriority__Output } from '../../holdfast/v1/QueuePriority';
import type { QueueOverflow as _holdfast_v1_QueueOverflow, QueueOverflow__Output as _holdfast_v1_QueueOverflow__Output } from '../../holdfast/v1/QueueOverflow';
import type { DeadLetterExchange as _holdfast_v1_DeadLetterExchange, DeadLetterExchange__Output as _holdfast_v1_DeadLetterExchange__Output } from '../../holdfast/v1/DeadLetterExchange';
import type { PushConfig as _holdfast_v1_PushConfig, PushConfig__Output as _holdfast_v1_PushConfig__Output } from '../../holdfast/v1/PushConfig';
import type { StreamConsumerConfig as _holdfast_v1_StreamConsumerConfig, StreamConsumerConfig__Output as _holdfast_v1_StreamConsumerConfig__Output } from '../../holdfast/v1/StreamConsumerConfig';
import type { Long } from '@grpc/proto-loader';
export interface QueueConfig {
    /**
     * Where a new group starts. Absent: at the earliest record.
     *
     * `latest` is fixed when the group is created, so all partitions need a leader then.
     */
    'start'?: (_holdfast_v1_Start | null);
    /**
     * How long a member can hold a record before it must settle it or extend the lease.
     * 100 ms to 12 hours. Absent: 30 s.
     */
    'lease'?: (_google_protobuf_Duration | null);
    /**
     * A record that has failed this many times becomes a dead letter. At most 1,000.
     * 0: 10.
     */
    'failuresMax'?: (number);
    /**
     * Delay before the first retry, at most 30 days. It doubles with each failure, and
     * varies randomly by 20 %. Absent: 1 s.
     */
    'retryDelay'?: (_google_protobuf_Duration | null);
    /**
     * Upper limit of the retry delay, at most 30 days. Absent: 5 minutes.
     */
    'retryDelayMax'?: (_google_protobuf_Duration | null);
    /**
     * Limit for the records of a partition that are leased at the same time. At most
     * 100,000. 0: 10,000.
     */
    'inFlightMax'?: (number);
    /**
     * The same limit for each member. 0: only in_flight_max applies.
     */
    'memberInFlightMax'?: (number);
    'order'?: (_holdfast_v1_QueueOrder);
    /**
     * Settles records that would become dead letters, and does not write them to the
     * dead-letter topic.
     */
    'discardDead'?: (boolean);
    /**
     * The group delivers no records. Members can still settle leased records.
     */
    'paused'?: (boolean);
    /**
     * Not with KEYED orders.
     */
    'priority'?: (_holdfast_v1_QueuePriority);
    /**
     * How long a lease can last with all its extensions. After that time another member
     * gets the record, even if the first one hangs and still extends the lease. At
     * least `lease`, at most 30 days. Absent: 12 hours.
     */
    'leaseTotalMax'?: (_google_protobuf_Duration | null);
    /**
     * The group delivers only records whose subject matches one of these filters, at
     * most 100. Other records count as settled. Empty: all records. It cannot be changed,
     * and the group of a work queue cannot have it.
     */
    'subjects'?: (string)[];
    /**
     * A record never becomes a dead letter because it has failed too often; failures_max
     * is ignored. REJECT still makes one.
     */
    'unlimitedFailures'?: (boolean);
    /**
     * Time to live of each record, from its append, at most 10 years. If the record has
     * its own, the shorter one counts. A leased record does not expire. With 0, only a
     * member that already waits gets the record. Absent: no limit.
     *
     * While a member waits and has room, a record neither expires nor overflows in its
     * first second. A paused group drops nothing. The redrive of an expired record appends
     * a copy.
     */
    'ttl'?: (_google_protobuf_Duration | null);
    /**
     * Expired records are dropped on time, and not only when a member asks for records.
     * `ttl` and `dead_letter_dropped` imply this.
     */
    'expireEagerly'?: (boolean);
    /**
     * Most records of a partition that wait for a member, or for their retry. Leased ones
     * do not count. Not with `subjects`. Absent: no limit.
     *
     * Scheduled records and records that return from a lease are never refused, so they can
     * exceed the limit. Records of open transactions count, but their bytes do not.
     * Compacted records count until the group has passed them.
     */
    'backlogMax'?: (number | string | Long);
    /**
     * The same limit for the bytes of their values.
     */
    'backlogBytesMax'?: (number | string | Long);
    'overflow'?: (_holdfast_v1_QueueOverflow);
    /**
     * Records that expire or overflow become dead letters, with the reason "expired" or
     * "maxlen". Otherwise they are settled. Not with `discard_dead`.
     */
    'deadLetterDropped'?: (boolean);
    'deadLetterExchange'?: (_holdfast_v1_DeadLetterExchange | null);
    /**
     * 1 to 255: priorities go from 0 to this number, and higher ones count as this
     * number. A record without one has 0. The group compares all records of a partition.
     * Implies STRICT priority. Not with `subjects`. 0: priorities go from 0 to 9.
     *
     * The priority is the header holdfast-priority, or else amqp-priority. A new leader
     * reads all priorities again before it delivers.
     */
    'priorityMax'?: (number);
    /**
     * The group delivers only records whose headers match this expression, for example
     * `headers.region = "eu" AND NOT headers:test`. At most 1,024 bytes. All that is said
     * about `subjects` applies too. With both, a record must match both. Empty: all records.
     *
     * The language is that of Google Pub/Sub, with `headers` or `attributes`:
     * - `headers:a` matches if the header exists, `headers.a = "x"` and
     * `hasPrefix(headers.a, "x")` by its value, and `headers.a != "x"` also if it is
     * absent.
     * - NOT or `-` negates. AND and OR together need parentheses. Case matters everywhere.
     * - A name needs quotes unless it has only a-z A-Z 0-9 _ -. Quotes are single or
     * double, with the escapes of C.
     * - Values are compared as UTF-8. If a record has a header twice, the last one counts.
     *
     * `sql:` begins a filter in the language of
     * PollRequest.selector, such as `sql: price > 10`.
     *
     * Headers have no index: the leader reads each record once for each group with a
     * filter.
     */
    'filter'?: (string);
    /**
     * Another topic, which must exist. It gets each dead letter exactly once. While it is
     * deleted, letters go to the group's dead-letter topic.
     *
     * Letters go to its first partition, and wait while it is full. It cannot list
     * subjects, be a group's own dead-letter topic, or lead letters back to this topic.
     * If the setting changes while a failure interrupts a move, both topics can get that
     * letter.
     */
    'deadLetterTopic'?: (string);
    /**
     * The cluster sends each record to an HTTP endpoint. Absent: members ask for records.
     */
    'push'?: (_holdfast_v1_PushConfig | null);
    /**
     * A record whose lease has expired waits for the retry delay. Otherwise it is delivered
     * again at once.
     */
    'delayAfterLease'?: (boolean);
    /**
     * Only on a stream, and only from the creation of the group on.
     */
    'streamConsumer'?: (_holdfast_v1_StreamConsumerConfig | null);
    /**
     * The group is deleted when its last consumer in a gateway leaves, or after 30 s without
     * any member. It cannot be changed.
     */
    'ephemeral'?: (boolean);
    /**
     * In these partitions, the group delivers nothing, has no backlog, and does not delay the
     * deletion of records. Numbers that the topic does not have are dropped. Pulsar's clients
     * change the list when they subscribe and unsubscribe. Not with `stream_consumer`.
     */
    'excludedPartitions'?: (number)[];
    '_backlogMax'?: "backlogMax";
    '_backlogBytesMax'?: "backlogBytesMax";
    /**
     * Where dead letters go. None: to the group's dead-letter topic. Not with
     * `discard_dead`.
     */
    'deadLetterTarget'?: "deadLetterExchange" | "deadLetterTopic";
}
export interface QueueConfig__Output {
    /**
     * Where a new group starts. Absent: at the earliest record.
     *
     * `latest` is fixed when the group is created, so all partitions need a leader then.
     */
    'start': (_holdfast_v1_Start__Output | null);
    /**
     * How long a member can hold a record before it must settle it or extend the lease.
     * 100 ms to 12 hours. Absent: 30 s.
     */
    'lease': (_google_protobuf_Duration__Output | null);
    /**
     * A record that has failed this many times becomes a dead letter. At most 1,000.
     * 0: 10.
     */
    'failuresMax': (number);
    /**
     * Delay before the first retry, at most 30 days. It doubles with each failure, and
     * varies randomly by 20 %. Absent: 1 s.
     */
    'retryDelay': (_google_protobuf_Duration__Output | null);
    /**
     * Upper limit of the retry delay, at most 30 days. Absent: 5 minutes.
     */
    'retryDelayMax': (_google_protobuf_Duration__Output | null);
    /**
     * Limit for the records of a partition that are leased at the same time. At most
     * 100,000. 0: 10,000.
     */
    'inFlightMax': (number);
    /**
     * The same limit for each member. 0: only in_flight_max applies.
     */
    'memberInFlightMax': (number);
    'order': (_holdfast_v1_QueueOrder__Output);
    /**
     * Settles records that would become dead letters, and does not write them to the
     * dead-letter topic.
     */
    'discardDead': (boolean);
    /**
     * The group delivers no records. Members can still settle leased records.
     */
    'paused': (boolean);
    /**
     * Not with KEYED orders.
     */
    'priority': (_holdfast_v1_QueuePriority__Output);
    /**
     * How long a lease can last with all its extensions. After that time another member
     * gets the record, even if the first one hangs and still extends the lease. At
     * least `lease`, at most 30 days. Absent: 12 hours.
     */
    'leaseTotalMax': (_google_protobuf_Duration__Output | null);
    /**
     * The group delivers only records whose subject matches one of these filters, at
     * most 100. Other records count as settled. Empty: all records. It cannot be changed,
     * and the group of a work queue cannot have it.
     */
    'subjects': (string)[];
    /**
     * A record never becomes a dead letter because it has failed too often; failures_max
     * is ignored. REJECT still makes one.
     */
    'unlimitedFailures': (boolean);
    /**
     * Time to live of each record, from its append, at most 10 years. If the record has
     * its own, the shorter one counts. A leased record does not expire. With 0, only a
     * member that already waits gets the record. Absent: no limit.
     *
     * While a member waits and has room, a record neither expires nor overflows in its
     * first second. A paused group drops nothing. The redrive of an expired record appends
     * a copy.
     */
    'ttl': (_google_protobuf_Duration__Output | null);
    /**
     * Expired records are dropped on time, and not only when a member asks for records.
     * `ttl` and `dead_letter_dropped` imply this.
     */
    'expireEagerly': (boolean);
    /**
     * Most records of a partition that wait for a member, or for their retry. Leased ones
     * do not count. Not with `subjects`. Absent: no limit.
     *
     * Scheduled records and records that return from a lease are never refused, so they can
     * exceed the limit. Records of open transactions count, but their bytes do not.
     * Compacted records count until the group has passed them.
     */
    'backlogMax'?: (number);
    /**
     * The same limit for the bytes of their values.
     */
    'backlogBytesMax'?: (number);
    'overflow': (_holdfast_v1_QueueOverflow__Output);
    /**
     * Records that expire or overflow become dead letters, with the reason "expired" or
     * "maxlen". Otherwise they are settled. Not with `discard_dead`.
     */
    'deadLetterDropped': (boolean);
    'deadLetterExchange'?: (_holdfast_v1_DeadLetterExchange__Output | null);
    /**
     * 1 to 255: priorities go from 0 to this number, and higher ones count as this
     * number. A record without one has 0. The group compares all records of a partition.
     * Implies STRICT priority. Not with `subjects`. 0: priorities go from 0 to 9.
     *
     * The priority is the header holdfast-priority, or else amqp-priority. A new leader
     * reads all priorities again before it delivers.
     */
    'priorityMax': (number);
    /**
     * The group delivers only records whose headers match this expression, for example
     * `headers.region = "eu" AND NOT headers:test`. At most 1,024 bytes. All that is said
     * about `subjects` applies too. With both, a record must match both. Empty: all records.
     *
     * The language is that of Google Pub/Sub, with `headers` or `attributes`:
     * - `headers:a` matches if the header exists, `headers.a = "x"` and
     * `hasPrefix(headers.a, "x")` by its value, and `headers.a != "x"` also if it is
     * absent.
     * - NOT or `-` negates. AND and OR together need parentheses. Case matters everywhere.
     * - A name needs quotes unless it has only a-z A-Z 0-9 _ -. Quotes are single or
     * double, with the escapes of C.
     * - Values are compared as UTF-8. If a record has a header twice, the last one counts.
     *
     * `sql:` begins a filter in the language of
     * PollRequest.selector, such as `sql: price > 10`.
     *
     * Headers have no index: the leader reads each record once for each group with a
     * filter.
     */
    'filter': (string);
    /**
     * Another topic, which must exist. It gets each dead letter exactly once. While it is
     * deleted, letters go to the group's dead-letter topic.
     *
     * Letters go to its first partition, and wait while it is full. It cannot list
     * subjects, be a group's own dead-letter topic, or lead letters back to this topic.
     * If the setting changes while a failure interrupts a move, both topics can get that
     * letter.
     */
    'deadLetterTopic'?: (string);
    /**
     * The cluster sends each record to an HTTP endpoint. Absent: members ask for records.
     */
    'push': (_holdfast_v1_PushConfig__Output | null);
    /**
     * A record whose lease has expired waits for the retry delay. Otherwise it is delivered
     * again at once.
     */
    'delayAfterLease': (boolean);
    /**
     * Only on a stream, and only from the creation of the group on.
     */
    'streamConsumer': (_holdfast_v1_StreamConsumerConfig__Output | null);
    /**
     * The group is deleted when its last consumer in a gateway leaves, or after 30 s without
     * any member. It cannot be changed.
     */
    'ephemeral': (boolean);
    /**
     * In these partitions, the group delivers nothing, has no backlog, and does not delay the
     * deletion of records. Numbers that the topic does not have are dropped. Pulsar's clients
     * change the list when they subscribe and unsubscribe. Not with `stream_consumer`.
     */
    'excludedPartitions': (number)[];
}
