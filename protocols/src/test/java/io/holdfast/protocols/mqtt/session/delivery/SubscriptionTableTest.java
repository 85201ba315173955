package io.holdfast.protocols.mqtt.session.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.protocols.mqtt.session.client.ClientSubscription;
import io.holdfast.protocols.mqtt.session.client.Qos;
import io.holdfast.subject.PathFilter;
import io.holdfast.subject.Subject;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubscriptionTableTest {
    private final SubscriptionTable table = new SubscriptionTable();

    static ActiveSubscription subscribed(String name, Qos qos, int id) {
        ActiveSubscription subscribed = new ActiveSubscription(
                new ClientSubscription(
                        name,
                        PathFilter.parse(name).filters(),
                        null,
                        qos,
                        false,
                        false,
                        ClientSubscription.SendRetained.NEVER,
                        id),
                5);
        subscribed.filters.addAll(subscribed.options.filters());
        return subscribed;
    }

    private ActiveSubscription add(String name, Qos qos, int id) {
        ActiveSubscription subscribed = subscribed(name, qos, id);
        subscribed.page = table.pageFor(subscribed.options);
        table.add(subscribed);
        return subscribed;
    }

    private List<ActiveSubscription> matching(String subject) {
        return table.matching(Subject.parse(subject), (one, filter) -> true);
    }

    @Test
    void shouldJoinOverlappingSubscriptions() {
        ActiveSubscription tree = add("a/#", Qos.AT_MOST_ONCE, 1);
        ActiveSubscription other = add("b", Qos.EXACTLY_ONCE, 2);
        ActiveSubscription parent = add("a", Qos.AT_LEAST_ONCE, 3);

        assertThat(SubscriptionMatch.of(matching("a")))
                .isEqualTo(new SubscriptionMatch(Qos.AT_LEAST_ONCE, false, List.of(1, 3), 0, false, true));
        assertThat(List.of(tree.isOverlapped, other.isOverlapped, parent.isOverlapped))
                .containsExactly(true, false, true);
        table.remove(tree);
        assertThat(matching("a")).containsExactly(parent);
        assertThat(matching("a.b")).isEmpty();
    }

    @Test
    void shouldHideDollarSubjectsFromLeadingWildcards() {
        add("#", Qos.AT_MOST_ONCE, 0);
        add("+/b", Qos.AT_MOST_ONCE, 0);
        ActiveSubscription named = add("$a/+", Qos.AT_MOST_ONCE, 0);

        assertThat(matching("$a.b")).containsExactly(named);
    }

    @Test
    void shouldRefuseFiltersBeyondItsLimit() {
        String level = "x".repeat(500);
        assertThatThrownBy(() -> IntStream.rangeClosed(0, SubscriptionTable.BYTES_MAX / level.length())
                        .forEach(i -> add(level + i, Qos.AT_MOST_ONCE, 0)))
                .isInstanceOf(Refusal.class)
                .hasMessageContaining(SubscriptionTable.BYTES_MAX + " bytes together");
    }

    @Test
    void shouldKeepAStartUntilAllItsPartitionsHaveReachedIt() {
        ActiveSubscription subscribed = subscribed("a", Qos.AT_LEAST_ONCE, 7);
        subscribed.starts = Map.of(1L, List.of(5L, 5L), 2L, List.of(3L));

        subscribed.reached(Map.of(1L, List.of(9L, 4L), 2L, List.of(3L)));
        ActiveSubscription resumed = ActiveSubscription.of(subscribed.toStored());

        assertThat(resumed.options).isEqualTo(subscribed.options);
        assertThat(resumed.starts).isEqualTo(Map.of(1L, List.of(5L, 5L)));
    }

    @Test
    void shouldWriteOnlyThePageThatHasChangedAndFillItAgain() {
        List<ActiveSubscription> all = IntStream.range(0, 2_000)
                .mapToObj(i -> add("a/+/" + i, Qos.AT_LEAST_ONCE, 0))
                .toList();

        table.remove(all.get(3 * SubscriptionPages.PAGE_SUBSCRIPTIONS));

        assertThat(table.pages.takeChanges(Map.of())).containsOnlyKeys(3);
        assertThat(add("a/b/+", Qos.AT_MOST_ONCE, 0).page).isEqualTo(3);
        assertThat(all).allMatch(table::mayOverlap);
    }
}
