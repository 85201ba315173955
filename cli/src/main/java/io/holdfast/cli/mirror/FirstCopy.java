package io.holdfast.cli.mirror;

import com.google.common.base.Stopwatch;
import io.holdfast.client.MirrorStatus;
import java.util.List;
import java.util.Locale;

/** Shows the progress of a mirror until it has caught up. */
final class FirstCopy {
    private final Notes notes;
    private final Stopwatch time = Stopwatch.createStarted();
    private long total;
    private boolean hasCaughtUp;

    FirstCopy(Notes notes) {
        this.notes = notes;
    }

    void show(MirrorRun run) {
        if (hasCaughtUp) {
            return;
        }
        List<MirrorStatus.Progress> running = run.topics().values().stream()
                .map(run::progress)
                .filter(one -> one != null && one.problem().isEmpty())
                .toList();
        if (running.isEmpty() || run.topics().values().stream().anyMatch(TopicCopy::isChanging)) {
            return;
        }
        long left =
                running.stream().mapToLong(MirrorStatus.Progress::lagRecords).sum();
        total = Math.max(total, left);
        hasCaughtUp = run.topics().values().stream()
                .allMatch(topic -> topic.isClose() || !topic.problem().isEmpty());
        if (hasCaughtUp) {
            notes.say(running.size() + " of " + run.topics().size()
                    + " topics have caught up. The mirror goes on until you stop it");
        } else if (total > 0) {
            notes.progress(String.format(
                    Locale.ROOT,
                    "copying: %d %%, %d records left, %.0f fewer per second",
                    100 * (total - left) / total,
                    left,
                    (total - left) * 1e3 / Math.max(1, time.elapsed().toMillis())));
        }
    }
}
