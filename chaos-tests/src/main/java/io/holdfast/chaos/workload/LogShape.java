package io.holdfast.chaos.workload;

import io.holdfast.client.TopicConfig;

/**
 * The records of a {@link LogWorkload}.
 *
 * @param topic name of the topic and of the history
 * @param pauseMs pause of each sender after a record
 * @param largeBytes maximum size of a large record
 * @param largeOneIn one record in this many is large
 * @param recordsBefore number of records of each partition before the first fault
 * @param retainBytes size limit of each partition; 0: no limit
 * @param localBytes what each partition keeps on the disks; 0: it does not use the tier
 */
public record LogShape(
        String topic,
        int partitions,
        int senders,
        long pauseMs,
        int largeBytes,
        int largeOneIn,
        int recordsBefore,
        long retainBytes,
        long localBytes) {
    /** Without a tier. */
    LogShape(
            String topic,
            int partitions,
            int senders,
            long pauseMs,
            int largeBytes,
            int largeOneIn,
            int recordsBefore,
            long retainBytes) {
        this(topic, partitions, senders, pauseMs, largeBytes, largeOneIn, recordsBefore, retainBytes, 0);
    }

    /** Small Raft entries, and some of up to five pages including the records. */
    static final int SEVERAL_PAGES = 20_000;

    public static final LogShape USUAL = new LogShape("log", 3, 3, 25, SEVERAL_PAGES, 8, 0, 0);

    /** Raft entries that are written while another one is flushed. Nearly all have several pages. */
    public static final LogShape LONG_ENTRIES = new LogShape("long-entries", 2, 6, 2, SEVERAL_PAGES, 1, 0, 0);

    /** Records that the shared engine writes only to segments, between small ones that it also writes to its journal. */
    public static final LogShape LARGE_ENTRIES = new LogShape("large-entries", 2, 3, 20, 400_000, 4, 0, 0);

    /** Records that are only in segments, and not in the Raft log. The oldest are trimmed continuously. */
    public static final LogShape TRIMMED = new LogShape("trimmed", 1, 2, 20, 200_000, 1, 0, 2 << 20);

    /** Records that move to the tier within seconds. */
    public static final LogShape TIERED = new LogShape("tiered", 2, 2, 20, 20_000, 2, 20, 0, 64 << 10);

    /** A partition that is slow to copy. */
    public static final LogShape BULK = new LogShape("bulk", 1, 3, 20, 60_000, 1, 2_000, 0);

    /** Many partitions. Each gets a record every second or two. */
    public static final LogShape THOUSAND = new LogShape("thousand", 1_000, 12, 1, SEVERAL_PAGES, 50, 3, 0);

    TopicConfig.Builder config() {
        return TopicConfig.builder()
                .partitions(partitions)
                .retainBytes(retainBytes)
                .retainLocalBytes(localBytes == 0 ? null : localBytes);
    }
}
