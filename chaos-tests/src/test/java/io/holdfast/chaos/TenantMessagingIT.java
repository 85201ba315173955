package io.holdfast.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.rabbitmq.client.Channel;
import io.holdfast.client.HoldfastClient;
import io.nats.client.Connection;
import io.nats.client.Subscription;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Over AMQP, STOMP, MQTT and NATS, the shop can neither see, change nor block what belongs to the bank. */
class TenantMessagingIT extends TenantConnections {
    @Test
    void shouldKeepTheQueuesAndExchangesOfAmqpApart() throws Exception {
        Channel bank = amqp(BANK, BANK);
        Channel shop = amqp(SHOP, SHOP);
        for (Channel own : List.of(shop, bank)) {
            own.exchangeDeclare("events", "fanout");
            own.queueDeclare("jobs", true, false, false, null);
            own.queueBind("jobs", "events", "");
        }
        publish(bank, "events", "", Map.of(), "secret");

        for (String host : List.of(BANK, "/")) {
            for (String queue :
                    List.of("jobs", "absent", "jobs::declared", "_ns.bank.jobs", "_ns.bank.jobs::declared")) {
                assertDenied(
                        amqp(SHOP, host),
                        List.of(
                                on -> on.queueDeclarePassive(queue),
                                on -> on.queueDeclare(queue, true, false, false, null),
                                on -> on.basicGet(queue, true),
                                on -> AmqpClients.consume(on, queue, true),
                                on -> on.queuePurge(queue),
                                on -> on.queueDelete(queue),
                                on -> on.queueBind(queue, "amq.topic", "#"),
                                on -> on.queueUnbind(queue, "events", ""),
                                on -> publish(on, "", queue, Map.of(), "forged"),
                                on -> publish(on, "", "_INBOX.a", Map.of("BCC", List.of(queue)), "forged")));
            }
            assertDenied(
                    amqp(SHOP, host),
                    List.of(
                            Channel::queueDeclare,
                            on -> on.exchangeDeclarePassive("events"),
                            on -> on.exchangeDeclare("taken", "fanout"),
                            on -> on.exchangeDelete("events"),
                            on -> on.exchangeBind("amq.fanout", "events", ""),
                            on -> publish(on, "events", "", Map.of(), "forged"),
                            on -> on.queueDeclare("shop.q", false, true, true, Map.of("x-dead-letter-exchange", ""))));
        }
        publish(shop, "events", "", Map.of(), "own");
        publish(shop, "", "_ns.bank.jobs", Map.of(), "unrouted");

        assertThat(shop.queueDelete("jobs").getMessageCount()).isEqualTo(1);
        assertThat(bank.basicGet("jobs", true).getBody()).asString(UTF_8).isEqualTo("secret");
        assertThat(bank.basicGet("jobs", true)).isNull();
    }

    @Test
    void shouldKeepTheDestinationsOfStompApart() throws Exception {
        StompWire bank = stomp(BANK, BANK);
        StompWire shop = stomp(SHOP, SHOP);
        for (StompWire own : List.of(shop, bank)) {
            own.confirmed("SUBSCRIBE", "", "id:1", "destination:/topic/#", "durable:true", "auto-delete:false");
        }

        for (String host : List.of(BANK, "/")) {
            for (String kind : List.of("/topic/", "/queue/", "/amq/queue/", "/reply-queue/", "/exchange/amq.topic/")) {
                assertDenied(stomp(SHOP, host), "SEND", "destination:" + kind + "bank.a");
                assertDenied(stomp(SHOP, host), "SUBSCRIBE", "id:1", "destination:" + kind + "bank.a");
            }
        }
        bank.confirmed("SEND", "first", "destination:/topic/bank.a");
        shop.confirmed("SEND", "own", "destination:/topic/bank.a");
        bank.confirmed("SEND", "second", "destination:/topic/bank.a");

        assertThat(shop.next().body()).isEqualTo("own");
        assertThat(List.of(bank.next().body(), bank.next().body())).containsExactly("first", "second");
    }

    @Test
    void shouldBindNoQueueForASubscriberWhoMayNotConsume() throws Exception {
        client.security().createUser("half", PASSWORD, List.of());
        for (String permission : List.of(
                "create --queue inbox", "publish --queue inbox", "consume --exchange amq.topic --subject half.>")) {
            administer("holdfast permission grant half " + permission);
        }

        assertDenied(stomp("half", "/"), "SUBSCRIBE", "id:1", "destination:/topic/half.a", "x-queue-name:inbox");

        assertThat(client.exchanges().bindings("/"))
                .noneMatch(binding -> binding.key().equals("half.a"));
    }

