package io.holdfast.cli.backup;

import io.holdfast.cli.local.IncidentalFiles;
import io.holdfast.cli.local.LocalCluster;
import io.holdfast.node.config.ConfigException;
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
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * Backups under a prefix of a bucket, in S3 or a compatible store. Finds credentials as AWS tools do, in environment variables, profiles
 * and roles. Reads and writes through a local folder for temporary files, with one file at a time for each thread, so that it can repeat a
 * transfer that failed.
 */
final class BucketStore implements BackupStore {
    private static final String SCHEME = "s3://";
    private static final int NOT_FOUND = 404;

    private final S3Client s3;
    private final String bucket;
    private final String prefix;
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
        return place.startsWith(SCHEME);
    }

    /**
     * @param place {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}
     * @param endpoint of a compatible server; null for AWS
     * @param forgottenAfter time after which an interrupted backup no longer blocks others
     */
    BucketStore(String place, @Nullable URI endpoint, Duration forgottenAfter, Encryption encryption)
            throws IOException {
        this.forgottenAfter = forgottenAfter;
        String path = place.substring(SCHEME.length());
        int slash = path.indexOf('/');
        bucket = slash < 0 ? path : path.substring(0, slash);
        if (bucket.isEmpty()) {
            throw new ConfigException("name a bucket, as in s3://BUCKET/PREFIX, not " + place);
        }
        if (endpoint != null && !endpoint.toString().matches("(?i)https?://.+")) {
            throw new ConfigException(
                    "begin the address of the S3 server with https:// or http://: it is '" + endpoint + "'");
        }
        String under = slash < 0 ? "" : path.substring(slash + 1);
        prefix = under.isEmpty() || under.endsWith("/") ? under : under + "/";
        S3ClientBuilder builder = S3Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder());
        builder.overrideConfiguration(all -> all.executionInterceptors(
                endpoint == null ? List.of(encryption) : List.of(encryption, new ContentMd5())));
        if (endpoint != null) { // few compatible servers support buckets in host names, regions, or trailing checksums
            builder.endpointOverride(endpoint)
                    .forcePathStyle(true)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
        }
        try {
            Optional<Region> region = AwsSettings.region();
            if (region.isPresent() || endpoint != null) { // otherwise the SDK asks the machine of AWS that it runs on
                builder.region(region.orElse(Region.US_EAST_1));
            }
            s3 = builder.build();
        } catch (SdkException e) {
            throw new ConfigException(this + ": " + e.getMessage());
        }
        local = Files.createTempDirectory("holdfast-backup-");
    }

    private interface Call<T> {
        T run() throws IOException;
    }

    private <T> T call(String name, Call<T> call) throws IOException {
        try {
            return call.run();
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(this + name);
        } catch (NoSuchBucketException e) {
            throw new ConfigException("there is no bucket " + bucket);
        } catch (S3Exception e) {
            if (e.statusCode() == NOT_FOUND) { // the answer to a HEAD request has no body with an error code
                throw new NoSuchFileException(this + name);
            }
            String said = e.awsErrorDetails() == null
                    ? e.getMessage()
                    : e.awsErrorDetails().errorMessage();
            throw new IOException(this + name + ": " + said + " (" + e.statusCode() + ")", e);
        } catch (SdkException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) { // a long list follows
                throw new ConfigException("no credentials for " + this + ": "
                        + AwsSettings.adviceOnCredentials(String.valueOf(e.getMessage())));
            }
            throw new IOException(this + name + ": " + e.getMessage(), e);
        }
    }

    @Override
    public Hold hold() throws IOException {
        return call(LOCK, () -> BucketHold.take(s3, bucket, prefix + LOCK, toString(), forgottenAfter));
    }

    @Override
    public Optional<String> anyFile() throws IOException {
        return call(
                "",
                () -> s3.listObjectsV2Paginator(list -> list.bucket(bucket).prefix(prefix)).contents().stream()
                        .map(object -> object.key().substring(prefix.length()))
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
            call(name, () -> s3.headObject(head -> head.bucket(bucket).key(prefix + name)));
            return true;
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    @Override
    public List<String> list(String folder) throws IOException {
        String under = prefix + folder;
        return call(
                folder,
                () ->
                        s3
                                .listObjectsV2Paginator(list ->
                                        list.bucket(bucket).prefix(under).delimiter("/"))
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
            call(
                    name,
                    () -> s3.getObject(get -> get.bucket(bucket).key(prefix + name), ResponseTransformer.toFile(copy)));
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
        call(name, () -> s3.putObject(put -> put.bucket(bucket).key(prefix + name), RequestBody.fromFile(written)));
        Files.delete(written);
    }

    @Override
    public void close() {
        s3.close();
        LocalCluster.deleteTree(local);
    }

    @Override
    public String toString() {
        return SCHEME + bucket + "/" + prefix;
    }
}
