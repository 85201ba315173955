package io.holdfast.consensus.queue;

import static io.holdfast.consensus.queue.TestQueues.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.queue.DeadLetterSource.DeadLetter;
import io.holdfast.consensus.queue.DeadLetterSource.Target;
import io.holdfast.internal.v1.DeadRecord;
import io.holdfast.internal.v1.DeathCause;
import io.holdfast.internal.v1.QueueDeadRouted;
import io.holdfast.record.HeaderNames;
import io.holdfast.v1.DeadLetterExchange;
import io.holdfast.v1.Outcome;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The dead records of a group that has a dead-letter exchange. */
class RoutedLettersTest {
    private static final long TOPIC = 9;

    private final TestBacklog group = new TestBacklog();
    private final DeadLetterSource source = group.queues.coordinator.deadLetters();

    RoutedLettersTest() {
        group.config.setDeadLetterDropped(true).setDeadLetterExchange(DeadLetterExchange.getDefaultInstance());
    }

    private void settleNew(int count, Outcome outcome) {
        group.append(count);
        group.queues.settle(outcome, group.queues.acquire(count).join()).join();
    }

    @Test
    void shouldKeepTheCauseOfEachDeathOverARestart() {
        group.queues.failuresMax = 1;
        settleNew(1, Outcome.OUTCOME_REJECT);
        settleNew(1, Outcome.OUTCOME_RETRY);
        group.config.setBacklogMax(0);
        group.append(1, HeaderNames.TTL_MS, 0);
        group.append(1);
        group.pass(0);

        group.partition.restart();

        assertThat(group.dead())
                .extracting(DeadRecord::getRoutedAs)
                .containsExactly(
                        DeathCause.DEATH_CAUSE_REJECTED,
                        DeathCause.DEATH_CAUSE_FAILED,
                        DeathCause.DEATH_CAUSE_EXPIRED,
                        DeathCause.DEATH_CAUSE_OVERFLOWED);
        assertThat(group.state().needed()).isZero();
    }

    @Test
    void shouldGiveTheLettersThatReachNoQueueConsecutiveSequences() {
        for (int round = 0; round < 3; round++) {
            settleNew(3, Outcome.OUTCOME_REJECT);
            assertThat(source.next(GROUP)).isEqualTo(Target.EXCHANGE);
            long first = source.oldestRouted(GROUP, 10).join().get(0).dead().getNumber();

            QueueDeadRouted answers = QueueDeadRouted.newBuilder()
                    .setBelowNumber(first + 3)
                    .addKeptNumbers(first + 1)
                    .build();
            source.routed(GROUP, answers).join();
            source.routed(GROUP, answers).join(); // repeated by another leader
            group.partition.restart();

            List<DeadLetter> kept = source.oldest(GROUP, TOPIC, TOPIC + 1, 10).join();
            assertThat(kept).extracting(DeadLetter::sequence).containsExactly((long) round);
            assertThat(kept.get(0).dead().getOffset()).isEqualTo(3L * round + 1);
            source.moved(GROUP, kept.get(0).dead().getNumber() + 1).join();
        }

        assertThat(source.next(GROUP)).isEqualTo(Target.NONE);
        assertThat(group.state().floor()).isEqualTo(9);
        assertThat(group.state().dead().count()).isEqualTo(3);
    }

    @Test
    void shouldNotChangeTheTargetOfALetterWithTheSettings() {
        group.config.clearDeadLetterExchange();
        settleNew(1, Outcome.OUTCOME_REJECT);
        group.config.setDeadLetterExchange(DeadLetterExchange.getDefaultInstance());
        settleNew(1, Outcome.OUTCOME_REJECT);

        source.routed(
                        GROUP,
                        QueueDeadRouted.newBuilder()
                                .setBelowNumber(Long.MAX_VALUE)
                                .build())
                .join();

        assertThat(group.dead()).hasSize(2);
        assertThat(source.oldestRouted(GROUP, 10).join()).isEmpty();
        assertThat(source.oldest(GROUP, TOPIC, TOPIC + 1, 10).join()).hasSize(1);
    }
}
