package io.holdfast.consensus.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import io.holdfast.consensus.component.Replica;
import io.holdfast.internal.v1.EndTransactionsCommand;
import io.holdfast.internal.v1.TransactionEnd;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ReplicaTransactionsTest {
    @Test
    void shouldSpreadManyEndsOverSmallCommands() {
        List<EndTransactionsCommand> commands = new ArrayList<>();
        CompletableFuture<Empty> applied = new CompletableFuture<>();
        Replica replica = (Replica) Proxy.newProxyInstance(
                Replica.class.getClassLoader(), new Class<?>[] {Replica.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("activate")) {
                        return CompletableFuture.completedFuture(null);
                    }
                    commands.add((EndTransactionsCommand) arguments[1]);
                    return applied;
                });
        ReplicaTransactions transactions = new ReplicaTransactions(replica);
        TransactionEnd largest = TransactionEnd.newBuilder()
                .setProducerId(Long.MAX_VALUE)
                .setNumber(Long.MAX_VALUE)
                .setDeadlineMs(Long.MAX_VALUE)
                .setCommit(true)
                .build();
        List<CompletableFuture<Void>> ends = new ArrayList<>();
        for (int i = 0; i < 4000; i++) {
            ends.add(transactions.end(largest));
        }

        applied.complete(Empty.getDefaultInstance());

        assertThat(ends).allMatch(end -> end.isDone() && !end.isCompletedExceptionally());
        assertThat(commands).allMatch(command -> command.getSerializedSize() < 48 << 10);
        assertThat(commands.stream()
                        .mapToInt(EndTransactionsCommand::getEndsCount)
                        .sum())
                .isEqualTo(4000);
    }
}
