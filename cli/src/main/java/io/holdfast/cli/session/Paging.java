package io.holdfast.cli.session;

import io.holdfast.cli.Arguments;
import io.holdfast.cli.Output;
import io.holdfast.cli.OutputForm;
import io.holdfast.cli.Table;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** How to print a list that can be long. JSON is printed page by page, so its length is not limited. */
final class Paging {
    static final int PAGE_MAX = 1000;
    private static final int ROWS = 100;

    /** @param next empty after the last page */
    record Page<T>(List<T> items, String next) {}

    @Option(
            names = {"-o", "--output"},
            defaultValue = "table",
            description = "table, or json: one object per line. Default: ${DEFAULT-VALUE}.")
    OutputForm form = OutputForm.table;

    @Option(
            names = {"-n", "--count"},
            converter = Arguments.FromOneLong.class,
            description = "Stop after this many. Default: " + ROWS + " in a table, all in JSON.")
    @Nullable
    Long count;

    /**
     * @param pages reads the page with a token and a size
     * @return how many items were printed
     */
    <T> long print(
            BiFunction<String, Integer, Page<T>> pages,
            Function<T, JsonNode> json,
            Table table,
            Function<T, List<Object>> cells) {
        long max = count != null ? count : form == OutputForm.table ? ROWS : Long.MAX_VALUE;
        long printed = 0;
        String next = "";
        do {
            Page<T> page = pages.apply(next, (int) Math.min(PAGE_MAX, max - printed));
            if (form == OutputForm.json) {
                Output.lines(
                        page.items().stream().map(json).map(JsonNode::toString).toList());
            } else {
                page.items().forEach(item -> table.row(cells.apply(item).toArray()));
            }
            printed += page.items().size();
            next = page.next();
        } while (!next.isEmpty() && printed < max);
        if (form == OutputForm.table) {
            table.print();
        }
        if (!next.isEmpty() && count == null) {
            Output.error("stopped after " + max + ": for more, add --count or -o json");
        }
        return printed;
    }
}
