package io.holdfast.bench.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ForkJoinPool;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import tools.jackson.databind.ObjectMapper;

/**
 * The client of bench/schemas.sh. Arguments are KEY=VALUE: url, count, and either from, to register the schemas up to
 * count, or started, to measure a node that was started at that time in milliseconds.
 */
final class SchemaLookups {
    private static final int WRITERS = 4;
    private static final int LOOKUPS = 10_000;
    private static final Duration START_PATIENCE = Duration.ofMinutes(2);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String url;

    private SchemaLookups(String url) {
        this.url = url;
    }

    public static void main(String[] arguments) throws Exception {
        Map<String, String> given = PeerLoad.byKey(arguments);
        SchemaLookups registry = new SchemaLookups(given.get("url"));
        int count = Integer.parseInt(given.get("count"));
        if (given.containsKey("from")) {
            registry.await("/config");
            IntStream numbers =
                    IntStream.range(Integer.parseInt(given.get("from")), count).parallel();
            new ForkJoinPool(WRITERS)
                    .submit(() -> numbers.forEach(registry::register))
                    .get();
        } else {
            registry.measure(count, Long.parseLong(given.get("started")));
        }
    }

    /** Ten versions to a subject. */
    private void register(int number) {
        String schema = IntStream.range(0, 5)
                .mapToObj(i -> "{\"name\":\"field_" + number + "_" + i + "\",\"type\":\"long\",\"default\":0}")
                .collect(Collectors.joining(",", "{\"type\":\"record\",\"name\":\"Event\",\"fields\":[", "]}"));
        call(
                "/subjects/topic-" + number / 10 + "-value/versions",
                JSON.createObjectNode().put("schema", schema).toString());
    }

    private void measure(int count, long startedMs) throws InterruptedException {
        await("/schemas/ids/" + count);
        double startSeconds = (System.currentTimeMillis() - startedMs) / 1e3;
        Random random = new Random(1);
        long[] nanos = new long[LOOKUPS];
        // The second half overwrites the warm-up.
        for (int i = 0; i < 2 * LOOKUPS; i++) {
            long began = System.nanoTime();
            call("/schemas/ids/" + (1 + random.nextInt(count)), "");
            nanos[i % LOOKUPS] = System.nanoTime() - began;
        }
        Arrays.sort(nanos);
        System.out.printf(
                Locale.ROOT,
                "| %,d | %.2f | %.2f | %.1f |%n",
                count,
                nanos[LOOKUPS / 2] / 1e6,
                nanos[LOOKUPS * 99 / 100] / 1e6,
                startSeconds);
    }

    private void await(String path) throws InterruptedException {
        long deadline = System.nanoTime() + START_PATIENCE.toNanos();
        while (true) {
            try {
                call(path, "");
                return;
            } catch (UncheckedIOException e) {
                if (System.nanoTime() - deadline > 0) {
                    throw e;
                }
                Thread.sleep(20);
            }
        }
    }

    /** A POST if it has a body. Java reuses the connections. */
    private void call(String path, String body) {
        try {
            HttpURLConnection http =
                    (HttpURLConnection) URI.create(url + path).toURL().openConnection();
            if (!body.isEmpty()) {
                http.setDoOutput(true);
                http.setRequestProperty("Content-Type", "application/json");
                http.getOutputStream().write(body.getBytes(UTF_8));
            }
            try (InputStream response = http.getInputStream()) {
                response.readAllBytes();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
