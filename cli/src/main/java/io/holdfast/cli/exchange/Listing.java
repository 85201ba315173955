package io.holdfast.cli.exchange;

import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.Table;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** How to print a list. */
public final class Listing {
    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description = "table, or json: one object per line. Default: ${DEFAULT-VALUE}.")
    OutputForm form = OutputForm.table;

    public <T> void print(List<T> items, Function<T, JsonNode> json, Table table, Function<T, List<Object>> cells) {
        if (form == OutputForm.json) {
            Output.lines(items.stream().map(json).map(JsonNode::toString).toList());
        } else {
            items.forEach(item -> table.row(cells.apply(item).toArray()));
            table.print();
        }
    }
}
