package io.holdfast.cli.backup;

import com.google.common.util.concurrent.ThreadFactoryBuilder;
import io.holdfast.cli.Output;
import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseBytes;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A lock on a bucket: an object that its holder rewrites regularly. A write succeeds only if the object does not exist, or has not changed
 * since this process last read or wrote it. Only the clock of the store decides how old the lock is. If its holder dies, the lock expires.
 *
 * <p>A holder that was paused notices at its next {@link #check} that it has lost the lock. A write that it sent just before can still
 * succeed. If the store ignores or refuses conditions on writes, two backups that start at the same moment can both run.
 *
 * <p>The object names its holder. A write can be stored although its answer is lost, and its retry then fails the condition. So the content
 * decides who holds the lock, not the answer.
 */
final class BucketHold implements BackupStore.Hold {
    private static final int PRECONDITION_FAILED = 412;
    private static final int CONFLICT = 409;
    private static final int NOT_FOUND = 404;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int TRIES = 3;

    private final S3Client s3;
    private final String bucket;
    private final String key;
    private final String place;
    private final Duration forgottenAfter;
    private final ScheduledExecutorService renewals =
            Executors.newSingleThreadScheduledExecutor(new ThreadFactoryBuilder()
                    .setDaemon(true)
                    .setNameFormat("backup-hold")
                    .build());
    private final String holder = UUID.randomUUID() + " ";
    private volatile boolean hasConditions = true;
    /** Some stores refuse every condition whose tag has quotes. */
    private volatile boolean stripsQuotes;

    private volatile long renewedAt;
    private volatile boolean lost;

    private BucketHold(S3Client s3, String bucket, String key, String place, Duration forgottenAfter) {
        this.s3 = s3;
        this.bucket = bucket;
        this.key = key;
        this.place = place;
        this.forgottenAfter = forgottenAfter;
    }

    /**
     * @param forgottenAfter a lock that was not renewed for this time has expired
     * @throws ConfigException if another backup holds the lock
     */
    static BucketHold take(S3Client s3, String bucket, String key, String place, Duration forgottenAfter) {
        BucketHold hold = new BucketHold(s3, bucket, key, place, forgottenAfter);
        if (!hold.claim(lock -> lock == null || hold.isOwn(lock) || hold.hasExpired(lock))) {
            throw new ConfigException("wait: another backup is being made in " + place
                    + ". If it was interrupted, its lock expires " + forgottenAfter.toSeconds() + " s after");
        }
        return hold.renewing();
    }

    /** The object as it was read. */
    private record Lock(String content, GetObjectResponse response) {}

    /**
     * Writes the lock. False if another process holds it.
     *
     * @param mayReplace gets the lock that is there, or null
     */
    private boolean claim(Predicate<@Nullable Lock> mayReplace) {
        long begun = System.nanoTime();
        String content = holder + UUID.randomUUID() + "\n"; // each write has its own tag
        Lock lock = read();
        for (int i = 0; i < TRIES && mayReplace.test(lock); i++) {
            boolean isCertain = write(content, lock);
            Lock replaced = lock;
            lock = isCertain ? null : read();
            if (lock != null && replaced != null && lock.content.equals(replaced.content)) {
                stripsQuotes = !stripsQuotes; // the condition was true, so try its other form
            }
            if (isCertain || (lock != null && lock.content.equals(content))) {
                renewedAt = begun;
                return true;
            }
        }
        return false;
    }

    private @Nullable Lock read() {
        try {
            ResponseBytes<GetObjectResponse> object =
                    s3.getObjectAsBytes(get -> get.bucket(bucket).key(key));
            return new Lock(object.asString(StandardCharsets.ISO_8859_1), object.response());
        } catch (S3Exception e) {
            if (e.statusCode() == NOT_FOUND) {
                return null;
            }
            throw e;
        }
    }

    private boolean isOwn(@Nullable Lock lock) {
        return lock != null && lock.content.startsWith(holder);
    }

    private boolean hasExpired(Lock lock) {
        Instant now = lock.response
                .sdkHttpResponse()
                .firstMatchingHeader("Date")
                .map(date -> Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date)))
                .orElseThrow(() -> new ConfigException(place + " does not send its time"));
        return !lock.response.lastModified().plus(forgottenAfter).isAfter(now);
    }

    /** Whether the store has confirmed that it replaced exactly this lock. If not, only a read tells who holds it. */
    private boolean write(String content, @Nullable Lock replaced) {
        PutObjectRequest.Builder put = PutObjectRequest.builder().bucket(bucket).key(key);
        if (hasConditions && replaced == null) {
            put.ifNoneMatch("*");
        } else if (hasConditions && replaced != null) {
            put.ifMatch(tag(replaced));
        }
        try {
            s3.putObject(put.build(), RequestBody.fromString(content));
            return hasConditions;
        } catch (S3Exception e) {
            if (hasConditions && isUnsupported(e)) {
                hasConditions = false;
                Output.error(place + " has no conditional writes: do not start two backups at the same time");
            } else if (e.statusCode() != PRECONDITION_FAILED
                    && e.statusCode() != CONFLICT
                    && e.statusCode() != NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    private String tag(Lock lock) {
        return stripsQuotes ? lock.response.eTag().replace("\"", "") : lock.response.eTag();
    }

    private static boolean isUnsupported(S3Exception e) {
        return e.statusCode() == NOT_IMPLEMENTED
                || (e.awsErrorDetails() != null
                        && "NotImplemented".equals(e.awsErrorDetails().errorCode()));
    }

    private BucketHold renewing() {
        long every = forgottenAfter.toMillis() / 5;
        renewals.scheduleWithFixedDelay(this::renew, every, every, TimeUnit.MILLISECONDS);
        return this;
    }

    private void renew() {
        try {
            lost |= !claim(this::isOwn);
        } catch (SdkException e) {
            // the next renewal tries again; check fails if that takes too long
        }
    }

    @Override
    public void check() throws IOException {
        if (lost || System.nanoTime() - renewedAt > forgottenAfter.toNanos()) {
            throw new IOException("run it again: " + place + " could not be reached for " + forgottenAfter.toSeconds()
                    + " s, and another backup may have begun there");
        }
    }

    @Override
    public void close() throws IOException {
        renewals.shutdownNow();
        try {
            if (!renewals.awaitTermination(forgottenAfter.toMillis(), TimeUnit.MILLISECONDS)) {
                return; // the lock has expired by then
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (!lost && System.nanoTime() - renewedAt < forgottenAfter.toNanos()) {
            try {
                release();
            } catch (SdkException e) {
                // the backup is complete, and the lock expires
            }
        }
    }

    /** The condition keeps a retry from deleting the lock of the next backup. */
    private void release() {
        Lock lock = read();
        if (lock == null || !isOwn(lock)) {
            return;
        }
        try {
            s3.deleteObject(delete -> delete.bucket(bucket).key(key).ifMatch(hasConditions ? tag(lock) : null));
        } catch (S3Exception e) {
            if (isOwn(read())) { // fewer stores have conditions for deletions than for writes
                s3.deleteObject(delete -> delete.bucket(bucket).key(key));
            }
        }
    }
}
