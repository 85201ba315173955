package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.google.common.base.Splitter;
import io.holdfast.build.Seeds;
import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.Session;
import java.lang.annotation.Target;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Queues, selectors, message groups and transactions. */
class JmsQueuesIT extends JmsServers {
    LongStream seeds() {
        return LongStream.of(Seeds.many(4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldGiveARandomProgramTheResultsOfActiveMq(long seed) throws Exception {
        System.out.println("seed " + seed);
        List<String> expected = runProgram(seed, false);

        assertThat(expected).anyMatch(note -> note.contains("body="));
        assertThat(runProgram(seed, true)).as("seed %d", seed).containsExactlyElementsOf(expected);
    }

    @Test
    @Tag("slow")
    void shouldGiveManyRandomProgramsTheResultsOfActiveMq() throws Exception {
        for (long seed = 1_001; seed <= 1_060; seed++) {
            shouldGiveARandomProgramTheResultsOfActiveMq(seed);
            closeClients();
        }
    }

    private List<String> runProgram(long seed, boolean isHoldfast) throws Exception {
        int own = Math.floorMod(seed, 2);
        return new JmsProgram(
                        seed,
                        new Target(JmsLibrary.values()[own], isHoldfast),
                        new Target(JmsLibrary.values()[1 - own], isHoldfast))
                .run();
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldRedeliverOnlyWhatTheProgramHasSeen(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        send(session, queue, "a", "b", "c");
        Connection first = target.connect("");
        MessageConsumer consumer =
                first.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(queue);
        next(consumer).acknowledge();
        next(consumer);
        first.close();

        consumer = target.session().createConsumer(queue);
        Message seen = next(consumer);
        Message unseen = next(consumer);
        // Over AMQP, ActiveMQ also marks what was only prefetched.

        assertThat(List.of(
                        text(seen), seen.getIntProperty("JMSXDeliveryCount"), text(unseen), unseen.getJMSRedelivered()))
                .containsExactly("b", 2, "c", !target.isHoldfast && target.library == JmsLibrary.QPID);
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldSelectAndBrowse(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        MessageProducer producer = session.createProducer(queue);
        for (int i = 0; i < 6; i++) {
            producer.send(with(session, "m" + i, "n", i));
        }
        producer.send(with(session, "text", "n", "5"));

        assertThat(browse(target.session(), queue, "n BETWEEN 1 AND 2")).containsExactly("m1", "m2");
        MessageConsumer high = target.session().createConsumer(queue, "n > 3 AND JMSPriority = 4");
        assertThat(texts(high, 2)).containsExactly("m4", "m5");
        producer.send(with(session, "late", "n", 9L));
        assertThat(texts(high, 1)).containsExactly("late");
        assertThat(texts(target.session().createConsumer(queue), 5)).containsExactly("m0", "m1", "m2", "m3", "text");
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldKeepAMessageGroupWithOneConsumer(Target target) throws Exception {
        Session session = target.session(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(newName());
        Map<String, List<String>> byGroup = new ConcurrentHashMap<>();
        Map<String, Set<Integer>> consumers = new ConcurrentHashMap<>();
        CountDownLatch all = new CountDownLatch(600);
        for (int i = 0; i < 4; i++) {
            int consumer = i;
            target.session().createConsumer(queue).setMessageListener(message -> {
                List<String> parts = Splitter.on(' ').splitToList(text(message));
                byGroup.computeIfAbsent(parts.get(0), group -> new CopyOnWriteArrayList<>())
                        .add(parts.get(1));
                consumers
                        .computeIfAbsent(parts.get(0), group -> ConcurrentHashMap.newKeySet())
                        .add(consumer);
                all.countDown();
            });
        }
        MessageProducer producer = session.createProducer(queue);
        for (int round = 0; round < 10; round++) {
            for (int group = 0; group < 60; group++) {
                producer.send(with(session, group + " " + round, "JMSXGroupID", "g" + group));
            }
            session.commit();
        }

        assertThat(all.await(PATIENCE_MS, TimeUnit.MILLISECONDS)).isTrue();
        assertThat(byGroup.values()).containsOnly(List.of(numbered(10)));
        assertThat(consumers.values()).allSatisfy(ofGroup -> assertThat(ofGroup).hasSize(1));
        assertThat(Set.copyOf(consumers.values())).hasSizeGreaterThan(1);
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldMoveAGroupWhenItsConsumerLeaves(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        MessageProducer producer = session.createProducer(queue);
        producer.send(with(session, "a", "JMSXGroupID", "g"));
        Connection first = target.connect("");
        next(first.createSession(Session.CLIENT_ACKNOWLEDGE).createConsumer(queue));
        MessageConsumer second = target.session().createConsumer(queue);
        producer.send(with(session, "b", "JMSXGroupID", "g"));

        assertThat(second.receive(100)).isNull();
        first.close();
        assertThat(texts(second, 2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldCommitAndRollBackBothDirections(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        Queue out = session.createQueue(newName());
        send(session, queue, "in");
        Session transacted = target.session(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = transacted.createConsumer(queue);
        next(consumer);
        send(transacted, out, "rolled back");
        transacted.rollback();

        assertThat(next(consumer).getJMSRedelivered()).isTrue();
        send(transacted, out, "x", "y");
        assertThat(browse(session, out, null)).isEmpty();
        transacted.commit();
        transacted.close();
        send(session, queue, "end");

        assertThat(texts(session.createConsumer(out), 2)).containsExactly("x", "y");
        assertThat(texts(session.createConsumer(queue), 1)).containsExactly("end");
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldReceiveMoreThanThePrefetchInOneTransaction(Target target) throws Exception {
        Session session = target.connect("?jms.prefetchPolicy.all=20").createSession(Session.SESSION_TRANSACTED);
        Queue queue = session.createQueue(newName());
        send(session, queue, numbered(1_200));
        session.commit();

        assertThat(texts(session.createConsumer(queue), 1_200)).containsExactly(numbered(1_200));
        session.commit();
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldPullWithoutAPrefetch(Target target) throws Exception {
        Session session = target.connect("?jms.prefetchPolicy.all=0").createSession(Session.AUTO_ACKNOWLEDGE);
        for (Queue queue : List.of(session.createQueue(newName()), session.createTemporaryQueue())) {
            MessageConsumer one = session.createConsumer(queue);
            MessageConsumer other = session.createConsumer(queue);
            assertThat(one.receiveNoWait()).isNull();
            assertThat(one.receive(50)).isNull();
            send(session, queue, "a", "b", "c");

            assertThat(List.of(
                            text(next(other)),
                            text(next(one)),
                            text(target.isHoldfast ? other.receiveNoWait() : next(other))))
                    .containsExactly("a", "b", "c");
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldSendPoisonedMessagesToTheDeadLetterQueue(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        session.createProducer(queue).send(with(session, "poison", "origin", queue.getQueueName()));
        Session failing = target.connect(
                        target.library == JmsLibrary.OPENWIRE
                                ? "?jms.redeliveryPolicy.maximumRedeliveries=1"
                                : "?jms.redeliveryPolicy.maxRedeliveries=1")
                .createSession(Session.SESSION_TRANSACTED);
        AtomicInteger deliveries = new AtomicInteger();
        failing.createConsumer(queue).setMessageListener(message -> {
            deliveries.incrementAndGet();
            assertThatCode(failing::rollback).doesNotThrowAnyException();
        });

        assertThat(texts(deadLettersOf(session, queue), 1)).containsExactly("poison");
        assertThat(deliveries).hasValue(2);
    }

    private static MessageConsumer deadLettersOf(Session session, Queue queue) throws JMSException {
        return session.createConsumer(session.createQueue("ActiveMQ.DLQ"), "origin = '" + queue.getQueueName() + "'");
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldExpireWithoutAConsumer(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        session.createProducer(queue)
                .send(with(session, "old", "origin", queue.getQueueName()), DeliveryMode.PERSISTENT, 4, 50);

        assertThat(next(deadLettersOf(session, queue)).getJMSExpiration()).isZero();
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldDelay(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        MessageProducer producer = session.createProducer(queue);
        Message message = session.createTextMessage("later");
        if (target.library == JmsLibrary.OPENWIRE) {
            message.setLongProperty("AMQ_SCHEDULED_DELAY", 700);
        } else {
            producer.setDeliveryDelay(700);
        }
        producer.send(message);

        assertThat(texts(session.createConsumer(queue), 1)).containsExactly("later");
        assertThat(System.currentTimeMillis() - message.getJMSTimestamp()).isGreaterThan(690);
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldDeliverByPriorityOnceTheQueueAsksForIt(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        MessageProducer producer = session.createProducer(queue);
        client.queueGroups()
                .update(
                        queue.getQueueName(),
                        "declared",
                        client.queueGroups().get(queue.getQueueName(), "declared").config().toBuilder()
                                .priorityMax(9)
                                .build());
        for (int priority : List.of(1, 4, 9, 0, 7)) {
            producer.send(session.createTextMessage("p" + priority), DeliveryMode.PERSISTENT, priority, 0);
        }

        assertThat(texts(session.createConsumer(queue, "JMSPriority % 2 = 1"), 3))
                .containsExactly("p9", "p7", "p1");
        assertThat(texts(session.createConsumer(queue), 2)).containsExactly("p4", "p0");
    }

    @ParameterizedTest
    @MethodSource("openWire")
    void shouldLetExclusiveConsumersTakeTurns(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName() + "?consumer.exclusive=true");
        MessageConsumer first = session.createConsumer(queue);
        MessageConsumer second = target.session().createConsumer(queue);
        send(session, queue, "a", "b", "c");

        assertThat(texts(first, 2)).containsExactly("a", "b");
        first.close();
        assertThat(texts(second, 1)).containsExactly("c");
    }

    @ParameterizedTest
    @MethodSource("openWire")
    void shouldFreeTheWindowOfAnAsynchronousProducer(Target target) throws Exception {
        Session session = target.connect("?jms.useAsyncSend=true&jms.producerWindowSize=8192")
                .createSession();
        Queue queue = session.createQueue(newName());
        send(session, queue, numbered(100));

        assertThat(texts(session.createConsumer(queue), 100)).containsExactly(numbered(100));
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldKeepTheOrderOfAGroupOverRollbacksWhileMessagesArrive(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        Session worker = target.session(Session.SESSION_TRANSACTED);
        MessageConsumer consumer = worker.createConsumer(queue);
        MessageProducer producer = session.createProducer(queue);
        FutureTask<Void> sending = new FutureTask<>(() -> {
            for (String text : numbered(120)) {
                producer.send(with(session, text, "JMSXGroupID", "g"));
            }
            return null;
        });
        new Thread(sending).start();

        List<String> committed = new ArrayList<>();
        for (int round = 0; round < 6; round++) {
            texts(consumer, 2);
            worker.rollback();
            committed.addAll(texts(consumer, 2));
            worker.commit();
        }
        committed.addAll(texts(consumer, 120 - committed.size()));
        sending.get();

        assertThat(committed).containsExactly(numbered(120));
    }
}
