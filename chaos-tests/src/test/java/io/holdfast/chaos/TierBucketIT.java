package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.Position;
import io.holdfast.client.ReaderSettings;
import io.holdfast.client.TopicConfig;
import io.holdfast.consensus.metadata.FeatureLevel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ListObjectVersionsResponse;
import software.amazon.awssdk.services.s3.model.S3Object;

/** The tier in a bucket, as docs/operate/tier.md sets it up. */
class TierBucketIT extends TierCluster {
    private static final String BUCKET = "records";

    private static boolean isStarted;

    /** A cluster keeps the client of its store, and so its credentials. */
    @BeforeEach
    void start() throws IOException {
        if (isStarted) {
            stop();
        }
        isStarted = true;
        shareForKafka(3, SETTINGS);
        await("the feature level", PATIENCE, () -> client.cluster().describe().featureLevel() == FeatureLevel.KNOWN);
    }

    @Test
    void shouldWorkWithS3Proxy(@TempDir Path folder) throws Exception {
        try (S3Server server = S3Server.start(folder, BUCKET)) {
            refuseAMissingBucket(server);
            use(server);
        }
    }

    @Tag("slow")
    @Test
    void shouldWorkWithMinio(@TempDir Path folder) throws Exception {
        try (S3Server server = S3Server.startMinio(folder, BUCKET)) {
            refuseAMissingBucket(server);
            eraseVersions(server);
            use(server);
        }
    }

    @Tag("slow")
    @Test
    void shouldWorkWithSeaweed(@TempDir Path folder) throws Exception {
        try (S3Server server = S3Server.startSeaweed(folder, BUCKET)) {
            eraseVersions(server);
            use(server);
        }
    }

    /** SeaweedFS would create it. */
    private static void refuseAMissingBucket(S3Server server) {
        String endpoint = server.endpoint().toString();
        assertThatThrownBy(() -> client.tier().set("s3://absent/tier", endpoint))
                .hasMessageContaining("there is no bucket absent");
    }

    /** The nodes try the store with objects that they delete as they do those with records. */
    private static void eraseVersions(S3Server server) {
        try (S3Client s3 = server.client()) {
            s3.createBucket(create -> create.bucket("versioned"));
            s3.putBucketVersioning(put -> put.bucket("versioned").versioningConfiguration(on -> on.status("Enabled")));
            // SeaweedFS can take 20 s for the first object.
            String first = s3.putObject(put -> put.bucket("versioned").key("first"), RequestBody.fromString("ready"))
                    .versionId();
            s3.deleteObject(delete -> delete.bucket("versioned").key("first").versionId(first));

            client.tier().set("s3://versioned", server.endpoint().toString());

            ListObjectVersionsResponse left = s3.listObjectVersions(list -> list.bucket("versioned"));
            assertThat(left.versions())
                    .singleElement()
                    .matches(version -> version.key().endsWith(".tier"));
            assertThat(left.deleteMarkers()).isEmpty();
        }
    }

    private static void use(S3Server server) throws IOException {
        try (S3Client s3 = server.client();
                FaultyLink link = new FaultyLink(server.endpoint().getPort())) {
            assertThatThrownBy(() -> client.tier().set("s3://" + BUCKET, "localhost:9000"))
                    .hasMessageContaining("begin the endpoint with https://");
            assertThatThrownBy(() -> client.tier().set("s3://" + BUCKET + "/" + "\u20ac".repeat(310), link.url()))
                    .hasMessageContaining("use a shorter prefix");
            run(0, "tier set s3://" + BUCKET + "/my-cluster --s3-endpoint " + link.url());
            assertThatThrownBy(() -> client.topics()
                            .create(
                                    "t",
                                    TopicConfig.builder()
                                            .retainBytes(1000)
                                            .retainLocalBytes(1001L)
                                            .build()))
                    .hasMessageContaining("above retain_bytes");
            fill("orders", 300);
            assertThat(numbers("orders")).isEqualTo(range(0, 300));

            hangAndRecover(link);
            cutDownloads(link);
            run(0, "tier set s3://" + BUCKET + "/my-cluster --s3-endpoint " + server.endpoint());
            nameDamage(s3);

            client.topics().list().forEach(topic -> client.topics().delete(topic.name()));
            await("the sweep", PATIENCE, () -> client.tier().status().deletedTopics() == 0);
            assertThat(keys(s3))
                    .filteredOn(key -> !key.contains(".nodes/"))
                    .singleElement()
                    .asString()
                    .endsWith(".tier");
        }
    }

    private static void hangAndRecover(FaultyLink link) {
        fill("unread", 200);
        link.hang(true);
        CompletableFuture<List<Integer>> cold = CompletableFuture.supplyAsync(() -> numbers("unread"));
        write(client, "orders", 0, 300, 600);
        assertThat(numbers(client, ReaderSettings.builder("orders").from(Position.offset(300))))
                .isEqualTo(range(300, 600));
        assertThat(tierOf("orders").localStartOffset()).isLessThanOrEqualTo(300);
        assertThat(cold).isNotDone();

        link.hang(false);
        assertThat(cold.join()).isEqualTo(range(0, 200));
        awaitOffloaded("orders", 0, 520);
        assertThat(numbers("orders")).isEqualTo(range(0, 600));
    }

    /** A connection that ends early is no damage. */
    private static void cutDownloads(FaultyLink link) {
        fill("cut", 200);
        link.cutAfter(5000);
        CompletableFuture<List<Integer>> cold = CompletableFuture.supplyAsync(() -> numbers("cut"));
        await("cut downloads", PATIENCE, () -> link.cuts() >= 4 || cold.isDone());
        link.cutAfter(Long.MAX_VALUE);

        assertThat(cold.join()).isEqualTo(range(0, 200));
        assertThat(link.cuts()).isPositive();
        run(0, "scrub --tier");
    }

    private static void nameDamage(S3Client s3) {
        String topic = "/" + client.topics().get("orders").id() + "/";
        await(
                "no garbage",
                PATIENCE,
                () -> keys(s3).stream().filter(key -> key.contains(topic)).count()
                        == tierOf("orders").objects());
        List<String> keys = keys(s3).stream().filter(key -> key.contains(topic)).toList();
        s3.deleteObject(delete -> delete.bucket(BUCKET).key(keys.get(0)));
        s3.putObject(put -> put.bucket(BUCKET).key(keys.get(1)), RequestBody.fromString("short"));

        assertThat(run(1, "scrub")).contains(keys.get(0) + " is missing", keys.get(1) + " ends before");
    }

    private static List<String> keys(S3Client s3) {
        return s3.listObjectsV2Paginator(list -> list.bucket(BUCKET)).contents().stream()
                .map(S3Object::key)
                .toList();
    }
}
