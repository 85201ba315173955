package io.holdfast.node.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.util.Durations;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.internal.v1.ReaderState;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReaderTableTest {
    private static final long IDLE_MS = 60_000;

    /** One owner has room for three readers. */
    private final MemoryShare memory = MemoryShare.of(20_000);

    private final ReaderTable table = new ReaderTable(memory);
    private final ReaderState first = reader("shop", "first");

    private static ReaderState reader(String owner, String name) {
        ReaderState.Builder reader = ReaderState.newBuilder().setOwner(owner);
        reader.getGroupBuilder()
                .setName(name)
                .getConfigBuilder()
                .getStreamConsumerBuilder()
                .setIdleMax(Durations.fromMillis(IDLE_MS));
        return reader.build();
    }

    @Test
    void shouldLetOneOfTwoTakesWin() {
        ReaderState winner = first.toBuilder().setStep(1).setNextOffset(5).build();
        table.offer(first);

        assertThat(table.offer(winner)).isNull();
        assertThat(table.offer(winner.toBuilder().setNextOffset(9).build())).isEqualTo(winner);
    }

    @Test
    void shouldIgnoreALateCopyOfADeletedReader() {
        table.offer(first.toBuilder().setRevision(1).setDeleted(true).build());

        table.copied(first.toBuilder().setStep(7).build());

        assertThat(table.of(0)).isEmpty();
        assertThat(table.pass(IDLE_MS).expired()).isEmpty();
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldEndAReaderThatNoNodeUses() {
        table.offer(first);
        table.pass(IDLE_MS);
        table.used(ReaderTable.Key.of(first));
        assertThat(table.pass(IDLE_MS).used()).containsExactly(first);
        table.copied(first);

        assertThat(table.pass(IDLE_MS + ReaderTable.GRACE_MS)).isEqualTo(new ReaderTable.Due(List.of(), List.of()));
        assertThat(table.pass(1).expired()).containsExactly(first);
        assertThat(memory.used()).isZero();
    }

    @Test
    void shouldRepeatAUseThatTheArbiterHasMissed() {
        table.offer(first);
        table.missedByArbiter(ReaderTable.Key.of(first));

        assertThat(table.takeMissed(arbiter -> false)).isEmpty();
        assertThat(table.takeMissed(arbiter -> true)).containsExactly(first);
        assertThat(table.takeMissed(arbiter -> true)).isEmpty();
    }

    @Test
    void shouldReplaceOnlyUnusedReadersOfTheSameOwner() {
        ReaderState foreign = reader("bank", "first");
        ReaderState late = reader("shop", "late");
        List.of(foreign, first, reader("shop", "unused")).forEach(table::offer);
        assertThatThrownBy(() -> table.offer(late)).hasMessageContaining("fewer readers");

        table.pass(ReaderTable.EVICTABLE_MS);
        table.used(ReaderTable.Key.of(first));
        table.offer(late);

        assertThat(table.of(0)).containsExactlyInAnyOrder(foreign, first, late);
    }
}
