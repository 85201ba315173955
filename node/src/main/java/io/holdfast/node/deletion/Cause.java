package io.holdfast.node.deletion;

/** Why records are about to leave a log. */
public enum Cause {
    /** They are older than the topic's {@code retain_for}. */
    AGE,
    /** They are beyond the topic's {@code retain_bytes}. */
    SIZE,
    /** The topic keeps records only until they are processed. */
    SETTLED,
    /** Later records have their keys. */
    COMPACTION,
    /** The queue groups of their stream have finished them. They stay in the log until {@link #STREAM} applies. */
    STREAM_SETTLED,
    /** Their stream has removed them, so its consumers no longer see them. */
    STREAM,
    /** A client asks for it. */
    TRIM,
    /** The source of their mirror has deleted them. */
    SOURCE,
    /** They move to the tier, where only readers of the log find them. */
    OFFLOAD
}
