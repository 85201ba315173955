package io.holdfast.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.holdfast.consensus.raft.GroupId;
import io.holdfast.internal.v1.ActivatedGroup;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ActivationCallsTest {
    private static final GroupId A = new GroupId(new UUID(1, 1));
    private static final GroupId B = new GroupId(new UUID(1, 2));
    private static final ActivatedGroup CLOSED = ActivatedGroup.getDefaultInstance();
    private static final ActivatedGroup OPEN =
            ActivatedGroup.newBuilder().setOpen(true).build();

    private final List<List<GroupId>> asked = new ArrayList<>();
    private final List<CompletableFuture<List<ActivatedGroup>>> answers =
            List.of(new CompletableFuture<>(), new CompletableFuture<>());
    private final ActivationCalls calls = new ActivationCalls(
            groups -> {
                asked.add(groups);
                return answers.get(asked.size() - 1);
            },
            1);

    @Test
    void shouldAskOnceForAllGroupsThatWaitedForAFailedCall() {
        var first = calls.ask(List.of(A));
        var second = calls.ask(List.of(B));
        var third = calls.ask(List.of(A, B));

        answers.get(0).completeExceptionally(new IOException("no answer"));
        answers.get(1).complete(List.of(OPEN, CLOSED));

        assertThat(asked).containsExactly(List.of(A), List.of(B, A));
        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue(List.of(OPEN));
        assertThat(third).isCompletedWithValue(List.of(CLOSED, OPEN));
    }
}
