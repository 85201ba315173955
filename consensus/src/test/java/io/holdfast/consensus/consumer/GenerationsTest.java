package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.StateMemory;
import io.holdfast.internal.v1.GenerationMember;
import io.holdfast.internal.v1.GenerationRow;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.v1.ConsumerGroupConfig;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class GenerationsTest {
    private static final GenerationRow ONE_MEMBER = GenerationRow.newBuilder()
            .setNumber(7)
            .addMembers(GenerationMember.newBuilder().setId("a"))
            .build();
    private static final GenerationRow NO_MEMBERS = GenerationRow.getDefaultInstance();

    private final FakeShard shard = new FakeShard();
    private final ConsumerGroupCoordinator coordinator = new ConsumerGroupCoordinator(
            shard,
            new ConsumerGroupResources(new OneTopic(), Runnable::run, 1, new StateMemory(MemoryShare.of(1 << 20))));

    private void change(String group, GenerationRow row, long term) {
        coordinator
                .changeGeneration(group, row, term, ConsumerGroupConfig.getDefaultInstance())
                .join();
    }

    @Test
    void shouldRefuseAGenerationOfAnotherTerm() {
        change("g", ONE_MEMBER, shard.term());

        assertThatThrownBy(() -> change("g", NO_MEMBERS, shard.term() - 1)).hasCauseInstanceOf(Refusal.class);

        assertThat(coordinator.views().generations()).isEqualTo(Map.of("g", ONE_MEMBER));
    }

    @Test
    void shouldKeepAGenerationInACheckpoint() {
        change("g", ONE_MEMBER, shard.term());

        ConsumerGroupTable loaded = ConsumerGroupTable.of(List.of(Objects.requireNonNull(shard.table.row("g"))));

        assertThat(loaded.state("g").generation()).isEqualTo(ONE_MEMBER);
        assertThat(loaded.row("g")).isEqualTo(shard.table.row("g"));
    }

    @Test
    void shouldEndWithItsLastMemberOnlyAGroupThatHasNothingElse() {
        change("passing", ONE_MEMBER, shard.term());
        change("passing", NO_MEMBERS, shard.term());
        assertThat(coordinator.views().exists("passing")).isFalse();

        change("g", ONE_MEMBER, shard.term());
        coordinator
                .commitChanged(
                        "g",
                        List.of(OffsetRow.newBuilder()
                                .setTopicId(1)
                                .setOffset(3)
                                .build()))
                .join();
        change("g", NO_MEMBERS, shard.term());
        assertThat(coordinator.views().exists("g")).isTrue();
        assertThat(coordinator.views().generations()).isEmpty();
    }

    @Test
    void shouldLimitTheGroupsThatGenerationsCreate() {
        change("g", ONE_MEMBER, shard.term());

        assertThatThrownBy(() -> change("other", ONE_MEMBER, shard.term())).hasCauseInstanceOf(Refusal.class);
    }
}
