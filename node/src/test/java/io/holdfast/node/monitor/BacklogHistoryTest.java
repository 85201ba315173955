package io.holdfast.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.v1.GroupBacklog;
import io.holdfast.v1.GroupKind;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BacklogHistoryTest {
    private final BacklogHistory history = new BacklogHistory();

    private static GroupBacklog backlog(String group, long records) {
        return GroupBacklog.newBuilder()
                .setKind(GroupKind.GROUP_KIND_QUEUE)
                .setTopic("t")
                .setGroup(group)
                .setPartitions(1)
                .setRecords(records)
                .build();
    }

    private static void add(BacklogHistory to, long... steps) {
        LongStream.of(steps).forEach(step -> to.add(step * BacklogHistory.STEP_MS, () -> List.of(backlog("g", step))));
    }

    @Test
    void shouldKeepAnHourWithItsGaps() {
        add(history, 1000, 1001, 1050, 1125);

        assertThat(history.of("t", "g"))
                .extracting(one -> one.getBacklog().getRecords())
                .containsExactly(1050L, 1125L);
    }

    @Test
    void shouldLeaveOutSumsThatLackAPartition() {
        BacklogHistory other = new BacklogHistory();
        add(history, 1000, 1001);
        add(other, 1001);

        assertThat(BacklogHistory.sums(Stream.of(history, other).flatMap(one -> one.of("t", "g").stream()), 2))
                .singleElement()
                .matches(sum -> sum.getBacklog().getRecords() == 2002
                        && !sum.getBacklog().hasProducedPerSecond());
    }

    @Test
    void shouldPreferGroupsWithWork() {
        int last = 2 * BacklogHistory.GROUPS_MAX;
        history.add(
                BacklogHistory.STEP_MS,
                () -> IntStream.rangeClosed(0, last)
                        .mapToObj(i -> backlog("g" + i, i / last))
                        .toList());

        assertThat(IntStream.rangeClosed(0, last)
                        .filter(i -> !history.of("t", "g" + i).isEmpty()))
                .hasSize(BacklogHistory.GROUPS_MAX)
                .contains(last);
    }
}
