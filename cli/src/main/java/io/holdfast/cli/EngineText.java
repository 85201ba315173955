package io.holdfast.cli;

import io.holdfast.client.Engine;
import io.holdfast.client.EngineFinding;
import io.holdfast.client.EnginePlan;
import io.holdfast.client.EngineStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The engine of a cluster, a move and its plan, as text and as JSON. */
public final class EngineText {
    private EngineText() {}

    /** As in a sentence. */
    public static String name(Engine engine) {
        return engine == Engine.RATIS ? "Ratis" : "the shared engine";
    }

    /** One line. */
    public static String progress(EngineStatus status) {
        return status.left() == 0
                ? "all " + status.partitions() + " partitions are on " + name(status.engine())
                : (status.partitions() - status.left()) + " of " + status.partitions() + " partitions have moved to "
                        + name(status.engine());
    }

    static void print(EngineStatus status) {
        Output.line("engine " + word(status.engine()) + ": " + progress(status));
        Table nodes = new Table("NODE", "ON RATIS", "ON SHARED", "BUSY", "RATIS OPEN-MAX");
        status.nodes()
                .forEach(node -> nodes.row(
                        node.nodeId(),
                        node.ratisReplicas(),
                        node.sharedReplicas(),
                        node.busyReplicas(),
                        node.openMax()));
        nodes.print();
        Output.lines(waits(status));
        EngineFinding outgrown = status.outgrown();
        if (outgrown != null) {
            Output.lines(lines("warning", List.of(outgrown)));
        }
    }

    static List<String> waits(EngineStatus status) {
        return lines(status.stuck() ? "stuck" : "waiting", status.waitsFor());
    }

    static List<String> lines(Engine wanted, EnginePlan plan) {
        List<String> lines = new ArrayList<>();
        if (plan.before() != wanted) {
            lines.add("would move " + plan.partitions() + " partitions from " + name(plan.before()) + " to "
                    + name(wanted));
        } else if (plan.partitions() > 0) {
            lines.add(
                    "the cluster already moves to " + name(wanted) + ": " + plan.partitions() + " partitions are left");
        } else {
            lines.add("nothing would move: all partitions are on " + name(wanted));
        }
        plan.effects().forEach(effect -> lines.add("- " + effect));
        lines.addAll(lines("obstacle", plan.obstacles()));
        if (plan.before() != wanted && plan.obstacles().isEmpty()) {
            lines.add("no obstacles: to start the move, repeat this command without --plan");
        }
        return lines;
    }

    private static List<String> lines(String kind, List<EngineFinding> findings) {
        List<String> lines = new ArrayList<>();
        for (EngineFinding finding : findings) {
            lines.add(kind + ": " + finding.problem());
            lines.add(" ".repeat(kind.length() + 2) + finding.advice());
        }
        return lines;
    }

    static ObjectNode json(EngineStatus status) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("engine", word(status.engine()))
                .put("partitions", status.partitions())
                .put("left", status.left())
                .put("stuck", status.stuck());
        addAll(object.putArray("waits_for"), status.waitsFor());
        EngineFinding outgrown = status.outgrown();
        if (outgrown != null) {
            object.set("outgrown", json(outgrown));
        }
        ArrayNode nodes = object.putArray("nodes");
        status.nodes()
                .forEach(node -> nodes.addObject()
                        .put("node", node.nodeId())
                        .put("ratis_replicas", node.ratisReplicas())
                        .put("shared_replicas", node.sharedReplicas())
                        .put("busy_replicas", node.busyReplicas())
                        .put("open_max", node.openMax()));
        return object;
    }

    static ObjectNode json(Engine wanted, EnginePlan plan) {
        ObjectNode object = JsonNodeFactory.instance
                .objectNode()
                .put("before", word(plan.before()))
                .put("engine", word(wanted))
                .put("partitions", plan.partitions());
        plan.effects().forEach(object.putArray("effects")::add);
        addAll(object.putArray("obstacles"), plan.obstacles());
        return object;
    }

    private static void addAll(ArrayNode array, List<EngineFinding> findings) {
        findings.forEach(finding -> array.add(json(finding)));
    }

    private static ObjectNode json(EngineFinding finding) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("problem", finding.problem())
                .put("advice", finding.advice());
    }

    private static String word(Engine engine) {
        return engine.name().toLowerCase(Locale.ROOT);
    }
}
