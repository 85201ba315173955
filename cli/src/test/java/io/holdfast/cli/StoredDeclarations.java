package io.holdfast.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.client.Binding;
import io.holdfast.client.DeclaredQueue;
import io.holdfast.client.Exchange;
import io.holdfast.client.ExchangeAdmin;
import io.holdfast.client.ExchangeMessage;
import io.holdfast.client.HoldfastClient;
import io.holdfast.client.Permission;
import io.holdfast.client.QueueDeclaration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Namespaces, exchanges, queues and bindings, written in two parts: one for a checkpoint, and one for the log after it. */
record StoredDeclarations(int level, HoldfastClient client) {
    private static final String SHOP = "shop/eu";
    private static final Exchange EVENTS = Exchange.of("events", Exchange.Type.HEADERS)
            .withNamespace(SHOP)
            .withArguments(Map.of("alternate-exchange", "amq.fanout"));
    private static final QueueDeclaration PAID = QueueDeclaration.of("paid orders")
            .withNamespace(SHOP)
            .withArguments(Map.of(
                    "x-max-length",
                    10L,
                    "x-max-priority",
                    5L,
                    "x-overflow",
                    "reject-publish",
                    "x-dead-letter-exchange",
                    "amq.fanout"));
    private static final QueueDeclaration REST = QueueDeclaration.of("rest").withNamespace(SHOP);
    private static final QueueDeclaration REPLIES =
            new QueueDeclaration(SHOP, "replies", false, false, true, Map.of(), Set.of());
    /** From level 3 on. */
    private static final QueueDeclaration OWNED = QueueDeclaration.of("stomp-subscription-1")
            .withNamespace(SHOP)
            .withArguments(Map.of("holdfast-owner", "ann"));

    private static final Binding TO_PAID = Binding.toQueue("events", PAID.name(), "")
            .withNamespace(SHOP)
            .withArguments(Map.of("x-match", "any", "paid", true));
    private static final Binding TO_REST =
            Binding.toQueue("amq.fanout", REST.name(), "").withNamespace(SHOP);
    private static final Permission PERMISSION =
            new Permission("role:staff", Permission.Action.PUBLISH, Permission.ResourceType.EXCHANGE, "shop%2Feu/*");

    private ExchangeAdmin exchanges() {
        return client.exchanges();
    }

    void writeFirst() {
        exchanges().declareNamespace(SHOP);
        exchanges().declare(EVENTS);
        exchanges().declare(PAID);
        exchanges().bind(TO_PAID);
        if (level >= 3) {
            exchanges().declare(OWNED);
        }
        client.security().grant(List.of(PERMISSION));
        publish(true);
    }

    void writeSecond() {
        exchanges().declare(REST);
        exchanges().bind(TO_REST);
        exchanges().declare(REPLIES);
        exchanges().bind(Binding.toQueue("amq.direct", REPLIES.name(), "").withNamespace(SHOP));
        exchanges().declare(QueueDeclaration.of("deleted"));
        exchanges().deleteQueue("/", "deleted", false, false);
        publish(false);
    }

    private void publish(boolean isPaid) {
        assertThat(exchanges()
                        .publish(new ExchangeMessage(
                                SHOP, "events", "", "order".getBytes(UTF_8), Map.of("paid", isPaid), Map.of())))
                .isTrue();
    }

    /** Checks what a backup contains too. The temporary queue has ended with its process. */
    void assertDeclarations() throws InterruptedException {
        List<QueueDeclaration> logged = level >= 3 ? List.of(PAID, REST, OWNED) : List.of(PAID, REST);
        while (exchanges().queues(SHOP).size() > logged.size()) {
            Thread.sleep(50);
        }
        assertThat(exchanges().exchange(SHOP, "events")).isEqualTo(EVENTS);
        assertThat(exchanges().queues(ExchangeAdmin.ALL_NAMESPACES))
                .allMatch(DeclaredQueue::ownsTopic)
                .map(DeclaredQueue::declaration)
                .containsExactlyElementsOf(logged);
        assertThat(exchanges().bindings(SHOP)).containsExactly(TO_PAID, TO_REST);
        publish(true);
        publish(false);
        assertThat(exchanges().purgeQueue(SHOP, PAID.name())).isEqualTo(2);
        assertThat(exchanges().purgeQueue(SHOP, REST.name())).isEqualTo(2);
    }

    void assertPermission() {
        assertThat(client.security().permissions("role:staff")).containsExactly(PERMISSION);
    }
}
