package io.holdfast.node.security;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.nimbusds.jose.jwk.JWKSet;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.ThreadPools;
import io.holdfast.node.config.TokenIssuer;
import io.holdfast.v1.ErrorReason;
import java.io.Closeable;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The public keys of an identity provider. Reads them every minute, and when a token has another key (OpenID Connect Core, 10.1.1).
 * Keeps them while the provider does not answer. Thread-safe.
 */
final class ProviderKeys implements Closeable {
    /** Anybody can send tokens with unknown keys. They cause at most one read in this time. */
    static final Duration BETWEEN_READS = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(ProviderKeys.class);
    private static final long REFRESH_SECONDS = 60;
    private static final int MISSED_KEPT = 1_000;
    private static final String READING = "reads the keys of the identity provider";

    private final TokenIssuer settings;
    private final LongSupplier nanos;
    private final LoginWait wait;
    private final ScheduledExecutorService reader =
            Executors.newSingleThreadScheduledExecutor(ThreadPools.daemons("token-keys"));
    private final CompletableFuture<Boolean> first;
    /** The number of reads when a key was first missed, by the hash of its id. */
    private final Cache<Integer, Long> missed =
            CacheBuilder.newBuilder().maximumSize(MISSED_KEPT).build();

    private volatile JWKSet keys = new JWKSet();
    /** How many keys the last read has left out. Only for {@link #reader}. */
    private int ignored;
    // Guarded by this object. Only for the reads that tokens cause.
    private CompletableFuture<Boolean> asked = CompletableFuture.completedFuture(true);
    private long askedAt;
    private long reads;

    ProviderKeys(TokenIssuer settings, LongSupplier nanos, LoginWait wait) {
        this.settings = settings;
        this.nanos = nanos;
        this.wait = wait;
        this.askedAt = nanos.getAsLong() - BETWEEN_READS.toNanos();
        first = CompletableFuture.supplyAsync(this::read, reader);
        reader.scheduleWithFixedDelay(this::read, REFRESH_SECONDS, REFRESH_SECONDS, TimeUnit.SECONDS);
    }

    private boolean read() {
        try {
            List<String> unusable = new ArrayList<>();
            JWKSet found = KeySource.read(settings, unusable::add);
            if (unusable.size() != ignored && !unusable.isEmpty()) {
                LOG.warn(
                        "the node ignores {} keys of the issuer {}, such as {}",
                        unusable.size(),
                        settings.issuer(),
                        unusable.getFirst());
            }
            ignored = unusable.size();
            if (!found.equals(keys)) {
                keys = found;
                LOG.info("the issuer {} has {} keys for tokens", settings.issuer(), found.size());
            }
            return true;
        } catch (IOException e) {
            LOG.warn("the node keeps {} old keys for tokens: {}", keys.size(), e.getMessage());
            return false;
        }
    }

    /**
     * The same object until the keys change.
     *
     * @throws Refusal OVERLOADED if the first read has not ended
     */
    JWKSet current() {
        wait.await(first, READING);
        return keys;
    }

    /**
     * For a token whose signature fits no key. Reads the keys again, unless a token has just caused that. Clients give up after a refused
     * login, so an unknown key counts as wrong only after a read that began later than its first token.
     *
     * @throws Refusal OVERLOADED until that read has ended, UNAVAILABLE if it has failed
     */
    void readFor(@Nullable String keyId) {
        CompletableFuture<Boolean> reading;
        boolean isLater;
        synchronized (this) {
            long before = missed.asMap().computeIfAbsent(Objects.hashCode(keyId), hash -> reads);
            if (asked.isDone() && nanos.getAsLong() - askedAt >= BETWEEN_READS.toNanos()) {
                askedAt = nanos.getAsLong();
                asked = CompletableFuture.supplyAsync(this::read, reader);
                reads++;
            }
            reading = asked;
            isLater = reads > before;
        }
        wait.await(reading, READING);
        if (keyId != null && keys.getKeyByKeyId(keyId) != null) {
            return;
        }
        if (!reading.join()) {
            throw Refusal.later(
                    ErrorReason.ERROR_REASON_UNAVAILABLE,
                    "try again later: the token has an unknown key, and the node cannot read the keys of the identity"
                            + " provider. Its log says why",
                    BETWEEN_READS);
        }
        if (!isLater) {
            throw LoginWait.later(READING);
        }
    }

    @Override
    public void close() {
        reader.shutdownNow();
    }
}
