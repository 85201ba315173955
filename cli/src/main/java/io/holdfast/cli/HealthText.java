package io.holdfast.cli;

import io.holdfast.client.HealthDescription;
import io.holdfast.client.Replication;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** The lines that commands print below their tables about replicas that are not in sync. */
final class HealthText {
    private HealthText() {}

    /** No line for a healthy cluster. */
    static List<String> summary(HealthDescription health) {
        List<String> lines = new ArrayList<>();
        Replication metadata = health.metadata();
        if (metadata != null && metadata.condition() != Replication.Condition.HEALTHY) {
            lines.add("metadata: " + of(metadata));
        }
        health.notReady().forEach((node, why) -> lines.add("node " + node + " is not ready: " + why));
        health.diskTroubles().forEach((node, trouble) -> {
            if (!health.notReady().containsKey(node)) {
                lines.add("node " + node + ": " + trouble);
            }
        });
        if (health.unavailable() + health.underReplicated() > 0) {
            lines.add("partitions: " + health.unavailable() + " without a majority, " + health.underReplicated()
                    + " under-replicated; holdfast doctor names them");
        }
        return lines;
    }

    /** For example {@code majority down (node 1 in sync, node 2 down, node 3 empty)}. */
    static String of(Replication group) {
        return words(group.condition())
                + group.replicas().entrySet().stream()
                        .map(one -> "node " + one.getKey() + " " + words(one.getValue()))
                        .collect(Collectors.joining(", ", " (", ")"));
    }

    private static String words(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
