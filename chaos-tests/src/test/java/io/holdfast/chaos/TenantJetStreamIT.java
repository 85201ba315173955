package io.holdfast.chaos;

import static io.holdfast.chaos.RunningCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.nats.client.KeyValue;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** With the permissions that the manual recommends, the shop can neither see nor change the streams of the bank. */
class TenantJetStreamIT extends TenantConnections {
    @BeforeAll
    static void grant() throws IOException {
        for (String command :
                DocumentedSection.of("protocols/jetstream.md", "Permissions").commands()) {
            List.of(SHOP, BANK).forEach(tenant -> administer(command.replace(SHOP, tenant)));
        }
    }

    private JetStreamUser owner(String tenant, String name) throws Exception {
        JetStreamUser user = new JetStreamUser(nats(tenant), tenant + "_" + name);
        user.call("STREAM.CREATE.@", "name:'@',allow_direct:true,subjects:['" + tenant + "." + name + "']");
        user.consumer(tenant + "_c", "");
        user.connection().jetStream(JetStreamUser.PATIENT).publish(tenant + "." + name, "secret".getBytes(UTF_8));
        return user;
    }

    @Test
    void shouldKeepStreamsAndConsumersApart() throws Exception {
        JetStreamUser bank = owner(BANK, "a");
        JetStreamUser shop = owner(SHOP, "a");
        Message held = bank.fetch("bank_c", 1).get(0);
        JetStreamUser intruder = new JetStreamUser(shop.connection(), "bank_a");
        JetStreamUser guesser = new JetStreamUser(shop.connection(), "bank_b");

        for (String row : List.of(
                "STREAM.INFO.@ ",
                "STREAM.DELETE.@ ",
                "STREAM.PURGE.@ ",
                "STREAM.CREATE.@ name:'@'",
                "STREAM.UPDATE.@ name:'@'",
                "STREAM.MSG.GET.@ seq:1",
                "STREAM.MSG.DELETE.@ seq:1",
                "CONSUMER.NAMES.@ ",
                "CONSUMER.LIST.@ ",
                "CONSUMER.INFO.@.bank_c ",
                "CONSUMER.DELETE.@.bank_c ",
                "CONSUMER.CREATE.@.shop_c stream_name:'@',config:{ack_policy:'explicit'}",
                "CONSUMER.CREATE.@.shop_o stream_name:'@',config:{ack_policy:'none',max_deliver:1,mem_storage:true,num_replicas:1}")) {
            String[] call = row.split(" ", 2);
            assertThat(intruder.ask(call[0], call[1]).toString())
                    .as(row)
                    .contains("error")
                    .isEqualTo(guesser.ask(call[0], call[1]).toString().replace("bank_b", "bank_a"));
        }
        assertThat(shop.ask("STREAM.CREATE.shop_b", "name:'shop_b',subjects:['bank.b']")
                        .has("error"))
                .isTrue();
        assertThat(shop.call("STREAM.LIST", "").toString()).contains("shop_a").doesNotContain(BANK);
        assertThat(NatsClients.next(intruder.pull("bank_c", "1")).isStatusMessage())
                .isTrue();
        Subscription inbox = shop.connection().subscribe(shop.connection().createInbox());
        shop.connection().publish("$JS.API.DIRECT.GET.bank_a.bank.a", inbox.getSubject(), null);
        assertThat(NatsClients.next(inbox).isStatusMessage()).isTrue();
        shop.connection().publish(held.getReplyTo(), null);
        shop.connection().publish("bank.a", inbox.getSubject(), null);
        shop.connection().flush(PATIENCE);

        assertThat(bank.messages()).isEqualTo(1);
        assertThat(bank.info("bank_c", "num_ack_pending")).isEqualTo(1);
        assertThat(shop.work("shop_c", 1)).containsExactly(1L);
    }

    @Test
    void shouldEndAWaitingPullWhenItsPermissionIsRevoked() throws Exception {
        JetStreamUser shop = owner(SHOP, "r");
        client.security().createUser("guest", PASSWORD, List.of());
        administer("holdfast permission grant guest consume shop_r --group shop_c");
        administer("holdfast permission grant guest describe shop_r --group shop_c");
        JetStreamUser guest = new JetStreamUser(nats("guest"), "shop_r");
        Subscription inbox = guest.pull("shop_c", "2");
        NatsClients.next(inbox).ackSync(PATIENCE);

        administer("holdfast permission revoke guest consume shop_r");

        assertThat(nats.nextError()).contains("Permissions Violation", "CONSUMER.MSG.NEXT.shop_r.shop_c");
        shop.connection().jetStream(JetStreamUser.PATIENT).publish("shop.r", "later".getBytes(UTF_8));
        assertThat(shop.work("shop_c", 1)).containsExactly(2L);
        guest.connection().flush(PATIENCE);
        assertThat(inbox.getPendingMessageCount()).isZero();
    }

    @Test
    void shouldServeABucketToItsTenant() throws Exception {
        KeyValue bucket = new JetStreamUser(nats(SHOP), "shop_settings").createBucket(config -> config);
        bucket.put("mode", "fast");

        assertThat(bucket.keys()).containsExactly("mode");
        assertThat(bucket.get("mode").getValueAsString()).isEqualTo("fast");
        assertThatThrownBy(() ->
                        new JetStreamUser(nats(BANK), "shop_settings").bucket().get("mode"))
                .isInstanceOf(IOException.class);
    }
}
