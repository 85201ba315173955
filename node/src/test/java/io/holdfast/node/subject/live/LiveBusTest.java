package io.holdfast.node.subject.live;

import static io.holdfast.node.subject.live.Inbox.fromLog;
import static io.holdfast.node.subject.live.Inbox.message;
import static io.holdfast.node.subject.live.Inbox.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.codahale.metrics.MetricRegistry;
import io.holdfast.consensus.Refusal;
import io.holdfast.node.TestMemory;
import io.holdfast.node.config.LiveLimits;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The bus of a single node. */
class LiveBusTest {
    private final LiveBus bus = new LiveBus(FakeCluster.LIMITS, TestMemory.ofDefaultNode(), new MetricRegistry());

    @Test
    void shouldFindNewFiltersForASubjectThatWasPublishedBefore() {
        for (String filter : List.of("a.b", "a.*", "a.>", "*.b", ">", "a.b")) {
            assertThat(bus.publish(message("a.b", "before"), null)).isFalse();

            Inbox inbox = new Inbox(bus, filter);
            assertThat(bus.publish(message("a.b", "during"), null)).isTrue();
            inbox.subscription.close();
            bus.publish(message("a.b", "after"), null);

            assertThat(inbox.texts()).as(filter).containsExactly("during");
        }
    }

    @Test
    void shouldKeepTheOtherSubscribersOfAFilter() {
        List<Inbox> inboxes =
                IntStream.range(0, 5).mapToObj(i -> new Inbox(bus, "a")).toList();

        List.of(2, 0, 4, 2).forEach(i -> inboxes.get(i).subscription.close());
        bus.publish(message("a", "x"), null);

        assertThat(inboxes).extracting(inbox -> inbox.messages.size()).containsExactly(0, 1, 0, 1, 0);
    }

    @Test
    void shouldServeOtherSubscribersAndCountTheLossWhenAReceiverFails() {
        MetricRegistry registry = new MetricRegistry();
        LiveBus counted = new LiveBus(FakeCluster.LIMITS, TestMemory.ofDefaultNode(), registry);
        LiveReceiver broken = new LiveReceiver() {
            @Override
            public boolean receive(LiveMessage message, Object sender) {
                throw new IllegalStateException("broken on purpose");
            }

            @Override
            public void noResponders(Subject replyTo) {
                throw new IllegalStateException("broken on purpose");
            }
        };
        counted.subscribe(SubjectFilter.parse("a"), null, false, broken);
        Inbox other = new Inbox(counted, "a");

        counted.publish(message("a", "x"), null);
        counted.publish(request("nobody", "a"), null);

        assertThat(other.texts()).containsExactly("x");
        assertThat(other.unanswered).hasSize(1);
        assertThat(registry.counter("holdfast.live.dropped.slow").getCount()).isEqualTo(2);
    }

    @Test
    void shouldSpreadMessagesEvenlyOverTheMembersThatTakeThem() {
        List<Inbox> members =
                IntStream.range(0, 4).mapToObj(i -> new Inbox(bus, "a", "g")).toList();
        Inbox otherGroup = new Inbox(bus, "a", "h");

        IntStream.range(0, 30).forEach(i -> bus.publish(message("a", "x"), members.get(1)));

        assertThat(members).extracting(inbox -> inbox.messages.size()).containsExactly(10, 0, 10, 10);
        assertThat(otherGroup.messages).hasSize(30);
    }

    @Test
    void shouldLetAGroupSpanFilters() {
        Inbox exact = new Inbox(bus, "a.b", "g");
        Inbox wide = new Inbox(bus, "a.>", "g");

        IntStream.range(0, 200).forEach(i -> bus.publish(message("a.b", "x"), null));

        assertThat(exact.messages).isNotEmpty();
        assertThat(wide.messages).isNotEmpty().hasSize(200 - exact.messages.size());
    }

    @Test
    void shouldPreferMembersThatKeepUp() {
        Inbox behind = new Inbox(bus, "a", "g");
        Inbox other = new Inbox(bus, "a", "g");
        SubscriberBacklog backlog = bus.openBacklog(() -> {});
        backlog.offer(40 << 20);
        behind.backlog = backlog;

        IntStream.range(0, 4).forEach(i -> bus.publish(message("a", "first"), null));
        other.declines = true;
        bus.publish(message("a", "second"), null);

        assertThat(behind.texts()).containsExactly("second");
    }

    @Test
    void shouldReportNoRespondersUnlessASubscriberOrAHomeTakesTheRequest() {
        Inbox replies = new Inbox(bus, "_INBOX.x.*");
        Inbox own = new Inbox(bus, "service");
        LiveMessage stored = request("stored", "_INBOX.x.4");

        bus.publish(request("nobody", "_INBOX.x.1"), null);
        bus.publish(request("service", "_INBOX.x.2"), own);
        bus.publish(request("service", "_INBOX.x.3"), null);
        bus.publish(new LiveMessage(stored.subject(), stored.replyTo(), stored.record(), "t", Origin.PUBLISHER), null);

        assertThat(replies.unanswered).map(Subject::toString).containsExactly("_INBOX.x.1", "_INBOX.x.2");
    }

    @Test
    void shouldGiveRecordsOfTopicsOnlyToThoseThatWantThem() {
        Inbox without = new Inbox(bus, "a", null, false);
        Inbox exact = new Inbox(bus, "a", null, true);
        Inbox wide = new Inbox(bus, "*", null, true);

        bus.publish(fromLog("a", Origin.LOG), null);
        bus.publish(fromLog("a", Origin.LOG_BY_NAME), null);

        assertThat(without.messages).isEmpty();
        assertThat(exact.texts()).containsExactly("LOG", "LOG_BY_NAME");
        assertThat(wide.texts()).containsExactly("LOG");
        assertThat(bus.wantsByName(Subject.parse("a"))).isTrue();
        assertThat(bus.wantsByName(Subject.parse("b"))).isFalse();
    }

    @Test
    void shouldLimitSubscriptions() {
        LiveBus small =
                new LiveBus(new LiveLimits(1, 1 << 20, 1 << 20), TestMemory.ofDefaultNode(), new MetricRegistry());
        Inbox first = new Inbox(small, "a");

        assertThatThrownBy(() -> new Inbox(small, "b")).hasMessageContaining("live.subscriptions");
        first.subscription.close();
        first.subscription.close();
        new Inbox(small, "b");
        assertThatThrownBy(() -> new Inbox(small, "c")).isInstanceOf(Refusal.class);
    }

    @Test
    void shouldRefuseInvalidGroups() {
        for (String group : List.of("", "a b", "a\n", "ä".repeat(129))) {
            assertThatThrownBy(() -> new Inbox(bus, "a", group)).hasMessageContaining("1 to 256 bytes");
        }
    }
}
