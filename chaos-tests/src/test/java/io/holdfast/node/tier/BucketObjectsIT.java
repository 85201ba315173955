package io.holdfast.node.tier;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static io.holdfast.chaos.RunningCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.google.common.io.ByteSource;
import io.holdfast.chaos.environment.FaultyBucket;
import io.holdfast.chaos.environment.FaultyBucket.Fault;
import io.holdfast.storage.log.Checksums;
import io.holdfast.storage.tier.DamagedObjectException;
import io.holdfast.storage.tier.ObjectRange;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A store with TLS that stalls, or gives wrong answers. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class BucketObjectsIT {
    private static final byte[] CONTENT = "0123456789abcdefg".repeat(100).getBytes(UTF_8);
    private static final ObjectRange RANGE = new ObjectRange(
            "object", 500, 1000, Checksums.crc32c(ByteBuffer.wrap(Arrays.copyOfRange(CONTENT, 500, 1500))));
    private static final Duration BRIEF = Duration.ofMillis(1500);

    private static FaultyBucket bucket;
    private static Map<String, String> properties;
    private static BucketObjects store;

    @BeforeAll
    static void start(@TempDir Path folder) throws IOException {
        bucket = FaultyBucket.startWithTls(InetAddress.getLoopbackAddress(), folder.resolve("keys"));
        properties = bucket.properties("made-up");
        properties.forEach(System::setProperty);
        store = open(Bucket.Patience.OF_NODE);
    }

    private static BucketObjects open(Bucket.Patience patience) {
        return new BucketObjects(new Bucket(FaultyBucket.PLACE, bucket.endpoint(), patience));
    }

    @BeforeEach
    void repair() throws IOException {
        bucket.set(Fault.NONE);
        bucket.objects().clear();
        store.put("object", ByteSource.wrap(CONTENT));
    }

    @AfterAll
    static void stop() {
        store.close();
        bucket.close();
        properties.keySet().forEach(System::clearProperty);
    }

    @Test
    void shouldEndAStalledUploadWithoutAnInterrupt() {
        ByteSource large = ByteSource.wrap(new byte[16 << 20]);
        bucket.set(Fault.STALLED_UPLOAD);
        try (BucketObjects hasty = open(new Bucket.Patience(BRIEF, false))) {
            assertThatIOException().isThrownBy(() -> hasty.put("large", large)).withMessageContaining("too slow");
        }

        assertThat(Thread.interrupted()).isFalse();
    }

    @ParameterizedTest
    @EnumSource(names = {"STALLED_DOWNLOAD", "TRICKLING_DOWNLOAD"})
    void shouldEndASlowDownload(Fault fault) {
        bucket.set(fault);
        try (BucketObjects hasty = open(new Bucket.Patience(BRIEF, false))) {
            assertThatIOException().isThrownBy(() -> RANGE.download(hasty)).withMessageContaining("too slow");
        }
    }

    @Test
    void shouldRepeatAStalledDownloadOfABackup() throws IOException {
        int before = bucket.stalls();
        bucket.set(Fault.STALLED_DOWNLOAD);
        Thread.ofPlatform().daemon().start(() -> {
            await("a stall", PATIENCE, () -> bucket.stalls() > before);
            bucket.set(Fault.NONE);
        });
        try (BucketObjects hasty = open(new Bucket.Patience(BRIEF.multipliedBy(2), true));
                InputStream in = hasty.open("object")) {
            assertThat(in).hasBinaryContent(CONTENT);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"CUT_DOWNLOAD", "IGNORED_RANGE", "WRONG_RANGE", "MAINTENANCE_PAGE", "NO_ROUTE", "UNAVAILABLE"})
    void shouldNotTakeAWrongAnswerForDamage(Fault fault) throws IOException {
        bucket.set(fault);
        assertThatIOException().isThrownBy(() -> RANGE.download(store)).isNotInstanceOf(DamagedObjectException.class);

        bucket.set(Fault.NONE);
        assertThat(RANGE.download(store).remaining()).isEqualTo(RANGE.bytes());
    }

    @ParameterizedTest
    @EnumSource(names = {"MAINTENANCE_PAGE", "NO_ROUTE"})
    void shouldNotTakeThePageOfAProxyForAResult(Fault fault) {
        bucket.set(fault);

        assertThatIOException().isThrownBy(() -> store.put("new", ByteSource.wrap(CONTENT)));
        assertThatIOException().isThrownBy(() -> store.delete("object"));
        assertThatIOException().isThrownBy(() -> store.children(""));
        assertThatIOException().isThrownBy(() -> store.open("object")).isNotInstanceOf(NoSuchFileException.class);
    }

    @Test
    void shouldStillFindDamage() {
        for (int bytes : new int[] {0, 500, 1499}) {
            bucket.objects().put("tier/object", Arrays.copyOf(CONTENT, bytes));
            assertDamage("ends before");
        }
        bucket.objects().put("tier/object", new byte[CONTENT.length]);
        assertDamage("checksum");
        bucket.objects().clear();
        assertDamage("is missing");
    }

    private static void assertDamage(String kind) {
        assertThatIOException()
                .isThrownBy(() -> RANGE.download(store))
                .isInstanceOf(DamagedObjectException.class)
                .withMessageContaining(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "IGNORED_RANGE, obey the header Range",
        "WRONG_RANGE, obey the header Range",
        "HIDDEN_ABSENCE, s3:ListBucket ",
        "IGNORED_DELETION, after its deletion",
        "KEPT_VERSIONS, s3:DeleteObjectVersion"
    })
    void shouldRefuseAStoreThatLacksWhatTheTierNeeds(Fault fault, String advice) {
        bucket.set(fault);

        assertThatIOException()
                .isThrownBy(() -> new StoreProbe(store, "id").run(true))
                .withMessageContaining(advice);
    }

    @Test
    void shouldKeepUsingATierWhoseVersionsStay() throws IOException {
        bucket.set(Fault.KEPT_VERSIONS);
        new StoreProbe(store, "id").run(false);
        store.delete("object");

        assertThat(bucket.objects()).isEmpty();
    }
}
