package io.holdfast.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.build.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeclaredNamesTest {
    private static final List<String> PIECES =
            List.of("_", "-", "_-", "40", "5F", "FF", "2E", "@", ".", "a", "_ns.", "/", "é", "x".repeat(120));

    @ParameterizedTest
    @CsvSource({
        "/, orders.eu_west-1, orders.eu_west-1",
        "/, celery@host.pidbox, celery_-40host.pidbox",
        "/, a_-40, a_-5F-40",
        "/, .., _-2E.",
        "/, __consumer-groups, _-5F_consumer-groups",
        "/, __holdfast-x, _-5F_holdfast-x",
        "/, _ns.shop.orders, _-5Fns.shop.orders",
        "shop, orders, _ns.shop.orders",
        "/shop.eu, é, _ns._-2Fshop_-2Eeu._-C3_-A9"
    })
    void shouldNameTheTopicOfAQueue(String namespace, String queue, String topic) {
        assertThat(DeclaredNames.topic(namespace, queue)).isEqualTo(topic);
    }

    @Test
    void shouldFindTheQueueOfATopic() {
        for (String namespace : List.of("/", "a.b", "é_-")) {
            for (String queue : List.of("amq.gen-1", "a:b $é", "_-3A", "_-:", "_ns.a.b", "..")) {
                assertThat(DeclaredNames.queue(DeclaredNames.topic(namespace, queue)))
                        .isEqualTo(new DeclaredNames.QueueAddress(namespace, queue));
            }
        }
    }

    @Test
    void shouldGiveEachQueueAValidTopicOfItsOwn() {
        long seed = Seeds.first();
        Random random = new Random(seed);
        Map<String, List<String>> queues = new HashMap<>();
        for (int i = 0; i < 20_000; i++) {
            List<String> queue = List.of(random.nextBoolean() ? "/" : name(random), name(random));

            String topic = DeclaredNames.topic(queue.get(0), queue.get(1));

            assertThat(DeadLetterTopics.name(topic, DeclaredNames.GROUP))
                    .as("seed %d", seed)
                    .matches("[\\w.-]{1,249}");
            assertThat(queues.computeIfAbsent(topic, absent -> queue))
                    .as("seed %d", seed)
                    .isEqualTo(queue);
        }
    }

    private static String name(Random random) {
        StringBuilder name = new StringBuilder();
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            name.append(PIECES.get(random.nextInt(PIECES.size())));
        }
        return name.toString();
    }

    @Test
    void shouldKeepThePermissionsOfNamespacesApart() {
        assertThat(DeclaredNames.topics("shop", "*")).isEqualTo("_ns.shop.*");
        assertThat(DeclaredNames.topic("shop.eu", "orders")).doesNotStartWith("_ns.shop.");
        assertThat(DeclaredNames.topics("/", "celery@*")).isEqualTo("celery_-40*");
        assertThat(DeclaredNames.exchange("/", "shop/x")).isEqualTo("/shop/x");
        assertThat(DeclaredNames.exchange("/shop", "x")).isEqualTo("%2Fshop/x");
    }

    @ParameterizedTest
    @CsvSource({"'', /", "/, /", "//, /", "/shop, /shop"})
    void shouldFindTheRootHoweverAClientWritesIt(String given, String namespace) {
        assertThat(DeclaredNames.namespace(given)).isEqualTo(namespace);
    }
}
