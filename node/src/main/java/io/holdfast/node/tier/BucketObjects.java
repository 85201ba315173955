package io.holdfast.node.tier;

import com.google.common.io.ByteSource;
import com.google.common.io.MoreFiles;
import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.storage.tier.WholeObjects;
import io.holdfast.v1.TierStore;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.core.sync.ResponseTransformer;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CommonPrefix;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;

/** Objects in a bucket. Each call has a time limit, and each failure is an {@link IOException}. */
public final class BucketObjects implements WholeObjects {
    private static final Logger LOG = LoggerFactory.getLogger(BucketObjects.class);
    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final Bucket bucket;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    public BucketObjects(Bucket bucket) {
        this.bucket = bucket;
    }

    static ObjectStore open(TierStore store) throws IOException {
        try {
            URI endpoint = store.getEndpoint().isEmpty()
                    ? AwsSettings.endpoint().orElse(null)
                    : URI.create(store.getEndpoint());
            return new BucketObjects(new Bucket(store.getPlace(), endpoint, Bucket.Patience.OF_NODE));
        } catch (RuntimeException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void put(String name, ByteSource content) throws IOException {
        ContentStreamProvider streams = ContentStreamProvider.fromInputStreamSupplier(() -> {
            try {
                return content.openStream();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        RequestBody body = RequestBody.fromContentProvider(streams, content.size(), "application/octet-stream");
        call(name, s3 -> s3.putObject(put -> put.bucket(bucket.name()).key(bucket.key(name)), body));
    }

    /** No other user can read it. */
    @Override
    public Path scratch(String folder) throws IOException {
        return Files.createTempFile("holdfast-", "");
    }

    @Override
    public void move(Path scratch, String name) throws IOException {
        put(name, MoreFiles.asByteSource(scratch));
        Files.delete(scratch);
    }

    @Override
    public InputStream read(String name, long position, long bytes) throws IOException {
        return call(name, s3 -> {
            try {
                return new RangeAnswer(
                        s3.getObject(get -> get.bucket(bucket.name())
                                .key(bucket.key(name))
                                .range("bytes=" + position + "-" + (position + bytes - 1))),
                        this + name,
                        position,
                        bytes);
            } catch (S3Exception e) {
                if (e.statusCode() != RANGE_NOT_SATISFIABLE || !Bucket.isOfStore(e)) {
                    throw e;
                }
                return InputStream.nullInputStream();
            }
        });
    }

    /** Through a local copy, so that a failed download is repeated, and a slow reader holds no connection. */
    @Override
    public InputStream open(String name) throws IOException {
        Path copy = scratch("");
        ResponseTransformer<GetObjectResponse, Long> toCopy = (response, body) -> {
            try (OutputStream out = Files.newOutputStream(copy)) {
                return body.transferTo(out);
            } catch (IOException e) {
                throw RetryableException.create(e.getMessage(), e);
            }
        };
        try {
            call(name, s3 -> s3.getObject(get -> get.bucket(bucket.name()).key(bucket.key(name)), toCopy));
            return Files.newInputStream(copy, StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            Files.deleteIfExists(copy);
            throw e;
        }
    }

    /** If the bucket keeps the versions, a repeated deletion would only add markers. So that is no failure. */
    @Override
    public void delete(String name) throws IOException {
        delete(name, false);
    }

    @Override
    public void erase(String name) throws IOException {
        delete(name, true);
    }

    private void delete(String name, boolean mustErase) throws IOException {
        String key = bucket.key(name);
        try {
            call(name, s3 -> {
                Boolean isOnlyHidden = s3.deleteObject(
                                delete -> delete.bucket(bucket.name()).key(key))
                        .deleteMarker();
                if (Boolean.TRUE.equals(isOnlyHidden)) {
                    deleteVersions(s3, key, mustErase);
                }
                return name;
            });
        } catch (NoSuchFileException e) {
            // S3 itself reports success, but some compatible stores do not.
        }
    }

    /** The markers go last, so that no version is ever current again. */
    private void deleteVersions(S3Client s3, String key, boolean mustErase) throws IOException {
        try {
            ListObjectVersionsResponse found =
                    s3.listObjectVersions(list -> list.bucket(bucket.name()).prefix(key));
            List<String> ids = new ArrayList<>();
            found.versions().stream().filter(it -> it.key().equals(key)).forEach(it -> ids.add(it.versionId()));
            found.deleteMarkers().stream().filter(it -> it.key().equals(key)).forEach(it -> ids.add(it.versionId()));
            for (String id : ids) {
                s3.deleteObject(delete -> delete.bucket(bucket.name()).key(key).versionId(id));
            }
        } catch (S3Exception e) {
            if (!Bucket.isRefusal(e)) {
                throw e;
            }
            String advice = "the bucket keeps deleted records as old versions (" + e.statusCode()
                    + "): permit s3:ListBucketVersions and s3:DeleteObjectVersion, and use no Object Lock";
            if (mustErase) {
                throw new IOException(advice, e);
            }
            if (!hasWarned.getAndSet(true)) {
                LOG.warn("{}: {}", this, advice);
            }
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
                        .map(object -> object.key().substring(bucket.key("").length()))
                        .toList());
    }

    @Override
    public List<String> children(String folder) throws IOException {
        String under = bucket.key(folder);
        return call(
                folder,
                s3 ->
                        s3
                                .listObjectsV2Paginator(list ->
                                        list.bucket(bucket.name()).prefix(under).delimiter("/"))
                                .stream()
                                .flatMap(page -> Stream.concat(
                                        page.contents().stream().map(S3Object::key),
                                        page.commonPrefixes().stream().map(CommonPrefix::prefix)))
                                .map(key -> key.substring(under.length()))
                                .filter(name -> !name.isEmpty()) // consoles create a folder as an object with its name
                                .toList());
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
