package io.holdfast.node.tier;

import io.holdfast.node.config.ConfigException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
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
    private static final int NOT_FOUND = 404;

    private final S3Client s3;
    private final String name;
    private final String prefix;

    /** Requests to the store. */
    public interface Call<T> {
        T run(S3Client s3) throws IOException;
    }

    /**
     * @param place {@code s3://BUCKET} or {@code s3://BUCKET/PREFIX}
     * @param endpoint of a compatible server; null for AWS
     * @throws ConfigException if one of them is not valid
     */
    public Bucket(String place, @Nullable URI endpoint, ExecutionInterceptor... interceptors) {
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
        S3ClientBuilder builder = S3Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder());
        List<ExecutionInterceptor> all = new ArrayList<>(List.of(interceptors));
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
     * @throws NoSuchFileException if the store has no such key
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
            if (e.statusCode() == NOT_FOUND) { // the answer to a HEAD request has no body with an error code
                throw new NoSuchFileException(this + file);
            }
            String said = e.awsErrorDetails() == null
                    ? e.getMessage()
                    : e.awsErrorDetails().errorMessage();
            throw new IOException(this + file + ": " + said + " (" + e.statusCode() + ")", e);
        } catch (SdkException e) {
            if (String.valueOf(e.getMessage()).startsWith("Unable to load credentials")) { // a long list follows
                throw new ConfigException("no credentials for " + this + ": "
                        + AwsSettings.adviceOnCredentials(String.valueOf(e.getMessage())));
            }
            throw new IOException(this + file + ": " + e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        s3.close();
    }

    @Override
    public String toString() {
        return SCHEME + name + "/" + prefix;
    }
}
