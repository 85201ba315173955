package io.holdfast.cli.doctor;

import io.holdfast.cli.ShellWords;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.PreparedBacklog;
import io.holdfast.client.PreparedRecord;
import io.holdfast.client.ScheduleAdmin;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** Finds prepared records that no producer decides. */
final class PreparedExamination {
    private static final Duration AGE_MAX = Duration.ofMinutes(5);
    private static final int WARNINGS_MAX = 5;
    private static final int SAMPLE_RECORDS = 1_000;

    private final Findings findings;
    private final Instant now;

    /** @param now by the clock of the cluster */
    PreparedExamination(Findings findings, Instant now) {
        this.findings = findings;
        this.now = now;
    }

    /** @param readOnly the topics whose records another cluster decides */
    void run(ScheduleAdmin admin, Set<String> readOnly) {
        examine(
                admin.preparedBacklogs().stream()
                        .filter(one -> !readOnly.contains(one.topic()))
                        .toList(),
                topic -> admin.listPrepared(topic, "", SAMPLE_RECORDS).records());
    }

    /** @param sample reads the first prepared records of a topic */
    void examine(List<PreparedBacklog> backlogs, Function<String, List<PreparedRecord>> sample) {
        List<PreparedBacklog> old = backlogs.stream()
                .filter(one -> isOld(one.oldestPrepareTime()))
                .sorted(Comparator.comparing(PreparedBacklog::oldestPrepareTime))
                .toList();
        old.stream().limit(WARNINGS_MAX).forEach(one -> warn(one, groups(one.topic(), sample)));
        List<String> more =
                old.stream().skip(WARNINGS_MAX).map(PreparedBacklog::topic).toList();
        if (!more.isEmpty()) {
            findings.warning(
                    "more topics have old prepared records: " + Findings.names(more),
                    "holdfast schedule list --prepared TOPIC");
        }
        if (old.isEmpty() && !backlogs.isEmpty()) {
            findings.fine("no prepared record is older than " + TimeSpans.text(AGE_MAX));
        }
    }

    private boolean isOld(Instant prepareTime) {
        return prepareTime.plus(AGE_MAX).isBefore(now);
    }

    private List<String> groups(String topic, Function<String, List<PreparedRecord>> sample) {
        try {
            return sample.apply(topic).stream()
                    .filter(one -> isOld(one.prepareTime()))
                    .map(one -> "'" + one.group() + "'")
                    .distinct()
                    .toList();
        } catch (HoldfastException e) {
            return List.of(); // a monitor may lack the permission to read records, and still needs the warning
        }
    }

    private void warn(PreparedBacklog backlog, List<String> groups) {
        String topic = backlog.topic();
        Duration age = Duration.between(backlog.oldestPrepareTime(), now).truncatedTo(ChronoUnit.SECONDS);
        findings.warning(
                "a prepared record of topic '" + topic + "' has waited " + TimeSpans.text(age) + " for a decision ("
                        + backlog.records() + " undecided in all)",
                "start or repair a checker of "
                        + (groups.isEmpty() ? "its producer group" : "the producer group " + Findings.names(groups))
                        + ", or commit or roll back the records that this lists: holdfast schedule list --prepared "
                        + (topic.startsWith("-") ? "-- " : "") + ShellWords.quote(topic));
    }
}
