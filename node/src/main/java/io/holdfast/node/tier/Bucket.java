package io.holdfast.node.tier;

import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.NoSuchBucketException;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A prefix of a bucket, in S3 or a compatible store. Finds credentials as AWS tools do, in environment variables, profiles and roles.
 * Thread-safe.
 */
public final class Bucket implements AutoCloseable {
    public static final String SCHEME = "s3://";
    private static final Set<Integer> REFUSALS = Set.of(400, 403, 405, 501);

    private final TimedHttpClient http;
    private final S3Client s3;
    private final String name;
    private final String prefix;

    /**
     * @param time for a request, and again for each MiB of it
     * @param retriesTimeouts whether a request that has run out of time is sent again, as after other failures
     */
    public record Patience(Duration time, boolean retriesTimeouts) {
        /** A node reports the failure, and tries again by itself. */
        static final Patience OF_NODE = new Patience(Duration.ofSeconds(30), false);

        public static final Patience OF_COMMAND = new Patience(OF_NODE.time, true);
    }

    /** Requests to the store. */
    public interface Call<T> {
        T run(S3Client s3) throws IOException;
    }

    /**
     * @param place {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}
     * @param endpoint of a compatible server; null for AWS
     * @throws ConfigException if one of them is not valid
     */
    public Bucket(String place, @Nullable URI endpoint, Patience patience, ExecutionInterceptor... interceptors) {
        String path = place.substring(SCHEME.length());
        int slash = path.indexOf('/');
        name = slash < 0 ? path : path.substring(0, slash);
        if (name.isEmpty()) {
            throw new ConfigException("name a bucket, as in s3://BUCKET/PREFIX, not " + place);
        }
        if (endpoint != null && !endpoint.toString().matches("(?i)https?://.+")) {
            throw new ConfigException(
                    "begin the address of the S3 server with https:// or http://: it is '" + endpoint + "'");
        }
        String under = slash < 0 ? "" : path.substring(slash + 1);
        prefix = under.isEmpty() || under.endsWith("/") ? under : under + "/";
        http = new TimedHttpClient(patience);
        S3ClientBuilder builder = S3Client.builder().httpClient(http);
        List<ExecutionInterceptor> all = new ArrayList<>(List.of(interceptors));
        all.add(new WebPages());
        if (endpoint != null) { // few compatible servers support buckets in host names, regions, or trailing checksums
            all.add(new ContentMd5());
            builder.endpointOverride(endpoint)
                    .forcePathStyle(true)
                    .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED);
        }
        try {
            Optional<Region> region = AwsSettings.region();
            if (region.isPresent() || endpoint != null) { // otherwise the SDK asks the machine of AWS that it runs on
                builder.region(region.orElse(Region.US_EAST_1));
            }
            s3 = builder.overrideConfiguration(more -> more.executionInterceptors(all))
                    .build();
        } catch (SdkException e) {
            http.close();
            throw new ConfigException(this + ": " + e.getMessage());
        }
    }

    public String name() {
        return name;
    }

    /** The key of a file or folder below the prefix. */
    public String key(String file) {
        return prefix + file;
    }

    /**
     * Translates the failures of requests for a file or folder.
     *
     * @throws NoSuchFileException only if the store itself says that it has no such key
     * @throws ConfigException if there are no credentials, or the bucket does not exist
     */
    public <T> T call(String file, Call<T> call) throws IOException {
        try {
            return call.run(s3);
        } catch (NoSuchKeyException e) {
            throw new NoSuchFileException(this + file);
        } catch (NoSuchBucketException e) {
            throw new ConfigException("there is no bucket " + name);
        } catch (S3Exception e) {
            String said = isOfStore(e)
                    ? Objects.requireNonNullElse(
                            e.awsErrorDetails().errorMessage(),
                            e.awsErrorDetails().errorCode())
                    : "the answer has no error code of S3, so it may come from a proxy";
            throw new IOException(this + file + ": " + said + " (" + e.statusCode() + ")", e);
        } catch (SdkException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) { // a long list follows
                throw new ConfigException("no credentials for " + this + ": "
                        + AwsSettings.adviceOnCredentials(String.valueOf(e.getMessage())));
            }
            throw new IOException(this + file + ": " + e.getMessage(), e);
        }
    }

    static boolean isOfStore(S3Exception e) {
        return e.awsErrorDetails() != null && e.awsErrorDetails().errorCode() != null;
    }

    /** Whether the same request would fail again. */
    static boolean isRefusal(S3Exception e) {
        return isOfStore(e) && REFUSALS.contains(e.statusCode());
    }

    @Override
    public void close() {
        s3.close();
        http.close();
    }

    @Override
    public String toString() {
        return SCHEME + name + "/" + prefix;
    }
}
