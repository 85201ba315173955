package io.holdfast.cli.doctor;

import io.holdfast.cli.ShellWords;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.HoldfastException;
import io.holdfast.client.TransactionAdmin;
import io.holdfast.client.TransactionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds transactions that hold readers back for long. */
final class TransactionExamination {
    private static final Duration AGE_MAX = Duration.ofSeconds(30);
    private static final int WARNINGS_MAX = 5;

    private final Findings findings;
    private final Instant now;

    /** @param now by the clock of the cluster */
    TransactionExamination(Findings findings, Instant now) {
        this.findings = findings;
        this.now = now;
    }

    void run(TransactionAdmin admin) {
        try {
            examine(admin.listActive());
        } catch (HoldfastException e) {
            findings.warning(
                    "the transactions could not be examined: " + e.getMessage(),
                    "start the nodes that are down, and run holdfast transaction list");
        }
    }

    void examine(List<TransactionStatus> active) {
        List<TransactionStatus> old = active.stream()
                .filter(one -> age(one).compareTo(AGE_MAX) > 0)
                .sorted(Comparator.comparing(this::age).reversed())
                .toList();
        old.stream().limit(WARNINGS_MAX).forEach(this::warn);
        if (old.size() > WARNINGS_MAX) {
            findings.warning(
                    (old.size() - WARNINGS_MAX) + " more transactions began over " + TimeSpans.text(AGE_MAX) + " ago",
                    "holdfast transaction list --active");
        }
        findings.fine(active.size() + " active transactions examined");
    }

    private Duration age(TransactionStatus transaction) {
        Instant begin = transaction.beginTime();
        return Duration.ofSeconds(
                begin == null ? 0 : Duration.between(begin, now).toSeconds());
    }

    private void warn(TransactionStatus transaction) {
        String id = (transaction.id().startsWith("-") ? "-- " : "") + ShellWords.quote(transaction.id());
        findings.warning(
                "the transaction of '" + transaction.id() + "' began " + TimeSpans.text(age(transaction))
                        + " ago and is " + transaction.state().name().toLowerCase(Locale.ROOT)
                        + ": readers of its partitions may wait for it",
                transaction.state() == TransactionStatus.State.OPEN
                        ? "look at its producer, wait for its timeout of " + TimeSpans.text(transaction.timeout())
                                + ", or: holdfast transaction abort --number " + transaction.number() + " " + id
                        : "it ends when all its participants have a leader: holdfast transaction describe " + id);
    }
}
