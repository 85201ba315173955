package io.holdfast.node.subject.live;

import static io.holdfast.node.subject.live.Inbox.fromLog;
import static io.holdfast.node.subject.live.Inbox.message;
import static io.holdfast.node.subject.live.Inbox.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Strings;
import io.holdfast.consensus.memory.MemoryShare;
import io.holdfast.consensus.memory.MemoryUse;
import io.holdfast.internal.v1.InterestChange;
import io.holdfast.node.subject.live.LiveMessage.Origin;
import io.holdfast.record.LogRecord;
import io.holdfast.record.RecordHeader;
import io.holdfast.subject.Subject;
import io.holdfast.subject.SubjectFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The protocol between nodes, over links that the test moves. */
class LinkedBusesTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final LiveBus here = cluster.bus(0);
    private final LiveBus near = cluster.bus(1);
    private final LiveBus far = cluster.bus(2);

    private static List<InterestChange> sentChanges(FakeCluster.End end) {
        end.flush();
        return end.outgoing.stream()
                .flatMap(batch -> batch.getChangesList().stream())
                .toList();
    }

    private void publish(int count, String subject) {
        IntStream.range(0, count).forEach(i -> here.publish(message(subject, "" + i), null));
        cluster.settle();
    }

    @Test
    void shouldCountTheCopyOfASubscriptionOfAnotherNode() {
        FakeCluster two = new FakeCluster(2);
        MemoryShare copies = two.budgets.get(1).share(MemoryUse.CONNECTIONS);
        Inbox inbox = new Inbox(two.bus(0), "a".repeat(500));
        two.settle();
        assertThat(copies.used()).isGreaterThan(500);

        inbox.subscription.close();
        two.settle();

        assertThat(copies.used()).isZero();
    }

    @Test
    void shouldCarryEveryPartOfAMessage() {
        Inbox inbox = new Inbox(near, ">", null, true);
        cluster.settle();
        List<RecordHeader> headers = List.of(new RecordHeader("ä", new byte[] {1}), new RecordHeader("", null));
        Subject subject = Subject.parse("€".repeat(170));
        List<LiveMessage> sent = List.of(
                new LiveMessage(subject, subject, new LogRecord(-1, new byte[0], null, headers), "t", Origin.LOG),
                new LiveMessage(subject, null, new LogRecord(7, null, new byte[] {2, 3}, List.of())));

        sent.forEach(message -> here.publish(message, null));
        cluster.settle();

        assertThat(List.copyOf(inbox.messages))
                .usingRecursiveComparison()
                .withEqualsForType(Subject::equals, Subject.class)
                .isEqualTo(sent);
    }

    @Test
    void shouldAnnounceAFilterOnceAndSendOneCopy() {
        List<Inbox> inboxes = List.of(new Inbox(near, "a.*"), new Inbox(near, "a.*"), new Inbox(near, "a.b"));
        assertThat(sentChanges(cluster.end(1, 0))).hasSize(2);
        cluster.settle();

        publish(1, "a.b");
        inboxes.get(0).subscription.close();

        assertThat(inboxes).allMatch(inbox -> inbox.messages.size() == 1);
        assertThat(sentChanges(cluster.end(1, 0))).isEmpty();
    }

    @Test
    void shouldConfirmASubscriptionWhenEveryReachableNodeKnowsIt() {
        List<SubjectFilter> wanted = new ArrayList<>();
        near.watchLogs((filter, coversNames) -> wanted.add(filter));
        cluster.freeze(2);
        new Inbox(here, "a.>", null, true);

        CompletableFuture<Void> announced = here.announced();
        cluster.settle();
        assertThat(wanted).containsExactly(SubjectFilter.parse("a.>"));
        assertThat(announced).isNotDone();

        cluster.pass(LivePeer.SILENT_TICKS_MAX);
        assertThat(announced).isDone();
        assertThat(cluster.isLinked(0, 1)).isTrue();
    }

    @Test
    void shouldLetAReplyFindTheSubscriptionThatItsRequestFollows() {
        near.subscribe(
                SubjectFilter.parse("service"),
                null,
                false,
                (request, sender) -> near.publish(message(String.valueOf(request.replyTo()), "reply"), null));
        cluster.settle();

        Inbox replies = new Inbox(here, "_INBOX.1");
        here.publish(request("service", "_INBOX.1"), null);
        cluster.settle();

        assertThat(replies.texts()).containsExactly("reply");
        assertThat(replies.unanswered).isEmpty();
    }

    @Test
    void shouldPreferLocalMembersAndThenSpreadOverAllOthers() {
        Inbox local = new Inbox(here, "a", "g");
        List<Inbox> others = List.of(new Inbox(near, "a", "g"), new Inbox(near, "a", "g"), new Inbox(far, "a", "g"));
        cluster.settle();

        publish(5, "a");
        local.declines = true;
        publish(30, "a");

        assertThat(local.messages).hasSize(5);
        assertThat(others).extracting(inbox -> inbox.messages.size()).containsExactly(10, 10, 10);
    }

    @Test
    void shouldPreferOtherNodesToALocalMemberThatLosesMessages() {
        SubscriberBacklog full = here.openBacklog(() -> {});
        full.offer(64 << 20);
        assertThat(full.offer(1)).isFalse();
        Inbox local = new Inbox(here, "a", "g");
        local.backlog = full;
        Inbox remote = new Inbox(near, "a", "g");
        cluster.settle();

        publish(10, "a");
        assertThat(remote.messages).hasSize(10);

        full.release(1 << 20);
        cluster.cut(0, 1);
        publish(5, "a");
        assertThat(local.messages).hasSize(5);
    }

    @Test
    void shouldTryTheNextNodeWhenAMemberIsGone() {
        Inbox gone = new Inbox(near, "a", "g");
        Inbox staying = new Inbox(far, "a", "g");
        Inbox plain = new Inbox(far, "a");
        cluster.settle();

        gone.subscription.close();
        publish(10, "a");

        assertThat(staying.texts()).hasSize(10).doesNotHaveDuplicates();
        assertThat(plain.texts()).hasSize(10).isSorted();
    }

    @Test
    void shouldReportNoRespondersOnceWhenAllNodesHaveDeclined() {
        List<Inbox> services =
                List.of(new Inbox(near, "a"), new Inbox(far, "a"), new Inbox(near, "a", "g"), new Inbox(far, "a", "g"));
        Inbox replies = new Inbox(here, "r");
        cluster.settle();

        for (Inbox only : services) {
            services.forEach(service -> service.declines = !service.equals(only));
            here.publish(request("a", "r"), null);
            cluster.settle();
            assertThat(only.messages).hasSize(1);
        }
        assertThat(replies.unanswered).isEmpty();

        services.forEach(service -> service.declines = true);
        here.publish(request("a", "r"), null);
        cluster.settle();
        assertThat(replies.unanswered).hasSize(1);
    }

    @Test
    void shouldAvoidASilentNodeAndCountWhatItMisses() {
        new Inbox(near, "a", "g");
        new Inbox(near, "service", null, true);
        Inbox member = new Inbox(far, "a", "g");
        Inbox replies = new Inbox(here, "r");
        cluster.settle();
        cluster.freeze(1);

        cluster.pass(3);
        publish(10, "a");
        assertThat(member.messages).hasSize(10);

        here.publish(request("service", "r"), null);
        cluster.pass(2);
        assertThat(here.publish(request("service", "r"), null)).isFalse();
        assertThat(replies.unanswered).hasSize(1);
        assertThat(cluster.count(0, "dropped.between.nodes")).isEqualTo(2);

        cluster.pass(LivePeer.FORGET_TICKS);
        assertThat(here.wantsByName(Subject.parse("service"))).isFalse();
    }

    @Test
    void shouldSendEverythingUntilTheInterestsAreComplete() {
        Inbox ended = new Inbox(near, "old");
        cluster.settle();
        cluster.cut(0, 1);
        ended.subscription.close();
        Inbox fresh = new Inbox(near, "new");

        cluster.link(0, 1);
        publish(1, "new");

        assertThat(fresh.messages).hasSize(1);
        assertThat(here.publish(message("old", "x"), null)).isFalse();
    }

    @Test
    void shouldDropMessagesButNoInterestWhenTheBufferIsFull() {
        Inbox inbox = new Inbox(near, "a");
        cluster.settle();
        cluster.end(1, 0).isHeld = true;
        LiveMessage large = message("a", 1 << 20);

        IntStream.range(0, 40).forEach(i -> here.publish(large, null));
        new Inbox(here, "b");
        cluster.settle();
        assertThat(near.publish(message("b", "x"), null)).isTrue();

        cluster.end(1, 0).isHeld = false;
        cluster.settle();
        assertThat(inbox.messages).hasSize(31);
        assertThat(cluster.count(0, "dropped.between.nodes")).isEqualTo(9);
    }

    @Test
    void shouldRefuseMoreLiveGroupsThanAMessageCanName() {
        IntFunction<String> name = i -> Strings.padStart("" + i, LiveBus.GROUP_BYTES_MAX, 'g');
        Inbox plain = new Inbox(near, "a");
        List<Inbox> members = IntStream.range(0, 1_024)
                .mapToObj(i -> new Inbox(near, "a", name.apply(i)))
                .toList();

        assertThatThrownBy(() -> new Inbox(near, "a", "more")).hasMessageContaining("live groups");
        new Inbox(near, "b", name.apply(1));
        cluster.settle();
        here.publish(message("a", (4 << 20) - 1_000), null);
        cluster.settle();

        assertThat(plain.messages).hasSize(1);
        assertThat(members).allMatch(member -> member.messages.size() == 1);
        members.get(1).subscription.close();
        assertThatThrownBy(() -> new Inbox(near, "a", "more")).hasMessageContaining("live groups");
        members.get(0).subscription.close();
        new Inbox(near, "a", "more");
    }

    @Test
    void shouldRefuseTooManyLiveGroupsWithShortNames() {
        IntStream.range(0, 10_000).forEach(i -> new Inbox(near, "a", "g" + i));

        assertThatThrownBy(() -> new Inbox(near, "a", "more")).hasMessageContaining("live groups");
    }

    @Test
    void shouldRestartALinkWhoseNodeFallsFarBehindWithChanges() {
        String prefix = "x".repeat(500) + ".";
        cluster.end(0, 1).isHeld = true;

        for (int round = 0; round < 70; round++) {
            for (int i = 0; i < 1_000; i++) {
                new Inbox(here, prefix + i).subscription.close();
            }
            cluster.settle();
        }
        cluster.pass(1);

        assertThat(cluster.isLinked(0, 1)).isFalse();
        assertThat(cluster.isLinked(0, 2)).isTrue();
    }

    @Test
    void shouldPausePublishersForALinkOnlyWhileItMakesProgress() {
        new Inbox(near, "a");
        cluster.settle();
        cluster.freeze(1);
        List<Integer> pauses = new ArrayList<>();
        PausableSender sender = pauses::add;

        here.publish(message("a", 2 << 20), sender);
        cluster.pass(2);
        here.publish(message("a", 1), sender);

        assertThat(pauses).hasSize(1);
    }

    @Test
    void shouldPauseOnlyThePublishersOfARemoteSubscriberThatIsBehind() {
        SubscriberBacklog backlog = near.openBacklog(() -> {});
        backlog.offer(48 << 20);
        new Inbox(near, "slow.*").backlog = backlog;
        new Inbox(near, "fast");
        cluster.settle();
        List<Integer> pauses = new ArrayList<>();
        PausableSender sender = pauses::add;
        publish(1, "slow.1");

        here.publish(message("fast", 1), sender);
        assertThat(pauses).isEmpty();
        here.publish(message("slow.2", 1), sender);
        assertThat(pauses).hasSize(1);

        cluster.pass(2);
        here.publish(message("slow.2", 1), sender);
        assertThat(pauses).hasSize(1);
    }

    @Test
    void shouldAnnounceWiderFiltersBeyondTheLimitWithoutLoss() {
        FakeCluster small = new FakeCluster(2, 1_000);
        List<Inbox> inboxes = IntStream.range(0, 3_000)
                .mapToObj(i -> new Inbox(small.bus(1), "t" + i + ".a.b", null, true))
                .toList();
        assertThat(sentChanges(small.end(1, 0))).hasSize(1_201);
        small.settle();

        IntStream.range(0, 3_000)
                .forEach(i -> small.bus(0).publish(fromLog("t" + i + ".a.b", Origin.LOG_BY_NAME), null));
        small.settle();
        assertThat(inboxes).allMatch(inbox -> inbox.messages.size() == 1);

        inboxes.forEach(inbox -> inbox.subscription.close());
        small.settle();
        assertThat(small.bus(0).wantsListed(SubjectFilter.parse(">"))).isFalse();
    }
}
