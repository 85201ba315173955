package io.holdfast.client;

/** Whether a queue group leases records with a high priority first. If weighted or filtered, it compares the next 20,000 records of a partition. */
public enum QueuePriority {
    IGNORED,
    /** No record is leased while there is one with a higher priority. */
    STRICT,
    /** Of each priority, twice as many records are leased as of the next lower one. */
    WEIGHTED,
    /** As a quorum queue of RabbitMQ 4, among all records: after two with a priority above 4, the oldest follows. */
    QUORUM
}
