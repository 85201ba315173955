package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.client.BackupCut;
import io.holdfast.client.ConsumerGroup;
import io.holdfast.client.ConsumerGroupConfig;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.MirrorAdmin;
import io.holdfast.client.MirrorStatus;
import io.holdfast.client.MirroredTopic;
import io.holdfast.client.Position;
import io.holdfast.client.Producer;
import io.holdfast.client.ProducerRecord;
import io.holdfast.client.QueueGroupConfig;
import io.holdfast.client.RestoredBatch;
import io.holdfast.client.SeekTarget;
import io.holdfast.client.StoredBatch;
import io.holdfast.record.Compression;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordBatchBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Mirrors in each role, as the fixtures contain them. A deleted topic of the same name stands for their source. */
public record StoredMirrors(HoldfastClient client) {
    private static final long SKIP = 1_000_000_000;

    /** @param prefix of the topics */
    void write(String prefix) {
        MirrorAdmin mirrors = client.mirrors();
        MirroredTopic following = fill(prefix + "-following");
        mirrors.copyPosition(
                following.status(), 0, "workers", new BackupCut.QueuePosition(7, new byte[0], List.of(), List.of()));
        mirrors.copyOffsets(following.status(), group(prefix), List.of(new BackupCut.Offset(0, 0, 6, "")));
        mirrors.report(Map.of(
                following.status().topic().id(),
                new MirrorStatus.Progress(42, Duration.ZERO, Duration.ZERO, 1, "a problem", 0)));
        mirrors.discard(fill(prefix + "-discarded").status(), 0, 7, 9);
        mirrors.beginPromotion(fill(prefix + "-promoted").status(), SKIP);
        mirrors.finishPromotion(mirrors.describe(prefix + "-promoted").status());
    }

    /** Creates a mirror with records at the offsets 5 and 7, which ends at 9. */
    public MirroredTopic fill(String name) {
        client.topics().create(name, 1, 1);
        client.queueGroups().create(name, "workers", QueueGroupConfig.builder().build());
        MirroredTopic source = client.mirrors().describe(name);
        client.topics().delete(name);
        client.mirrors().follow(source, 0, 1);
        client.queueGroups().create(name, "workers", QueueGroupConfig.builder().build());
        MirroredTopic mirror = client.mirrors().describe(name);
        client.mirrors()
                .copyBatches(mirror, 0, new MirrorAdmin.Part(0, List.of(batch(5, 1_000), batch(7, 2_000)), 9, 5, 0));
        return mirror;
    }

    private static RestoredBatch batch(long offset, long appendMs) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Compression.NONE);
        batch.add(new LogRecord(1, null, ("at " + offset).getBytes(UTF_8), List.of()));
        return new RestoredBatch(offset, appendMs, batch.build());
    }

    private static ConsumerGroup group(String name) {
        return new ConsumerGroup(name, ConsumerGroupConfig.builder().build(), Instant.EPOCH, List.of(), 0);
    }

    void assertKept(String prefix) {
        MirrorAdmin mirrors = client.mirrors();
        MirroredTopic following = mirrors.describe(prefix + "-following");
        assertThat(following.status().progress())
                .extracting("lagRecords", "problem")
                .containsExactly(42L, "a problem");
        assertThat(following.status().queueGroups()).containsExactly("workers");
        assertThat(mirrors.copyBatches(following, 0, new MirrorAdmin.Part(9, List.of(batch(9, 1_500)), 10, 0, 0)))
                .isEqualTo(10);
        assertThat(mirrors.describe(following.name())
                        .queueGroups()
                        .get(0)
                        .positions()
                        .get(0)
                        .floor())
                .isEqualTo(7);
        assertThat(client.backups()
                        .read(following.status().partition(0), 5, 10, 1 << 20)
                        .batches())
                .extracting(StoredBatch::appendTimeMs)
                .containsExactly(1_000L, 2_000L, 2_000L);
        client.consumerGroups().seek(prefix, List.of(new SeekTarget(following.name(), 0, Position.offset(8), "")));
        assertThat(mirrors.copyOffsets(following.status(), group(prefix), List.of(new BackupCut.Offset(0, 0, 7, ""))))
                .isFalse();

        assertThat(StoredState.values(client, prefix + "-discarded")).containsExactly("at 5");
        try (Producer producer = client.newProducer()) {
            assertThat(producer.send(ProducerRecord.of(prefix + "-promoted", null, new byte[1]))
                            .join()
                            .offset())
                    .isEqualTo(SKIP + 9);
            assertThatThrownBy(producer.send(ProducerRecord.of(following.name(), null, new byte[1]))::join)
                    .hasMessageContaining("read-only");
        }
        assertThat(mirrors.describe(prefix + "-promoted").partitions().get(0).promotedAt())
                .isEqualTo(9);
    }
}
