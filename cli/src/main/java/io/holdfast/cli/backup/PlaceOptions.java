package io.holdfast.cli.backup;

import io.holdfast.node.config.ConfigException;
import io.holdfast.node.tier.AwsSettings;
import io.holdfast.node.tier.Bucket;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import software.amazon.awssdk.core.SdkRequest;
import software.amazon.awssdk.core.interceptor.Context;
import software.amazon.awssdk.core.interceptor.ExecutionAttributes;
import software.amazon.awssdk.core.interceptor.ExecutionInterceptor;
import software.amazon.awssdk.services.s3.model.PutObjectRequest;

/** Where backups are. */
final class PlaceOptions {
    private static final Duration FORGOTTEN_AFTER = Duration.ofMinutes(5);

    @Parameters(
            paramLabel = "FOLDER",
            description = "Folder for the backups of one cluster: a local folder, or s3://BUCKET/PREFIX.")
    private String place = "";

    @Option(
            names = "--s3-endpoint",
            paramLabel = "URL",
            description =
                    "Address of an S3-compatible server. Default: $AWS_ENDPOINT_URL_S3, then $AWS_ENDPOINT_URL, then"
                            + " endpoint_url of the profile, then AWS. Credentials are found as by AWS tools, such as in $AWS_ACCESS_KEY_ID.")
    private @Nullable URI endpoint;

    @Option(
            names = "--s3-sse",
            paramLabel = "METHOD",
            description =
                    "Ask the bucket to encrypt new objects: AES256, aws:kms or aws:kms:dsse. Default: the bucket's setting.")
    private @Nullable String sse;

    @Option(
            names = "--s3-sse-kms-key-id",
            paramLabel = "ID",
            description =
                    "The key in KMS with which the bucket encrypts new objects. It makes aws:kms the default method.")
    private @Nullable String kmsKeyId;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "Keys of an encrypted folder, from holdfast backup key create. The first backup decides whether a folder is encrypted.")
    private @Nullable Path keyFile;

    BackupStore open() throws IOException {
        List<BackupKey> keys = keyFile == null ? List.of() : BackupKey.read(keyFile);
        return keys.isEmpty() ? openPlain() : new EncryptedStore(openPlain(), keys);
    }

    private BackupStore openPlain() throws IOException {
        if (place.isEmpty()) {
            throw new ConfigException("name a folder, or s3://BUCKET/PREFIX");
        }
        String method = sse == null && kmsKeyId != null ? "aws:kms" : sse;
        boolean isBucket = place.startsWith(Bucket.SCHEME);
        if (method != null && !isBucket) {
            throw new ConfigException("use --key-file to encrypt a local folder: --s3-sse is for buckets");
        }
        return isBucket
                ? PlainStore.inBucket(
                        new Bucket(place, endpoint(), Bucket.Patience.OF_COMMAND, new Encryption(method, kmsKeyId)),
                        FORGOTTEN_AFTER)
                : PlainStore.inFolder(Path.of(place));
    }

    /** Asks for server-side encryption in each write. That includes the lock, because a bucket's policy may refuse other writes. */
    private record Encryption(
            @Nullable String method, @Nullable String kmsKeyId) implements ExecutionInterceptor {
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

    private @Nullable URI endpoint() {
        return endpoint != null ? endpoint : AwsSettings.endpoint().orElse(null);
    }
}
