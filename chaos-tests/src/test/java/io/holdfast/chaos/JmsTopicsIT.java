package io.holdfast.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.Connection;
import jakarta.jms.DeliveryMode;
import jakarta.jms.Destination;
import jakarta.jms.InvalidClientIDException;
import jakarta.jms.InvalidDestinationException;
import jakarta.jms.JMSException;
import jakarta.jms.Message;
import jakarta.jms.MessageConsumer;
import jakarta.jms.MessageProducer;
import jakarta.jms.Queue;
import jakarta.jms.ResourceAllocationException;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import java.lang.annotation.Target;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import org.apache.activemq.ActiveMQMessageConsumer;
import org.apache.activemq.ActiveMQSession;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.ActiveMQMessage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Topics, subscriptions and temporary destinations. */
class JmsTopicsIT extends JmsServers {
    @ParameterizedTest
    @MethodSource("both")
    void shouldFilterBySelectorWildcardAndSender(Target target) throws Exception {
        Session session = target.session();
        Topic topic = session.createTopic(newName());
        Session other = target.session();
        Topic leaf = session.createTopic(topic.getTopicName() + ".eu.paid");
        MessageConsumer all = other.createConsumer(session.createTopic(topic.getTopicName() + ".>"));
        MessageConsumer red = other.createConsumer(leaf, "colour = 'red'");
        MessageConsumer foreign = session.createConsumer(leaf, null, true);

        session.createProducer(leaf).send(with(session, "own", "colour", "blue"));
        assertThat(next(all).getJMSDestination()).isEqualTo(leaf);
        other.createProducer(leaf).send(with(other, "theirs", "colour", "red"));

        for (MessageConsumer consumer : List.of(all, red, foreign)) {
            assertThat(texts(consumer, 1)).containsExactly("theirs");
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldKeepADurableSubscriptionUntilItChangesOrEnds(Target target) throws Exception {
        Session session = target.session();
        Topic topic = session.createTopic(newName());
        String id = "?jms.clientID=" + newName();
        try (Connection first = target.connect(id)) {
            first.createSession().createDurableSubscriber(topic, "s");
            assertThatThrownBy(() -> target.connect(id)).isInstanceOf(InvalidClientIDException.class);
        }
        send(session, topic, "while away", "left behind");

        Session back = target.connect(id).createSession();
        MessageConsumer consumer = back.createDurableSubscriber(topic, "s");
        assertThat(texts(consumer, 1)).containsExactly("while away");
        assertThatThrownBy(() -> back.unsubscribe("s")).isInstanceOf(JMSException.class);
        consumer.close();
        consumer = back.createDurableSubscriber(topic, "s", "n IS NULL", false);
        send(session, topic, "changed");
        assertThat(texts(consumer, 1)).containsExactly("changed");
        consumer.close();
        back.unsubscribe("s");
        assertThatThrownBy(() -> back.unsubscribe("s")).isInstanceOf(InvalidDestinationException.class);
    }

    /** Neither ActiveMQ nor its client has them. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldShareASubscription(boolean isDurable) throws Exception {
        Target target = new Target(JmsLibrary.QPID, true);
        Session session = target.session();
        Topic topic = session.createTopic(newName());
        List<String> got = new CopyOnWriteArrayList<>();
        List<Session> members = List.of(target.session(), target.session());
        for (Session member : members) {
            (isDurable ? member.createSharedDurableConsumer(topic, "work") : member.createSharedConsumer(topic, "work"))
                    .setMessageListener(message -> got.add(text(message)));
        }
        send(session, topic, numbered(20));

        RunningCluster.await("all messages", RunningCluster.PATIENCE, () -> got.size() >= 20);
        assertThat(got).containsExactlyInAnyOrder(numbered(20));
        if (isDurable) {
            assertThatThrownBy(() -> session.createSharedDurableConsumer(topic, "work", "n = 1"))
                    .hasMessageContaining("in use");
            for (Session member : members) {
                member.close();
            }
            session.unsubscribe("work");
        }
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldFeedTheQueuesOfAVirtualTopic(Target target) throws Exception {
        Session session = target.session();
        String topic = "VirtualTopic." + newName();
        Queue away = session.createQueue("Consumer.B." + topic);
        session.createConsumer(away).close();
        MessageConsumer present = target.session().createConsumer(session.createQueue("Consumer.A." + topic));
        send(session, session.createTopic(topic), "order");

        assertThat(texts(present, 1)).containsExactly("order");
        assertThat(texts(session.createConsumer(away), 1)).containsExactly("order");
    }

    @ParameterizedTest
    @MethodSource("both")
    void shouldReplyToTemporaryDestinationsFromAnyConnection(Target target) throws Exception {
        Session session = target.session();
        Queue queue = session.createQueue(newName());
        MessageConsumer server = target.session().createConsumer(queue);
        for (Destination replies : List.of(session.createTemporaryQueue(), session.createTemporaryTopic())) {
            MessageConsumer caller = session.createConsumer(replies, "JMSCorrelationID = 'mine'");
            Message request = session.createMessage();
            request.setJMSReplyTo(replies);
            session.createProducer(queue).send(request);

            Session third = target.session();
            Destination replyTo = next(server).getJMSReplyTo();
            if (!target.isHoldfast && third instanceof ActiveMQSession own) {
                RunningCluster.await(
                        "ActiveMQ's advisory of the destination",
                        RunningCluster.PATIENCE,
                        () -> !own.getConnection().isDeleted((ActiveMQDestination) replyTo));
            }
            for (String id : List.of("other", "mine")) {
                Message reply = third.createTextMessage(id);
                reply.setJMSCorrelationID(id);
                third.createProducer(replyTo).send(reply);
            }
            assertThat(texts(caller, 1)).containsExactly("mine");
        }
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldBrowseAndThenDeleteATemporaryQueue(Target target) throws Exception {
        Session session = target.session();
        Session other = target.session();
        TemporaryQueue queue = session.createTemporaryQueue();
        send(session, queue, "a", "b");
        assertThat(browse(session, queue, null)).containsExactly("a", "b");

        queue.delete();
        assertThatThrownBy(() -> send(other, queue, "late")).isInstanceOf(JMSException.class);
    }

    @ParameterizedTest
    @MethodSource("holdfast")
    void shouldRefuseWhatItLacksByName(Target target) throws Exception {
        Session session = target.session();

        assertThatThrownBy(() -> send(session, session.createQueue("a,b"), "x")).hasMessageContaining("composite");
        assertThatThrownBy(() -> session.createConsumer(session.createQueue("a.>")))
                .hasMessageContaining("wildcards");
        assertThatThrownBy(() -> session.createConsumer(session.createTopic("ActiveMQ.Advisory.Connection")))
                .hasMessageContaining("advisory");
        assertThatThrownBy(() -> session.createProducer(session.createTopic("t"))
                        .send(with(session, "x", "AMQ_SCHEDULED_CRON", "* * * * *")))
                .hasMessageContaining("AMQ_SCHEDULED_CRON is not supported");
        assertThatThrownBy(() -> session.createConsumer(session.createTopic("t"), "a = '" + "x".repeat(20_000) + "'"))
                .hasMessageContaining("16384");
        send(session, session.createTopic("t"), "the connection still works");
    }

    /** Spring names a subscription after the class and the method of its listener. */
    @ParameterizedTest
    @MethodSource("both")
    void shouldKeepSubscriptionsWithLongNamesApart(Target target) throws Exception {
        Session session =
                target.connect("?jms.clientID=" + newName() + "c".repeat(250)).createSession();
        Topic topic = session.createTopic(newName());
        List<String> names = List.of("é".repeat(150) + 1, "é".repeat(150) + 2);
        for (String name : names) {
            session.createDurableSubscriber(topic, name).close();
        }

        send(session, topic, "kept");

        for (String name : names) {
            try (MessageConsumer subscriber = session.createDurableSubscriber(topic, name)) {
                assertThat(texts(subscriber, 1)).containsExactly("kept");
            }
            session.unsubscribe(name);
        }
    }

    @Test
    void shouldRefuseAPersistentMessageForWhichAHangingSubscriberHasNoRoom() throws Exception {
        Target target = new Target(JmsLibrary.OPENWIRE, true);
        Session session = target.session();
        Topic topic = session.createTopic(newName());
        MessageConsumer hanging =
                target.connect("?jms.prefetchPolicy.all=0").createSession().createConsumer(topic);
        String third = "x".repeat(TEMPORARY_QUEUE_BYTES / 3);

        send(session, topic, "a" + third, "b" + third, "c" + third);

        assertThatThrownBy(() -> send(session, topic, third)).isInstanceOf(ResourceAllocationException.class);
        assertThat(texts(hanging, 3)).map(text -> text.charAt(0)).containsExactly('a', 'b', 'c');
    }

    @ParameterizedTest
    @ValueSource(strings = {"waiting", "asynchronous", "transacted", "STOMP"})
    void shouldLetAPublisherWaitForASlowSubscriber(String publisher) throws Exception {
        Target target = new Target(JmsLibrary.OPENWIRE, true);
        Session session = target.connect("?jms.useAsyncSend=" + publisher.equals("asynchronous"))
                .createSession(publisher.equals("transacted") ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE);
        Topic topic = session.createTopic(newName());
        MessageConsumer slow =
                target.connect("?jms.prefetchPolicy.all=0").createSession().createConsumer(topic);
        MessageConsumer quick = target.session().createConsumer(topic);
        String padding = " ".repeat(TEMPORARY_QUEUE_BYTES / 20);
        StompWire stomp = target.stomp();
        FutureTask<?> sends = new FutureTask<>(() -> {
            for (String number : numbered(30)) {
                if (publisher.equals("STOMP")) {
                    stomp.confirmed(
                            "SEND",
                            number + padding,
                            "destination:/topic/" + topic.getTopicName(),
                            "persistent:true",
                            "amq-msg-type:text");
                } else {
                    send(session, topic, number + padding);
                }
            }
            if (session.getTransacted()) {
                session.commit();
            }
            return null;
        });

        new Thread(sends).start();
        texts(quick, 15);

        assertThat(texts(slow, 30)).map(String::trim).containsExactly(numbered(30));
        sends.get();
    }

    /** Its client acknowledges each message twice: when the program gets it, and at the commit. */
    @Test
    void shouldKeepToThePrefetchOfATransactedSubscriber() throws Exception {
        Target target = new Target(JmsLibrary.OPENWIRE, true);
        Session session = target.connect("?jms.prefetchPolicy.all=1").createSession(Session.SESSION_TRANSACTED);
        Topic topic = session.createTopic(newName());
        ActiveMQMessageConsumer subscriber = (ActiveMQMessageConsumer) session.createConsumer(topic);
        send(target.session(), topic, numbered(60));

        for (int i = 0; i < 20; i++) {
            next(subscriber);
            RunningCluster.await("the next message", RunningCluster.PATIENCE, () -> subscriber.getMessageSize() > 0);
            session.commit();
        }

        assertThat(subscriber.getMessageSize()).isOne();
    }

    /** Such a client acknowledges only after half of its prefetch, which is more than the queue has room for. */
    @ParameterizedTest
    @MethodSource("openWire")
    void shouldNotWaitForTheAcknowledgementsOfASubscriber(Target target) throws Exception {
        Session session = target.session(Session.DUPS_OK_ACKNOWLEDGE);
        Topic topic = session.createTopic(newName());
        MessageConsumer subscriber = session.createConsumer(topic);
        String text = "x".repeat(TEMPORARY_QUEUE_BYTES / 3);

        for (int i = 0; i < 4; i++) {
            send(session, topic, text);
            assertThat(text(next(subscriber))).hasSameSizeAs(text);
        }
    }

    @ParameterizedTest
    @MethodSource("openWire")
    void shouldKeepWhatExpiresForASubscriberButNotWhatItGivesUp(Target target) throws Exception {
        Session session = target.connect("?jms.prefetchPolicy.all=0&jms.redeliveryPolicy.maximumRedeliveries=0")
                .createSession(Session.SESSION_TRANSACTED);
        Session sender = target.session();
        for (Topic topic : List.of(session.createTopic(newName()), session.createTemporaryTopic())) {
            MessageConsumer subscriber = session.createConsumer(topic);
            MessageProducer producer = session.createProducer(topic);
            producer.send(session.createTextMessage("given up"));
            session.commit();
            next(subscriber);
            session.rollback();
            producer.send(session.createTextMessage("transient"), DeliveryMode.NON_PERSISTENT, 4, 1);
            Message late = session.createTextMessage("expired");
            producer.send(late, DeliveryMode.PERSISTENT, 4, 1);
            RunningCluster.await("the expiry", RunningCluster.PATIENCE, () -> ((ActiveMQMessage) late).isExpired());
            session.commit();

            Message letter = next(deadLettersOf(sender, topic));

            assertThat(text(letter)).isEqualTo("expired");
            assertThat((Object) ((ActiveMQMessage) letter).getOriginalDestination())
                    .isEqualTo(topic);
        }
    }

    @ParameterizedTest
    @MethodSource("openWire")
    void shouldKeepWhatTheConsumerOfATemporaryQueueGivesUp(Target target) throws Exception {
        Session session =
                target.connect("?jms.redeliveryPolicy.maximumRedeliveries=0").createSession();
        TemporaryQueue queue = session.createTemporaryQueue();
        send(session, queue, "reply");
        session.createConsumer(queue).setMessageListener(message -> {
            throw new IllegalStateException("no stock");
        });

        Message letter = next(deadLettersOf(target.session(), queue));

        assertThat((Object) ((ActiveMQMessage) letter).getOriginalDestination()).isEqualTo(queue);
        assertThat(letter.getStringProperty("dlqDeliveryFailureCause")).endsWith("IllegalStateException: no stock");
    }

    private static MessageConsumer deadLettersOf(Session session, Destination origin) throws JMSException {
        return session.createConsumer(session.createQueue("ActiveMQ.DLQ"), "JMSDestination = '" + origin + "'");
    }

    @ParameterizedTest
    @MethodSource("openWire")
    void shouldNameTheTopicAndTheExceptionInADeadLetter(Target target) throws Exception {
        Session session = target.session();
        Topic topic = session.createTopic(newName());
        target.connect("?jms.redeliveryPolicy.maximumRedeliveries=0&jms.clientID=" + newName())
                .createSession()
                .createDurableSubscriber(topic, "s")
                .setMessageListener(message -> {
                    throw new IllegalStateException("no stock");
                });
        send(session, topic, "order");

        Message letter = next(deadLettersOf(session, topic));

        assertThat((Object) ((ActiveMQMessage) letter).getOriginalDestination()).isEqualTo(topic);
        assertThat(letter.getStringProperty("dlqDeliveryFailureCause")).endsWith("IllegalStateException: no stock");
    }
}
