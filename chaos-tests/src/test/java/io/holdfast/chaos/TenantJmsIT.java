package io.holdfast.chaos;

import static io.holdfast.chaos.JmsServers.send;
import static io.holdfast.chaos.JmsServers.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.chaos.workload.JmsLibrary;
import jakarta.jms.Connection;
import jakarta.jms.Destination;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import jakarta.jms.MessageConsumer;
import jakarta.jms.Session;
import jakarta.jms.TemporaryQueue;
import jakarta.jms.Topic;
import java.util.Arrays;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Logins and tenants of OpenWire and AMQP 1.0. */
class TenantJmsIT extends TenantConnections {
    private Session session(JmsLibrary library, String user, String namespace, String clientId) throws JMSException {
        Connection connection = keep(new SecuredClients(cluster, tls()).jms(library, namespace, user, PASSWORD));
        if (clientId != null) {
            connection.setClientID(clientId);
        }
        connection.start();
        return connection.createSession();
    }

    @ParameterizedTest
    @EnumSource
    void shouldRefuseAWrongOrMissingPassword(JmsLibrary library) {
        for (String password : Arrays.asList("wrong", null)) {
            assertThatThrownBy(() -> {
                        try (Connection connection =
                                new SecuredClients(cluster, tls()).jms(library, "", SHOP, password)) {
                            connection.start();
                        }
                    })
                    .isInstanceOf(JMSSecurityException.class);
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepDestinationsAndClientIdsApart(JmsLibrary library) throws JMSException {
        Session shop = session(library, SHOP, SHOP, "app");
        Session bank = session(library, BANK, BANK, "app");
        Topic news = bank.createTopic("bank.news");
        MessageConsumer ofShop = shop.createDurableSubscriber(news, "s");
        MessageConsumer ofBank = bank.createDurableSubscriber(news, "s");
        send(bank, bank.createQueue("jobs"), "secret");
        send(bank, news, "first");

        for (String namespace : List.of(BANK, "")) {
            Session intruder = session(library, SHOP, namespace, null);
            for (String queue :
                    List.of("jobs", "absent", "_ns.bank.jobs::declared", "jms-subscription:app:s", "ActiveMQ.DLQ")) {
                assertClosed(intruder, intruder.createQueue(queue));
                assertThatThrownBy(() -> JmsServers.browse(intruder, intruder.createQueue(queue), null))
                        .hasStackTraceContaining("JMSSecurityException");
            }
            assertClosed(intruder, news);
            assertRefused(intruder::createTemporaryQueue);
        }
        send(shop, news, "own");
        send(shop, shop.createQueue("jobs"), "own");
        send(bank, news, "second");

        assertThat(texts(ofShop, 1)).containsExactly("own");
        assertThat(texts(ofBank, 2)).containsExactly("first", "second");
        assertThat(texts(shop.createConsumer(shop.createQueue("jobs")), 1)).containsExactly("own");
        assertThat(texts(bank.createConsumer(bank.createQueue("jobs")), 1)).containsExactly("secret");
    }

    @ParameterizedTest
    @EnumSource
    void shouldWorkWithThePermissionsOfTheManual(JmsLibrary library) throws Exception {
        String user = "of-" + library;
        client.security().createUser(user, PASSWORD, List.of());
        for (String action : List.of("create", "delete", "publish", "consume")) {
            for (String queue : List.of("orders", "jms-*", "amq.gen-*")) {
                administer("holdfast permission grant " + user + " " + action + " --queue " + queue);
            }
        }
        for (String action : List.of("publish", "consume")) {
            for (String exchange : List.of("amq.topic --subject orders.>", "amq.direct")) {
                administer("holdfast permission grant " + user + " " + action + " --exchange " + exchange);
            }
        }
        Session session = session(library, user, "", user);
        Topic topic = session.createTopic("orders.paid");
        MessageConsumer durable = session.createDurableSubscriber(topic, "s");
        TemporaryQueue replies = session.createTemporaryQueue();

        for (Destination own : List.of(session.createQueue("orders"), topic, replies, session.createTemporaryTopic())) {
            try (MessageConsumer consumer = session.createConsumer(own)) {
                send(session, own, "x");
                assertThat(texts(consumer, 1)).containsExactly("x");
            }
        }
        assertThat(texts(durable, 1)).containsExactly("x");
        durable.close();
        send(session, topic, "kept");
        assertRefused(() -> session.createDurableSubscriber(session.createTopic("bank.news"), "s"));
        assertThatThrownBy(() -> session.createDurableSubscriber(session.createTopic("orders." + "x".repeat(255)), "s"))
                .hasMessageContaining("shorten");
        administer("holdfast permission revoke " + user + " create --queue jms-*");
        assertRefused(() -> session.createDurableSubscriber(session.createTopic("orders.sent"), "s"));
        administer("holdfast permission grant " + user + " create --queue jms-*");
        try (MessageConsumer unchanged = session.createDurableSubscriber(topic, "s")) {
            send(session, topic, "later");
            assertThat(texts(unchanged, 1)).containsExactly("kept");
        }
        session.unsubscribe("s");
        replies.delete();
        assertClosed(session, session.createQueue("bank.jobs"));
        assertClosed(session, session.createTopic("bank.news"));
    }

    @ParameterizedTest
    @EnumSource
    void shouldBindNoQueueForASubscriberWhoMayNotConsume(JmsLibrary library) throws Exception {
        String user = "half-" + library;
        client.security().createUser(user, PASSWORD, List.of());
        for (String permission : List.of(
                "create --queue jms-*",
                "publish --queue jms-*",
                "create --queue Consumer.*",
                "publish --queue Consumer.*",
                "consume --exchange amq.topic --subject VirtualTopic.>")) {
            administer("holdfast permission grant " + user + " " + permission);
        }
        Session session = session(library, user, "", user);

        assertRefused(() -> session.createDurableSubscriber(session.createTopic("VirtualTopic.a"), "s"));
        assertRefused(() -> session.createConsumer(session.createQueue("Consumer.half.VirtualTopic.b")));

        assertThat(client.exchanges().bindings("/"))
                .noneMatch(binding -> binding.key().startsWith("VirtualTopic"));
    }

    private static void assertClosed(Session session, Destination destination) {
        assertRefused(() -> send(session, destination, "forged"));
        assertRefused(() -> session.createConsumer(destination));
    }

    private static void assertRefused(ThrowingCallable step) {
        assertThatThrownBy(step).isInstanceOf(JMSSecurityException.class);
    }
}
