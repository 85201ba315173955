package io.holdfast.consensus.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.holdfast.consensus.Refusal;
import io.holdfast.consensus.memory.MemoryBudget;
import io.holdfast.internal.v1.ConsumerGroupCommand;
import io.holdfast.internal.v1.ConsumerGroupCreate;
import io.holdfast.internal.v1.ConsumerGroupOperation;
import io.holdfast.internal.v1.ConsumerGroupResult;
import io.holdfast.v1.ErrorReason;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class GroupCommandsTest {
    private final List<ByteString> proposed = new ArrayList<>();
    private final Deque<CompletableFuture<ByteString>> answers = new ArrayDeque<>();
    private final FakeShard shard = new FakeShard(command -> {
        proposed.add(command);
        answers.add(new CompletableFuture<>());
        return answers.getLast();
    });
    private final List<Set<String>> applied = new ArrayList<>();
    private final GroupCommands commands =
            new GroupCommands(shard, Runnable::run, MemoryBudget.ofThisHeap().state(), applied::add);

    private static ConsumerGroupOperation create(String group) {
        return ConsumerGroupOperation.newBuilder()
                .setGroup(group)
                .setCreate(ConsumerGroupCreate.getDefaultInstance())
                .build();
    }

    /** What was proposed first comes into effect. */
    private void apply() {
        answers.remove().complete(shard.apply(proposed.remove(0)));
    }

    @Test
    void shouldHaveOneEntryUnderWayAndGatherTheRest() {
        commands.change(t -> create("a"));
        CompletableFuture<ConsumerGroupResult> second = commands.change(t -> create("b"));
        CompletableFuture<ConsumerGroupResult> third = commands.change(t -> create("a"));
        assertThat(proposed).hasSize(1);

        apply();
        assertThat(proposed)
                .singleElement()
                .satisfies(command -> assertThat(
                                ConsumerGroupCommand.parseFrom(command).getOperationsList())
                        .hasSize(2));
        apply();

        assertThat(second).isCompletedWithValueMatching(result -> !result.getExists());
        assertThat(third).isCompletedWithValueMatching(ConsumerGroupResult::getExists);
        assertThat(applied).containsExactly(Set.of("a"), Set.of("a", "b"));
    }

    @Test
    void shouldCutCommandsByBytesAndKeepTheOrder() throws Exception {
        List<String> groups = new ArrayList<>();
        List<CompletableFuture<?>> results = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            String group = "g".repeat(200) + i;
            groups.add(group);
            results.add(commands.change(t -> create(group)));
        }

        List<String> written = new ArrayList<>();
        while (!proposed.isEmpty()) {
            assertThat(proposed.get(0).size()).isLessThan(48 << 10);
            ConsumerGroupCommand.parseFrom(proposed.get(0))
                    .getOperationsList()
                    .forEach(operation -> written.add(operation.getGroup()));
            apply();
        }

        assertThat(written).isEqualTo(groups);
        assertThat(results).allMatch(CompletableFuture::isDone);
    }

    @Test
    void shouldRefuseOneWithoutRefusingTheOthers() {
        commands.change(t -> create("first"));
        CompletableFuture<ConsumerGroupResult> refused = commands.change(t -> {
            throw Refusal.of(ErrorReason.ERROR_REASON_MEMBER_FENCED, "not a member");
        });
        CompletableFuture<ConsumerGroupResult> needless = commands.change(t -> null);
        CompletableFuture<ConsumerGroupResult> good = commands.change(t -> create("good"));

        apply();
        apply();

        assertThatThrownBy(refused::join).hasCauseInstanceOf(Refusal.class);
        assertThat(needless).isCompleted();
        assertThat(good).isCompletedWithValueMatching(result -> !result.getExists());
    }

    @Test
    void shouldRefuseWhatComesWhenItDoesNotLead() {
        shard.leads = false;

        assertThatThrownBy(commands.change(t -> create("a"))::join).hasCauseInstanceOf(Refusal.class);

        shard.leads = true;
        commands.change(t -> create("a"));
        apply();
        assertThat(shard.table.row("a")).isNotNull();
    }
}
