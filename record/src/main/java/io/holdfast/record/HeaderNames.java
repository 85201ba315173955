package io.holdfast.record;

/** Names of the record headers that have a meaning for Holdfast. */
public final class HeaderNames {
    /** How long after its append queue groups deliver the record: milliseconds, in decimal. */
    public static final String TTL_MS = "holdfast-ttl-ms";

    /** When the record is added to the log: milliseconds since 1970, in decimal. */
    public static final String DELIVER_AT_MS = "holdfast-deliver-at-ms";

    /** The producer group of a prepared record, in UTF-8. The commit removes it. */
    public static final String PREPARED_BY = "holdfast-prepared-by";

    /** When the record was prepared: milliseconds since 1970, in decimal. The leader sets it. */
    public static final String PREPARED_AT_MS = "holdfast-prepared-at-ms";

    /** Identifies the record in a topic with a dedup window: any bytes. */
    public static final String MESSAGE_ID = "holdfast-message-id";

    /**
     * Tells apart records with the same {@link #MESSAGE_ID}, for clients that keep the id in an object that a program uses again. A dedup
     * window compares both. A prepared record with this header is never taken for a repeat.
     */
    public static final String ID_VARIANT = "holdfast-id-variant";
    /** Priority for queue groups that consider it: one digit, or up to 255 for a group with a highest priority. Higher ones come first. */
    public static final String PRIORITY = "holdfast-priority";

    /** The priority property of a message. It stands in for {@link #PRIORITY} in a group with a highest priority. */
    public static final String AMQP_PRIORITY = "amqp-priority";

    /** The subject of the record, such as {@code orders.eu.created}, in UTF-8. */
    public static final String SUBJECT = "holdfast-subject";

    /** The subject to which a receiver sends its reply, in UTF-8. */
    public static final String REPLY_TO = "holdfast-reply-to";

    /** A stream appends the record only if the last one of its subject has this offset, in decimal. -1: if there is none. */
    public static final String EXPECTED_SUBJECT_OFFSET = "holdfast-expected-subject-offset";

    /** The same for the last offset that the stream has used. */
    public static final String EXPECTED_LAST_OFFSET = "holdfast-expected-last-offset";

    /** The same for the message id of the record that was appended last. */
    public static final String EXPECTED_LAST_ID = "holdfast-expected-last-id";

    /** In a stream, the record replaces the earlier ones of its {@code subject}, or {@code all}. */
    public static final String ROLLUP = "holdfast-rollup";

    /** The version of the schema of a message of Pulsar, in decimal. Its key and value have no {@link SchemaFraming}. */
    public static final String PULSAR_SCHEMA_VERSION = "holdfast-pulsar-schema-version";

    /** Start of all these names. */
    public static final String RESERVED_PREFIX = "holdfast-";

    /** Records with the same value go to one consumer of a queue, in their order. */
    public static final String MESSAGE_GROUP = "JMSXGroupID";

    /** The number of a message in its group. */
    public static final String GROUP_SEQUENCE = "JMSXGroupSeq";

    /** JMSTimestamp: milliseconds since 1970, in decimal. */
    public static final String JMS_TIMESTAMP = "x-jms-timestamp";

    /** JMSExpiration, in the same form. */
    public static final String JMS_EXPIRATION = "x-jms-expiration";

    /** Precedes the name of a header if a client of JMS has sent a value that this header cannot have. */
    public static final String JMS_ESCAPE_PREFIX = "x-jms-header.";

    /** A gateway puts this before the name of a client's header if that name is reserved. */
    public static final String ESCAPE_PREFIX = "holdfast-header.";

    /** Start of the names of a dead letter's headers, which say where it comes from (docs/guide/guarantees.md). */
    public static final String DEAD_LETTER_PREFIX = "holdfast-dlq-";

    /** On a dead letter, the value of {@link #TTL_MS}. The dead letter itself does not expire. */
    public static final String DEAD_LETTER_TTL_MS = DEAD_LETTER_PREFIX + "ttl-ms";

    /** Why a batch cannot be decoded. On the record that replaces the records of the batch. */
    public static final String UNDECODABLE = "holdfast-undecodable";

    private HeaderNames() {}
}
