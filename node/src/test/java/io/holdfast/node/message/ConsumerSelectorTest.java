package io.holdfast.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What {@link ConsumerChoiceContract} cannot see through a queue. */
class ConsumerSelectorTest {
    private final ConsumerSelector<Integer> selector = new ConsumerSelector<>();
    private final List<Integer> asked = new ArrayList<>();

    @Test
    void shouldAskAConsumerThatDeclinesOnlyOnceAndKeepItsPlace() {
        addReady(3);

        int taken = selector.distribute(3, consumer -> asked.add(consumer) && consumer != 1);

        assertThat(taken).isEqualTo(3);
        assertThat(asked).containsExactly(0, 1, 2, 0);
        assertThat(selector.ready()).containsExactly(1, 2, 0);
    }

    @Test
    void shouldPutAConsumerLastOnlyIfItWasNotReady() {
        addReady(3);

        selector.setReady(0, false);
        selector.setReady(0, true);
        selector.setReady(1, true);

        assertThat(selector.ready()).containsExactly(1, 2, 0);
    }

    @Test
    void shouldAskNoMoreConsumersThanThereAreMessages() {
        addReady(1_000);
        selector.setReady(0, false);

        selector.distribute(2, asked::add);

        assertThat(asked).containsExactly(1, 2);
    }

    @Test
    void shouldIgnoreAConsumerThatHasLeft() {
        addReady(1);
        assertThat(selector.remove(0)).isTrue();

        selector.setReady(0, true);

        assertThat(selector.distribute(1, asked::add)).isZero();
        assertThat(selector.remove(0)).isFalse();
    }

    private void addReady(int count) {
        for (int consumer = 0; consumer < count; consumer++) {
            selector.add(consumer, false, 0);
            selector.setReady(consumer, true);
        }
    }
}