    @Test
    void shouldKeepTheNamesAndSessionsOfMqttApart() throws Exception {
        MqttDialogue bank =
                mqtt(BANK, "till").send("82 0001 [ ] '$share/g/bank/m/# 00").expect("90 0001 [ ] 00");
        MqttDialogue shop = mqtt(SHOP, "role:shop/1")
                .send("82 0001 [ ] '$share/g/shop/m/# 00")
                .expect("90 0001 [ ] 00");

        for (String filter :
                List.of("#", "+/m/a", "bank/#", "$share/g/bank/m/#", "$share/shop/#", "$SYS/#", "_INBOX/#")) {
            assertThat(shop.send("82 0002 [ ] '" + filter + " 01").next())
                    .as(filter)
                    .startsWith("900002")
                    .endsWith("87");
        }
        shop.send("33 'bank/m/a 0003 [ ] =forged").expectStart("40 0003 87");
        shop.send("34 'bank/m/a 0004 [ ] =forged").expectStart("50 0004 87");
        mqttConnect(SHOP, "c6", "' [ ] 'bank/m/a 'will").expectStart("20 00 87");
        mqttConnect(SHOP, "c2", "'till").expectStart("20 00 87");
        mqttConnect(SHOP, "c2", "'role:bank/1").expectStart("20 00 87");

        mqtt(BANK, "role:bank/1").send("30 'bank/m/a [ ] =secret");
        bank.expect("30 'bank/m/a [ ] =secret");
        shop.send("30 'shop/m/a [ ] =own").expect("30 'shop/m/a [ ] =own");
    }

    @Test
    void shouldKeepTheSubjectsGroupsAndRepliesOfNatsApart() throws Exception {
        Connection bank = nats(BANK);
        Connection shop = nats(SHOP);
        Subscription ofBank = bank.subscribe("bank.n.>", "workers");
        Subscription ofShop = shop.subscribe("shop.n.>", "workers");
        bank.flush(RunningCluster.PATIENCE);

        for (String filter : List.of(">", "*.n.a", "bank.n.>", "_INBOX.>", "_INBOX.*.*")) {
            shop.subscribe(filter, "workers");
            assertThat(nats.nextError()).contains("Permissions Violation", filter);
        }
        shop.publish("bank.n.a", "forged".getBytes(UTF_8));
        assertThat(nats.nextError()).contains("Permissions Violation");
        shop.publish("shop.nobody", "bank.n.reply", new byte[0]); // the node answers that there are no responders
        shop.flush(RunningCluster.PATIENCE);

        for (String text : List.of("first", "second")) {
            bank.publish("bank.n.a", text.getBytes(UTF_8));
            assertThat(NatsClients.next(ofBank).getData()).asString(UTF_8).isEqualTo(text);
        }
        shop.publish("shop.n.a", new byte[0]);
        assertThat(NatsClients.next(ofShop).getSubject()).isEqualTo("shop.n.a");
    }

    @Test
    void shouldStoreNothingForRepliesWithoutAPermission() throws Exception {
        MqttDialogue bank = mqtt(BANK, "").send("82 0001 [ ] '_INBOX/b 01").expect("90 0001 [ ] 01");
        MqttDialogue shop = mqtt(SHOP, "");

        shop.send("33 '_INBOX/b 0001 [ ] =retained").expectStart("40 0001 87");
        mqttConnect(SHOP, "e6", "' [ ] '_INBOX/b 'retained").expectStart("20 00 87");
        assertThat(shop.send("82 0002 [ ] '$share/g/_INBOX/s 01").next()).endsWith("87");
        shop.send("32 '_INBOX/b 0003 [ ] =1").expect("40 0003");
        shop.send("34 '_INBOX/b 0004 [ ] =2", "3c '_INBOX/b 0004 [ ] =2").expect("50 0004", "50 0004");
        shop.send("62 0004").expect("70 0004");
        mqttConnect(SHOP, "ce", "' [ ] '_INBOX/b '3").expectStart("20 00 00").close();

        // Stored messages would arrive at QoS 1.
        bank.expect("30 '_INBOX/b [ ] =1", "30 '_INBOX/b [ ] =2", "30 '_INBOX/b [ ] =3");
        try (HoldfastClient user = connect(SHOP)) {
            assertThatThrownBy(() -> user.retained().delete("_INBOX.>")).hasMessageContaining("only live");
        }
    }

    @Test
    void shouldEncodeTheCharactersForWhichMqttClientsDisconnect() throws Exception {
        MqttDialogue device = mqtt(SHOP, "").send("82 0001 [ ] 'shop/text/+ 00").expect("90 0001 [ ] 00");

        device.send("30 'shop/text/a\n [ 08 'b\uFFFF 26 'c\t 'd\u0085 ] =1");
        device.expect("30 'shop/text/a%0A [ 08 'b%EF%BF%BF 26 'c%09 'd%C2%85 ] =1");
        nats(SHOP).publish("shop.text.%7F", new byte[0]);
        device.expect("30 'shop/text/%7F [ ]");
    }
}
