package io.holdfast.cli.doctor;

import io.holdfast.cli.ShellWords;
import io.holdfast.cli.session.ConnectionText;
import io.holdfast.client.ConnectionAdmin;
import io.holdfast.client.ConnectionFilter;
import io.holdfast.client.ConnectionPage;
import io.holdfast.client.ConnectionSummary;
import io.holdfast.client.ConsumerGroupDescription;
import io.holdfast.client.GroupBacklogs;
import io.holdfast.client.HoldfastException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/** Looks for clients that hang. */
final class ClientExamination {
    private static final Duration STALLED = Duration.ofMinutes(1);
    private static final int NAMED_MAX = 5;

    private final ConnectionAdmin connections;
    private final Findings findings;

    ClientExamination(ConnectionAdmin connections, Findings findings) {
        this.connections = connections;
        this.findings = findings;
    }

    /** Names members that conflict, and the slowest member in a topic in which a backlog of the group has stalled. */
    static void members(ConsumerGroupDescription group, List<GroupBacklogs.Backlog> backlogs, Findings findings) {
        SubscriptionExamination.run(group.group().name(), group.members(), findings);
        backlogs.stream()
                .filter(one -> one.stalledFor().compareTo(STALLED) >= 0)
                .flatMap(backlog -> group.partitions().stream()
                        .filter(one -> one.lag() > 0 && one.partition().topic().equals(backlog.topic()))
                        .min(Comparator.comparingDouble(ConsumerGroupDescription.Partition::consumedPerSecond))
                        .stream())
                .filter(one -> !one.member().isEmpty())
                .findFirst()
                .ifPresent(one -> findings.warning(
                        "member " + one.member() + " of consumer group "
                                + group.group().name() + " commits nothing in " + one.partition(),
                        "holdfast connection list " + ShellWords.quote(one.member())
                                + " finds it; if it hangs, close its connection"));
    }

    /** @return whether the cluster has listed its clients */
    boolean run() {
        ConnectionPage stalled;
        try {
            stalled = connections.list(new ConnectionFilter("", List.of(), STALLED), "", NAMED_MAX);
        } catch (HoldfastException e) {
            findings.warning("clients were not examined: " + e.getMessage(), "run holdfast connection list");
            return false;
        }
        for (ConnectionSummary one : stalled.connections()) {
            String id = one.client().connectionId();
            findings.warning(
                    ConnectionText.title(one.client()) + " has made no progress with its messages for "
                            + ConnectionText.seconds(one.stalledFor()),
                    "holdfast connection describe " + id + " shows them; if it hangs: holdfast connection close " + id);
        }
        if (!stalled.nextPage().isEmpty()) {
            findings.warning("further clients make no progress", "holdfast connection list --stalled 1m");
        }
        findings.fine(
                stalled.counts().values().stream().mapToInt(Integer::intValue).sum() + " connections examined"
                        + (stalled.missingNodes().isEmpty()
                                ? ""
                                : "; those of nodes " + stalled.missingNodes() + " are unknown"));
        return true;
    }
}
