package io.holdfast.client;

/** What happens when the backlog of a queue group would exceed its limit. */
public enum QueueOverflow {
    /** The group drops its oldest records. The log and other groups keep them. */
    DROP_OLDEST,
    /** The partition refuses a batch that does not fit with {@link ErrorReason#TOPIC_FULL}. Other groups and readers do not get it either. */
    REFUSE_NEW
}
