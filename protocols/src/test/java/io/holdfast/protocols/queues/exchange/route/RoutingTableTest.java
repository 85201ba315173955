package io.holdfast.protocols.queues.exchange.route;

import static io.holdfast.v1.ExchangeType.EXCHANGE_TYPE_DIRECT;
import static io.holdfast.v1.ExchangeType.EXCHANGE_TYPE_FANOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.topology.Namespace;
import io.holdfast.node.message.BrokerMessage;
import io.holdfast.node.message.TypedValues;
import io.holdfast.v1.Binding;
import io.holdfast.v1.DeclaredQueue;
import io.holdfast.v1.Exchange;
import io.holdfast.v1.ExchangeType;
import io.holdfast.v1.QueueDeclaration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RoutingTableTest {
    private volatile Namespace namespace = Namespace.create("/", 0);
    private final RoutingTable routes = new RoutingTable(name -> namespace);

    private static Exchange.Builder exchange(String name, ExchangeType type) {
        return Exchange.newBuilder().setName(name).setType(type);
    }

    private void declare(Exchange.Builder exchange) {
        namespace = namespace.change().add(exchange.build()).build();
    }

    private void bind(String source, String key, String queue) {
        Namespace.Draft draft = namespace.change();
        if (namespace.queue(queue) == null) {
            draft.add(DeclaredQueue.newBuilder()
                    .setDeclaration(QueueDeclaration.newBuilder().setName(queue))
                    .build());
        }
        Binding.Builder binding = Binding.newBuilder().setSource(source).setKey(key);
        namespace = draft.add(binding.setQueue(queue).build()).build();
    }

    private void link(String source, String key, String exchange) {
        Binding.Builder binding = Binding.newBuilder().setSource(source).setKey(key);
        namespace =
                namespace.change().add(binding.setExchange(exchange).build()).build();
    }

    private List<String> queues(String exchange, String... keys) {
        return names(routes.of("/", exchange, List.of(keys), BrokerMessage.EMPTY, false)
                .queues());
    }

    private static List<String> names(Collection<DeclaredQueue> queues) {
        return queues.stream()
                .map(queue -> queue.getDeclaration().getName())
                .sorted()
                .toList();
    }

    @Test
    void shouldGiveEachQueueOneCopyInSpiteOfCycles() {
        link("amq.direct", "k", "amq.fanout");
        link("amq.fanout", "", "amq.direct");
        link("amq.fanout", "", "amq.fanout");
        bind("amq.direct", "k", "a");
        bind("amq.direct", "cc", "a");
        bind("amq.fanout", "", "a");
        bind("amq.fanout", "", "b");

        assertThat(queues("amq.direct", "k", "cc")).containsExactly("a", "b");
        assertThat(queues("", "b", "missing", "a")).containsExactly("a", "b");
        assertThat(queues("missing", "k")).isEmpty();
    }

    @Test
    void shouldUseTheAlternateOnlyIfNoBindingMatches() {
        declare(exchange("first", EXCHANGE_TYPE_DIRECT).putArguments("alternate-exchange", TypedValues.of("second")));
        declare(exchange("second", EXCHANGE_TYPE_DIRECT).putArguments("alternate-exchange", TypedValues.of("first")));
        bind("first", "1", "a");
        link("first", "2", "amq.fanout");
        Stream.of("1", "2", "3").forEach(key -> bind("second", key, "b"));

        assertThat(queues("first", "1")).containsExactly("a");
        assertThat(queues("first", "2")).isEmpty();
        assertThat(queues("first", "3")).containsExactly("b");
        assertThat(queues("first", "4")).isEmpty();
    }

    @Test
    void shouldDelayOnlyTheQueuesBehindADelayedExchange() {
        declare(exchange("later", EXCHANGE_TYPE_FANOUT).setDelayed(true));
        link("amq.fanout", "", "later");
        link("later", "", "amq.topic");
        bind("amq.fanout", "", "both");
        bind("later", "", "both");
        bind("amq.topic", "#", "late");

        MessageRoute route = routes.of("/", "amq.fanout", List.of("k"), BrokerMessage.EMPTY, true);

        assertThat(names(route.queues())).containsExactly("both");
        assertThat(names(route.delayed())).containsExactly("late");
        assertThat(route.reachesSubjects()).isFalse();
        assertThat(routes.of("/", "later", List.of("k"), BrokerMessage.EMPTY, false)
                        .reachesSubjects())
                .isTrue();
    }

    @Test
    void shouldRouteByTheTypeOfAnExchangeThatIsDeclaredAgain() {
        declare(exchange("x", EXCHANGE_TYPE_FANOUT));
        bind("x", "k", "a");
        assertThat(queues("x", "other")).containsExactly("a");

        namespace = namespace.change().removeExchange("x").build();
        declare(exchange("x", EXCHANGE_TYPE_DIRECT));
        bind("x", "k", "a");
        routes.forgetRemoved();

        assertThat(queues("x", "other")).isEmpty();
        assertThat(queues("x", "k")).containsExactly("a");
    }

    @Test
    void shouldLoseNoMessageWhileOneQueueReplacesAnother() {
        bind("amq.topic", "#", "q0");
        Executor threads = task -> new Thread(task).start();
        CompletableFuture<Void> changes = CompletableFuture.runAsync(
                () -> {
                    for (int i = 1; i < 2000; i++) {
                        bind("amq.topic", i % 2 == 0 ? "#" : "*", "q" + i);
                        namespace =
                                namespace.change().removeQueue("q" + (i - 1)).build();
                        assertThat(queues("amq.topic", "k")).containsExactly("q" + i);
                    }
                },
                threads);

        while (!changes.isDone()) {
            assertThat(queues("amq.topic", "k")).isNotEmpty();
        }

        changes.join();
    }
}
