package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupInterest;
import io.holdfast.internal.v1.ConsumerGroupJoin;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupPositions;
import io.holdfast.internal.v1.ConsumerGroupSeek;
import io.holdfast.internal.v1.ConsumerGroupTopics;
import io.holdfast.internal.v1.OffsetRow;
import io.holdfast.internal.v1.SubscribedTopic;
import io.holdfast.v1.ConsumerGroupConfig;
import io.holdfast.v1.Start;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class PositionsTest {
    private static final Start LATEST = Start.newBuilder().setLatest(true).build();
    private static final Start SOMEWHERE = Start.newBuilder().setOffset(70).build();

    private static OptionalLong needed(ConsumerGroupPositions.Builder group, int partition) {
        return Positions.needed(group.build(), partition, start -> start.hasOffset() ? start.getOffset() : 5);
    }

    private static ConsumerGroupPositions.Builder startingAt(Start start) {
        return ConsumerGroupPositions.newBuilder()
                .addPartitions(1)
                .addCommitted(100)
                .addPartitions(3)
                .addCommitted(300)
                .setEarlyPartitions(4)
                .setStart(start);
    }

    @Test
    void shouldNeedWhatIsNotCommittedAndWhatAPartitionStartsWith() {
        assertThat(needed(startingAt(SOMEWHERE), 1)).hasValue(100);
        assertThat(needed(startingAt(SOMEWHERE), 3)).hasValue(300);
        assertThat(needed(startingAt(SOMEWHERE), 2)).hasValue(70);
        assertThat(needed(startingAt(SOMEWHERE), 4)).as("one that came later").hasValue(5);
    }

    @Test
    void shouldNeedAllWhileAMemberThatBeganAtTheEndHasCommittedNothing() {
        assertThat(needed(startingAt(LATEST), 2)).isEmpty();
        assertThat(needed(startingAt(LATEST).setHasMembers(true), 2)).hasValue(0);
        assertThat(needed(startingAt(LATEST).setHasMembers(true), 1)).hasValue(100);
    }

    /** A restored group, one that an operator has prepared, or one of Kafka: committed offsets without any member so far. */
    @Test
    void shouldListTheCommitsOfAGroupThatNeverHadMembers() {
        ConsumerGroupTable table = tableWith(
                ConsumerGroupOperation.newBuilder()
                        .setCreate(ConsumerGroupCreate.newBuilder()
                                .setConfig(ConsumerGroupConfig.newBuilder().setStart(SOMEWHERE))
                                .setNextTopicId(8)),
                seek(7, 1, 100),
                seek(7, 3, 300),
                seek(9, 0, 5));

        assertThat(Positions.of(table, List.of(7L))).singleElement().satisfies(group -> {
            assertThat(needed(group.toBuilder(), 1)).hasValue(100);
            assertThat(needed(group.toBuilder(), 3)).hasValue(300);
            assertThat(needed(group.toBuilder(), 2)).as("without a commit").hasValue(70);
        });
        assertThat(Positions.of(table, List.of()))
                .extracting(ConsumerGroupPositions::getTopicId)
                .containsExactly(7L, 9L);
        assertThat(needed(Positions.of(table, List.of(9L)).get(0).toBuilder(), 1))
                .as("topic that is newer than the group")
                .hasValue(5);
    }

    @Test
    void shouldIgnoreTopicsThatTheMembersHaveLeft() {
        ConsumerGroupTable table = tableWith(
                ConsumerGroupOperation.newBuilder().setCreate(ConsumerGroupCreate.getDefaultInstance()),
                seek(7, 0, 100),
                seek(8, 0, 200),
                ConsumerGroupOperation.newBuilder()
                        .setJoin(ConsumerGroupJoin.newBuilder().setMember("m").addTopics("eight")),
                ConsumerGroupOperation.newBuilder()
                        .setTopics(ConsumerGroupTopics.newBuilder()
                                .addTopics(SubscribedTopic.newBuilder()
                                        .setTopicId(8)
                                        .setName("eight")
                                        .setPartitions(1))));

        assertThat(Positions.of(table, List.of())).singleElement().satisfies(group -> {
            assertThat(group.getTopicId()).isEqualTo(8);
            assertThat(group.getCommittedList()).containsExactly(200L);
        });
    }

    @Test
    void shouldKeepTheCommitsUntilTheTopicsOfTheFirstMemberAreStored() {
        ConsumerGroupTable table = tableWith(
                ConsumerGroupOperation.newBuilder().setCreate(ConsumerGroupCreate.getDefaultInstance()),
                seek(7, 0, 100),
                ConsumerGroupOperation.newBuilder()
                        .setJoin(ConsumerGroupJoin.newBuilder().setMember("m").addTopics("seven")));

        assertThat(Positions.of(table, List.of(7L))).hasSize(1);
    }

    @Test
    void shouldKeepTheInterestOfAGatewaysMembersInACheckpoint() {
        ConsumerGroupTable table = tableWith(
                ConsumerGroupOperation.newBuilder()
                        .setCreate(ConsumerGroupCreate.newBuilder()
                                .setConfig(ConsumerGroupConfig.newBuilder().setStart(LATEST))
                                .setNextTopicId(9)),
                ConsumerGroupOperation.newBuilder()
                        .setInterest(ConsumerGroupInterest.newBuilder().addAllAddedTopicIds(List.of(7L, 8L))),
                ConsumerGroupOperation.newBuilder()
                        .setInterest(ConsumerGroupInterest.newBuilder().addRemovedTopicIds(8)),
                seek(7, 0, 100));

        assertThat(Positions.of(ConsumerGroupTable.of(List.of(table.row("g"))), List.of()))
                .singleElement()
                .satisfies(group -> {
                    assertThat(needed(group.toBuilder(), 0)).hasValue(100);
                    assertThat(needed(group.toBuilder(), 1))
                            .as("the first record")
                            .hasValue(5);
                });
    }

    private static ConsumerGroupOperation.Builder seek(long topicId, int partition, long offset) {
        return ConsumerGroupOperation.newBuilder()
                .setSeek(ConsumerGroupSeek.newBuilder()
                        .addOffsets(OffsetRow.newBuilder()
                                .setTopicId(topicId)
                                .setPartition(partition)
                                .setOffset(offset)));
    }

    private static ConsumerGroupTable tableWith(ConsumerGroupOperation.Builder... operations) {
        ConsumerGroupTable table = new ConsumerGroupTable();
        ConsumerGroupCommand.Builder command = ConsumerGroupCommand.newBuilder();
        for (ConsumerGroupOperation.Builder operation : operations) {
            command.addOperations(operation.setGroup("g"));
        }
        table.apply(command.build(), FakeShard.entry());
        return table;
    }
}
