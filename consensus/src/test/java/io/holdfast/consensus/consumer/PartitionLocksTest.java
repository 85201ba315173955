package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.internal.v1.ConsumerGroupLocks;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupRow;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.PartitionLock;
import io.holdfast.v1.ConsumerGroupConfig;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PartitionLocksTest {
    private static final int DURATION_MS = 60_000;

    private final FakeShard shard = new FakeShard();
    private final ConsumerGroupCoordinator coordinator = new ConsumerGroupCoordinator(
            shard,
            new ConsumerGroupResources(new OneTopic(), Runnable::run, 1, new StateMemory(MemoryShare.of(1 << 20))));

    @BeforeEach
    void createGroup() {
        coordinator.create("g", ConsumerGroupConfig.getDefaultInstance()).join();
    }

    @Test
    void shouldLetOnlyTheHolderRenewAndFree() {
        assertThat(take("a")).isTrue();
        change(ConsumerGroupLocks.newBuilder().addFreed(lock("b")));
        assertThat(take("b")).isFalse();
        assertThat(take("a")).isTrue();

        change(ConsumerGroupLocks.newBuilder().addFreed(lock("a")));
        assertThat(take("b")).isTrue();
    }

    @Test
    void shouldKeepALockForItsWholeDurationAfterACheckpoint() {
        take("a");
        ConsumerGroupTable loaded = ConsumerGroupTable.of(List.of(Objects.requireNonNull(shard.table.row("g"))));
        LockExpiry expiry = new LockExpiry();

        assertThat(expiry.expired(loaded, 5L * DURATION_MS)).isEmpty();
        assertThat(expiry.expired(loaded, 6L * DURATION_MS - 1_000)).isEmpty();
        assertThat(expiry.expired(loaded, 6L * DURATION_MS)).hasSize(1);
    }

    @Test
    void shouldIgnoreAnExpiryThatARenewalHasOvertaken() {
        take("a");
        LockExpiry expiry = new LockExpiry();
        expiry.expired(shard.table, 0);
        ConsumerGroupOperation late = expiry.expired(shard.table, DURATION_MS).get(0);

        take("a");
        change(late.getLocks().toBuilder());

        assertThat(take("b")).isFalse();
        assertThat(expiry.expired(shard.table, DURATION_MS + 1_000)).isEmpty();
    }

    @Test
    void shouldFreeAnExpiredLockAndWatchTheOthers() {
        change(ConsumerGroupLocks.newBuilder()
                .addTaken(lock("a").setDurationMs(0))
                .addTaken(lock("a").setPartition(1)));

        coordinator.tick();

        assertThat(coordinator.isActive()).isTrue();
        assertThat(take("b")).isTrue();
    }

    @Test
    void shouldWriteARepeatedOffsetOnce() {
        List<OffsetRow> offsets =
                List.of(OffsetRow.newBuilder().setTopicId(1).setOffset(7).build());
        coordinator.commitChanged("g", offsets).join();
        ConsumerGroupRow first = shard.table.row("g");

        coordinator.commitChanged("g", offsets).join();

        assertThat(shard.table.row("g")).isEqualTo(first);
        assertThat(coordinator.views().describe("g").getOthersList()).isEqualTo(offsets);
    }

    private boolean take(String holder) {
        return !change(ConsumerGroupLocks.newBuilder().addTaken(lock(holder))).isEmpty();
    }

    private List<PartitionLock> change(ConsumerGroupLocks.Builder locks) {
        return coordinator.changeLocks("g", locks.build()).join();
    }

    private static PartitionLock.Builder lock(String holder) {
        return PartitionLock.newBuilder().setTopic("t").setHolder(holder).setDurationMs(DURATION_MS);
    }
}
