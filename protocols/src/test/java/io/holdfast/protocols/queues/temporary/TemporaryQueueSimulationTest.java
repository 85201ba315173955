package io.holdfast.protocols.queues.temporary;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.ConsumerOptions;
import io.holdfast.node.message.Credit;
import io.holdfast.node.message.HeldMessage;
import io.holdfast.node.message.HeldMessage.Verdict;
import io.holdfast.node.message.MessageProperties;
import io.holdfast.node.message.MessageProperty;
import io.holdfast.node.message.QueueSettings;
import io.holdfast.protocols.queues.temporary.QueueModel.Consumer;
import io.holdfast.protocols.queues.temporary.QueueModel.Hold;
import io.holdfast.protocols.queues.temporary.QueueModel.Item;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.QueueCounts;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * One queue with random arguments must do what {@link QueueModel} does, after each of many random calls. Odd seeds call it through a link.
 */
class TemporaryQueueSimulationTest {
    private static final long[] SEEDS = Seeds.many(200);
    private static final int STEPS = 400;
    private static final long MILLISECOND = 1_000_000;

    @Test
    void shouldDoWhatTheModelDoes() {
        for (long seed : SEEDS) {
            try {
                new Run(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("replay with -Dholdfast.seed=" + seed, e);
            }
        }
    }

    private static final class Run {
        private final Random random;
        private final FakeNode node = new FakeNode(FakeNode.ROOMY);
        private final FakeLink link = new FakeLink(node);
        private final Map<Consumer, Credit> credits = new HashMap<>();
        private final DeclaredQueue row;
        private final QueueAccess queue;
        private final QueueModel model;
        private int published;

        Run(long seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            row = node.declare(FakeNode.declaration("queue", arguments()));
            boolean isRemote = seed % 2 == 1;
            queue = isRemote ? new RemoteQueue(link.client, row) : node.open(row);
            model = new QueueModel(QueueSettings.of(row.getDeclaration()), isRemote);
        }

        private Map<String, Object> arguments() {
            Map<String, Object> arguments = new HashMap<>();
            sometimes(arguments, "x-message-ttl", random.nextInt(4) * 20);
            sometimes(arguments, "x-max-length", random.nextInt(8));
            sometimes(arguments, "x-max-length-bytes", random.nextInt(60));
            sometimes(arguments, "x-overflow", pick(List.of("reject-publish", "reject-publish-dlx")));
            sometimes(arguments, "x-max-priority", random.nextInt(4));
            sometimes(arguments, "x-delivery-limit", random.nextInt(3));
            sometimes(arguments, "x-single-active-consumer", true);
            if (random.nextInt(5) > 0) {
                arguments.put("x-dead-letter-exchange", "dead");
            }
            return arguments;
        }

        private void sometimes(Map<String, Object> arguments, String name, Object value) {
            if (random.nextInt(3) == 0) {
                arguments.put(name, value);
            }
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        void run() {
            for (int step = 0; step < STEPS; step++) {
                pass(1); // so that no two deadlines are the same
                step();
                check();
            }
            node.delete(row);
            link.carry();
            model.consumers.forEach(consumer ->
                    assertThat(consumer.receiver.ends).containsExactly(ErrorReason.ERROR_REASON_QUEUE_NOT_FOUND));
            model.holds.forEach(hold -> hold.real().settle(Verdict.REJECT));
            link.carry();
            assertThat(node.deadLetters).isEmpty();
            assertThat(node.metric("bytes")).isZero();
            assertThat(node.clock.timers() + link.client.size() + link.host.size())
                    .isZero();
        }

        private void step() {
            int choice = random.nextInt(100);
            if (choice < 40) {
                add();
            } else if (choice < 68 && !model.holds.isEmpty()) {
                settle(pick(model.holds), pick(List.of(Verdict.values())));
            } else if (choice < 76) {
                pass(random.nextInt(30) * MILLISECOND);
            } else if (choice < 82) {
                get();
            } else if (choice < 88 && model.consumers.size() < 4) {
                subscribe();
            } else if (choice < 93 && !model.consumers.isEmpty()) {
                cancel(pick(model.consumers));
            } else if (choice < 99 && !model.consumers.isEmpty()) {
                changeLimit(pick(model.consumers));
            } else if (choice == 99) {
                assertThat(result(queue.purge())).isEqualTo(model.ready.size());
                model.ready.clear();
            }
        }

        private <T> T result(CompletableFuture<T> call) {
            link.carry();
            assertThat(call).isDone();
            return call.join();
        }

        private void add() {
            int priority = random.nextInt(5);
            Long ttlMs = random.nextInt(4) == 0 ? Long.valueOf(random.nextInt(4) * 15L) : null;
            Duration delay = Duration.ofMillis(random.nextInt(6) == 0 ? random.nextInt(50) : 0);
            String body = published++ + "-".repeat(random.nextInt(10));
            BrokerMessage message = FakeNode.message(body)
                    .withProperties(MessageProperties.NONE
                            .with(MessageProperty.PRIORITY, priority == 0 ? null : Integer.toString(priority))
                            .with(MessageProperty.EXPIRATION, ttlMs == null ? null : ttlMs.toString()));
            boolean isStored = result(queue.add(message, delay));
            Item item = new Item(body, priority, ttlMs == null ? QueueModel.NEVER : ttlMs * MILLISECOND);
            assertThat(isStored).isEqualTo(model.add(item, delay.toNanos()));
        }

        private void settle(Hold hold, Verdict verdict) {
            hold.real().settle(verdict);
            hold.real().settle(Verdict.REJECT);
            link.carry();
            model.settle(hold, verdict);
        }

        private void pass(long nanos) {
            long until = model.now + nanos;
            while (model.now < until) {
                long time = Math.min(until, model.nextEvent());
                node.clock.moveTo(time);
                link.carry();
                model.moveTo(time);
            }
            checkDeadLetters(); // before any call, so that the timer alone must have done it
        }

        private void get() {
            Optional<HeldMessage> got = result(queue.get());
            assertThat(got.isPresent()).isEqualTo(!model.ready.isEmpty());
            got.ifPresent(held -> model.hold(held, null));
        }

        private void subscribe() {
            int limit = random.nextInt(4);
            Credit credit = new Credit(limit);
            ConsumerOptions options =
                    new ConsumerOptions("test", random.nextInt(8) == 0, random.nextInt(2), List.of(credit));
            Receiver receiver = new Receiver(queue, options);
            link.carry();
            if (!model.admits(options.isExclusive())) {
                assertThat(receiver.started).isCompletedExceptionally();
                return;
            }
            assertThat(receiver.started).isCompleted();
            Consumer consumer = new Consumer(receiver, options.priority(), options.isExclusive(), limit);
            credits.put(consumer, credit);
            model.subscribe(consumer);
        }

        private void cancel(Consumer consumer) {
            result(consumer.receiver.cancel());
            model.cancel(consumer);
        }

        private void changeLimit(Consumer consumer) {
            int limit = random.nextInt(5);
            consumer.wasLowered |= limit < consumer.limit;
            consumer.limit = limit;
            Objects.requireNonNull(credits.get(consumer)).limit(consumer.limit);
            link.carry();
            model.deliver();
        }

        private void check() {
            QueueCounts counts = result(queue.counts(false));
            assertThat(List.of(counts.getReady(), counts.getHeld(), (long) counts.getConsumers()))
                    .as("ready, held, consumers")
                    .isEqualTo(List.of(
                            (long) model.ready.size(), (long) model.holds.size(), (long) model.consumers.size()));
            credits.keySet()
                    .forEach(consumer -> assertThat(consumer.receiver.bodies()).isEmpty());
            checkDeadLetters();
        }

        private void checkDeadLetters() {
            assertThat(node.deadLetters).isEqualTo(model.deadLetters);
            node.deadLetters.clear();
            model.deadLetters.clear();
        }
    }
}
