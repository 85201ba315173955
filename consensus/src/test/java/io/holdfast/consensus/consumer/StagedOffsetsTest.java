package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.component.Stamps;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.consensus.transaction.OpenTransactions;
import io.holdfast.internal.v1.ConsumerGroupAssign;
import io.holdfast.internal.v1.ConsumerGroupCommit;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupStage;
import io.holdfast.internal.v1.DescribeInShardResponse;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.OwnedPartition;
import io.holdfast.internal.v1.TransactionStamp;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Offsets in transactions, of a group that reads one partition. */
class StagedOffsetsTest {
    private static final String GROUP = "g";
    private static final long HOUR_MS = 3_600_000;
    private static final ConsumerGroupConfig CONFIG = ConsumerGroupConfig.newBuilder()
            .setSessionTimeout(Durations.fromMillis(HOUR_MS))
            .setRebalanceTimeout(Durations.fromMillis(HOUR_MS))
            .build();
    private static final TransactionStamp FIRST = Stamps.of(1, 1);
    private static final TransactionStamp SECOND = Stamps.of(1, 2);
    private static final TransactionStamp OTHER = Stamps.of(2, 1);

    private final FakeShard shard = new FakeShard();
    private final ConsumerGroupCoordinator coordinator = new ConsumerGroupCoordinator(
            shard,
            new ConsumerGroupResources(
                    new OneTopic(), Runnable::run, 10, MemoryBudget.ofThisHeap().state()));

    @BeforeEach
    void createGroup() {
        coordinator.leads();
        coordinator.create(GROUP, CONFIG).join();
    }

    @Test
    void shouldCountAnOffsetOnlyIfItsTransactionCommits() {
        HeartbeatResponse a = join("a");

        assertThat(stage("a", a, FIRST, 10)).isTrue();
        assertThat(stage("a", a, FIRST, 7)).as("a late request").isTrue();
        assertThat(committed()).isNull();
        shard.end(FIRST, true);
        assertThat(committed()).isEqualTo(10);

        stage("a", a, SECOND, 20);
        shard.end(FIRST, true);
        assertThat(committed()).as("after a repeated end").isEqualTo(10);
        shard.end(SECOND, false);
        assertThat(committed()).isEqualTo(10);
        assertThat(described().getStagedList()).isEmpty();
    }

    @Test
    void shouldRefuseAFormerOwnerAndAnEndedTransaction() {
        HeartbeatResponse a = join("a");
        coordinator.leave(GROUP, "a", false).join();
        HeartbeatResponse b = join("b");
        assertThat(stage("a", a, FIRST, 10)).isFalse();
        shard.end(FIRST, true);

        assertThatThrownBy(() -> stage("b", b, FIRST, 10))
                .hasRootCauseMessage(OpenTransactions.notOpen().message());
        assertThatThrownBy(() -> stage(FIRST, 10))
                .hasRootCauseMessage(OpenTransactions.notOpen().message());
        assertThat(committed()).isNull();
        assertThat(described().getStagedList()).isEmpty();
    }

    @Test
    void shouldStartTheNextOwnerAfterTheTransaction() {
        stage("a", join("a"), FIRST, 10);
        coordinator.leave(GROUP, "a", false).join();
        HeartbeatResponse b = join("b");
        assertThat(b.getAssignedList()).isEmpty();
        CompletableFuture<HeartbeatResponse> next = heartbeat("b", b.getVersion(), false, HOUR_MS);

        shard.end(FIRST, true);
        coordinator.tick();

        assertThat(next).isCompletedWithValueMatching(answer -> start(answer) == 10);
    }

    @Test
    void shouldMakeAnOwnerWaitThatGetsItsPartitionBack() {
        stage("a", join("a"), FIRST, 10);
        ConsumerGroupState state = shard.table.state(GROUP);
        state.join(ConsumerGroupJoin.newBuilder().setMember("b").build(), ConsumerGroupResult.newBuilder());
        state.assign(ConsumerGroupAssign.newBuilder().setEpoch(state.epoch()).build());
        long askedToRelease = state.version();
        coordinator.leave(GROUP, "b", false).join();

        assertThat(heartbeat("a", askedToRelease, false, 0).join().getAssignedList())
                .isEmpty();
        shard.end(FIRST, true);
        assertThat(start(heartbeat("a", askedToRelease, false, 0).join())).isEqualTo(10);
    }

