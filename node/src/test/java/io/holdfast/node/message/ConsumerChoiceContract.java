package io.holdfast.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.Refusal;
import io.holdfast.node.request.Errors;
import io.holdfast.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Which consumer gets a message, in each kind of queue. */
public abstract class ConsumerChoiceContract {
    /** The name of the consumer for the number of each message. */
    private final Map<Integer, String> deliveries = new TreeMap<>();

    protected abstract void declare(boolean isSingleActive);

    protected abstract CompletableFuture<QueueConsumer> consume(ConsumerOptions options, MessageReceiver receiver);

    /** The body of each message is its number in the queue. */
    protected abstract void append(int messages);

    protected void runTasks() {}

    @Test
    protected void shouldServeEqualConsumersInTurnWhileTheyHaveCredit() {
        declare(false);
        join("a", 0);
        join("b", 0, new Credit(1));
        join("c", 0);

        assertThat(receiversOfNext(4)).isEqualTo("abca");
        assertThat(receiversOfNext(3)).isEqualTo("cac");
    }

    @Test
    protected void shouldServeALowerPriorityOnlyWhileTheHigherHasNoCredit() {
        declare(false);
        Credit credit = new Credit(2);
        join("a", -1);
        join("b", 5, credit);
        assertThat(receiversOfNext(4)).isEqualTo("bbaa");

        credit.limit(3);

        assertThat(receiversOfNext(2)).isEqualTo("ba");
    }

    @Test
    protected void shouldKeepTheSingleActiveConsumerUntilItLeavesAndThenChooseByPriorityAndAge() {
        declare(true);
        CompletableFuture<QueueConsumer> first = join("a", 0, new Credit(1));
        join("b", 1);
        join("c", 5);
        join("d", 5);
        assertThat(receiversOfNext(2)).isEqualTo("a");

        first.join().cancel();
        join("e", 9);

        assertThat(receiversOfNext(1)).isEqualTo("cc");
    }

    @Test
    protected void shouldKeepAnExclusiveConsumerAlone() {
        declare(false);
        CompletableFuture<QueueConsumer> plain = join("a", 0);
        assertRefused(join(new ConsumerOptions("b", true, 0, List.of())));

        plain.join().cancel();
        CompletableFuture<QueueConsumer> exclusive = join(new ConsumerOptions("c", true, 0, List.of()));
        assertRefused(join("d", 9));
        assertThat(receiversOfNext(2)).isEqualTo("cc");

        exclusive.join().cancel();
        join("e", 0);
        join("f", 0);
        assertThat(receiversOfNext(2)).isEqualTo("ef");
    }

    private static void assertRefused(CompletableFuture<QueueConsumer> started) {
        assertThat(started.handle((consumer, failure) -> Errors.refusal(failure).reason()))
                .isCompletedWithValue(ErrorReason.ERROR_REASON_CONSUMER_EXCLUSIVE);
    }

    private String receiversOfNext(int messages) {
        runTasks();
        append(messages);
        runTasks();
        String names = String.join("", deliveries.values());
        deliveries.clear();
        return names;
    }

    private CompletableFuture<QueueConsumer> join(String name, int priority, Credit... credits) {
        return join(new ConsumerOptions(name, false, priority, List.of(credits)));
    }

    private CompletableFuture<QueueConsumer> join(ConsumerOptions options) {
        CompletableFuture<QueueConsumer> started = consume(options, new MessageReceiver() {
            @Override
            public CompletableFuture<?> receive(List<HeldMessage> messages) {
                for (HeldMessage held : messages) {
                    deliveries.merge(
                            Integer.valueOf(held.message().body().toStringUtf8()), options.name(), String::concat);
                }
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void ended(Refusal cause) {}
        });
        runTasks();
        return started;
    }
}
