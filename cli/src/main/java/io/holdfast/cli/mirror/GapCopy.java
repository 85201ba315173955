package io.holdfast.cli.mirror;

import io.holdfast.client.ExportedPage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Topic;
import io.holdfast.record.WallClock;
import org.jspecify.annotations.Nullable;

/** Deletes from the mirror of a stream the records that its source has deleted one by one. One thread. */
final class GapCopy {
    /** A pass lists all gaps, however few are new. */
    private static final long PASS_PAUSE_MS = 30_000;

    /** It waits until the mirror has the records that the source had when it was listed. */
    private @Nullable ExportedPage waiting;

    private long passEndedMs;

    void run(HoldfastClient source, HoldfastClient target, Lineage both) {
        Topic stream = both.from().status().topic();

        if (stream.config().stream() == null || WallClock.millis() - passEndedMs < PASS_PAUSE_MS) {
            return;
        }
        ExportedPage page = waiting == null ? source.backups().streams().exportGaps(stream, "") : waiting;
        waiting = null;
        while (page.items().stream()
                .allMatch(gaps -> target.backups()
                        .streams()
                        .copyGaps(both.to().name(), both.to().status().epoch(), gaps))) {
            if (page.nextPage().isEmpty()) {
                passEndedMs = WallClock.millis();
                return;
            }
            page = source.backups().streams().exportGaps(stream, page.nextPage());
        }
        waiting = page;
    }
}
