package io.holdfast.bench.peer;

import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.NumberFormat;
import java.util.List;
import java.util.Locale;

/** Prints the tables of bench/headline.sh, and draws its picture. Arguments: the file of {@link Figures}, and that of the picture. */
final class HeadlineTable {
    private static final Systems KAFKA = new Systems("ratis", "kafka", "Kafka");
    private static final Systems RABBITMQ = new Systems("ratis", "rabbitmq", "RabbitMQ");
    private static final Systems ROCKETMQ = new Systems("ratis", "rocketmq", "RocketMQ");
    private static final Systems PULSAR = new Systems("ratis", "pulsar", "Pulsar");
    private static final Systems NATS = new Systems("holdfast", "nats", "nats-server");
    private static final String RATE = "";

    private static final List<Row> ROWS = List.of(
            new Row(KAFKA, "write16", RATE, "write to 16 partitions", "MB/s"),
            new Row(KAFKA, "read", RATE, "one consumer reads", "MB/s"),
            new Row(KAFKA, SteadyLoad.FIGURE, " p50", "1,000 records/s to 16 partitions, p50", "ms"),
            new Row(KAFKA, SteadyLoad.FIGURE, " p99.9", "1,000 records/s to 16 partitions, p99.9", "ms"),
            new Row(KAFKA, "rate256", " activation", "first acknowledgement of 256 new partitions", "s"),
            new Row(KAFKA, "rate256", " p50", "5,000 records/s to 256 open partitions, p50", "ms"),
            new Row(RABBITMQ, JobLoad.FIGURE, " p50", "one job from publisher to worker, p50", "ms"),
            new Row(RABBITMQ, JobLoad.FIGURE, " p99", "one job from publisher to worker, p99", "ms"),
            new Row(ROCKETMQ, RocketMqLoad.title(32, 1), RATE, "32 threads that each wait", "messages/s"),
            new Row(PULSAR, PulsarLoad.BATCHED, RATE, "one producer and a Shared consumer", "messages/s"),
            new Row(NATS, "publish", RATE, "JetStream's pipelined publishes", "messages/s"),
            new Row(NATS, "fetch", RATE, "JetStream's fetches", "messages/s"));

    private final Figures figures;

    /** The names of Holdfast and its peer in the figures, and the peer's name for readers. */
    private record Systems(String own, String peer, String title) {}

    /** @param time follows the name of the load in a figure for which less is better */
    private record Row(Systems systems, String load, String time, String title, String unit) {
        boolean isRate() {
            return time.equals(RATE);
        }
    }

    private HeadlineTable(Figures figures) {
        this.figures = figures;
    }

    public static void main(String[] arguments) throws IOException {
        HeadlineTable table = new HeadlineTable(new Figures(Path.of(arguments[0])));
        List<Row> measured =
                ROWS.stream().filter(row -> !Double.isNaN(table.ratio(row))).toList();
        table.printWarm(measured);
        table.printCold(measured.stream().filter(Row::isRate).toList());
        List<HeadlinePlot.Bar> bars = measured.stream()
                .map(row -> new HeadlinePlot.Bar(row.systems.title + ": " + row.title, table.ratio(row)))
                .toList();
        Files.writeString(Path.of(arguments[1]), HeadlinePlot.svg(bars));
    }

    /** Above 1, Holdfast is better. NaN if the load has not run. */
    private double ratio(Row row) {
        double ratio = figures.median(row.load + row.time, row.systems.own)
                / figures.median(row.load + row.time, row.systems.peer);
        return row.isRate() ? ratio : 1 / ratio;
    }

    private void printWarm(List<Row> rows) {
        System.out.println("| peer | load | Holdfast | peer | ratio | compilers, % |\n|---|---|--:|--:|--:|--:|");
        for (Row row : rows) {
            System.out.printf(
                    Locale.ROOT,
                    "| %s | %s, %s | %s | %.2f | %.0f, %.0f |%n",
                    row.systems.title,
                    row.title,
                    row.unit,
                    cells(row.load + row.time, row.systems),
                    ratio(row),
                    figures.median(row.load + Figures.COMPILERS, row.systems.own),
                    figures.median(row.load + Figures.COMPILERS, row.systems.peer));
        }
    }

    private void printCold(List<Row> rates) {
        System.out.println("\n| peer | load during its warm-up | Holdfast | peer |\n|---|---|--:|--:|");
        for (Row row : rates) {
            System.out.printf(
                    "| %s | %s, %s | %s |%n",
                    row.systems.title, row.title, row.unit, cells(row.load + Figures.COLD, row.systems));
        }
        double first = figures.median(ColdLoad.FIGURE, "new");
        double warm = figures.median(ColdLoad.FIGURE, "warm");
        if (!Double.isNaN(first / warm)) {
            System.out.printf(
                    Locale.ROOT,
                    "%nOne job at a time: %s per second in the first 40 s, and %s when warm. The ratio is %.2f.%n",
                    rounded(first),
                    rounded(warm),
                    first / warm);
        }
    }

    private String cells(String figure, Systems systems) {
        return rounded(figures.median(figure, systems.own)) + " | " + rounded(figures.median(figure, systems.peer));
    }

    private static String rounded(double value) {
        return NumberFormat.getInstance(Locale.ROOT)
                .format(BigDecimal.valueOf(value).round(new MathContext(3)));
    }
}
