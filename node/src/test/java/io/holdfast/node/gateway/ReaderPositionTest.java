package io.holdfast.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ReaderPositionTest {
    private final ReaderPosition position = new ReaderPosition(0);

    @Test
    void shouldRedeliverOnlyTheNamedOffsetsThatAreNotAcknowledged() {
        read(0, 5);
        position.acknowledge(0, true);
        long from = position.redeliver(List.of(0L, 2L, 3L, Long.MAX_VALUE));
        position.acknowledge(3, false);

        assertThat(read(from, 6)).containsExactly(2L, 5L);
        assertThat(position.firstUnacknowledged()).isEqualTo(1);
    }

    @Test
    void shouldRepeatTheOldestAcknowledgedOffsetBeyondItsLimit() {
        long end = 2L * ReaderPosition.RANGES_MAX + 1;
        read(0, end).stream().filter(offset -> offset % 2 == 1).forEach(offset -> position.acknowledge(offset, false));

        assertThat(read(position.redeliver(List.of()), end))
                .startsWith(0L, 1L, 2L, 4L)
                .hasSize(ReaderPosition.RANGES_MAX + 2);
    }

    private List<Long> read(long from, long until) {
        return LongStream.range(from, until).filter(position::take).boxed().toList();
    }
}
