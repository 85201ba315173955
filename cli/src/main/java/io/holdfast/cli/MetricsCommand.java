package io.holdfast.cli;

import io.holdfast.client.HoldfastClient;
import io.holdfast.client.NodeMetrics;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** The load of each node in the last hour. */
@Command(
        name = "metrics",
        description = {
            "Shows the load of each node in the last hour: what it wrote and read, and what it used.",
            "Nodes forget these values when they restart.",
            "",
            "Exit code 1 if a node does not answer."
        })
final class MetricsCommand implements Callable<Integer> {
    @Mixin
    ConnectOptions connect = new ConnectOptions();

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description =
                    "table: a bar for every 2 minutes, with its highest value. json: one object per node and line,"
                            + " with all values. Default: ${DEFAULT-VALUE}.")
    OutputForm output = OutputForm.table;

    @Override
    public Integer call() throws JacksonException {
        try (HoldfastClient client = connect.connect()) {
            List<NodeMetrics> nodes = client.cluster().metrics();
            if (output == OutputForm.json) {
                printJson(nodes);
            } else {
                printTable(nodes);
            }
            List<NodeMetrics> silent =
                    nodes.stream().filter(node -> !node.problem().isEmpty()).toList();
            silent.forEach(node -> Output.error("node " + node.nodeId() + " does not answer: " + node.problem()));
            return silent.isEmpty() ? 0 : Main.EXIT_FAILED;
        }
    }

    private static void printTable(List<NodeMetrics> nodes) {
        Table table = new Table("METRIC", "NODE", "LAST HOUR", "NOW", "HIGHEST");
        Set<String> names = new LinkedHashSet<>();
        nodes.forEach(node -> names.addAll(node.series().keySet()));
        for (String name : names) {
            for (NodeMetrics node : nodes) {
                List<Float> values = node.series().getOrDefault(name, List.of());
                if (!values.isEmpty()) {
                    table.row(
                            name,
                            node.nodeId(),
                            Sparkline.lastHour(node.times(), values),
                            Quantities.text(name, values.get(values.size() - 1)),
                            Quantities.text(name, Collections.max(values)));
                }
            }
        }
        table.print();
    }

    private static void printJson(Collection<NodeMetrics> nodes) throws JacksonException {
        ObjectMapper json = new ObjectMapper();
        for (NodeMetrics node : nodes) {
            ObjectNode object = json.createObjectNode().put("node", node.nodeId());
            object.set(
                    "times",
                    json.valueToTree(node.times().stream().map(Object::toString).toList()));
            object.set("metrics", json.valueToTree(node.series()));
            Output.line(json.writeValueAsString(object));
        }
    }
}
