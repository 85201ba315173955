package io.holdfast.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class IdleWaitTest {
    private long seconds;
    private long answerSeconds;
    private int leader = 1;
    private long backlogUntilSeconds;
    private final IdleWait wait = new IdleWait(
            () -> List.of(leader),
            () -> seconds += answerSeconds,
            () -> seconds < backlogUntilSeconds,
            () -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldWaitLongerForTheFirstRecordThanForTheNext() {
        assertThat(end()).isEqualTo(10);
        wait.noteRecords();
        assertThat(end()).isEqualTo(11);
    }

    @Test
    void shouldWaitForANewLeaderAlthoughOthersDeliver() {
        wait.noteRecords();
        leader = 2;
        seconds = 1;
        assertThat(wait.isOver()).isFalse();
        wait.noteRecords();

        assertThat(end()).isEqualTo(1 + 20);
    }

    @Test
    void shouldWaitAgainAfterASecondFailover() {
        leader = 2;
        seconds = 10;
        assertThat(wait.isOver()).isFalse();
        leader = 3;

        assertThat(end()).isEqualTo(10 + 20 + 20);
    }

    @Test
    void shouldWaitOnceForLeadersThatAnswerLate() {
        answerSeconds = 3;

        assertThat(end()).isEqualTo(10 + 3 + 20 + 3);
    }

    @Test
    void shouldWaitForABacklogAndFailIfNoneOfItArrives() {
        wait.noteRecords();
        backlogUntilSeconds = 30;
        assertThat(end()).isEqualTo(30);

        wait.noteRecords();
        backlogUntilSeconds = Long.MAX_VALUE;
        assertThatThrownBy(this::end).hasMessageContaining("the group has more records");
        assertThat(seconds).isEqualTo(30 + 60);
    }

    private long end() {
        while (!wait.isOver() && seconds < 100) {
            seconds++;
        }
        return seconds;
    }
}
