package io.holdfast.cli.transaction;

import io.holdfast.cli.Table;
import io.holdfast.cli.TimeSpans;
import io.holdfast.client.TransactionDescription;
import io.holdfast.client.TransactionStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Transactions as text. */
final class TransactionText {
    private TransactionText() {}

    static Table table(List<TransactionStatus> all) {
        Table table = new Table("ID", "STATE", "NUMBER", "AGE", "TIMEOUT", "PARTICIPANTS", "LAST");
        for (TransactionStatus one : all) {
            boolean idle = one.state() == TransactionStatus.State.IDLE;
            table.row(
                    one.id(),
                    word(one.state()),
                    idle ? "-" : one.number(),
                    age(one.beginTime()),
                    TimeSpans.text(one.timeout()),
                    idle ? "-" : one.participants(),
                    word(one.lastResult()));
        }
        return table;
    }

    static List<String> lines(TransactionDescription described) {
        TransactionStatus status = described.status();
        List<String> lines = new ArrayList<>();
        lines.add("transactional id " + status.id() + ": producer " + Long.toUnsignedString(status.producerId())
                + ", epoch " + status.epoch() + ", timeout " + TimeSpans.text(status.timeout())
                + ", coordinated by node " + status.coordinatorNode());
        lines.add("last used at " + status.useTime()
                + (status.lastResult() == null ? "" : "; last result: " + word(status.lastResult())));
        if (status.state() == TransactionStatus.State.IDLE) {
            lines.add("no transaction is active");
        } else {
            lines.add("transaction " + status.number() + " is " + word(status.state()) + "; it began "
                    + age(status.beginTime()) + " ago");
            lines.addAll(participants(described));
        }
        return lines;
    }

    static List<String> participants(TransactionDescription described) {
        List<String> lines = new ArrayList<>();
        described.partitions().forEach(partition -> lines.add("  partition " + partition));
        described.consumerGroups().forEach(group -> lines.add("  consumer group " + group));
        int hidden = described.status().participants() - lines.size();
        if (hidden > 0) {
            lines.add("  " + hidden + " more that were deleted, or that this user may not see");
        }
        return lines;
    }

    static ObjectNode json(TransactionDescription described) {
        ObjectNode object = json(described.status());
        ArrayNode partitions = object.putArray("partitions");
        described
                .partitions()
                .forEach(one -> partitions.addObject().put("topic", one.topic()).put("partition", one.partition()));
        described.consumerGroups().forEach(object.putArray("consumerGroups")::add);
        return object;
    }

    static ObjectNode json(TransactionStatus status) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("id", status.id())
                .put("state", word(status.state()))
                .put("producerId", Long.toUnsignedString(status.producerId())) // too large for the numbers of jq
                .put("epoch", status.epoch())
                .put("timeoutSeconds", status.timeout().toMillis() / 1000.0)
                .put("useTime", status.useTime().toString())
                .put("coordinatorNode", status.coordinatorNode());
        if (status.lastResult() != null) {
            object.put("lastResult", word(status.lastResult()));
        }
        Instant begin = status.beginTime();
        if (begin != null) {
            object.put("number", status.number())
                    .put("beginTime", begin.toString())
                    .put("participants", status.participants());
        }
        return object;
    }

    private static String word(@Nullable Enum<?> value) {
        return value == null ? "-" : value.name().toLowerCase(Locale.ROOT);
    }

    private static String age(@Nullable Instant since) {
        return since == null
                ? "-"
                : TimeSpans.text(Duration.ofSeconds(
                        Math.max(0, Duration.between(since, Instant.now()).toSeconds())));
    }
}
