package io.holdfast.cli.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Strings;
import io.holdfast.cli.Main;
import io.holdfast.cli.StoredMirrors;
import io.holdfast.client.HoldfastClient;
import io.holdfast.testing.EmbeddedNode;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The metrics that a node with all protocols, certificates and a queue group exports. Metrics with the same help text share a row. */
final class MetricsReference {
    private static final Pattern METRIC = Pattern.compile("(?:# HELP \\w+ (.*)\n)?# TYPE (holdfast_\\w+) (\\w+)\n(.*)");
    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"");
    private static final int NAMES_PER_ROW_MAX = 10;

    private MetricsReference() {}

    static Markdown generate(Path certificates) throws IOException, InterruptedException {
        List<MatchResult> metrics =
                METRIC.matcher(scrape(certificates)).results().toList();
        assertThat(metrics.stream()
                        .filter(metric -> Strings.isNullOrEmpty(metric.group(1)))
                        .map(metric -> metric.group(2)))
                .as("metrics without a line in metric-help.properties")
                .isEmpty();
        Markdown page = new Markdown().table("metric", "type", "labels", "meaning");
        metrics.stream()
                .collect(Collectors.groupingBy(metric -> metric.group(1), LinkedHashMap::new, Collectors.toList()))
                .forEach((help, same) -> page.row(
                        names(same), same.get(0).group(3), labels(same.get(0).group(4)), Markdown.escape(help)));
        return page;
    }

    private static String scrape(Path certificates) throws IOException, InterruptedException {
        run("certificate", "create", "--out", certificates.toString(), "127.0.0.1");
        try (EmbeddedNode node =
                EmbeddedNode.start(List.of("security.certificates=" + certificates, "security.plaintext=accept"))) {
            run("topic", "create", "orders", "--partitions", "1", "--address", node.address());
            run("queue", "create", "orders", "billing", "--address", node.address());
            try (HoldfastClient client = HoldfastClient.connect(node.address())) {
                new StoredMirrors(client).fill("mirror");
            }
            while (true) {
                try (InputStream body =
                        URI.create(node.httpUrl() + "/metrics").toURL().openStream()) {
                    String text = new String(body.readAllBytes(), StandardCharsets.UTF_8);
                    if (text.contains("group=\"billing\"")) {
                        return text;
                    }
                }
                Thread.sleep(500);
            }
        }
    }

    private static void run(String... command) {
        assertThat(Main.execute(command)).as(String.join(" ", command)).isZero();
    }

    private static String names(List<MatchResult> metrics) {
        List<String> names = metrics.stream().map(metric -> metric.group(2)).toList();
        if (names.size() <= NAMES_PER_ROW_MAX) {
            return names.stream().map(Markdown::code).collect(Collectors.joining("<br>"));
        }
        return Markdown.code(names.stream().reduce(Strings::commonPrefix).orElseThrow() + "*"
                + names.stream().reduce(Strings::commonSuffix).orElseThrow());
    }

    private static String labels(String sample) {
        return LABEL.matcher(sample)
                .results()
                .map(label -> Markdown.code(label.group(1)))
                .collect(Collectors.joining(", "));
    }
}
