package io.holdfast.consensus.memory;

import java.util.Locale;

/** The shares of the budget. Each has a guaranteed and a largest part, in percent of the budget for its kind of memory. */
public enum MemoryUse {
    /** Connections, and their channels, streams, consumers and subscriptions. Also the copies of the subscriptions of other nodes. */
    CONNECTIONS(MemoryKind.HEAP, 5, 60),

    /** Complete requests, until the answer. */
    REQUESTS(MemoryKind.HEAP, 8, 40),

    /** Requests of other nodes, until the answer. Their senders limit them. */
    FORWARDED(MemoryKind.HEAP, 0, 40),
    /** Open transactions of AMQP and STOMP, and the headers of their incomplete messages. */
    UNCOMMITTED(MemoryKind.HEAP, 2, 40),

    /** Accepted messages on their way to the leader of their partition. */
    WRITES(MemoryKind.HEAP, 5, 20),

    /** Batches that a leader is replicating. */
    PROPOSALS(MemoryKind.HEAP, 5, 20),

    /** Stored records on their way to clients. */
    RESPONSES(MemoryKind.HEAP, 10, 50),

    /** Live messages that wait for subscribers. */
    LIVE(MemoryKind.HEAP, 4, 40),

    /** Messages in temporary queues. */
    TEMPORARY_QUEUES(MemoryKind.HEAP, 4, 40),

    /** Live and temporary messages on their way to another node, and those that consumers hold from its temporary queues. */
    LINKS(MemoryKind.HEAP, 1, 40),

    /** What a node remembers of each message that a consumer has not settled. */
    UNSETTLED(MemoryKind.HEAP, 2, 30),
    /** The newest messages of the topics that sessions follow. */
    SESSION_TAILS(MemoryKind.HEAP, 1, 10),
    /** Dead letters on their way. */
    DEAD_LETTERS(MemoryKind.HEAP, 2, 10),

    /** Records on their way from topics to bound queues. */
    RELAYS(MemoryKind.HEAP, 1, 15),
    /** Records in open requests to the endpoints of push groups. */
    PUSH(MemoryKind.HEAP, 2, 20),

    /** Buffers for reads of the log, while they are kept for the next read. */
    SLICE_BUFFERS(MemoryKind.HEAP, 0, 10),
    /** Parts of objects that were downloaded from the tier. */
    TIER_READS(MemoryKind.HEAP, 0, 25),
    /** Records that queue groups have read. */
    RECORD_CACHE(MemoryKind.HEAP, 2, 20),

    /** The offsets by key that leaders keep for queue groups with a keyed order. */
    KEY_INDEX(MemoryKind.HEAP, 1, 15),
    /** Entries of Raft logs that are not applied yet. */
    RAFT_CACHE(MemoryKind.HEAP, 3, 20),

    /** The term and the place of each entry that a Raft log keeps on disk. */
    RAFT_INDEX(MemoryKind.HEAP, 1, 15),

    /** The keys of the partition that is being compacted. */
    COMPACTION(MemoryKind.HEAP, 0, 20),
    /** Replicated state, which a replica cannot refuse. */
    STATE(MemoryKind.HEAP, 0, 50),

    /** The schema registry. An eighth is for parsed schemas. */
    SCHEMAS(MemoryKind.HEAP, 0, 50),

    /** Buffers from which sockets send records without a copy. */
    READ_BUFFERS(MemoryKind.DIRECT, 5, 20),

    /** Requests that have arrived in part. */
    UPLOADS(MemoryKind.DIRECT, 15, 40),

    /** What gRPC clients have sent ahead, for calls that are not ready for it. */
    GRPC_WINDOWS(MemoryKind.DIRECT, 0, 50),

    /** Frames that wait for the sockets of NATS, MQTT, AMQP and STOMP. */
    SOCKETS(MemoryKind.DIRECT, 15, 40),

    /** The buffer through which the Raft log of the metadata is written. */
    RAFT_BUFFERS(MemoryKind.DIRECT, 10, 80);

    private final MemoryKind kind;
    final int guaranteedPercent;
    final int percentMax;

    MemoryUse(MemoryKind kind, int guaranteedPercent, int percentMax) {
        this.kind = kind;
        this.guaranteedPercent = guaranteedPercent;
        this.percentMax = percentMax;
    }

    public MemoryKind kind() {
        return kind;
    }

    /** Its name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