    @Test
    void shouldGiveThePartitionAtOnceToAMemberThatWaitsItself() {
        stage(FIRST, 10);

        assertThat(heartbeat("kafka", 0, true, 0).join().getAssignedList()).hasSize(1);
        assertThat(described().getStagedList()).hasSize(1);
    }

    @Test
    void shouldLetASeekReplaceAStagedOffset() {
        stage("a", join("a"), FIRST, 10);
        coordinator.leave(GROUP, "a", false).join();
        join("b");

        coordinator
                .seek(GROUP, ConsumerGroupSeek.newBuilder().addOffsets(row(3)).build())
                .join();

        assertThat(start(join("b"))).isEqualTo(3);
        shard.end(FIRST, true);
        assertThat(committed()).isEqualTo(3);
    }

    @Test
    void shouldLetTheLaterWriteWinWhicheverTransactionCommitsFirst() {
        stage(FIRST, 10);
        stage(OTHER, 5);
        shard.end(OTHER, true);
        shard.end(FIRST, true);
        assertThat(described().getOthersList()).containsExactly(row(5));

        TransactionStamp last = Stamps.of(2, 2);
        stage(SECOND, 20);
        stage(last, 15);
        shard.end(SECOND, true);
        assertThat(described().getOthersList()).containsExactly(row(20));
        shard.end(last, true);
        assertThat(described().getOthersList()).containsExactly(row(15));
    }

    @Test
    void shouldNotExpireAGroupWithStagedOffsets() {
        UnusedGroup before = UnusedGroup.of(shard.table.state(GROUP));
        stage(FIRST, 10);
        assertThat(coordinator.expire(before).join()).isFalse();

        shard.end(FIRST, false);

        assertThat(shard.table.state(GROUP).partitions()).isEmpty();
        assertThat(coordinator.expire(UnusedGroup.of(shard.table.state(GROUP))).join())
                .isTrue();
    }

    @Test
    void shouldDeleteStagedOffsetsWithTheirGroup() {
        stage(FIRST, 10);
        coordinator.delete(GROUP).join();
        coordinator.create(GROUP, CONFIG).join();

        shard.end(FIRST, true);

        assertThat(described().getOthersList()).isEmpty();
    }

    private HeartbeatResponse join(String member) {
        return heartbeat(member, 0, false, 0).join();
    }

    private CompletableFuture<HeartbeatResponse> heartbeat(String member, long seen, boolean takesAtOnce, long waitMs) {
        HeartbeatRequest request = HeartbeatRequest.newBuilder()
                .setGroup(GROUP)
                .setMemberId(member)
                .setJoin(true)
                .setSeenVersion(seen)
                .addTopics(OneTopic.NAME)
                .build();
        return coordinator.heartbeat(request, CONFIG, true, takesAtOnce, waitMs);
    }

    private static long start(HeartbeatResponse answer) {
        return answer.getAssigned(0).getStart().getOffset();
    }

    private boolean stage(String member, HeartbeatResponse seen, TransactionStamp transaction, long offset) {
        ConsumerGroupCommit commit = ConsumerGroupCommit.newBuilder()
                .setMember(member)
                .setTransaction(transaction)
                .addOwnerships(OwnedPartition.newBuilder()
                        .setTopicId(1)
                        .setOwnershipEpoch(seen.getAssigned(0).getOwnership().getOwnershipEpoch()))
                .addOffsets(offset)
                .build();
        return coordinator.commit(GROUP, commit).join().equals(List.of(true));
    }

    /** Without a member. */
    private void stage(TransactionStamp transaction, long offset) {
        coordinator
                .stage(
                        GROUP,
                        ConsumerGroupStage.newBuilder()
                                .setTransaction(transaction)
                                .addOffsets(row(offset))
                                .build())
                .join();
    }

    private static OffsetRow row(long offset) {
        return OffsetRow.newBuilder()
                .setTopicId(1)
                .setOffset(offset)
                .setMetadata("at " + offset)
                .setLeaderEpoch(4)
                .build();
    }

    private DescribeInShardResponse described() {
        return coordinator.views().describe(GROUP);
    }

    private Long committed() {
        return shard.table.state(GROUP).partition(new PartitionName(1, 0)).committed();
    }
}
