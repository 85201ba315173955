package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupTopics;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.SubscribedTopic;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A partition that was split off has no owner until the group has read the older records of its keys from the parent. */
class SubscriptionsTest {
    private final OneTopic topics = new OneTopic();
    private final Subscriptions subscriptions = new Subscriptions(topics);
    private final ConsumerGroupState state =
            new ConsumerGroupState("g", ConsumerGroupCreate.getDefaultInstance(), 0, 0);

    SubscriptionsTest() {
        state.join(
                ConsumerGroupJoin.newBuilder()
                        .setMember("m")
                        .addTopics(OneTopic.NAME)
                        .build(),
                ConsumerGroupResult.newBuilder());
        follow();
    }

    private @Nullable SubscribedTopic follow() {
        ConsumerGroupTopics change = subscriptions.change(state);
        if (change == null) {
            return null;
        }
        state.topics(change);
        return change.getTopics(0);
    }

    private void commit(long offset) {
        state.seek(ConsumerGroupSeek.newBuilder()
                .addOffsets(
                        OffsetRow.newBuilder().setTopicId(topics.topic().id()).setOffset(offset))
                .build());
    }

    private List<Integer> assigned() {
        return subscriptions.problem(state).subjects().stream()
                .map(subject -> subject.name().partition())
                .toList();
    }

    @Test
    void shouldWaitForWhatTheParentHas() {
        commit(10);
        topics.partitions = 2;
        topics.parentOfLast = new TopicSource.Parent(0, Long.MAX_VALUE); // not split yet
        assertThat(Objects.requireNonNull(follow()).getWaitingPartitionsList()).containsExactly(1);
        assertThat(assigned()).containsExactly(0);

        topics.parentOfLast = new TopicSource.Parent(0, 20);
        assertThat(follow()).as("nothing has changed").isNull();
        commit(19);
        assertThat(follow()).isNull();

        commit(20);
        assertThat(Objects.requireNonNull(follow()).getWaitingPartitionsList()).isEmpty();
        assertThat(state.isUnassigned()).isTrue();
        assertThat(assigned()).containsExactly(0, 1);
    }

    @Test
    void shouldWaitIfNothingWasEverCommitted() {
        topics.partitions = 2;
        topics.parentOfLast = new TopicSource.Parent(0, 20);
        follow();
        assertThat(assigned()).containsExactly(0);

        topics.parentOfLast = null; // nothing of it is left
        follow();
        assertThat(assigned()).containsExactly(0, 1);
    }

    @Test
    void shouldNotWaitIfNoSubscriberNeedsTheOrderOfKeys() {
        topics.partitions = 2;
        topics.parentOfLast = new TopicSource.Parent(0, 20);
        ConsumerGroupJoin.Builder join =
                ConsumerGroupJoin.newBuilder().addTopics(OneTopic.NAME).setTakesAtOnce(true);

        state.join(join.setMember("other").build(), ConsumerGroupResult.newBuilder());
        follow();
        assertThat(assigned()).as("the first member needs the order").containsExactly(0);

        state.join(join.setMember("m").build(), ConsumerGroupResult.newBuilder());
        follow();
        assertThat(assigned()).containsExactly(0, 1);
        assertThat(subscriptions.change(ConsumerGroupState.of(state.row())))
                .as("after a checkpoint")
                .isNull();
    }
}
