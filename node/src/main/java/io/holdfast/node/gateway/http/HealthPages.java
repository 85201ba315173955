package io.holdfast.node.gateway.http;

import com.codahale.metrics.MetricRegistry;
import com.google.common.base.Suppliers;
import io.holdfast.consensus.Refusal;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.instrumentation.dropwizard.DropwizardExports;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pages for health checks and metrics: {@code /health/live} (the process works), {@code /health/ready} (the node is ready; otherwise status
 * 503 and the reason) and {@code /metrics} (Prometheus text). The metrics contain the names of topics and groups, so a secured cluster shows
 * them only to those who may describe it.
 */
final class HealthPages implements Pages {
    private static final String LIVE = "/health/live";
    private static final String READY = "/health/ready";
    private static final String METRICS = "/metrics";

    private final SiteCheck sites;
    /** Completed by the first request, because that takes a tenth of a second. */
    private final Supplier<PrometheusRegistry> figures;

    private final Supplier<String> notReady;
    private final boolean isSecured;
    private final Executor executor;
    private volatile @Nullable Callers callers;

    /** @param isSecured whether to refuse the metrics until callers can be checked */
    HealthPages(
            SiteCheck sites,
            PrometheusRegistry figures,
            MetricRegistry metrics,
            Supplier<String> notReady,
            boolean isSecured,
            Executor executor) {
        this.sites = sites;
        this.notReady = notReady;
        this.isSecured = isSecured;
        this.executor = executor;
        this.figures = Suppliers.memoize(() -> {
            figures.register(new DescribedMetrics(new DropwizardExports(metrics)));
            JvmMetrics.builder().register(figures);
            return figures;
        });
    }

    static boolean has(String path) {
        return path.equals(LIVE) || path.equals(READY) || path.equals(METRICS);
    }

    void checkBy(Callers by) {
        callers = by;
    }

    @Override
    public Opened open(RequestHead head) {
        return switch (head.path()) {
            case LIVE -> Opened.withoutBody(Answer.text(200, "live"));
            case READY -> {
                String why = notReady.get();
                yield Opened.withoutBody(why.isEmpty() ? Answer.text(200, "ready") : Answer.text(503, why));
            }
            default -> {
                checkMetrics(head);
                yield new Opened(0, body -> CompletableFuture.supplyAsync(this::metrics, executor));
            }
        };
    }

    private void checkMetrics(RequestHead head) {
        sites.check(head);
        Callers known = callers;
        if (known != null) {
            known.checkMetrics(head);
        } else if (isSecured) {
            throw Refusal.starting(Duration.ofSeconds(1));
        }
    }

    private Answer metrics() {
        PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            writer.write(text, figures.get().scrape());
        } catch (IOException e) {
            throw new UncheckedIOException("memory cannot be written", e);
        }
        return Answer.of(200, writer.getContentType(), text.toByteArray());
    }
}
