package io.holdfast.node.security;

import com.nimbusds.jose.jwk.JWKSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.text.TextFile;
import io.holdfast.v1.ErrorReason;
import java.io.Closeable;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an identity provider. Reads them every minute, and when a token has another key (OpenID Connect Core, 10.1.1).
 * Thread-safe.
 */
final class ProviderKeys implements Closeable {
    /** Anybody can send tokens with unknown keys. They cause at most one read in this time. */
    static final Duration BETWEEN_READS = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);
    private static final long REFRESH_SECONDS = 60;
    private static final int FETCH_MS = 5_000;
    private static final int BYTES_MAX = 1 << 20;
    private static final int FILE_MEBIBYTES_MAX = 4;
    /** The thread of the caller also serves other connections. */
    private static final Duration WAIT = Duration.ofMillis(250);

    private final String from;
    private final LongSupplier nanos;
    private final ScheduledExecutorService reader =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("token-keys"));
    private volatile JWKSet keys = new JWKSet();
    private CompletableFuture<Void> asked = CompletableFuture.completedFuture(null);
    private long askedAt;

    /** @param from a file, or an address that begins with {@code https://} */
    ProviderKeys(String from, LongSupplier nanos) {
        this.from = from;
        this.nanos = nanos;
        this.askedAt = nanos.getAsLong() - BETWEEN_READS.toNanos();
        read();
        reader.scheduleWithFixedDelay(this::read, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    private void read() {
        try {
            keys = from.startsWith("https://")
                    ? JWKSet.load(URI.create(from).toURL(), FETCH_MS, FETCH_MS, BYTES_MAX)
                    : JWKSet.parse(TextFile.read(Path.of(from), FILE_MEBIBYTES_MAX));
        } catch (IOException | ParseException | RuntimeException e) {
            LOG.warn("the node keeps {} old keys for tokens: cannot read {}: {}", keys.size(), from, e.toString());
        }
    }

    JWKSet current() {
        return keys;
    }

    /**
     * Reads the keys again, unless a token has just caused that.
     *
     * @throws Refusal OVERLOADED while the provider has not answered
     */
    void readForUnknownKey() {
        CompletableFuture<Void> reading;
        boolean starts;
        synchronized (this) {
            starts = asked.isDone() && nanos.getAsLong() - askedAt >= BETWEEN_READS.toNanos();
            if (starts) {
                askedAt = nanos.getAsLong();
                asked = CompletableFuture.runAsync(this::read, reader);
            }
            reading = asked;
        }
        if (starts) {
            reading.copy()
                    .completeOnTimeout(null, WAIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        if (!reading.isDone()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_OVERLOADED,
                    "try again in a moment: the node reads the keys of the identity provider",
                    WAIT);
        }
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
