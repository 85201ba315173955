package io.holdfast.cli.mirror;

import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.MirrorStatus;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The state of mirrors in words. */
public final class StatusText {
    private static final Duration SILENCE_MAX = Duration.ofMinutes(1);

    private StatusText() {}

    /** What an operator must look at; empty if nothing. */
    public static String problem(MirrorStatus status) {
        MirrorStatus.Progress progress = status.progress();
        if (status.isFromBackup()) {
            return status.isReadOnly() ? "its restore has not finished" : "";
        }
        if (status.role() == MirrorStatus.Role.PROMOTING) {
            return "its promotion has not finished";
        }
        if (progress == null) {
            return "";
        }
        return progress.silence().compareTo(SILENCE_MAX) > 0
                ? "no mirror has reported for " + seconds(progress.silence())
                : progress.problem();
    }

    static String seconds(Duration time) {
        return TimeSpans.text(time.withNanos(0));
    }

    private static String role(MirrorStatus status) {
        return status.role() == MirrorStatus.Role.FOLLOWING && status.source().isEmpty()
                ? "demoted"
                : status.role().name().toLowerCase(Locale.ROOT);
    }

    static Table table() {
        return new Table("TOPIC", "ROLE", "LAG", "BEHIND", "STOPPED", "MISSED", "PROBLEM");
    }

    static List<Object> cells(MirrorStatus one) {
        MirrorStatus.Progress progress = one.progress();
        return progress == null
                ? List.of(one.topic().name(), role(one), "-", "-", "-", "-", problem(one))
                : List.of(
                        one.topic().name(),
                        role(one),
                        progress.lagRecords(),
                        seconds(progress.lag()),
                        progress.stoppedPartitions(),
                        progress.missedRecords(),
                        problem(one));
    }

    static ObjectNode json(MirrorStatus one) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("topic", one.topic().name())
                .put("role", role(one))
                .put("source", one.source())
                .put("problem", problem(one));
        MirrorStatus.Progress progress = one.progress();
        return progress == null
                ? object
                : object.put("lagRecords", progress.lagRecords())
                        .put("lagSeconds", progress.lag().toSeconds())
                        .put("stoppedPartitions", progress.stoppedPartitions())
                        .put("missedRecords", progress.missedRecords());
    }
}
