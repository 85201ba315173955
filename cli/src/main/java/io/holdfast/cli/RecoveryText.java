package io.holdfast.cli;

import io.holdfast.client.RecoveryAdmin;
import io.holdfast.client.RecoveryPlan;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The plan and the result of a recovery, as text and as JSON. */
final class RecoveryText {
    private RecoveryText() {}

    static void print(RecoveryPlan plan) {
        if (plan.partitions().isEmpty()) {
            Output.line("no partition needs a new recovery");
            return;
        }
        Table table = new Table("PARTITION", "SURVIVOR", "LAST OFFSET", "LAST RECORD", "MAY BE LOST", "CONTINUES AT");
        for (RecoveryPlan.Partition one : plan.partitions()) {
            table.row(
                    one.topic() + "/" + one.partition(),
                    one.survivor() == 0 ? "none" : "node " + one.survivor(),
                    Objects.toString(before(one.certainEndOffset()), "-")
                            + (one.endOffset() > one.certainEndOffset()
                                    ? " (at most " + before(one.endOffset()) + ")"
                                    : ""),
                    Objects.toString(one.lastAppendTime(), "-"),
                    one.survivor() == 0
                            ? "everything"
                            : isShard(one) ? "the last changes" : "offsets from " + one.certainEndOffset(),
                    one.nextOffset());
        }
        table.print();
        Output.line("");
        Output.lines(plan.warnings());
    }

    private static @Nullable Long before(long endOffset) {
        return endOffset == 0 ? null : endOffset - 1;
    }

    /** Shards of groups, sessions and transactions have state instead of records. */
    private static boolean isShard(RecoveryPlan.Partition partition) {
        return partition.topic().startsWith("__") && partition.lastAppendTime() == null;
    }

    static void printResult(RecoveryPlan plan, List<RecoveryAdmin.Abort> aborts, List<RecoveryAdmin.Dropped> dropped) {
        if (!dropped.isEmpty()) {
            Output.line("the records with these offsets were damaged, and are lost:");
            Table table = new Table("PARTITION", "FIRST OFFSET", "LAST OFFSET");
            dropped.forEach(
                    one -> table.row(one.topic() + "/" + one.partition(), one.fromOffset(), one.untilOffset() - 1));
            table.print();
        }
        if (!aborts.isEmpty()) {
            Output.line("these transactions were aborted, but other partitions may have committed them:");
            Table table = new Table("TRANSACTIONAL ID", "PARTITION", "FIRST OFFSET");
            aborts.forEach(one -> table.row(
                    one.transactionalId(),
                    one.topic() + "/" + one.partition(),
                    Objects.toString(one.firstOffset(), "-")));
            table.print();
        }
        Output.line(
                plan.partitions().isEmpty()
                        ? "no recovery is under way"
                        : "recovered " + plan.partitions().size()
                                + " partitions; holdfast doctor shows when they have all their replicas again");
    }

    static String json(
            RecoveryPlan plan,
            boolean isRecovered,
            List<RecoveryAdmin.Abort> aborts,
            List<RecoveryAdmin.Dropped> dropped) {
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("recovered", isRecovered);
        ArrayNode partitions = json.putArray("partitions");
        plan.partitions()
                .forEach(one -> partitions
                        .addObject()
                        .put("topic", one.topic())
                        .put("partition", one.partition())
                        .put("survivor", one.survivor() == 0 ? null : Integer.valueOf(one.survivor()))
                        .put("last_offset", before(one.certainEndOffset()))
                        .put("last_offset_at_most", before(one.endOffset()))
                        .put("last_record_time", Objects.toString(one.lastAppendTime(), null))
                        .put("next_offset", one.nextOffset()));
        plan.warnings().forEach(json.putArray("warnings")::add);
        plan.obstacles().forEach(json.putArray("obstacles")::add);
        ArrayNode aborted = json.putArray("aborted_transactions");
        aborts.forEach(one -> aborted.addObject()
                .put("transactional_id", one.transactionalId())
                .put("topic", one.topic())
                .put("partition", one.partition())
                .put("first_offset", one.firstOffset()));
        ArrayNode lost = json.putArray("dropped_records");
        dropped.forEach(one -> lost.addObject()
                .put("topic", one.topic())
                .put("partition", one.partition())
                .put("first_offset", one.fromOffset())
                .put("last_offset", one.untilOffset() - 1));
        return json.toString();
    }
}
