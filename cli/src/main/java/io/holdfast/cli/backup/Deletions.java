package io.holdfast.cli.backup;

import io.holdfast.cli.copy.Parallel;
import io.holdfast.client.HoldfastException;
import java.io.IOException;

/** Recognizes the failures of calls whose topic or group was deleted after it was listed. */
public final class Deletions {
    private Deletions() {}

    static boolean explain(HoldfastException failure) {
        return switch (failure.reason()) {
            case TOPIC_NOT_FOUND, TOPIC_DELETED, GROUP_NOT_FOUND, QUEUE_NOT_FOUND, SNAPSHOT_NOT_FOUND -> true;
            default -> false;
        };
    }

    /** Leaves the rest of a task undone if its topic or group was deleted. */
    public static void skipping(Parallel.Task task) throws IOException {
        try {
            task.run();
        } catch (HoldfastException e) {
            if (!explain(e)) {
                throw e;
            }
        }
    }
}
