package io.holdfast.consensus.subject;

import io.holdfast.storage.log.LogSlice;
import java.io.IOException;

/** A replica whose topic lists subjects, as the index sees it. No call activates the partition or postpones its hibernation. */
public interface IndexSource {
    /** Who uses the index. Another object means another replica of the partition. */
    ReplicaSubjects subjects();

    String topic();

    long startOffset();

    long stableOffset();

    long bytesOnDisk();

    /** Reads batches. The slice is empty for offsets that do not exist. */
    LogSlice look(long offset, long untilOffset, int bytesMax) throws IOException;
}
