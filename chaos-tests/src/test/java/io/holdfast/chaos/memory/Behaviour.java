package io.holdfast.chaos.memory;

/** What makes a client slow. */
enum Behaviour {
    READS_SLOWLY,

    /** Stops within its first message. */
    STOPS_READING,

    /** Every second one sends the beginning of its message at full speed. */
    UPLOADS_SLOWLY,

    /** Reads at full speed all that the node sends, and acknowledges nothing. */
    HOLDS_PREFETCH
}
