package io.holdfast.cli.backup;

import io.holdfast.cli.local.IncidentalFiles;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.node.tier.Bucket;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/**
 * Backups in a bucket. Reads and writes through a local folder for temporary files, with one file at a time for each thread, so that it can
 * repeat a transfer that failed.
 */
final class BucketStore implements BackupStore {
    private final Bucket bucket;
    private final Duration forgottenAfter;
    /** Temporary files of this process. No other user can read them. */
    private final Path local;

    /** Asks for server-side encryption in each write. That includes the lock, because a bucket's policy may refuse other writes. */
    record Encryption(@Nullable String method, @Nullable String kmsKeyId) implements ExecutionInterceptor {
        @Override
        public SdkRequest modifyRequest(Context.ModifyRequest context, ExecutionAttributes attributes) {
            return context.request() instanceof PutObjectRequest put
                    ? put.toBuilder()
                            .serverSideEncryption(method)
                            .ssekmsKeyId(kmsKeyId)
                            .build()
                    : context.request();
        }
    }

    static boolean isBucket(String place) {
        return place.startsWith(Bucket.SCHEME);
    }

    /**
     * @param place {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}
     * @param endpoint of a compatible server; null for AWS
     * @param forgottenAfter time after which an interrupted backup no longer blocks others
     */
    BucketStore(String place, @Nullable URI endpoint, Duration forgottenAfter, Encryption encryption)
            throws IOException {
        this.forgottenAfter = forgottenAfter;
        bucket = new Bucket(place, endpoint, encryption);
        local = Files.createTempDirectory("holdfast-backup-");
    }

    @Override
    public Hold hold() throws IOException {
        return bucket.call(
                LOCK, s3 -> BucketHold.take(s3, bucket.name(), bucket.key(LOCK), toString(), forgottenAfter));
    }

    @Override
    public Optional<String> anyFile() throws IOException {
        return bucket.call(
                "",
                s3 ->
                        s3
                                .listObjectsV2Paginator(
                                        list -> list.bucket(bucket.name()).prefix(bucket.key("")))
                                .contents()
                                .stream()
                                .map(object ->
                                        object.key().substring(bucket.key("").length()))
                                .filter(name -> !isFolderMarker(name) && !name.equals(LOCK))
                                .findFirst());
    }

    /** Consoles and file system drivers create a folder as an object with its name, or with a placeholder in it. */
    private static boolean isFolderMarker(String name) {
        return name.isEmpty()
                || name.endsWith("/")
                || IncidentalFiles.contains(name.substring(name.lastIndexOf('/') + 1));
    }

    @Override
    public boolean has(String name) throws IOException {
        try {
            bucket.call(
                    name, s3 -> s3.headObject(head -> head.bucket(bucket.name()).key(bucket.key(name))));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        String under = bucket.key(folder);
        return bucket.call(
                folder,
                s3 -> s3
                        .listObjectsV2Paginator(
                                list -> list.bucket(bucket.name()).prefix(under).delimiter("/"))
                        .contents()
                        .stream()
                        .map(object -> object.key().substring(under.length()))
                        .filter(name -> !name.isEmpty())
                        .toList());
    }

    @Override
    public InputStream open(String name) throws IOException {
        Path copy = local.resolve(UUID.randomUUID().toString());
        try {
            bucket.call(
                    name,
                    s3 -> s3.getObject(
                            get -> get.bucket(bucket.name()).key(bucket.key(name)), ResponseTransformer.toFile(copy)));
            return Files.newInputStream(copy, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(copy);
            throw e;
        }
    }

    @Override
    public Path scratch(String folder) throws IOException {
        return Files.createTempFile(local, "new-", "");
    }

    @Override
    public void put(Path written, String name) throws IOException {
        bucket.call(
                name,
                s3 -> s3.putObject(
                        put -> put.bucket(bucket.name()).key(bucket.key(name)), RequestBody.fromFile(written)));
        Files.delete(written);
    }

    @Override
    public void close() {
        bucket.close();
        LocalCluster.deleteTree(local);
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
