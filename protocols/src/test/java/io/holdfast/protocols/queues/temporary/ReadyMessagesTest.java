package io.holdfast.protocols.queues.temporary;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.node.message.BrokerMessage;
import java.util.Comparator;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadyMessagesTest {
    private final ReadyMessages ready = new ReadyMessages();

    private QueuedMessage add(long number, int priority) {
        QueuedMessage message = new QueuedMessage(BrokerMessage.EMPTY, priority, false);
        message.number = number;
        ready.add(message);
        return message;
    }

    @Test
    void shouldNotSearchTheBacklogAgainAfterARequeue() {
        IntStream.range(1, 1000).forEach(number -> add(number, 0));
        AtomicInteger looks = new AtomicInteger();
        ReadyMessages.Search search = new ReadyMessages.Search(message -> looks.incrementAndGet() < 0);

        for (int i = 0; i < 100; i++) {
            ready.add(ready.takeNext());
            assertThat(ready.takeNext(search)).isNull();
        }
        assertThat(looks).hasValueLessThan(1200);
    }

    @Test
    void shouldAlwaysFindTheFirstMatch() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        TreeSet<QueuedMessage> model = new TreeSet<>(Comparator.comparingLong(QueuedMessage::position));
        Predicate<QueuedMessage> wants = message -> message.number % 5 == 0;
        ReadyMessages.Search search = new ReadyMessages.Search(wants);
        long number = 0;
        for (int round = 0; round < 1000; round++) {
            for (int more = random.nextInt(round % 100 == 0 ? 200 : 4); more > 0; more--) {
                model.add(add(++number, random.nextInt(3)));
            }
            QueuedMessage taken = ready.takeNext(search);
            assertThat(taken).isSameAs(model.stream().filter(wants).findFirst().orElse(null));
            if (taken != null && random.nextBoolean()) {
                ready.add(taken);
            } else if (taken != null) {
                model.remove(taken);
            }
        }
    }
}
