package io.holdfast.consensus.offload;

import static io.holdfast.consensus.offload.TieredPartition.downloaded;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.queue.state.QueueTable;
import io.holdfast.internal.v1.QueueCommand;
import io.holdfast.internal.v1.QueueOpen;
import io.holdfast.internal.v1.QueueOperation;
import io.holdfast.internal.v1.QueueReply;
import io.holdfast.internal.v1.TierCommand;
import io.holdfast.storage.log.RecordCount;
import io.holdfast.storage.tier.ObjectStore;
import io.holdfast.v1.ErrorReason;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Ways in which the tiered storage of other brokers has lost records, or has got stuck. Each test names the reports. */
class TierReportsTest {
    private static final int ALL = 1 << 20;

    private TieredPartition tier;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        tier = new TieredPartition(folder);
        appendTen();
    }

    @AfterEach
    void stop() throws IOException {
        tier.close();
    }

    private void appendTen() {
        for (int batch = 0; batch < 5; batch++) {
            tier.append(2, 1000);
        }
    }

    private long uploadThrough(ObjectStore store) throws IOException {
        return tier.upload(store, tier.replica.commands()::commit, ALL, tier.replica::stableOffset);
    }

    private ObjectStore storeThat(Consumer<Runnable> change) {
        return new MemoryObjects(tier.objects) {
            @Override
            void change(Runnable effect) {
                change.accept(effect);
            }
        };
    }

    private void failAnUploadAfterItsPut() {
        assertThatThrownBy(() -> uploadThrough(storeThat(put -> {
                    put.run();
                    throw new IllegalStateException("timeout");
                })))
                .hasMessage("timeout");
    }

    /** rabbitmq-stream-s3#206, pulsar#9306 */
    @Test
    void shouldKeepTheLocalRecordsIfTheObjectIsMissingOrDiffers() {
        assertThatThrownBy(() -> uploadThrough(storeThat(put -> {})))
                .hasMessageContaining("is missing after its upload");
        assertThatThrownBy(() -> uploadThrough(storeThat(put -> {
                    put.run();
                    tier.objects.values().forEach(bytes -> bytes[500] ^= 1);
                })))
                .hasMessageContaining("differs from what was uploaded");

        assertThat(tier.log.localStart()).isZero();
        assertThat(tier.listed()).isEmpty();
    }

    /** pulsar#17512, pulsar#21686 */
    @Test
    void shouldKeepAnObjectWhoseCommitHasLostItsAnswer() throws IOException {
        Consumer<TierCommand> losing = command -> {
            tier.replica.commands().commit(command);
            if (command.hasOffload()) {
                tier.replica.commands().commit(command); // a retry
                throw new IllegalStateException("timeout");
            }
        };
        assertThatThrownBy(() -> tier.upload(tier.store, losing, ALL, () -> 10)).hasMessage("timeout");
        tier.sweepAll();

        assertThat(tier.log.localStart()).isEqualTo(10);
        tier.assertEachOffsetOnceFrom(0, ALL);
    }

    /** redpanda#9618 */
    @Test
    void shouldNotDeleteTheSecondUploadOfARangeWithTheFirst() throws IOException {
        failAnUploadAfterItsPut();
        tier.offload(ALL);
        assertThat(tier.objects).hasSize(2);
        tier.sweepAll();

        assertThat(tier.objects.keySet()).containsExactlyElementsOf(tier.listed());
        tier.assertEachOffsetOnceFrom(0, ALL);
    }

    /** kafka#16681 */
    @Test
    void shouldNotCountFailedUploadsForTheLimitOfSize() throws IOException {
        long bytes = tier.log.bytesKept();
        for (int attempt = 0; attempt < 5; attempt++) {
            failAnUploadAfterItsPut();
        }
        tier.offload(ALL);

        assertThat(tier.log.bytesKept()).isCloseTo(bytes, within(bytes / 10));
        assertThat(tier.log.offsetKeeping(2 * bytes)).isZero();
    }

    /** kafka#16237, tiered-storage-for-apache-kafka#562 */
    @Test
    void shouldNotListTheOverlappingObjectOfAnEarlierLeader() throws IOException {
        ObjectStore slow = storeThat(put -> {
            put.run();
            assertThatCode(() -> tier.upload(tier.store, tier.replica.commands()::commit, ALL, () -> 4))
                    .doesNotThrowAnyException();
        });

        assertThat(uploadThrough(slow)).isZero();

        assertThat(tier.listed()).hasSize(1);
        assertThat(tier.log.localStart()).isEqualTo(4);
        tier.assertEachOffsetOnceFrom(0, ALL);
    }

    /** redpanda#26052, rabbitmq-stream-s3#225, rabbitmq-stream-s3#356 */
    @Test
    void shouldFinishAnUploadThatRetentionHasEntered() throws IOException {
        uploadThrough(storeThat(put -> {
            tier.replica.commands().trim(3).join();
            put.run();
        }));

        assertThat(tier.log.localStart()).isEqualTo(10);
        tier.assertEachOffsetOnceFrom(3, ALL);
    }

    /** kafka#21361 */
    @Test
    void shouldDeleteExpiredRecordsWithoutTheStore() throws IOException {
        tier.offload(ALL);
        appendTen();
        tier.offload(ALL);
        appendTen();
        tier.objects.clear(); // each download would fail

        assertThat(tier.log.lowerBoundAt(tier.appendMs.get(14L))).isEqualTo(10);
        assertThat(tier.log.offsetKeeping(15_000)).isEqualTo(10);
        assertThat(tier.replica
                        .commands()
                        .trim(tier.log.lowerBoundAt(tier.appendMs.get(24L)))
                        .join())
                .isEqualTo(24);
        assertThat(tier.replica.tier().status().getGarbageObjects()).isEqualTo(2);
        tier.assertEachOffsetOnceFrom(24, ALL);
    }

    /** tiered-storage-for-apache-kafka#663, kafka#15631 */
    @Test
    void shouldNeverTellAReaderThatAMovingOffsetIsOutOfRange() throws Exception {
        AtomicBoolean isDone = new AtomicBoolean();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!isDone.get()) {
                long offset = Math.min(tier.log.localStart(), tier.replica.highWatermark() - 1);
                assertThat(tier.log.firstOffset()).isZero();
                assertThat(downloaded(() -> tier.log.read(offset, offset + 1, 1))
                                .batches())
                        .hasSize(1);
                assertThat(tier.log.count(0, offset)).isEqualTo(RecordCount.exactly(offset));
            }
        });
        for (int round = 0; round < 50 && !reader.isDone(); round++) {
            tier.append(1, 100);
            tier.offload(ALL);
        }
        isDone.set(true);

        reader.get();
    }

    /** redpanda#8959 */
    @Test
    void shouldKeepNoListInTheStoreAndLoseNoneInACrash() throws Exception {
        tier.offload(ALL);
        tier.partition.hibernate();
        tier.assertEachOffsetOnceFrom(0, ALL);
        tier.partition.open();
        appendTen();
        tier.offload(ALL);
        tier.partition.stop();
        tier.partition.open();

        assertThat(tier.objects.keySet()).hasSize(2).containsExactlyInAnyOrderElementsOf(tier.listed());
        tier.assertEachOffsetOnceFrom(0, ALL);
    }

    @Test
    void shouldLookAtTheObjectsAlsoIfTheLocalLogBeginsWithAGap() throws IOException {
        tier.append(1, 1 << 20); // fills the segment
        tier.offload(4 << 20);
        tier.replica
                .commands()
                .restore(11L, 1000, tier.clockMs.get(), List.of())
                .join();
        tier.append(2, 1000);
        tier.replica.commands().trim(0).join();

        assertThat(tier.log.lowerBoundAt(0)).isZero();
        assertThat(downloaded(() -> tier.log.offsetAt(tier.appendMs.get(4L)))).isEqualTo(4);
        assertThat(tier.log.offsetKeeping(3 << 19)).isZero();
        assertThat(tier.log.recordsEnd(1000)).isEqualTo(11);
        assertThat(tier.readAll(ALL)).hasSize(13).endsWith(10L, 1000L, 1001L);
    }

    /** kafkajs does not move on with an answer that has no records. */
    @Test
    void shouldReadTheNextRecordsFromAGapAtTheEndOfAnObject() throws IOException {
        offloadAGapAtTheEndOfAnObject();

        assertThat(downloaded(() -> tier.log.read(10, 1002, ALL)).batches()).hasSize(1);
        assertThat(tier.log.read(10, 500, ALL).nextOffset()).isEqualTo(500);
    }

    private void offloadAGapAtTheEndOfAnObject() throws IOException {
        tier.replica
                .commands()
                .restore(10L, 1000, tier.clockMs.get(), List.of())
                .join();
        tier.offload(ALL);
        tier.append(2, 1000);
        assertThat(tier.log.localStart()).isEqualTo(1000);
        tier.offload(ALL);
    }

    @Test
    void shouldContinueAReaderAfterTheTrimOfAnObjectThatEndsInAGap() throws IOException {
        offloadAGapAtTheEndOfAnObject();

        tier.replica.commands().trim(1000).join();

        assertThat(downloaded(() -> tier.log.read(10, 1002, ALL).nextOffset())).isEqualTo(1002);
        assertThatThrownBy(() -> tier.log.read(9, 1002, ALL)).hasMessageContaining("offset 9 is not in the log");
    }

    @Test
    void shouldRefuseAnOffloadThatAQueueGroupHasOvertaken() throws IOException {
        QueueCommand open = QueueCommand.newBuilder()
                .addOperations(QueueOperation.newBuilder()
                        .setGroupId(TieredPartition.QUEUE_GROUP)
                        .setOpen(QueueOpen.newBuilder().setStartOffset(5)))
                .build();

        long bytes = uploadThrough(storeThat(put -> {
            tier.replica.propose(QueueTable.TYPE, open, QueueReply.parser()).join();
            put.run();
        }));

        assertThat(bytes).isZero();
        assertThat(tier.log.localStart()).isZero();
        assertThat(tier.replica.tier().status().getGarbageObjects()).isOne();
    }

    @Test
    void shouldSweepPastObjectsOfAnotherCluster() throws IOException {
        tier.replica
                .commands()
                .commit(TierCommand.newBuilder()
                        .setIntent("original/7/0/object")
                        .build());
        tier.objects.put("original/7/0/object", new byte[1]);
        failAnUploadAfterItsPut();
        tier.sweepAll();

        assertThat(tier.objects).containsOnlyKeys("original/7/0/object");
        assertThat(tier.replica.tier().status().getGarbageObjects()).isOne();
    }

    @Test
    void shouldSweepPastAnObjectThatCannotBeDeletedAndTryItAgain() throws IOException {
        failAnUploadAfterItsPut();
        String locked = tier.objects.keySet().iterator().next();
        failAnUploadAfterItsPut();
        Sweep.endOldIntent(tier.replica, tier.replica.commands()::commit, Long.MAX_VALUE);
        ObjectStore locking = new MemoryObjects(tier.objects) {
            @Override
            public void delete(String name) throws IOException {
                if (name.equals(locked)) {
                    throw new IOException("locked");
                }
                super.delete(name);
            }
        };
        Sweep sweep = new Sweep();

        assertThatThrownBy(() -> runOnce(sweep, locking)).hasMessage("locked");
        assertThat(runOnce(sweep, locking)).isTrue();
        assertThat(tier.objects).containsOnlyKeys(locked);
        assertThatThrownBy(() -> runOnce(sweep, locking)).hasMessage("locked");

        assertThat(runOnce(sweep, new MemoryObjects(tier.objects))).isTrue();
        assertThat(runOnce(sweep, locking)).isFalse();
        assertThat(tier.objects).isEmpty();
        assertThat(tier.replica.tier().status().getGarbageObjects()).isZero();
    }

    private boolean runOnce(Sweep sweep, ObjectStore store) throws IOException {
        return sweep.run(tier.replica, store, tier.replica.commands()::commit, Long.MAX_VALUE, writer -> true);
    }

    @Test
    void shouldNameADamagedObjectAndKeepTheReplica() throws IOException {
        tier.offload(ALL);
        String name = tier.listed().get(0);
        tier.objects.get(name)[500] ^= 1;

        assertThatThrownBy(() -> tier.readAll(ALL))
                .isInstanceOfSatisfying(
                        Refusal.class,
                        refusal -> assertThat(refusal.reason()).isEqualTo(ErrorReason.ERROR_REASON_DATA_DAMAGED))
                .hasMessageContainingAll(name, "checksum", "from 0 to before 10");
        assertThat(tier.replica.damage()).isNull();
        assertThat(tier.replica.tier().status().getDamagedObjectsList())
                .singleElement()
                .asString()
                .contains(name);
    }

    @Test
    void shouldReadABatchThatIsLargerThanItsMemory() throws IOException {
        tier.append(5, 1_000_000);
        tier.offload(64 << 20);

        tier.assertEachOffsetOnceFrom(0, ALL);
    }

    @Test
    void shouldServeMoreReadersThanFitIntoItsMemory() throws IOException {
        for (int batch = 0; batch < 24; batch++) {
            tier.append(1, 900_000);
        }
        tier.offload(64 << 20);

        List<CompletableFuture<Integer>> readers = LongStream.range(10, 34)
                .mapToObj(offset -> CompletableFuture.supplyAsync(
                        () -> downloaded(() -> tier.log.read(offset, offset + 1, 1))
                                .batches()
                                .size(),
                        task -> new Thread(task).start()))
                .toList();

        assertThat(readers).map(CompletableFuture::join).containsOnly(1);
    }
}
