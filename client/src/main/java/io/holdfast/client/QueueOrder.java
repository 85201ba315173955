package io.holdfast.client;

/** Which records of a queue group may be leased at the same time. */
public enum QueueOrder {
    /** All records. They are leased in offset order. A failed record is leased again when its retry is due. */
    UNORDERED,
    /**
     * One record per key. The next record of a key is leased only after the previous one was accepted or is dead. Records without a key are
     * unordered.
     */
    KEYED,
    /** As {@link #KEYED}, but while a record waits for its retry, later records of its key are leased. */
    KEYED_SKIP_FAILED,
    /** The records of a partition go to one member at a time. Other members wait to take over. */
    EXCLUSIVE,
    /**
     * As {@link #KEYED}, but a record that would be dead is parked instead. It blocks its key until an operator decides: see {@link
     * QueueGroupAdmin#decide}.
     */
    KEYED_PARK_FAILED,
    /**
     * The members share the keys. Each gets all records of its keys, in order and many at a time. A key moves to another member when its
     * earlier records are settled.
     */
    STICKY
}
