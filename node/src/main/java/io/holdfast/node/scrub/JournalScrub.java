package io.holdfast.node.scrub;

import io.holdfast.storage.journal.FileCheck;
import io.holdfast.storage.journal.JournalHealth;
import io.holdfast.storage.log.DamagedLogException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One round of the scrub through the journals. It has damaged files replaced. For the thread of the {@link Scrubber}. */
final class JournalScrub {
    private static final Logger LOG = LoggerFactory.getLogger(JournalScrub.class);
    private static final long REPAIR_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);
    private static final long LOOK_MS = 100;

    private final JournalHealth journal;
    private final List<FileCheck> checks;

    /** @param isRepaired whether the node has replaced the file, and can be started again */
    record Damage(String reason, boolean isRepaired) {}

    /** Reports progress, and waits as long as the rate demands. */
    interface Pace {
        void checked(long bytes) throws InterruptedException;
    }

    JournalScrub(JournalHealth journal) throws IOException {
        this.journal = journal;
        this.checks = journal.checks();
    }

    long bytes() {
        return checks.stream().mapToLong(FileCheck::bytes).sum();
    }

    List<Damage> run(int pieceBytes, Pace pace) throws IOException, InterruptedException {
        Map<FileCheck, String> failed = new LinkedHashMap<>();
        // The newest file first: if it is replaced, the older ones go, too.
        for (int i = checks.size() - 1; i >= 0; i--) {
            FileCheck check = checks.get(i);
            try {
                for (long bytes = check.next(pieceBytes); bytes > 0; bytes = check.next(pieceBytes)) {
                    pace.checked(bytes);
                }
            } catch (DamagedLogException e) {
                if (journal.replace(check)) {
                    LOG.error("{}", e.getMessage());
                    failed.put(check, String.valueOf(e.getMessage()));
                }
            }
        }
        List<Damage> found = new ArrayList<>();
        long beganNanos = System.nanoTime();
        for (Map.Entry<FileCheck, String> one : failed.entrySet()) {
            while (!journal.isReplaced(one.getKey()) && System.nanoTime() - beganNanos < REPAIR_NANOS_MAX) {
                Thread.sleep(LOOK_MS);
            }
            boolean isRepaired = journal.isReplaced(one.getKey());
            String outcome = isRepaired
                    ? "; the node has replaced the file"
                    : "; the node is still replacing the file, so do not stop it";
            found.add(new Damage(one.getValue() + outcome, isRepaired));
        }
        return found;
    }
}
