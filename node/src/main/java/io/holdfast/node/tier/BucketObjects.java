package io.holdfast.node.tier;

import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.v1.TierStore;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Objects in a bucket. Each call has a time limit, and each failure is an {@link IOException}. */
final class BucketObjects implements ObjectStore {
    private static final int RANGE_NOT_SATISFIABLE = 416;
    private static final Duration CALL_TIME_MAX = Duration.ofSeconds(30);
    private static final long UPLOAD_BYTES_PER_SECOND_MIN = 256 << 10;

    private final Bucket bucket;

    private BucketObjects(Bucket bucket) {
        this.bucket = bucket;
    }

    static ObjectStore open(TierStore store) throws IOException {
        try {
            URI endpoint = store.getEndpoint().isEmpty()
                    ? AwsSettings.endpoint().orElse(null)
                    : URI.create(store.getEndpoint());
            return new BucketObjects(new Bucket(store.getPlace(), endpoint));
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void put(String name, Path file) throws IOException {
        Duration limit = CALL_TIME_MAX.plusSeconds(Files.size(file) / UPLOAD_BYTES_PER_SECOND_MIN);
        call(
                name,
                s3 -> s3.putObject(
                        put -> put.bucket(bucket.name())
                                .key(bucket.key(name))
                                .overrideConfiguration(call -> call.apiCallTimeout(limit)),
                        RequestBody.fromFile(file)));
    }

    @Override
    public InputStream read(String name, long position, long bytes) throws IOException {
        return call(name, s3 -> {
            try {
                return new Body(s3.getObject(get -> get.bucket(bucket.name())
                        .key(bucket.key(name))
                        .range("bytes=" + position + "-" + (position + bytes - 1))
                        .overrideConfiguration(call -> call.apiCallTimeout(CALL_TIME_MAX))));
            } catch (S3Exception e) {
                if (e.statusCode() != RANGE_NOT_SATISFIABLE) {
                    throw e;
                }
                return InputStream.nullInputStream();
            }
        });
    }

    /** A connection that ends early must not look like an object that does. */
    private static final class Body extends FilterInputStream {
        private long left;

        Body(ResponseInputStream<GetObjectResponse> response) {
            super(response);
            left = Objects.requireNonNullElse(response.response().contentLength(), 0L);
        }

        @Override
        public int read(byte[] into, int at, int length) throws IOException {
            int read = in.read(into, at, length);
            if (read < 0 && left > 0) {
                throw new IOException("the connection to the store has ended during a download");
            }
            left -= Math.max(0, read);
            return read;
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            call(
                    name,
                    s3 -> s3.deleteObject(delete -> delete.bucket(bucket.name()).key(bucket.key(name))));
        } catch (NoSuchFileException e) {
            // S3 itself reports success, but some compatible stores do not.
        }
    }

    @Override
    public List<String> list(String folder, int namesMax) throws IOException {
        return call(
                folder,
                s3 -> s3
                        .listObjectsV2Paginator(list -> list.bucket(bucket.name())
                                .prefix(bucket.key(folder))
                                .maxKeys(namesMax))
                        .contents()
                        .stream()
                        .limit(namesMax)
                        .map(object -> nameOf(object.key()))
                        .toList());
    }

    @Override
    public List<String> topFolders() throws IOException {
        return call(
                "",
                s3 -> s3
                        .listObjectsV2Paginator(list -> list.bucket(bucket.name())
                                .prefix(bucket.key(""))
                                .delimiter("/"))
                        .commonPrefixes()
                        .stream()
                        .map(CommonPrefix::prefix)
                        .map(folder -> nameOf(folder.substring(0, folder.length() - 1)))
                        .toList());
    }

    private String nameOf(String key) {
        return key.substring(bucket.key("").length());
    }

    private <T> T call(String name, Bucket.Call<T> call) throws IOException {
        try {
            return bucket.call(name, call);
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void close() {
        bucket.close();
    }

    @Override
    public String toString() {
        return bucket.toString();
    }
}
