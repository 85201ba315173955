package io.holdfast.bench.peer;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;
import org.knowm.xchart.ChartEncoder;
import org.knowm.xchart.style.Styler;
import tools.jackson.databind.JsonNode;

/** Draws how fast Kafka's client writes to each system. */
final class ComparisonPlot {
    private ComparisonPlot() {}

    /** Writes nothing if no such load has run. */
    static void write(Map<String, Map<String, List<JsonNode>>> results, Path file) throws IOException {
        List<Workload> loads = Arrays.stream(Workload.values())
                .filter(load -> load.rate() == 0 && load != Workload.READ && results.containsKey(name(load)))
                .toList();
        if (loads.isEmpty()) {
            return;
        }
        System.setProperty("java.awt.headless", "true");
        CategoryChart chart = new CategoryChartBuilder()
                .width(900)
                .height(400)
                .theme(Styler.ChartTheme.Matlab)
                .title("Kafka's Java client, three replicas")
                .yAxisTitle("MB/s")
                .build();
        chart.getStyler().setPlotGridVerticalLinesVisible(false).setYAxisMin(0.0);
        for (var system : ComparisonTable.SYSTEMS) {
            if (results.get(name(loads.get(0))).containsKey(system.getKey())) {
                chart.addSeries(
                        system.getValue(),
                        loads.stream().map(Workload::title).toList(),
                        loads.stream()
                                .map(load -> Results.median(
                                        results.get(name(load)).get(system.getKey()), "/megabytesPerSecond"))
                                .toList());
            }
        }
        ChartEncoder.saveChart(chart, file.toString(), "svg");
    }

    private static String name(Workload load) {
        return load.id() + "_kafka";
    }
}
