package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.holdfast.consensus.Refusal;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.ErrorReason;
import io.holdfast.v1.HeartbeatRequest;
import io.holdfast.v1.HeartbeatResponse;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HeartbeatTest {
    private final ConsumerGroupTable table = new ConsumerGroupTable();
    private final TopicSource topics = new OneTopic();

    private @Nullable ConsumerGroupOperation needs(String member, boolean join, String topic) {
        return needs(member, join, topic, true);
    }

    private @Nullable ConsumerGroupOperation needs(String member, boolean join, String topic, boolean create) {
        HeartbeatRequest.Builder request = HeartbeatRequest.newBuilder()
                .setGroup("g")
                .setMemberId(member)
                .setJoin(join)
                .addTopics(topic);
        if (create) {
            request.setCreateWith(ConsumerGroupConfig.getDefaultInstance());
        }
        return new Heartbeat(request.build(), ConsumerGroupConfig.getDefaultInstance(), true, false, 0, 0)
                .needs(table, topics);
    }

    /** Has written what a member needs, until it needs nothing. */
    private void join(String member) {
        for (ConsumerGroupOperation needed = needs(member, true, "t");
                needed != null;
                needed = needs(member, true, "t")) {
            table.apply(ConsumerGroupCommand.newBuilder().addOperations(needed).build(), FakeShard.entry());
        }
    }

    @Test
    void shouldCreateTheGroupOnlyWhenAsked() {
        assertThatThrownBy(() -> needs("m", true, "t", false)).hasMessageContaining("does not exist");
        join("m");
        assertThat(needs("other", true, "t", false)).matches(needed -> needed != null && needed.hasJoin());
    }

    @Test
    void shouldMakeTheGroupThenTheMemberThenNothing() {
        assertThat(needs("m", true, "t")).matches(needed -> needed != null && needed.hasCreate());
        join("m");
        assertThat(needs("m", true, "t")).isNull();
        assertThat(needs("m", false, "t")).isNull();
    }

    @Test
    void shouldAnswerANewMemberWhenItsPartitionsAreAssigned() {
        join("m");
        Subscriptions subscriptions = new Subscriptions(topics);
        apply(ConsumerGroupOperation.newBuilder().setTopics(subscriptions.change(table.state("g"))));
        assertThat(answer("m")).as("before the assignment").isNull();

        apply(ConsumerGroupOperation.newBuilder()
                .setAssign(subscriptions.problem(table.state("g")).solve()));
        assertThat(answer("m")).matches(answer -> answer != null && answer.getAssignedCount() > 0);
    }

    private void apply(ConsumerGroupOperation.Builder operation) {
        table.apply(
                ConsumerGroupCommand.newBuilder()
                        .addOperations(operation.setGroup("g"))
                        .build(),
                FakeShard.entry());
    }

    private @Nullable HeartbeatResponse answer(String member) {
        HeartbeatRequest request =
                HeartbeatRequest.newBuilder().setGroup("g").setMemberId(member).build();
        long inAMinute = System.nanoTime() + 60_000_000_000L;
        return new Heartbeat(request, ConsumerGroupConfig.getDefaultInstance(), true, false, 0, inAMinute)
                .answer(table);
    }

    @Test
    void shouldRefuseWhoDoesNotBelong() {
        assertRefused(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND, "m", false, "t");
        assertRefused(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "m", true, "nowhere");
        join("m");
        assertRefused(ErrorReason.ERROR_REASON_MEMBER_FENCED, "stranger", false, "t");
    }

    @Test
    void shouldTakeNoMoreMembersThanAGroupMayHave() {
        for (int i = 0; i < Heartbeat.MEMBERS_MAX; i++) {
            join("m" + i);
        }

        assertRefused(ErrorReason.ERROR_REASON_OVERLOADED, "one-too-many", true, "t");
        assertThat(needs("m0", true, "t")).as("those who are in go on").isNull();
    }

    private void assertRefused(ErrorReason reason, String member, boolean join, String topic) {
        assertThatThrownBy(() -> needs(member, join, topic))
                .isInstanceOfSatisfying(
                        Refusal.class, refusal -> assertThat(refusal.reason()).isEqualTo(reason));
    }
}
